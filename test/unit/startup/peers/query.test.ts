// Tests how a starting server classifies a peer: `waiting` in startup (it replies to a hello, the line that describes a
// starting server's volume), `running` without a quorum, `serving`, `standalone` or `absent`.

import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import type { AbsenceCause } from '../../../../src/startup/decision/peer-state.ts';
import type { Lookup } from '../../../../src/startup/peers/dns.ts';
import { helloPrefix } from '../../../../src/startup/peers/listener.ts';
import { queryPeer, systemNetwork } from '../../../../src/startup/peers/query.ts';
import { loopback } from '../../../../src/tools/local/servers/ports.ts';
import { incompleteMessage } from '../../../../src/zookeeper/peer-ports.ts';
import { publishedPath } from '../../../../src/zookeeper/published-state.ts';
import type { Reply } from '../../../../src/zookeeper/status.ts';
import { answering, closedPort, fakeServer } from '../../../support/fakes/fake-server.ts';
import { helloFrom } from '../../../support/fixtures/hello.ts';

const hello = helloFrom(1, { members: ['server.1=a'] });

const notServing = 'This ZooKeeper instance is not currently serving requests\n';
const notAllowed = 'the command is not executed because it is not in the whitelist.\n';

describe('queryPeer', () => {
  /** Queries a fake peer that looks up its reply by the first four bytes of each request. */
  async function queryFakePeer(answers: Readonly<Record<string, string>>) {
    await using peer = await fakeServer((socket) =>
      socket.once('data', (bytes) => {
        const word = bytes.toString('latin1', 0, 4);
        const text = answers[word];
        if (text === undefined && word === helloPrefix) socket.destroy();
        else socket.end(text ?? notAllowed);
      }),
    );
    return await queryPeer(
      { id: 2, host: loopback, port: peer.port, electionPort: await closedPort() },
      hello,
    );
  }

  it('reports a peer as absent if a TLS connection fails immediately', async () => {
    const state = await queryPeer({ id: 2, host: 'zk-1', port: await closedPort(), electionPort: 1 }, hello, {
      lookup: async () => ({ kind: 'found', addresses: [{ address: loopback, family: 4 }] }),
      sendCommand(request) {
        // Like a missing route, a local address of the wrong family fails before any packet is sent.
        const tls = { servername: 'zk-1', localAddress: '::1' };
        return systemNetwork.sendCommand({ ...request, tls });
      },
    });
    expect(state).toMatchObject({ kind: 'absent', cause: 'down' });
  });

  it.each(['seen', 'membershipMode'])(
    'treats a waiting peer that omits %s as absent, not as running',
    async (field) => {
      const answers = {
        [helloPrefix]: JSON.stringify({ ...hello, id: 2, [field]: undefined }),
        srvr: notServing,
      };
      expect(await queryFakePeer(answers)).toMatchObject({ kind: 'absent', cause: 'unsupported-peer' });
    },
  );

  it.each([
    ['serves', { srvr: 'Mode: follower\n', conf: 'server.2=b:2:3\n' }, 'serving'],
    ['has no quorum', { srvr: notServing }, 'running-without-quorum'],
    [
      'loses its quorum before conf',
      { srvr: 'Mode: follower\n', conf: notServing },
      'running-without-quorum',
    ],
  ])('reports when the pod of a peer that %s has settled', async (_title, answers, kind) => {
    const path = publishedPath({
      voters: [1, 2],
      startedAs: 'same',
      membershipMode: 'dynamic',
      readyAtSeconds: 1_800_000_038,
    });
    const state = await queryFakePeer({ ...answers, envi: `java.class.path=${path}\n` });
    expect(state).toMatchObject({ kind, readyAtSeconds: 1_800_000_038 });
  });

  const srvr = (mode: string) => `Zookeeper version: 3.8.0\nMode: ${mode}\nNode count: 5\n`;

  it.each([
    [
      'reads the voter count of a leader from mntr',
      { srvr: srvr('leader'), mntr: 'zk_version\t3.8.0\nzk_quorum_size\t3\n' },
      { kind: 'serving', mode: 'leader', reportedVoters: { count: 3 } },
    ],
    [
      'reads the voters of a follower from conf',
      {
        srvr: srvr('follower'),
        conf: 'clientPort=1\nmembership: \nserver.3=c:2:3:observer\nserver.2=b:2:3:participant;0.0.0.0:1\nserver.1=a:2:3\nversion=0',
      },
      { kind: 'serving', mode: 'follower', reportedVoters: { voters: [1, 2] } },
    ],
    [
      'reports a serving peer that allows only srvr',
      { srvr: srvr('follower') },
      { kind: 'serving', mode: 'follower', reportedVoters: undefined },
    ],
    [
      'reports no voters if mntr is not whitelisted',
      { srvr: srvr('observer'), mntr: 'mntr is not executed because it is not in the whitelist.\n' },
      { kind: 'serving', mode: 'observer', reportedVoters: undefined },
    ],
    ['detects a standalone server', { srvr: srvr('standalone') }, { kind: 'standalone', isUnused: true }],
    [
      'counts a fifth znode as client data in ZooKeeper 3.4',
      { srvr: srvr('standalone').replace('3.8.0', '3.4.14') },
      { kind: 'standalone', isUnused: false },
    ],
    [
      'reads the identity of a standalone server',
      { srvr: srvr('standalone'), envi: '/zk-bootstrap/voters/2/same/static/ab,created=1,epoch=0' },
      { kind: 'standalone', identity: { id: 'ab' } },
    ],
    [
      'ignores the identity of a standalone server with another server ID',
      { srvr: srvr('standalone'), envi: '/zk-bootstrap/voters/1/same/static/ab,created=1,epoch=0' },
      { kind: 'standalone', identity: undefined },
    ],
    [
      'reports a server without a quorum as running',
      { srvr: notServing },
      { kind: 'running-without-quorum', reportedVoters: undefined },
    ],
    [
      'reports a read-only server as running',
      { srvr: srvr('read-only') },
      { kind: 'running-without-quorum', reportedVoters: undefined },
    ],
    [
      'reports a server as running if srvr is not whitelisted',
      { srvr: 'srvr is not executed because it is not in the whitelist.\n' },
      { kind: 'running-without-quorum', reportedVoters: undefined },
    ],
    [
      'reads the voters of a running server from envi',
      {
        srvr: notServing,
        envi: 'Environment:\njava.class.path=/conf:/lib/a.jar:/zk-bootstrap/voters/1,2,3\n',
      },
      { kind: 'running-without-quorum', reportedVoters: { voters: [1, 2, 3] } },
    ],
    [
      'reads from envi that a server started with a changed list',
      { srvr: notServing, envi: 'java.class.path=/zk-bootstrap/voters/1,2,3/changed:/lib/a.jar\n' },
      { kind: 'running-without-quorum', reportedVoters: { voters: [1, 2, 3] }, startedAs: 'changed' },
    ],
    [
      'reports a peer that replies with a hello as waiting',
      { [helloPrefix]: JSON.stringify({ ...hello, id: 2 }) },
      {
        kind: 'waiting',
        peer: {
          id: 2,
          content: 'empty',
          isPrepared: false,
          isRecoverySource: false,
          configuredList: { voters: [1], observers: [], quorumLines: [] },
          lastServedList: undefined,
          preparedVoters: [],
        },
      },
    ],
  ])('%s', async (_title, answers, expected) => {
    expect(await queryFakePeer(answers)).toMatchObject(expected);
  });

  it.each<[string, (socket: Socket) => void, string]>([
    ['keeps the connection open without a reply', () => {}, 'connected, but no reply'],
    [
      'replies with the hello of another server',
      (socket) => socket.end(JSON.stringify({ ...hello, id: 3 })),
      'is server 3',
    ],
  ])('treats a peer as absent if it %s', async (_title, behave, reason) => {
    await using peer = await fakeServer(behave);
    expect(
      await queryPeer({ id: 2, host: loopback, port: peer.port, electionPort: await closedPort() }, hello),
    ).toEqual({
      kind: 'absent',
      reason: expect.stringContaining(reason),
      cause: 'unexpected-process',
    });
  });

  it('treats a peer as absent if it refuses the connection', async () => {
    expect(
      await queryPeer({ id: 2, host: loopback, port: await closedPort(), electionPort: 3888 }, hello),
    ).toEqual({
      kind: 'absent',
      reason: 'connection refused',
      cause: 'down',
    });
  });

  it.each<[Lookup, AbsenceCause, string]>([
    [{ kind: 'timeout' }, 'dns-failure', 'name lookup timed out: the DNS server does not respond'],
    [{ kind: 'failed', code: 'ENOTFOUND' }, 'name-not-found', 'name not found'],
    [
      { kind: 'failed', code: 'EAI_AGAIN' },
      'dns-failure',
      'name lookup failed temporarily (EAI_AGAIN): the DNS server failed or is unreachable',
    ],
    [{ kind: 'failed', code: 'EAI_FAIL' }, 'dns-failure', 'name lookup failed (EAI_FAIL)'],
  ])('reports the lookup result %j as a DNS problem', async (lookup, cause, reason) => {
    const network = { lookup: async () => lookup, sendCommand: () => Promise.reject(new Error('asked')) };
    expect(
      await queryPeer({ id: 2, host: 'zk-1.zk', port: 2181, electionPort: 3888 }, hello, network),
    ).toEqual({
      kind: 'absent',
      reason,
      cause,
    });
  });

  it('tries each address of a peer', async () => {
    await using peer = await fakeServer(answering(JSON.stringify({ ...hello, id: 2 })));
    const addresses = [
      { address: '::1', family: 6 },
      { address: loopback, family: 4 },
    ];
    const network = { ...systemNetwork, lookup: async () => ({ kind: 'found' as const, addresses }) };
    const state = await queryPeer(
      { id: 2, host: 'zk-1.invalid', port: peer.port, electionPort: await closedPort() },
      hello,
      network,
    );
    expect(state).toMatchObject({ kind: 'waiting' });
  });

  it('sends the hello as one line after its prefix', async () => {
    await using peer = await fakeServer(answering(''));
    await queryPeer({ id: 2, host: loopback, port: peer.port, electionPort: await closedPort() }, hello);
    expect(peer.received()).toContain(`zkbf${JSON.stringify(hello)}\n`);
  });
});

