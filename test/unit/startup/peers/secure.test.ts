// Tests the exchange of hellos over TLS. A hello is the line in which a starting server describes its volume to a peer.

import { describe, expect, it } from 'vitest';
import { systemPeerIo } from '../../../../src/startup/peers/io.ts';
import { helloPrefix, listen } from '../../../../src/startup/peers/listener.ts';
import { withTls } from '../../../../src/startup/peers/secure.ts';
import { connectionOptions } from '../../../../src/tls/connect.ts';
import { freePort } from '../../../support/process/free-port.ts';
import { hasIpv6Loopback } from '../../../support/process/ipv6.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';
import { type CertifiedKey, createAuthority } from '../../../support/tls/authority.ts';
import { issueWithOpenSsl } from '../../../support/tls/openssl.ts';
import { peerCases, trusted } from '../../../support/tls/peer-cases.ts';
import { exportKey, secretFiles, valid, writeFiles } from '../../../support/tls/secrets.ts';
import { readBundle } from '../../../support/tls/validate.ts';

const authority = createAuthority('quorum', valid);

function createCredentials(
  key: CertifiedKey,
  trusted: readonly CertifiedKey[],
  { chain = [], verifiesHosts = true }: { chain?: readonly CertifiedKey[]; verifiesHosts?: boolean } = {},
) {
  using directory = temporaryDirectory();
  const files = secretFiles(key, trusted, { chain });
  return connectionOptions(readBundle(writeFiles(directory.path, files)), verifiesHosts);
}

/** Returns TLS credentials with a certificate that `by` issued for `names`. They trust only the quorum authority. */
const identity = (by = authority, names: readonly string[] = ['localhost', '127.0.0.1', '::1']) =>
  createCredentials(by.issue({ commonName: 'zk', names, validity: valid }), [authority]);

const hello = `${helloPrefix}hello\n`;

/** Starts a listener with the credentials `listenerIdentity`, and returns its reply to a command from `peer`. */
async function sendToListener(
  word: string,
  peer?: ReturnType<typeof identity>,
  listenerIdentity = identity(),
  host = 'localhost',
) {
  const port = await freePort();
  const listener = await listen(port, undefined, (line) => `answer to ${line}\n`, {
    credentials: listenerIdentity,
  });
  try {
    const { network } = withTls(systemPeerIo, { hello: peer, commands: undefined });
    return await network.sendCommand({ host, port, word, timeoutMs: 5_000 });
  } finally {
    await listener.close();
  }
}

describe('a listener with TLS', () => {
  it('replies to a hello over TLS', async () => {
    expect(await sendToListener(hello, identity())).toEqual({ kind: 'answer', text: 'answer to hello\n' });
  });

  it('closes the connection for a plaintext hello', async () => {
    expect(await sendToListener(hello)).toEqual({ kind: 'closed' });
  });

  it('answers probes in plaintext', async () => {
    expect(await sendToListener('ruok')).toEqual({ kind: 'answer', text: 'imok' });
  });

  it('rejects a peer with a certificate from another CA', async () => {
    const other = createAuthority('other', valid);
    expect((await sendToListener(hello, identity(other))).kind).not.toBe('answer');
  });

  it('rejects a peer without a certificate', async () => {
    const { ca, checkServerIdentity } = identity();
    const anonymous = { ca, checkServerIdentity } as ReturnType<typeof identity>;
    expect((await sendToListener(hello, anonymous)).kind).not.toBe('answer');
  });

  it('is rejected by a peer if its certificate is for another host', async () => {
    const reply = await sendToListener(hello, identity(), identity(authority, ['elsewhere']));
    expect(reply.kind).toBe('tls-failed');
  });

  it('is accepted under any name if host name verification is off', async () => {
    const service = { ...identity(authority, ['zk-client']), checkServerIdentity: () => undefined };
    expect((await sendToListener(hello, service, service)).kind).toBe('answer');
  });

  it.for(['127.0.0.1', '::1'])('is verified against the queried IP address %s', async (host, { skip }) => {
    skip(host === '::1' && !hasIpv6Loopback, 'this machine has no IPv6 loopback');
    expect(await sendToListener(hello, identity(), identity(), host)).toEqual({
      kind: 'answer',
      text: 'answer to hello\n',
    });
    const other = identity(authority, ['localhost', '127.0.0.2']);
    expect((await sendToListener(hello, identity(), other, host)).kind).toBe('tls-failed');
  });
});

describe('the hello exchange accepts no certificate that ZooKeeper rejects', () => {
  const localIdentity = createCredentials(
    authority.issue({ commonName: 'zk', validity: valid }),
    [authority, ...trusted],
    { verifiesHosts: false },
  );

  // Each case has a certificate, and whether ZooKeeper accepts it from a client and from a server.
  it.each(peerCases)('$title', async ({ leaf: presented, chain = [], isAccepted, isRejectedByBootstrap }) => {
    const peer = createCredentials(presented, [authority], { chain, verifiesHosts: false });
    const answers = async (...args: Parameters<typeof sendToListener>) =>
      (await sendToListener(...args)).kind === 'answer';
    const results = {
      asClient: await answers(hello, peer, localIdentity),
      asClientByAddress: await answers(hello, peer, localIdentity, '127.0.0.1'),
      asServer: await answers(hello, localIdentity, peer),
    };
    const { asServer, asClient } = isAccepted;
    if (!isRejectedByBootstrap) expect(results).toEqual({ asServer, asClient, asClientByAddress: asClient });
    // The exchange may be stricter than ZooKeeper, but never more permissive.
    expect([results.asServer && !asServer, results.asClient && !asClient]).toEqual([false, false]);
  });

  it.each([
    ['an MD5 signature', { hash: 'md5', key: ['rsa:2048'] }],
    ['a 768-bit RSA key', { key: ['rsa:768'] }],
    ['the key usage keyAgreement', { extensions: ['keyUsage=critical,keyAgreement'] }],
  ])(
    'rejects a certificate with %s, although OpenSSL accepts it at this security level',
    async (_title, request) => {
      const rsaAuthority = createAuthority('with RSA', valid, 'rsa');
      const presented = issueWithOpenSsl({ by: rsaAuthority, ...request });
      const weak = {
        ...createCredentials(presented, [rsaAuthority], { verifiesHosts: false }),
        cert: presented.certificate,
        key: exportKey(presented.key),
      };
      const strong = createCredentials(
        rsaAuthority.issue({ commonName: 'zk', validity: valid }),
        [rsaAuthority],
        { verifiesHosts: false },
      );
      expect((await sendToListener(hello, strong, strong)).kind).toBe('answer');
      expect((await sendToListener(hello, weak, strong)).kind).not.toBe('answer');
      expect((await sendToListener(hello, strong, { ...weak, ca: strong.ca })).kind).not.toBe('answer');
    },
  );
});

describe('withTls', () => {
  it('retries on the secure port if the plaintext port refuses the connection', async () => {
    const [plain, secure] = [await freePort(), await freePort()];
    const tls = identity();
    const listener = await listen(secure, '127.0.0.1', () => 'inside\n', { credentials: tls });
    try {
      const { network } = withTls(systemPeerIo, { hello: undefined, commands: { port: secure, tls } });
      const request = { host: 'localhost', port: plain, word: hello, timeoutMs: 5_000 };
      expect(await network.sendCommand(request)).toEqual({ kind: 'answer', text: 'inside\n' });
    } finally {
      await listener.close();
    }
  });

  it('leaves the I/O unchanged without certificates', () => {
    expect(withTls(systemPeerIo, { hello: undefined, commands: undefined })).toBe(systemPeerIo);
  });
});
