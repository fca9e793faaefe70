// Tests the startup of server 1, which is attached to the source servers 2 and 3. Server 4 is attached too.
import { describe, expect, it } from 'vitest';
import { decide } from '../../../../src/startup/decision/decide.ts';
import { noReply, type PeerState } from '../../../../src/startup/decision/peer-state.ts';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import type { EnsembleIdentity } from '../../../../src/zookeeper/ensemble-id.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import {
  leader,
  localState,
  originalIdentity,
  recoveredIdentity,
  runningMember,
  toPeerStates,
  waiting,
} from '../../../support/fixtures/peer-states.ts';

const list = (...voters: readonly number[]) => ({ voters, observers: [], quorumLines: [] });
const withData = {
  content: 'data',
  hasStoredList: true,
  memberStatus: 'outside-stored-list',
  lastServedList: list(2, 3),
} as const;

function serving(version: bigint, secondLine = 'server.3=old-1:2888:3888', voters = [2, 3]): PeerState {
  return leader(undefined, {
    configuration: parseMemberList(['server.2=old-0:2888:3888', secondLine], version),
    reportedVoters: { voters },
  });
}

function decideWith(peers: readonly PeerState[], overrides: Partial<LocalState> = {}) {
  const self = localState({
    membershipMode: 'dynamic',
    content: 'lost',
    memberStatus: 'needs-list-from-peer',
    configuredList: list(1, 4),
    foreignIds: [2, 3],
    queriedIds: [2, 3, 4],
    hosts: ['old-0'],
    ...overrides,
  });
  return decide(self, toPeerStates([0, 1, 2].map((index) => peers[index] ?? noReply)));
}

it('joins with the newest list', () => {
  expect(decideWith([serving(5n), serving(9n), serving(7n)])).toMatchObject({ kind: 'join', id: 3 });
  expect(decideWith([noReply, noReply, serving(7n)])).toMatchObject({ kind: 'join', id: 4 });
});

it("passes on the epoch only with the leader's list", () => {
  const follower = { ...serving(9n), mode: 'follower' };
  expect(decideWith([follower, serving(9n)])).toMatchObject({ id: 3, configuration: { leaderEpoch: 3 } });
  expect(decideWith([follower, serving(5n)])).toMatchObject({ id: 2, configuration: { leaderEpoch: 0 } });
});

it('takes an unversioned list only from the source', () => {
  expect(decideWith([serving(0n)])).toMatchObject({ kind: 'join', configuration: { version: 0n } });
  expect(decideWith([noReply, noReply, serving(0n)]).kind).toBe('wait');
});

it.each<[string, PeerState, string]>([
  ['standalone', { kind: 'standalone' }, 'source-standalone'],
  ['conf is not allowed', leader(undefined, { configuration: undefined }), 'source-list-unusable'],
  ['groups', serving(9n, 'group.1=2'), 'source-list-unusable'],
  ['wildcard', serving(9n, 'server.3=0.0.0.0:2888:3888'), 'source-list-unusable'],
  ['without a quorum', runningMember(), 'voters-unreachable'],
])('waits and reports: %s', (reason, state, cause) => {
  expect(decideWith([state])).toMatchObject({
    kind: 'wait',
    waitingFor: [
      { id: 2, cause, reason: expect.stringContaining(reason) },
      { id: 3, cause: 'voters-unreachable' },
    ],
  });
});

it.each([
  ['a TLS client port', 'server.3=old-1:2888:3888;2181;2281', 'rejectsSecurePortInLine'],
  ['several addresses', 'server.3=old-1:2888:3888|other-1:2888:3888', 'rejectsSeveralAddresses'],
])('joins a source that lists %s only if ZooKeeper can parse the line', (reason, line, limit) => {
  expect(decideWith([serving(9n, line)], { [limit]: true })).toMatchObject({
    waitingFor: [{ cause: 'source-list-unusable', reason: expect.stringContaining(reason) }, {}],
  });
  expect(decideWith([serving(9n, line)]).kind).toBe('join');
  expect(decideWith([serving(9n)], { [limit]: true }).kind).toBe('join');
});

it('recognizes a source whose configured host is not its first address', () => {
  const source = serving(9n, 'server.2=other-0:2888:3888|old-0:2888:3888');
  expect(decideWith([source], { rejectsSeveralAddresses: true })).toMatchObject({
    waitingFor: [{ cause: 'source-list-unusable' }, {}],
  });
});

describe('a volume that was not running while its source changed its ID', () => {
  const restored = { ...recoveredIdentity, forkZxid: undefined };
  const attached = { ...withData, identity: originalIdentity, hasSource: true };
  const decideUnder = (identity: EnsembleIdentity, overrides: Partial<LocalState> = {}) => {
    const configuration = parseMemberList(['server.2=old-0:2888:3888'], 9n);
    return decideWith([leader(identity, { configuration })], { ...attached, ...overrides }).kind;
  };

  it('is set aside if a restore has replaced its ensemble', () => {
    expect(decideUnder(restored)).toBe('set-aside');
  });

  it.each<[string, EnsembleIdentity, Partial<LocalState>]>([
    ['the restore did not name its ensemble', { ...restored, ancestors: [] }, {}],
    ['a recovery may lack its writes', recoveredIdentity, {}],
    ['it belongs to a retired source', restored, { hasSource: false }],
    ['its deployment has a vote', restored, { foreignIds: undefined }],
    ['it has logged a cut-over', restored, { pendingList: list(1, 4) }],
    ['it is to be recovered', restored, { isRecoverySource: true }],
  ])('is rejected if %s', (_reason, identity, overrides) => {
    expect(decideUnder(identity, overrides)).toBe('reject-identity');
  });
});

it('starts with its stored list once a peer is running', () => {
  expect(decideWith([], { ...withData, startsWithoutQuorum: true }).kind).toBe('wait');
  expect(decideWith([runningMember()], withData).kind).toBe('start');
});

it('starts with a quorum of an interrupted cut-over', () => {
  const peers = [noReply, noReply, waiting(withData)];
  expect(decideWith(peers, withData).kind).toBe('wait');
  expect(decideWith(peers, { ...withData, pendingList: list(1, 4) }).kind).toBe('start');
});

it('ignores the source on an empty volume once a peer has a vote', () => {
  const voter = waiting({ ...withData, lastServedList: list(1, 4) });
  expect(decideWith([serving(9n), noReply, voter])).toMatchObject({
    waitingFor: [{ cause: 'source-retired' }, {}],
  });
  expect(decideWith([serving(9n), noReply, serving(5n, undefined, [1, 4])])).toMatchObject({
    kind: 'join',
    id: 4,
  });
  expect(decideWith([serving(9n), noReply, voter], withData)).toMatchObject({ kind: 'join', id: 2 });
  for (const peer of [
    waiting(withData),
    waiting({ content: 'lost', lastServedList: list(1, 4) }),
    runningMember(undefined, { reportedVoters: { voters: [1, 4] } }),
  ])
    expect(decideWith([serving(9n), noReply, peer])).toMatchObject({ kind: 'join', id: 2 });
});