describe('queryPeer for a peer whose client port is not listed', () => {
  type FakePort = (word: string) => Reply;
  /** Returns an open port that answers these commands. A probe's connection stays open. */
  const replying =
    (texts: Readonly<Record<string, string>>): FakePort =>
    (word) => {
      const text = texts[word.slice(0, 4)];
      if (word === incompleteMessage) return { kind: 'timeout', isConnected: true, text: '' };
      if (text !== undefined) return { kind: 'answer', text };
      return texts.srvr && !word.startsWith(helloPrefix)
        ? { kind: 'answer', text: notAllowed }
        : { kind: 'closed' };
    };
  const waiting = (id: number) => replying({ [helloPrefix]: JSON.stringify({ ...hello, id }) });
  const thirdServer = (ports: string) =>
    replying({
      srvr: 'Zookeeper version: 3.9.5\nMode: follower\n',
      conf: `serverId=3\nserver.3=zk:${ports}\n`,
    });
  const open = replying({});
  const proxy: FakePort = () => ({ kind: 'closed' });
  const frozen: FakePort = () => ({ kind: 'timeout', isConnected: true, text: '' });

  // 2181 is the assumed client port. Only a leader listens on the quorum port 2888; any voter on the election port 3888.
  it.each<{
    peer: string;
    ports: Readonly<Record<number, FakePort>>;
    mayReachOtherMember?: boolean;
    kind: string;
  }>([
    { peer: 'replies on its quorum port', ports: { 2888: waiting(2) }, kind: 'waiting' },
    {
      peer: "shares this server's host",
      ports: { 2181: waiting(1), 2888: waiting(2) },
      mayReachOtherMember: true,
      kind: 'waiting',
    },
    {
      peer: 'has another server on its quorum port',
      ports: { 2888: waiting(3), 3888: open },
      kind: 'absent',
    },
    { peer: 'listens on both ports', ports: { 2888: open, 3888: open }, kind: 'serving' },
    { peer: 'listens only on its election port', ports: { 3888: open }, kind: 'running-without-quorum' },
    { peer: 'is down behind a proxy', ports: { 2888: proxy, 3888: proxy }, kind: 'absent' },
    { peer: 'is frozen', ports: { 2181: frozen, 3888: frozen }, kind: 'absent' },
    {
      peer: 'is down on the host of a running server',
      ports: { 2181: replying({ srvr: notServing }) },
      mayReachOtherMember: true,
      kind: 'absent',
    },
    {
      peer: 'is running on the host of another server',
      ports: { 2181: thirdServer('2889:3889'), 3888: open },
      mayReachOtherMember: true,
      kind: 'running-without-quorum',
    },
    {
      peer: 'resolves to another server',
      ports: { 2181: thirdServer('2888:3888'), 3888: open },
      kind: 'absent',
    },
  ])('reports $kind for a peer that $peer', async ({ ports, mayReachOtherMember = false, kind }) => {
    const fallback = { serverPort: 2888, mayReachOtherMember };
    const state = await queryPeer(
      { id: 2, host: loopback, port: 2181, electionPort: 3888, fallback },
      hello,
      {
        ...systemNetwork,
        sendCommand: async ({ port, word }) => ports[port]?.(word) ?? { kind: 'refused' },
      },
    );
    expect(state.kind).toBe(kind);
  });
});

it('reads the identity of a peer that opens its ports between the queries to its client and quorum ports', async () => {
  const fallback = { serverPort: 2888, mayReachOtherMember: false };
  const published = 'java.class.path=/zk-bootstrap/voters/1,2,3/same/static/abc,created=1,epoch=0';
  let isOpen = false;
  const state = await queryPeer({ id: 2, host: loopback, port: 2181, electionPort: 3888, fallback }, hello, {
    ...systemNetwork,
    async sendCommand({ port, word }) {
      isOpen ||= port === 3888;
      if (!isOpen || port === 2888) return { kind: 'refused' };
      if (port === 3888) return { kind: 'timeout', isConnected: true, text: '' };
      return { kind: 'answer', text: word === 'envi' ? published : notServing };
    },
  });
  expect(state).toMatchObject({ kind: 'running-without-quorum', identity: { id: 'abc' } });
});
