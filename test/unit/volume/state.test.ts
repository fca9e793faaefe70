// Tests how the files on a volume are classified: empty, with data, or lost (it once had data). A blank volume is one
// on which a server has run without ever logging a write.
//
// The marker is the file `initialize`. `bootstrap 2 of 1 2 3` records that this server and server 2 have agreed to
// bootstrap with the voters 1, 2 and 3. `chosen of 1 2 3` is a request to recover those voters from this volume. An empty
// marker was made by hand.
import { describe, expect, it } from 'vitest';
import type { Ensemble } from '../../../src/settings/members.ts';
import type { History } from '../../../src/volume/records/history.ts';
import { parseHistory, renderHistory } from '../../../src/volume/records/history-json.ts';
import {
  canReplayWithoutSnapshot,
  resolveVolumeState,
  startedAs,
  type VolumeState,
} from '../../../src/volume/state.ts';
import {
  emptyFingerprint,
  emptyVolume,
  type Volume,
  type VolumeFingerprint,
} from '../../../src/volume/volume.ts';
import { parseMemberList } from '../../../src/zookeeper/member-list.ts';
import { data, historyOf, servers } from '../../support/fixtures/volume.ts';

/** Builds an ensemble of `count` voters, as seen by server 1. */
function ensembleOf(count: number): Ensemble {
  const members = Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    host: `zk-${index}.zk`,
    serverPort: 2888,
    electionPort: 3888,
    role: 'participant' as const,
  }));
  return { myId: 1, members, groups: [], weights: [] };
}

const startOfThree = {
  members: parseMemberList(servers(3)),
  id: 1,
  zookeeper: '3.9.4',
  toolkit: '0.1.0',
  time: '2026-01-01T00:00:00.000Z',
};

function historyWith(changes: Partial<History>): string {
  const history = parseHistory(historyOf(servers(3)));
  if (!history) throw new Error('expected a history');
  return renderHistory({ ...history, ...changes });
}

/** Renders a history whose last startup found the given fingerprint. */
function historyBefore(fingerprint: Partial<VolumeFingerprint>): string {
  return historyWith({ started: { ...startOfThree, before: { ...emptyFingerprint, ...fingerprint } } });
}

const emptyState: Partial<VolumeState> = {
  content: 'empty',
  lastServed: undefined,
  isRecoverySource: false,
  preparedVoters: undefined,
  supersededByServer: undefined,
  incompleteBootstrap: undefined,
};
const voters = (...ids: readonly number[]) => ({ voters: ids, observers: [], quorumLines: [] });
const epochTwo = { ...emptyFingerprint, epoch: { value: 2, writtenMs: 1 } };
const epochOne = { ...emptyFingerprint, epoch: { value: 1, writtenMs: 1 }, newestSnapshot: 0x0n };
/** A volume that bootstrapped with three voters and never logged a write. */
const blank: Partial<Volume> = {
  hasValidSnapshot: true,
  history: historyOf(servers(3)),
  fingerprint: epochOne,
};
const backup = { hasValidSnapshot: true, history: historyWith({ origin: 'restored' }), marker: 'restored\n' };

