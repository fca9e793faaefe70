// Tests reconciliation against a fake member, whose scripted replies decide whether zk-member retries.
// The fake records each requested change as `+ADDED_LINE ... from VERSION`, with the base version in hexadecimal.
import { afterAll, describe, expect, it } from 'vitest';
import { writePassword } from '../../../../src/server/runtime-files.ts';
import { isGone } from '../../../../src/tools/member/desired.ts';
import type { LocalMember } from '../../../../src/tools/member/local-member.ts';
import { findReadyMembers, queryMember } from '../../../../src/tools/member/query.ts';
import { type ReconcileOptions, reconcile } from '../../../../src/tools/member/reconcile.ts';
import { sendCommand } from '../../../../src/zookeeper/four-letter.ts';
import { buildMemberList, parseListedServer } from '../../../../src/zookeeper/member-list.ts';
import { clientHello } from '../../../../src/zookeeper/peer-ports.ts';
import { parseServerLine } from '../../../../src/zookeeper/server-line.ts';
import type { Reply } from '../../../../src/zookeeper/status.ts';
import { type FakeMember, fakeMember } from '../../../support/fakes/fake-member.ts';
import { closedPort } from '../../../support/fakes/fake-server.ts';
import { buildHost, buildSettings } from '../../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

const directory = temporaryDirectory();
afterAll(() => directory[Symbol.dispose]());

const line = (ordinal: number) => `zk-${ordinal}.zk:2888:3888:participant;2181`;
const oneServer = new Map([[1, line(0)]]);
const threeServers = new Map([0, 1, 2].map((ordinal) => [ordinal + 1, line(ordinal)]));

/** Returns server 2, which has no source of desired members and is reached on `port`. */
function localMember(port: number, confDir = directory.path): LocalMember {
  const settings = buildSettings({ ZK_MEMBERSHIP: 'dynamic', ZK_REPLICAS: '3', ZK_CONF_DIR: confDir });
  const host = buildHost('zk-1.zk');
  const names = { short: 'zk-1', domain: 'zk', base: 'zk', ordinal: 1, nameOrdinal: 1 };
  const instance = { host: { ...host, isPod: false }, names, settings, environment: {} };
  const role = 'participant';
  return { myId: 2, role, host: '127.0.0.1', port, instance, sendCommand };
}

const options: ReconcileOptions = {
  addPolicy: 'all',
  deadlineMs: Number.POSITIVE_INFINITY,
  log: () => {},
};

/** Reconciles as server 2, which adds itself through the fake member. Returns true if the members then match. */
async function join(member: FakeMember, overrides: Partial<ReconcileOptions> = {}): Promise<boolean> {
  const local = localMember(member.port);
  writePassword(local.instance.settings, { password: 'secret', digest: '' });
  return reconcile(local, { ...options, ...overrides });
}

