import { X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { createServer } from 'node:tls';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import {
  type CertificateStatus,
  checkExpiry,
  findCertificates,
  formatCertificateTable,
  showCertificates,
} from '../../../src/health/certificates.ts';
import {
  type CertifiedKey,
  createAuthority,
  generateKey,
  type Validity,
} from '../../../src/tools/local/credentials/authority.ts';
import { renderTrustStore } from '../../../src/zookeeper/trust-store.ts';
import { fakeServer } from '../../support/fakes/fake-server.ts';
import { freePort } from '../../support/process/free-port.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

/** Returns a certificate that expires in `days` days, or a port without a certificate if `days` is undefined. */
const certificate = (days: number | undefined, note?: string): CertificateStatus => ({
  location: 'port 2281',
  subject: days === undefined ? undefined : 'CN=zk',
  expiresAt: days === undefined ? undefined : '2026-06-01T00:00:00.000Z',
  daysLeft: days,
  note,
});

describe('checkExpiry', () => {
  it.each([
    {
      title: 'passes certificates with enough days left',
      certificates: [certificate(90), certificate(30)],
      isHealthy: true,
      text: 'ok: the earliest expiry is in 30 days',
    },
    {
      title: 'fails a certificate that expires soon',
      certificates: [certificate(90), certificate(6)],
      isHealthy: false,
      text: 'expires-soon: port 2281, in 6 days',
    },
    {
      title: 'fails an expired certificate',
      certificates: [certificate(-1), certificate(30)],
      isHealthy: false,
      text: 'expired: port 2281',
    },
    {
      title: 'fails a port that serves no certificate',
      certificates: [certificate(90), certificate(undefined, 'ECONNREFUSED')],
      isHealthy: false,
      text: 'missing: port 2281: ECONNREFUSED',
    },
    { title: 'fails a server without certificates', certificates: [], isHealthy: false, text: 'no-tls' },
  ])('$title', ({ certificates, isHealthy, text }) => {
    const minimumDays = 7;
    const result = checkExpiry(certificates, minimumDays);
    expect(result.isHealthy).toBe(isHealthy);
    expect(result.text).toContain(text);
  });
});

describe('formatCertificateTable', () => {
  it('prints one row per certificate', () => {
    expect(formatCertificateTable([certificate(90, 'a different certificate is mounted')])).toMatch(
      /^where .*\nport 2281 +CN=zk +2026-06-01T00:00:00.000Z +90 +a different certificate is mounted\n$/,
    );
  });
});

describe('showCertificates', () => {
  it.each([
    ['a certificate without a subject', '/', ''],
    ['a mounted certificate while sslQuorum is false', '/CN=zk', 'sslQuorum=false'],
  ])('passes %s', async (_, subject, entry) => {
    using directory = temporaryDirectory();
    const { path } = directory;
    const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30', '-subj', subject];
    const output = ['-addext', 'subjectAltName=critical,DNS:zk', '-keyout', 'tls.key', '-out', 'tls.crt'];
    execaSync('openssl', [...request, ...output], { cwd: path });
    writeFileSync(`${path}/myid`, '1\n');
    writeFileSync(`${path}/zoo.cfg`, `dataDir=${path}\nserver.1=127.0.0.1:1:${await freePort()}\n${entry}\n`);
    const environment = { ZK_CONF_DIR: path, ZK_QUORUM_TLS_DIR: path };
    expect(await showCertificates({ environment, days: 7, output: 'quiet', timeoutMs: 5_000 })).toBe(0);
  });
});

it.each([
  ['PKCS12', 'openssl pkcs12 -export -inkey key -in cert -passout pass:secret -out store'],
  ['encrypted PEM', 'openssl pkcs8 -topk8 -in key -passout pass:secret | cat - cert >store'],
])('passes a valid certificate from a user-supplied %s key store', async (_, createStore) => {
  using directory = temporaryDirectory();
  const { path } = directory;
  const request = 'openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=zk -keyout key -out cert';
  execaSync('sh', ['-c', `${request} && ${createStore}`], { cwd: path });
  const [key, cert] = [readFileSync(`${path}/key`), readFileSync(`${path}/cert`)];
  // With TLS 1.2, the handshake completes only if the probe presents a client certificate.
  const options = { key, cert, ca: cert, requestCert: true, maxVersion: 'TLSv1.2' } as const;
  await using server = await fakeServer(() => {}, { make: (listener) => createServer(options, listener) });
  writeFileSync(
    `${path}/zoo.cfg`,
    `secureClientPort=${server.port}\nssl.keyStore.location=${path}/store\nssl.keyStore.password=secret\n`,
  );
  const environment = { ZK_CONF_DIR: path };
  expect(await showCertificates({ environment, days: 7, output: 'quiet', timeoutMs: 60_000 })).toBe(0);
});

describe('the CAs of a chain', () => {
  const dayMs = 86_400_000;
  const period = (from: number, to: number) => ({
    notBefore: new Date(Date.now() + from * dayMs),
    notAfter: new Date(Date.now() + to * dayMs),
  });
  const [expired, short, long] = [period(-9, -1), period(-9, 2), period(-9, 900)];
  const root = { commonName: 'root', key: generateKey() };
  const middle = { commonName: 'middle', key: generateKey() };
  const rootFor = (validity: Validity) => createAuthority(root, validity);
  const middleFor = (validity: Validity) => createAuthority(middle, validity, root);
  const unrelated = (validity: Validity) => createAuthority({ ...root, key: generateKey() }, validity);
  const request = { commonName: 'zk', validity: period(-1, 90) };
  const [leaf, lowerLeaf] = [rootFor(long).issue(request), middleFor(long).issue(request)];
  const pem = (...keys: readonly CertifiedKey[]) => keys.map(({ certificate }) => certificate).join('');

  /** Writes the files, in which DIR stands for their directory, and returns the result and each row's file and subject. */
  async function check(files: Readonly<Record<string, string | Buffer>>, ...variables: readonly string[]) {
    using directory = temporaryDirectory();
    const { path } = directory;
    for (const [name, content] of Object.entries({ 'zoo.cfg': '', ...files })) {
      mkdirSync(dirname(`${path}/${name}`), { recursive: true });
      writeFileSync(`${path}/${name}`, name === 'zoo.cfg' ? content.replaceAll('DIR', path) : content);
    }
    const environment = Object.fromEntries(['ZK_CONF_DIR', ...variables].map((name) => [name, path]));
    const statuses = await findCertificates(environment, Number.POSITIVE_INFINITY);
    return {
      text: checkExpiry(statuses, 7).text.replace(`${path}/`, ''),
      rows: statuses.map(({ location, subject }) => `${basename(location)} ${subject}`),
    };
  }

  describe.each(['ZK_TLS_DIR', 'ZK_QUORUM_TLS_DIR'])('in %s', (variable) => {
    it.each([
      ['fails a CA that expires soon', [leaf], [rootFor(short)], 'expires-soon: ca.crt'],
      ['fails an expired CA', [leaf], [rootFor(expired)], 'expired: ca.crt'],
      ['passes an outgoing CA next to its renewal', [leaf], [rootFor(short), rootFor(long)], 'ok'],
      [
        'ignores a renewal that is not valid yet',
        [leaf],
        [rootFor(expired), rootFor(period(5, 900))],
        'expired',
      ],
      [
        'fails if the successor has not issued the chain',
        [leaf],
        [rootFor(short), unrelated(long)],
        'expires',
      ],
      ['ignores an unrelated expired CA', [leaf], [unrelated(expired), rootFor(long)], 'ok'],
      ['ignores a ca.crt without the issuer', [lowerLeaf, middleFor(short)], [unrelated(expired)], 'ok'],
      ['fails an intermediate CA', [lowerLeaf, middleFor(short)], [rootFor(long)], 'expires-soon: tls.crt'],
      [
        'fails the root above a trusted intermediate',
        [lowerLeaf],
        [middleFor(long), rootFor(short)],
        'expires',
      ],
      [
        'passes an intermediate next to its renewal',
        [lowerLeaf, middleFor(short), middleFor(long)],
        [rootFor(long)],
        'ok',
      ],
      [
        'passes a new root that the outgoing root has also cross-signed',
        [lowerLeaf],
        [middleFor(long), createAuthority(middle, period(-9, 800)), rootFor(short)],
        'ok',
      ],
      ['finds the leaf behind another CA', [unrelated(long), leaf], [rootFor(short)], 'expires-soon: ca.crt'],
      ['ignores an old copy of the CA in tls.crt', [leaf, rootFor(short)], [rootFor(long)], 'ok'],
    ])('%s', async (_, chain, authorities, result) => {
      const { text } = await check({ 'tls.crt': pem(...chain), 'ca.crt': pem(...authorities) }, variable);
      expect(text).toMatch(new RegExp(`^${result}`));
    });
  });

  const key = String(leaf.key.export({ type: 'pkcs8', format: 'pem' }));
  const outdated = rootFor(long).issue({ commonName: 'outdated', validity: expired });

  it.each([
    ['the CA', { 'tls.crt': pem(rootFor(long), leaf), 'tls.key': key }],
    ['the CA, if the key is unreadable', { 'tls.crt': pem(rootFor(long), leaf) }],
    ["another key's certificate", { 'tls.crt': pem(outdated, leaf), 'tls.key': key }],
    ["another key's certificate in one file", { 'tls-combined.pem': key + pem(outdated, leaf) }],
  ])("finds the server's certificate behind %s", async (_, files) => {
    expect((await check(files, 'ZK_TLS_DIR')).rows).toEqual([expect.stringMatching(/ CN=zk$/)]);
  });

  it.each([
    ['ssl', '30820100', 'no secureClientPort'],
    ['ssl.quorum', 'feedfeed', 'no TLS election port'],
  ])(
    'reports why it cannot inspect the binary store in %s.keyStore.location',
    async (prefix, magic, reason) => {
      const files = {
        'zoo.cfg': `${prefix}.keyStore.location=DIR/store\n`,
        store: Buffer.from(magic, 'hex'),
      };
      expect((await check(files)).text).toMatch(
        new RegExp(`^unchecked: store: a PKCS12 or JKS store .*${reason}$`),
      );
    },
  );

  it.each([
    ['is absent', {}],
    ['is corrupt', { 'ca.crt': '-----BEGIN CERTIFICATE-----' }],
    ['is the certificate itself', { 'ca.crt': pem(leaf) }],
  ])('adds no row if ca.crt %s', async (_, files) => {
    expect((await check({ 'tls.crt': pem(leaf), ...files }, 'ZK_TLS_DIR')).rows).toEqual(['tls.crt CN=zk']);
  });

  it('lists the CAs after the certificates of both listeners', async () => {
    const files = { 'tls-combined.pem': pem(leaf), 'ca.crt': pem(rootFor(long)) };
    expect((await check(files, 'ZK_TLS_DIR', 'ZK_QUORUM_TLS_DIR')).rows).toEqual([
      'tls-combined.pem CN=zk',
      'tls-combined.pem CN=zk',
      'ca.crt CN=root',
      'ca.crt CN=root',
    ]);
  });

  const jks = ({ certificate }: CertifiedKey) => renderTrustStore([new X509Certificate(certificate).raw]);
  const stores = (trustStore: string, content: string | Buffer) => ({
    'zoo.cfg': `ssl.keyStore.location=DIR/store.pem\nssl.trustStore.location=DIR/${trustStore}\n`,
    'store.pem': pem(leaf),
    [trustStore]: content,
  });

  it('lists an installed CA only while it differs from the mounted CA', async () => {
    const [outgoing, renewed] = [rootFor(short), rootFor(long)];
    const checkInstalled = (installed: CertifiedKey) =>
      check(
        {
          ...stores('tls/client-truststore.jks', jks(installed)),
          'tls.crt': pem(leaf),
          'ca.crt': pem(renewed),
        },
        'ZK_TLS_DIR',
      );
    expect((await checkInstalled(outgoing)).text).toMatch(/^expires-soon: tls\/client-truststore\.jks/);
    expect((await checkInstalled(renewed)).rows).toEqual([
      'store.pem CN=zk',
      'tls.crt CN=zk',
      'ca.crt CN=root',
    ]);
  });

  it('checks a user-supplied trust store only in PEM format', async () => {
    expect((await check(stores('trust.pem', pem(rootFor(short))))).text).toMatch(/^expires-soon: trust\.pem/);
    expect((await check(stores('trust.jks', jks(rootFor(short))))).text).toMatch(/^ok/);
  });
});
