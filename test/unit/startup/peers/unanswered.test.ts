// Tests that only an answer is evidence: how a peer that closes connections is classified.

import { describe, expect, it } from 'vitest';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import { systemPeerIo } from '../../../../src/startup/peers/io.ts';
import { helloPrefix } from '../../../../src/startup/peers/listener.ts';
import { type PeerAddress, queryPeer } from '../../../../src/startup/peers/query.ts';
import { withTls } from '../../../../src/startup/peers/secure.ts';
import { loopback } from '../../../../src/tools/local/servers/ports.ts';
import { clientHello, incompleteMessage } from '../../../../src/zookeeper/peer-ports.ts';
import { notServing, type Reply } from '../../../../src/zookeeper/status.ts';
import { fakeServer } from '../../../support/fakes/fake-server.ts';
import { helloFrom } from '../../../support/fixtures/hello.ts';

const hello = helloFrom(1, { volume: 'data' });
const closed: Reply = { kind: 'closed' };
const refused: Reply = { kind: 'refused' };
const open: Reply = { kind: 'timeout', isConnected: true, text: '' };
const tlsFailed: Reply = { kind: 'tls-failed', code: 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED' };
const answer = (text: string): Reply => ({ kind: 'answer', text });
const tlsAlert = answer('\x15\x03\x03\x00\x02\x02\x28');
const peerHello = answer(JSON.stringify({ ...hello, id: 2 }));

const down = { kind: 'absent', cause: 'down' };
const unidentified = { kind: 'running-without-quorum', queryFailure: expect.any(String) };

/** The replies by `PORT COMMAND`, in order. The last reply repeats, and any other connection is closed. */
type Script = Readonly<Record<string, readonly Reply[]>>;

function queryScripted(script: Script, overrides: Partial<PeerAddress> = {}): Promise<PeerState> {
  const remaining = new Map(Object.entries(script).map(([key, replies]) => [key, [...replies]]));
  const commandNames: Readonly<Record<string, string>> = {
    [helloPrefix]: 'hello',
    [incompleteMessage]: 'probe',
    [clientHello.slice(0, 4)]: 'tls',
  };
  const { network } = withTls(
    {
      ...systemPeerIo,
      network: {
        lookup: async () => ({ kind: 'found', addresses: [] }),
        async sendCommand({ port, word }) {
          const replies = remaining.get(`${port} ${commandNames[word.slice(0, 4)] ?? word}`) ?? [];
          return (replies.length > 1 ? replies.shift() : replies[0]) ?? closed;
        },
      },
    },
    { hello: undefined, commands: { port: 2281, tls: {} } },
  );
  return queryPeer({ id: 2, host: 'zk-1', port: 2181, electionPort: 3888, ...overrides }, hello, network);
}

const leading = { '2181 srvr': [answer('Mode: leader\n')], '2181 envi': [answer('Environment:\n')] };

const cases: readonly (readonly [string, Script, object])[] = [
  ['a stopped server behind a proxy as absent', {}, down],
  ['a server whose election port stays open as unidentified', { '3888 probe': [open] }, unidentified],
  ['a server whose election port requires TLS as unidentified', { '3888 tls': [tlsAlert] }, unidentified],
  ['a closed election port as absent despite a secure port', { '2281 tls': [tlsAlert] }, down],
  ['a server that stops during the query as absent', { '3888 probe': [open, closed] }, down],
  ['an election port that times out as absent', { '3888 probe': [{ ...open, isConnected: false }] }, down],
  ['an election port that sends data as absent', { '3888 probe': [{ ...open, text: 'SSH-2.0' }] }, down],
  ['a refused election port as absent', { '3888 probe': [refused], '2281 probe': [open] }, down],
  ['a refused secure port as unidentified', { '2281 srvr': [refused], '3888 probe': [open] }, unidentified],
  [
    'a server that answers on its secure port by that answer',
    { '2281 srvr': [answer('Mode: standalone\n')] },
    { kind: 'standalone' },
  ],
  [
    'a running server that rejects the certificate as unidentified',
    { '2281 srvr': [tlsFailed], '3888 probe': [open] },
    unidentified,
  ],
  ['any other TLS failure as such', { '2281 srvr': [tlsFailed] }, { kind: 'absent', cause: 'tls-failed' }],
  [
    'a server that opens its ports during the query by its answer',
    { '2181 srvr': [closed, answer('Mode: standalone\n')], '3888 probe': [open] },
    { kind: 'standalone' },
  ],
  [
    'a server that begins to wait between the hello and srvr as waiting',
    { '2181 hello': [closed, peerHello], '2181 srvr': [answer(notServing)] },
    { kind: 'waiting' },
  ],
  [
    'a server that stops between srvr and envi as absent',
    { '2181 srvr': [answer(notServing), closed] },
    down,
  ],
  ['a server that never answers envi as unidentified', { '2181 srvr': [answer(notServing)] }, unidentified],
  [
    'a server that never answers conf as unidentified',
    { ...leading, '2181 mntr': [answer('no')] },
    unidentified,
  ],
  [
    'a server that never answers mntr as unidentified',
    { ...leading, '2181 conf': [answer('no')] },
    unidentified,
  ],
];

describe.each([
  ['without a fallback', {}],
  ['with the quorum port as a fallback', { fallback: { serverPort: 2888, mayReachOtherMember: false } }],
])('queryPeer %s', (_title, overrides) => {
  it.each(cases)('reports %s', async (_case, script, expected) => {
    expect(await queryScripted(script, overrides)).toMatchObject(expected);
  });

  it('probes the election port even if the quorum port drops connections', async () => {
    const script = { '2888 hello': [{ ...open, isConnected: false }], '3888 probe': [open] };
    expect(await queryScripted(script, overrides)).toMatchObject(unidentified);
  });
});

describe('queryPeer behind a proxy without a backend', () => {
  it.each<[string, Parameters<typeof fakeServer>[0]]>([
    ['waits for the first bytes', (socket) => socket.once('data', () => socket.end())],
    ['takes longer to give up than a probe normally lasts', (socket) => setTimeout(() => socket.end(), 500)],
  ])('reports the peer as absent if the proxy %s', async (_title, behave) => {
    await using proxy = await fakeServer(behave);
    const address = { id: 2, host: loopback, port: proxy.port, electionPort: proxy.port };
    expect(await queryPeer(address, hello)).toMatchObject(down);
  });
});