describe('resolveVolumeState for an ensemble of three', () => {
  it.each<[string, Partial<Volume>, Partial<VolumeState>]>([
    ['treats a new volume as empty', {}, {}],
    [
      "reads the peers' decisions from a bootstrap mark",
      { marker: 'bootstrap 2 of 1 2 3\n' },
      { preparedVoters: [2], incompleteBootstrap: voters(1, 2, 3) },
    ],
    [
      'ignores a bootstrap mark from an earlier release, which lists no voters',
      { marker: 'bootstrap 2\n' },
      {},
    ],
    [
      'ignores the decisions in a bootstrap mark for other voters',
      { marker: 'bootstrap 2 of 1 2 3 4 5\n' },
      { incompleteBootstrap: voters(1, 2, 3, 4, 5) },
    ],
    ['treats a hand-made marker without data as empty, not as a recovery source', { marker: '' }, {}],
    ['reports lost data if only an epoch file remains', { fingerprint: epochTwo }, { content: 'lost' }],
    [
      'reports lost data if only a history remains',
      { history: historyOf(servers(3)) },
      { content: 'lost', lastServed: startOfThree },
    ],
    [
      'reports lost data if there is a recovery request but no data',
      { history: historyOf(servers(3)), marker: 'chosen of 1 2 3\n' },
      { content: 'lost', lastServed: startOfThree },
    ],
    [
      'takes the last members from the history',
      { ...data, history: historyOf(servers(3)), fingerprint: epochTwo },
      { content: 'data', lastServed: startOfThree },
    ],
    [
      'keeps the groups and weights from the snapshot',
      {
        ...data,
        fingerprint: epochTwo,
        membersInData: ['server.1=a:2888:3888', 'group.1=1', 'weight.1=10'],
      },
      {
        content: 'data',
        lastServed: { members: parseMemberList(['server.1=0.0.0.0:1:1', 'group.1=1', 'weight.1=10']), id: 1 },
      },
    ],
    [
      'takes the last members from the snapshot if there is no history, ignoring host names',
      {
        ...data,
        fingerprint: epochTwo,
        membersInData: ['server.1=a:2888:3888:participant;2181', 'server.2=b:2888:3888:observer;2181'],
      },
      {
        content: 'data',
        lastServed: {
          members: parseMemberList(['server.1=0.0.0.0:1:1', 'server.2=0.0.0.0:1:1:observer']),
          id: 1,
        },
      },
    ],
    [
      'reports unknown last members if neither history nor snapshot lists them',
      { ...data, fingerprint: epochTwo },
      { content: 'data' },
    ],
    [
      'treats data without an epoch file as standalone',
      data,
      { content: 'data', lastServed: { members: parseMemberList([]), id: 1 } },
    ],
    [
      'applies a recovery request for the same voters',
      { ...data, fingerprint: epochTwo, marker: 'chosen of 1 2 3\n' },
      { content: 'data', isRecoverySource: true },
    ],
    [
      'applies a hand-made recovery request to any voters',
      { ...data, fingerprint: epochTwo, marker: '' },
      { content: 'data', isRecoverySource: true },
    ],
    [
      'ignores a recovery request for other voters',
      { ...data, fingerprint: epochTwo, marker: 'chosen of 1 2 3 4 5 discarding newer data\n' },
      { content: 'data' },
    ],
    [
      'passes on that a recovery request discards newer data',
      { ...data, fingerprint: epochTwo, marker: 'chosen of 1 2 3 discarding newer data\n' },
      { content: 'data', isRecoverySource: true, request: { discardsNewer: true } },
    ],
    [
      'reports the server that superseded the volume',
      { ...data, fingerprint: epochTwo, history: historyWith({ supersededByServer: 2 }) },
      { content: 'data', lastServed: startOfThree, supersededByServer: 2 },
    ],
    [
      'lets a recovery request override a superseded state',
      { ...data, fingerprint: epochTwo, history: historyWith({ supersededByServer: 2 }), marker: '' },
      { content: 'data', lastServed: startOfThree, isRecoverySource: true },
    ],
    ['continues with a blank volume from a bootstrap with the same voters', blank, { content: 'data' }],
    [
      'treats a blank volume with a new bootstrap mark as empty',
      { ...blank, marker: 'bootstrap of 1 2 3\n' },
      { preparedVoters: [], incompleteBootstrap: voters(1, 2, 3) },
    ],
    [
      'treats a blank volume from a bootstrap with other voters as empty',
      { ...blank, history: historyOf(servers(5)) },
      { incompleteBootstrap: voters(1, 2, 3, 4, 5) },
    ],
    [
      'reports lost data for a blank volume that joined other voters',
      {
        ...blank,
        history: historyWith({
          origin: 'joined',
          started: {
            ...startOfThree,
            members: parseMemberList(servers(5)),
            before: emptyFingerprint,
          },
        }),
      },
      { content: 'lost' },
    ],
    [
      'treats a bootstrapped volume as empty if its initial snapshot is truncated',
      { history: historyOf(servers(3)), tornSnapshots: ['snapshot.0'] },
      { incompleteBootstrap: voters(1, 2, 3) },
    ],
    [
      'treats a bootstrapped volume as empty if its compressed initial snapshot is truncated',
      { history: historyOf(servers(3)), tornSnapshots: ['snapshot.0.gz'] },
      { incompleteBootstrap: voters(1, 2, 3) },
    ],
    [
      'reports lost data if the only snapshot had writes and is truncated',
      { history: historyOf(servers(3)), tornSnapshots: ['snapshot.100000005'] },
      { content: 'lost', lastServed: startOfThree },
    ],
    [
      'does not treat a volume with transaction logs as blank',
      { ...blank, hasTransactionLogs: true },
      { content: 'data', lastServed: startOfThree },
    ],
    [
      'does not treat a volume as blank if its log directory has changed',
      {
        ...blank,
        fingerprint: { ...epochOne, logDirModifiedMs: 2 },
        history: historyWith({
          started: {
            ...startOfThree,
            before: { ...emptyFingerprint, logDirModifiedMs: 1 },
          },
        }),
      },
      { content: 'data', lastServed: startOfThree },
    ],
    [
      'treats a volume as blank if its log directory is unchanged',
      {
        ...blank,
        fingerprint: { ...epochOne, logDirModifiedMs: 1 },
        history: historyBefore({ logDirModifiedMs: 1 }),
      },
      { content: 'data' },
    ],
    [
      'treats a volume as blank if its log directory did not exist at the last startup',
      { ...blank, fingerprint: { ...epochOne, logDirModifiedMs: 1 } },
      { content: 'data' },
    ],
    [
      'does not treat a volume in its second epoch as blank',
      { ...blank, fingerprint: { ...epochOne, epoch: { value: 2, writtenMs: 1 } } },
      { content: 'data', lastServed: startOfThree },
    ],
    [
      'does not treat a volume as blank if its snapshot has writes',
      { ...blank, fingerprint: { ...epochOne, newestSnapshot: 0x100000005n } },
      { content: 'data', lastServed: startOfThree },
    ],
    [
      'reports lost data for a joined volume whose initial snapshot is truncated',
      { history: historyWith({ origin: 'joined' }), tornSnapshots: ['snapshot.0'] },
      { content: 'lost', lastServed: startOfThree },
    ],
    [
      'reports lost data if the server reached epoch 1',
      { fingerprint: { ...emptyFingerprint, epoch: { value: 1, writtenMs: 1 } } },
      { content: 'lost' },
    ],
    [
      'reports lost data if only a truncated snapshot remains',
      { tornSnapshots: ['snapshot.100000005'] },
      { content: 'lost' },
    ],
    [
      'treats a marked volume as empty if its server has not run since',
      { history: historyOf(servers(3)), marker: 'new\n' },
      { lastServed: startOfThree },
    ],
    [
      'ignores a bootstrap mark on a volume with data',
      { ...data, fingerprint: epochTwo, marker: 'bootstrap 2 of 1 2 3\n' },
      { content: 'data' },
    ],
    [
      'reports unknown last members if the history has no startup that served',
      { ...data, history: historyWith({ served: null }) },
      { content: 'data' },
    ],
    [
      'treats a restored backup as a recovery source, even without any write',
      { ...backup, fingerprint: epochOne },
      { content: 'data', lastServed: startOfThree, isRecoverySource: true },
    ],
  ])('%s', (_name, volume, expected) => {
    const { history: _, ...state } = resolveVolumeState({ ...emptyVolume, ...volume }, ensembleOf(3));
    expect(state).toMatchObject({ ...emptyState, ...expected });
  });
});