describe('reconcile', () => {
  it('bases a change on the version that it read', async () => {
    await using member = await fakeMember({ servers: oneServer });
    expect(await join(member)).toBe(true);
    expect(member.changes).toEqual([`+server.2=${line(1)} from 100000000`]);
  });

  it('points out an ID to remove that is not a member', async () => {
    await using member = await fakeMember({ servers: oneServer });
    const messages: string[] = [];
    expect(await join(member, { idsToRemove: [9], log: (message) => messages.push(message) })).toBe(true);
    expect(messages).toContain('server 9 is not a member; the members are 1, 2');
  });

  it('adds nobody while every voter is foreign', async () => {
    await using member = await fakeMember({ servers: new Map([[1, '127.0.0.1:2888:3888:participant']]) });
    expect(await join(member)).toBe(true);
    expect(member.changes).toEqual([]);
  });

  it.each([
    ['conf', `server.1=${line(0)}\nversion=0`, 'reports version=0'],
    ['envi', 'java.class.path=/zk-bootstrap/voters/1/same/kept', 'uses static membership'],
  ])(
    "changes nothing while a voter's %s shows that it ignores reconfigurations",
    async (word, text, reason) => {
      await using member = await fakeMember({ servers: oneServer });
      const local = localMember(member.port);
      writePassword(local.instance.settings, { password: 'secret', digest: '' });
      const send: LocalMember['sendCommand'] = async (request) =>
        request.host === local.host
          ? sendCommand(request)
          : { kind: 'answer', text: request.word === word ? text : '' };
      const messages: string[] = [];
      await reconcile(
        { ...local, sendCommand: send },
        { ...options, deadlineMs: 0, log: (message) => messages.push(message) },
      );
      expect(messages).toEqual([expect.stringContaining(reason)]);
      expect(member.changes).toEqual([]);
    },
  );

  it('publishes no client address if the ensemble has none', async () => {
    await using member = await fakeMember({ servers: new Map([[1, 'zk-0.zk:2888:3888:participant']]) });
    expect(await join(member)).toBe(true);
    expect(member.changes).toEqual(['+server.2=zk-1.zk:2888:3888:participant from 100000000']);
  });

  it("uses the leader's version if a change was committed while this server synced", async () => {
    await using member = await fakeMember({ servers: oneServer });
    const grown = new Map([...oneServer, [3, line(2)] as const]);
    await using leader = await fakeMember({ servers: grown, version: 0x100000001n });
    const local = localMember(member.port);
    writePassword(local.instance.settings, { password: 'secret', digest: '' });
    const sendWithLeader: LocalMember['sendCommand'] = (request) =>
      sendCommand(
        request.host === 'zk-0.zk' ? { ...request, host: '127.0.0.1', port: leader.port } : request,
      );
    expect(await reconcile({ ...local, sendCommand: sendWithLeader }, options)).toBe(true);
    expect(member.changes).toEqual([`+server.3=${line(2)} +server.2=${line(1)} from 100000001`]);
  });

  // The numbers are ZooKeeper's error codes.
  it.each([
    ['another change came first', -103],
    ['too few servers are running', -13],
    ['another change is in progress', -14],
    ['the outcome is unknown', -4],
    ['the server throttles requests', -127],
    ['the session has moved', -118],
  ])('retries from a fresh read if %s', async (_, code) => {
    await using member = await fakeMember({ servers: oneServer, codes: [code] });
    const messages: string[] = [];
    expect(await join(member, { log: (text) => messages.push(text) })).toBe(true);
    expect(member.changes).toHaveLength(2);
    expect(messages[0]).toMatch(/^retrying after [A-Z]/);
  });

  it.each([
    ['NoAuth', -102],
    ['ReconfigDisabled', -123],
    ['Unimplemented', -6],
  ])('does not retry after %s', async (name, code) => {
    await using member = await fakeMember({ servers: oneServer, codes: [code] });
    await expect(join(member)).rejects.toMatchObject({
      status: 78,
      problems: [{ id: 'members-not-changeable', message: expect.stringContaining(name) }],
    });
  });

  it('fails without the password that startup generated', async () => {
    using empty = temporaryDirectory();
    await using member = await fakeMember({ servers: oneServer });
    const change = reconcile(localMember(member.port, empty.path), options);
    await expect(change).rejects.toMatchObject({ problems: [{ id: 'members-not-changeable' }] });
  });

  it('rethrows an unexpected error', async () => {
    await using member = await fakeMember({ servers: oneServer });
    const bug = new TypeError('a bug');
    const local = localMember(member.port);
    // A pod reads its environment to find the API server, so the first read throws the error.
    const environment = new Proxy(
      {},
      {
        get: () => {
          throw bug;
        },
      },
    );
    const instance = { ...local.instance, host: { ...local.instance.host, isPod: true }, environment };
    await expect(reconcile({ ...local, instance }, options)).rejects.toBe(bug);
  });

  it('waits until the deadline for a server that is not serving', async () => {
    const local = localMember(await closedPort());
    expect(await reconcile(local, { ...options, deadlineMs: performance.now() + 50 })).toBe(false);
  });
});

