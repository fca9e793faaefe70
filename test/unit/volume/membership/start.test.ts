// Tests which member list a server with dynamic membership starts with, and what happens to a pending list.

import { describe, expect, it } from 'vitest';
import { noDynamicConfig } from '../../../../src/volume/membership/directory.ts';
import { parseDynamicConfig } from '../../../../src/volume/membership/format.ts';
import { choosePendingListAction, withoutAbandonedList } from '../../../../src/volume/membership/plan.ts';
import {
  chooseStartList,
  type StartInputs,
  withReachablePeers,
} from '../../../../src/volume/membership/start-list.ts';
import {
  buildMemberList,
  type MemberList,
  parseListedServer,
} from '../../../../src/zookeeper/member-list.ts';
import { recoveredIdentity } from '../../../support/fixtures/peer-states.ts';

const line = (id: number, role = 'participant') => `zk-${id}:2888:3888:${role};2181`;
const voters = (ids: readonly number[], version: bigint): MemberList =>
  buildMemberList(
    ids.map((id) => parseListedServer(id, line(id))),
    version,
  );
const first = voters([1, 2, 3], 0n);

/** The server joins an ensemble whose peers reported this member list. */
const reported = (configuration: MemberList) => ({ outcome: { kind: 'joined', configuration } }) as const;
const observing = parseDynamicConfig(`server.1=${line(1)}\nserver.4=${line(4, 'observer')}\n`, 8n);

// The server is server 4 unless a case overrides `myServer`. The expected value reads ACTION MEMBERS at VERSION, and `4o`
// is server 4 as an observer. A server that adds itself uses the preceding version, so that the leader's list replaces it.
it.each<[string, Partial<StartInputs>, string]>([
  ['keeps a stored list that includes the server', { storedList: voters([1, 2, 4], 9n) }, 'keep 1,2,4 at 9'],
  [
    'adds the server as an observer to a stored list that lacks it',
    { storedList: voters([1, 2, 3], 9n) },
    'write 1,2,3,4o at 8',
  ],
  ['keeps the list of an interrupted join', { storedList: observing }, 'keep 1,4o at 8'],
  [
    'ignores an older reported list',
    { storedList: voters([1, 4], 9n), ...reported(voters([1], 8n)) },
    'keep 1,4 at 9',
  ],
  [
    'takes a newer reported list',
    { storedList: voters([4], 9n), ...reported(voters([1], 99n)) },
    'write 1,4o at 98',
  ],
  ['takes a reported list that includes the server', reported(voters([1, 4], 9n)), 'write 1,4 at 9'],
  [
    'adds the server as an observer to a reported list that lacks it',
    reported(voters([1, 2], 9n)),
    'write 1,2,4o at 8',
  ],
  [
    'keeps version 0 when it adds the server to a list without a version',
    reported(voters([1, 2], 0n)),
    'write 1,2,4o at 0',
  ],
  [
    'takes the configured list after static membership',
    { myServer: parseListedServer(1, line(1)) },
    'write 1,2,3 at 0',
  ],
  [
    'bootstraps with the configured list',
    { myServer: parseListedServer(1, line(1)), outcome: { kind: 'bootstrapped' } },
    'write 1,2,3 at 0',
  ],
  [
    'makes the server the only voter after a recovery, even if it was an observer',
    {
      myServer: parseListedServer(4, line(4, 'observer')),
      outcome: { kind: 'recovered', identity: recoveredIdentity },
    },
    // The version is the first zxid of the recovered ensemble's epoch.
    `write 4 at ${65_538n << 32n}`,
  ],
])('%s', (_what, overrides, expected) => {
  const inputs: StartInputs = {
    myServer: parseListedServer(4, line(4)),
    storedList: undefined,
    configured: first.servers,
    outcome: { kind: 'joined' },
    ...overrides,
  };
  const { isOnVolume, configuration } = chooseStartList(inputs);
  const members = [...configuration.servers].map(([id, { text }]) =>
    text.includes(':observer') ? `${id}o` : id,
  );
  expect(`${isOnVolume ? 'keep' : 'write'} ${members} at ${configuration.version}`).toBe(expected);
});

describe('choosePendingListAction', () => {
  const nine = voters([1], 9n);

  // Version 9 is committed. Columns: title, text of the pending list file (its version is hexadecimal), saved copy, action.
  it.each([
    ['copies a pending list', 'server.1=a\nversion=a', undefined, 'save-copy'],
    ['restores a pending list that ZooKeeper has deleted', undefined, voters([1], 10n), 'restore'],
    ['discards a committed pending list', undefined, nine, 'discard'],
    ['discards a pending list after a newer list was committed', undefined, voters([1], 8n), 'discard'],
    ['does nothing without a pending list', undefined, undefined, 'none'],
    ['ignores an empty pending list file', '\n', undefined, 'none'],
  ])('%s', (_what, pendingList, copy, expected) => {
    expect(choosePendingListAction(pendingList, copy, nine)).toBe(expected);
  });

  it('discards the copy if no list is committed', () => {
    expect(choosePendingListAction(undefined, nine, undefined)).toBe('discard');
  });
});

it.each([
  ['discards a pending list that a later leader lacks', 0x200000001n, 3, true],
  ['keeps a pending list that its own leader may still commit', 0x200000001n, 2, false],
  ['keeps a pending list if only a follower lacks it', 0x200000001n, undefined, false],
  ['does not treat a committed list as abandoned', 0x200000005n, 3, false],
])('%s', (_title, version, leaderEpoch, expected) => {
  const stored = { ...noDynamicConfig, pendingList: 'server.11=zk-0:2888:3888\nversion=200000005' };
  const reported = { servers: new Map(), quorumLines: [], version, leaderEpoch };
  expect(withoutAbandonedList(stored, reported).isPendingListDiscarded).toBe(expected);
});

it("replaces a peer's wildcard only in a list that is not on the volume yet", () => {
  const configuration = parseDynamicConfig(
    `server.1=${line(1)}\nserver.2=${line(2).replace('zk-2', '0.0.0.0')}\n`,
    9n,
  );
  const correct = (isOnVolume: boolean) => withReachablePeers({ configuration, isOnVolume }, first.servers);
  expect(correct(false).configuration).toEqual(voters([1, 2], 9n));
  expect(correct(true)).toEqual({ configuration, isOnVolume: true });
});
