import { describe, expect, it } from 'vitest';
import {
  comparableAddress,
  dynamicFileName,
  isSameOrEarlierVersionOf,
  parseDynamicConfig,
  parseFileVersion,
  renderServers,
  toDynamicServer,
} from '../../../../src/volume/membership/format.ts';
import { buildMemberList, parseListedServer, withRole } from '../../../../src/zookeeper/member-list.ts';

describe('the dynamic configuration format', () => {
  it('round-trips the data of /zookeeper/config and reads its version', () => {
    const text =
      'server.1=a:2888:3888:participant;0.0.0.0:2181\nserver.2=b:2888:3888:observer;2181\nversion=100000003';
    const { servers, version } = parseDynamicConfig(text);
    expect(version).toBe(0x100000003n);
    expect(Array.from(servers, ([id, server]) => [id, server.text])).toEqual([
      [1, 'a:2888:3888:participant;0.0.0.0:2181'],
      [2, 'b:2888:3888:observer;2181'],
    ]);
    expect(renderServers(servers)).toBe(text.replace(/version.*/, ''));
    expect(renderServers(new Map([...servers].reverse()))).toBe(renderServers(servers));
  });

  it('uses the version from the file name', () => {
    const versionInFileName = 7n;
    expect(parseDynamicConfig('server.1=a:1:2;3\n', versionInFileName).version).toBe(7n);
  });

  it.each([
    ['zoo.cfg.dynamic', 0n],
    ['zoo.cfg.dynamic.100000000', 0x100000000n],
    // Too large for a number to hold exactly.
    ['zoo.cfg.dynamic.7fffffff00000001', 0x7fffffff00000001n],
  ])('maps the file name %s to version %s and back', (name, version) => {
    expect(parseFileVersion(name)).toBe(version);
    expect(dynamicFileName(version)).toBe(name);
  });

  it.each([
    ...['zoo.cfg', 'zoo.cfg.dynamic.next', 'zoo.cfg.dynamic.', 'other.dynamic.1'],
    ...['zoo.cfg.dynamic.1.bak', 'old-zoo.cfg.dynamic.1'],
  ])('finds no version in the file name %s', (name) => {
    expect(parseFileVersion(name)).toBeUndefined();
  });

  const configuration = (version: bigint, ...hosts: readonly string[]) =>
    buildMemberList(
      hosts.map((host, index) => parseListedServer(index + 1, `${host}:1:2;3`)),
      version,
    );
  // A newer list without a shared member could belong to an unrelated ensemble.
  it.each([
    { name: 'the same list', next: configuration(5n, 'a', 'b'), expected: true },
    { name: 'a different list with the same version', next: configuration(5n, 'a', 'c'), expected: false },
    { name: 'a newer list with a shared member', next: configuration(6n, 'a', 'c'), expected: true },
    { name: 'a newer list without a shared member', next: configuration(6n, 'c', 'd'), expected: false },
    {
      name: 'a newer list without client addresses',
      next: buildMemberList([parseListedServer(1, 'a:1:2')], 6n),
      expected: true,
    },
    { name: 'an older list', next: configuration(4n, 'a', 'b'), expected: false },
  ])('decides whether $name can follow the current list', ({ next, expected }) => {
    expect(isSameOrEarlierVersionOf(configuration(5n, 'a', 'b'), next)).toBe(expected);
  });
});

describe('dynamic server lines', () => {
  const member = { id: 1, host: 'zk-0', serverPort: 2888, electionPort: 3888, role: 'participant' } as const;
  const values = {
    clientPort: 2181,
    clientPortAddress: undefined,
    tlsDir: undefined,
    clientTls: 'require',
  } as const;
  it.each([
    ['the client port', {}, '2181'],
    ['the client port address', { clientPortAddress: 'fd00::1' }, '[fd00::1]:2181'],
    ['loopback if clients must use TLS', { tlsDir: '/tls' }, '127.0.0.1:2181'],
    ['only the port while clients migrate to TLS', { tlsDir: '/tls', clientTls: 'allow' }, '2181'],
  ] as const)('publishes %s', (_what, overrides, client) => {
    expect(toDynamicServer(member, { ...values, ...overrides }).text).toBe(
      `zk-0:2888:3888:participant;${client}`,
    );
  });

  it.each([
    ['a:1:2', 'a:1:2:observer', 'a:1:2'],
    ['a:1:2;3', 'a:1:2:observer;3', 'a:1:2;3'],
    ['a:1:2:participant;3', 'a:1:2:observer;3', 'a:1:2;3'],
    ['[::1]:1:2:participant;0.0.0.0:3', '[::1]:1:2:observer;0.0.0.0:3', '[::1]:1:2;3'],
    ['a:1:2:observer;127.0.0.1:3', 'a:1:2:observer;127.0.0.1:3', 'a:1:2;127.0.0.1:3'],
  ])('converts %s to the observer %s and the comparable address %s', (line, observer, compared) => {
    const server = parseListedServer(1, line);
    expect(withRole(server, 'observer')).toMatchObject({ text: observer, role: 'observer' });
    expect(comparableAddress(server)).toBe(compared);
  });
});

it('ignores comments and an invalid version', () => {
  expect(parseDynamicConfig('#server.1=a:1:2\n#version=5\nversion=6x\n', 3n)).toEqual({
    servers: new Map(),
    quorumLines: [],
    version: 3n,
  });
});