it('accepts bootstrap marks and recovery requests for any voters if no ensemble is passed', () => {
  const marked = { ...emptyVolume, marker: 'bootstrap 2 of 1 2 3 4 5\n' };
  expect(resolveVolumeState(marked)).toMatchObject({ content: 'empty', preparedVoters: [2] });
  const requested = { ...emptyVolume, ...data, marker: 'chosen of 1 2 3 4 5\n' };
  expect(resolveVolumeState(requested)).toMatchObject({ content: 'data', isRecoverySource: true });
});

it.each([
  ['no data', {}, 'new'],
  ['data from the same voters', { ...data, fingerprint: epochTwo, history: historyOf(servers(3)) }, 'same'],
  ['data from other voters', { ...data, fingerprint: epochTwo, history: historyOf(servers(5)) }, 'changed'],
  ['data from unknown voters', { ...data, fingerprint: epochTwo }, 'same'],
])('classifies a startup with %s', (_name, volume, expected) => {
  expect(startedAs(resolveVolumeState({ ...emptyVolume, ...volume }, ensembleOf(3)), [1, 2, 3])).toBe(
    expected,
  );
});

it('replays logs without a snapshot only if they are complete and no snapshot is valid', () => {
  expect(canReplayWithoutSnapshot({ ...emptyVolume, isReplayComplete: true })).toBe(true);
  expect(canReplayWithoutSnapshot({ ...emptyVolume, isReplayComplete: false })).toBe(false);
  expect(canReplayWithoutSnapshot({ ...emptyVolume, isReplayComplete: true, hasValidSnapshot: true })).toBe(
    false,
  );
});

it('clears the superseded state once the data is set aside', () => {
  expect(
    resolveVolumeState({ ...emptyVolume, history: historyWith({ supersededByServer: 2 }) })
      .supersededByServer,
  ).toBeUndefined();
});

// `lastSync` is EPOCH@WRITE_TIME of the epoch file when the request was made. The volume is now at 2@1.
it.each([
  { lastSync: '2@1', isRecoverySource: true },
  { lastSync: '2@0', isRecoverySource: false },
  { lastSync: '1@1', isRecoverySource: false },
])(
  'treats a request made at sync $lastSync as still valid at sync 2@1: $isRecoverySource',
  ({ lastSync, isRecoverySource }) => {
    const volume = {
      ...emptyVolume,
      ...data,
      fingerprint: epochTwo,
      marker: `chosen of 1 2 3\nlost 2 3\nsynced ${lastSync}\n`,
    };
    expect(resolveVolumeState(volume, ensembleOf(3)).isRecoverySource).toBe(isRecoverySource);
  },
);

// The history records 5,500 ms for the log directory. A myid that is newer than the last startup reveals a copy.
// Columns: title, modification time of myid, current time of the log directory, time that the history ends up with.
it.each([
  ['keeps the recorded log directory time on the original volume', 0, 9_000, 5_500],
  ['discards the recorded log directory time after cp -r', Date.parse('2030-01-01'), 9_000, 9_000],
  ['discards the recorded log directory time after tar has rounded it', 0, 5_000, 5_000],
])('%s', (_name, myIdModifiedMs, logDirModifiedMs, expected) => {
  const volume = {
    ...emptyVolume,
    ...data,
    myIdModifiedMs,
    history: historyBefore({ logDirModifiedMs: 5_500 }),
    fingerprint: { ...epochTwo, logDirModifiedMs },
  };
  expect(resolveVolumeState(volume).history?.started.before.logDirModifiedMs).toBe(expected);
});
