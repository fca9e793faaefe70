import { describe, expect, it } from 'vitest';
import { stepsBetween } from '../../../src/zookeeper/list-change.ts';
import {
  formatMemberList,
  listAddresses,
  listHosts,
  parseMemberList,
  toMembers,
} from '../../../src/zookeeper/member-list.ts';
import {
  isSameList,
  isSameQuorum,
  type QuorumConfig,
  toQuorumConfig,
} from '../../../src/zookeeper/quorum.ts';

const voters = (...ids: readonly number[]): QuorumConfig => ({ voters: ids, observers: [], quorumLines: [] });

describe('toQuorumConfig', () => {
  it.each<[string, readonly string[], QuorumConfig]>([
    ['sorts the voters', ['server.3=c:1:2', 'server.1=a:1:2', 'server.2=b:1:2'], voters(1, 2, 3)],
    [
      'reads the lines of a conf reply',
      ['server.2=b:1:2:participant;0.0.0.0:2181', 'server.1=0.0.0.0:1:2;2181'],
      voters(1, 2),
    ],
    ['accepts IPv6 addresses', ['server.1=[fd00::1]:1:2:participant', 'server.2=[::]:1:2'], voters(1, 2)],
    [
      'separates observers from voters',
      ['server.1=a:1:2', 'server.4=d:1:2:observer;2181'],
      { ...voters(1), observers: [4] },
    ],
    [
      'sorts the group and weight lines',
      ['server.1=a:1:2', 'weight.1=2', 'group.1=1'],
      { ...voters(1), quorumLines: ['group.1=1', 'weight.1=2'] },
    ],
    ['treats an empty list as a standalone server', [], voters(7)],
  ])('%s', (_what, lines, expected) => {
    expect(toQuorumConfig(parseMemberList(lines), 7)).toEqual(expected);
  });
});

it('lists the hosts without wildcards', () => {
  const lines = [
    'server.1=0.0.0.0:1:2',
    'server.2=ZK-1.zk:1:2',
    'server.3=[fd00::1]:1:2',
    'server.4=[::]:1:2',
    'group.1=1',
  ];
  expect(listHosts(parseMemberList(lines).servers)).toEqual(['zk-1.zk', '[fd00::1]']);
});

it.each([
  ['[fd00:0:0:0:0:0:0:1]', ['[fd00::1]']],
  ['[FD00::0001]', ['[fd00::1]']],
  ['[0:0:0:0:0:0:0:0]', []],
  ['[1:2]', ['[1:2]']],
  ['zk-1.example.com.', ['zk-1.example.com']],
])('lists the host %s as %j', (host, expected) => {
  const { servers } = parseMemberList([`server.1=${host}:1:2`]);
  expect(listHosts(servers)).toEqual(expected);
  expect(listAddresses(servers)).toEqual(expected.map((listed) => `${listed}:1:2`));
});

// Columns: previous voters, next voters, and the voters after each step.
it.each([
  [
    [1, 2, 3, 4, 5],
    [1, 2, 3],
    [
      [1, 2, 3, 4],
      [1, 2, 3],
    ],
  ],
  [
    [1, 2, 3],
    [2, 3, 4],
    [
      [1, 2, 3, 4],
      [2, 3, 4],
    ],
  ],
  [
    [1, 2],
    [3, 4],
    [
      [1, 2, 3],
      [1, 2, 3, 4],
      [1, 3, 4],
      [3, 4],
    ],
  ],
])('goes from the voters %j to %j one voter at a time', (previous, next, expected) => {
  expect(stepsBetween(voters(...previous), voters(...next))).toEqual(expected);
});

it('lists addresses with ports only if no two servers share a host', () => {
  const lines = ['server.1=ZK-0:2888:3888', 'server.2=[fd00::1]:2888:3888:observer;2181', 'weight.1=2'];
  expect(listAddresses(parseMemberList(lines).servers)).toEqual(['zk-0:2888:3888', '[fd00::1]:2888:3888']);
  expect(
    listAddresses(parseMemberList(['server.1=127.0.0.1:1:2', 'server.2=127.0.0.1:3:4']).servers),
  ).toEqual([]);
});

it.each([
  { change: 'no change', other: voters(1, 2), hasSameQuorum: true, isSame: true },
  { change: 'another voter', other: voters(1, 3), hasSameQuorum: false, isSame: false },
  {
    change: 'another weight',
    other: { ...voters(1, 2), quorumLines: ['weight.1=2'] },
    hasSameQuorum: false,
    isSame: false,
  },
  {
    change: 'another observer',
    other: { ...voters(1, 2), observers: [3] },
    hasSameQuorum: true,
    isSame: false,
  },
])('compares two lists with $change', ({ other, hasSameQuorum, isSame }) => {
  expect(isSameQuorum(voters(1, 2), other)).toBe(hasSameQuorum);
  expect(isSameList(voters(1, 2), other)).toBe(isSame);
});

it('ignores lines that are commented out', () => {
  const lines = ['server.1=a:1:2', '#server.2=b:1:2', '#weight.1=2'];
  expect(toQuorumConfig(parseMemberList(lines), 1)).toEqual(voters(1));
  expect(listHosts(parseMemberList(lines).servers)).toEqual(['a']);
});

describe('formatMemberList', () => {
  it('reproduces the original lines, including ones that cannot be parsed', () => {
    const lines = [
      'server.2=ZK-1.:1:2:Participant;0.0.0.0:2181',
      'server.1=invalid',
      'weight.1=2',
      'group.1=1:2',
    ];
    expect(formatMemberList(parseMemberList(lines))).toEqual(lines);
  });
});

describe('toMembers', () => {
  const convert = (...lines: readonly string[]) => toMembers(parseMemberList(lines).servers.values());

  it('normalizes the host and keeps the client port', () => {
    expect(convert('server.2=ZK-1.:1:2:observer;2181')).toEqual([
      { id: 2, host: 'zk-1', serverPort: 1, electionPort: 2, role: 'observer', clientPort: 2181 },
    ]);
  });

  it.each(['invalid', 'b:1:2|c:1:2'])('returns no members if one line is %s', (text) => {
    expect(convert('server.1=a:1:2', `server.2=${text}`)).toEqual([]);
  });
});