describe('findReadyMembers', () => {
  const version = 0x100000005n;
  const configuration = buildMemberList(
    Array.from(oneServer, ([id, text]) => parseListedServer(id, text)),
    version,
  );
  const unrelatedServers = new Map([[1, line(7)]]);

  it.each([
    {
      title: 'accepts a server with the same configuration',
      behavior: { servers: oneServer, version },
      isReady: true,
    },
    {
      title: 'accepts a server with the previous configuration',
      behavior: { servers: oneServer, version: version - 1n },
      isReady: true,
    },
    {
      title: 'rejects another ensemble with the same version',
      behavior: { servers: threeServers, version },
      isReady: false,
    },
    {
      title: 'rejects another ensemble with an older version',
      behavior: { servers: unrelatedServers, version: version - 1n },
      isReady: false,
    },
    {
      title: 'rejects a server with a newer configuration',
      behavior: { servers: oneServer, version: version + 1n },
      isReady: false,
    },
    {
      title: 'rejects a server in another epoch',
      behavior: { servers: oneServer, version: 0x200000000n },
      isReady: false,
    },
  ])('$title', async ({ behavior, isReady }) => {
    await using member = await fakeMember(behavior);
    const local = localMember(1);
    const redirected: LocalMember = {
      ...local,
      sendCommand: (request) => sendCommand({ ...request, host: '127.0.0.1', port: member.port }),
    };
    const ready = await findReadyMembers(redirected, [{ id: 3, role: 'participant' }], configuration, 1);
    expect([...ready]).toEqual(isReady ? [3] : []);
  });
});

it('treats a member without a client address as gone only if both its election and client ports are closed', async () => {
  await using open = await fakeMember({ servers: oneServer });
  const closed = await closedPort();
  // The client port is assumed to be the local member's port. The server line ends with the election port.
  expect(await isGone(localMember(closed), parseServerLine(`127.0.0.1:1:${open.port}`))).toBe(false);
  expect(await isGone(localMember(open.port), parseServerLine(`127.0.0.1:1:${closed}`))).toBe(false);
  expect(await isGone(localMember(closed), parseServerLine(`127.0.0.1:1:${closed}`))).toBe(true);
});

it.each([
  ['ENOTFOUND', true],
  ['EHOSTUNREACH', true],
  ['EAI_AGAIN', false],
  ['ENETUNREACH', false],
  ['EMFILE', false],
])('decides whether %s proves that a member is gone', async (code, expected) => {
  const local: LocalMember = { ...localMember(1), sendCommand: async () => ({ kind: 'unreachable', code }) };
  expect(await isGone(local, parseServerLine(line(3)))).toBe(expected);
});

it.each<[string, Reply, Reply, boolean]>([
  ['removes a stopped member behind a proxy', { kind: 'closed' }, { kind: 'closed' }, true],
  [
    'keeps a member at its connection limit',
    { kind: 'closed' },
    { kind: 'timeout', isConnected: true, text: '' },
    false,
  ],
  [
    'keeps a member that answers while its election port is closed',
    { kind: 'answer', text: 'Mode: leader' },
    { kind: 'closed' },
    false,
  ],
])('%s', async (_title, clientPort, electionPort, expected) => {
  const local: LocalMember = {
    ...localMember(1),
    sendCommand: async ({ port }) => (port === 3888 ? electionPort : clientPort),
  };
  for (const text of [line(3), 'zk-3.zk:2888:3888'])
    expect(await isGone(local, parseServerLine(text))).toBe(expected);
});

it('keeps a member at its connection limit whose election port requires TLS', async () => {
  const local: LocalMember = {
    ...localMember(1),
    sendCommand: async ({ port, word }) =>
      port === 3888 && word === clientHello ? { kind: 'answer', text: '\x15\x03\x03' } : { kind: 'closed' },
  };
  expect(await isGone(local, parseServerLine(line(3)))).toBe(false);
});

it.each(['zk-2.zk', 'moved'])('finds a member whose stored address is "moved" at %s', async (liveHost) => {
  const answer: Reply = { kind: 'answer', text: 'imok' };
  const local: LocalMember = {
    ...localMember(1),
    sendCommand: async ({ host }) => (host === liveHost ? answer : { kind: 'refused' }),
  };
  const target = { id: 3, role: 'participant', endpoints: parseServerLine('moved:2888:3888') } as const;
  expect(await queryMember(local, target, 'ruok')).toEqual(answer);
});
