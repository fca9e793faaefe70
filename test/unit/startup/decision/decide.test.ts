// Tests the startup decision: whether a server starts, joins, waits or fails, given its volume and its peers.
//
// The deciding server is server 1, and each case lists the states of servers 2, 3 and so on. A peer is `waiting` in
// startup, `running` without a quorum, serving as the `leader`, or `absent`. `list(1, 2)` is a member list with those
// voters.
//
// An identity names an ensemble. `recoveredIdentity` replaced `originalIdentity` in a recovery, and inherited its writes
// up to zxid 0x200000005, which is also the last write of `intactMember`. `unrelatedIdentity` was bootstrapped after both.
// A volume is superseded if the ensemble has continued without it. A rename means that all member addresses have changed.

import { describe } from 'vitest';
import { decide } from '../../../../src/startup/decision/decide.ts';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import {
  absent,
  fiveVoters,
  intactMember,
  leader,
  list,
  originalIdentity,
  prepared,
  recoveredIdentity,
  runningMember,
  start,
  unrelatedIdentity,
  wait,
  waiting,
  waitingWithData,
  writeAt,
} from '../../../support/fixtures/peer-states.ts';
import { dynamic, storedList, testRule, waitsFor } from '../../../support/fixtures/rule-cases.ts';

const join = { kind: 'join' };
const accept = { kind: 'accept-recovery' };
// A volume is rejected if the peers serve another ensemble. It is also marked as superseded if that ensemble is newer.
const rejectedByNewerEnsemble = { kind: 'reject-identity', isSuperseded: true };
const rejectedByOlderEnsemble = { kind: 'reject-identity', isSuperseded: false };
// A peer that continued as a standalone server supersedes a volume through a separate decision.
const supersededByStandalonePeer = { kind: 'superseded' };

/** A volume that another image wrote. The time of its last write is relative to the bootstrap of `originalIdentity`. */
function withoutHistory(offsetMs: number): Partial<LocalState> {
  const time = new Date(originalIdentity.createdMs + offsetMs).toISOString();
  return { identity: undefined, lastWrite: { zxid: 0x900000001n, time } };
}

describe.each([
  ['static', intactMember],
  ['dynamic', { ...intactMember, ...storedList }],
])('with %s membership', (_mode, intact) => {
  const backup = {
    lastServedList: list(2),
    isRecoverySource: true,
    holdsRestoredBackup: true,
    identity: undefined,
    hasStoredList: false,
  };

  describe('an intact member', () => {
    const noIdentity = { identity: undefined };
    const member = waitingWithData(intact);
    const ofFive = { configuredList: fiveVoters, lastServedList: fiveVoters };
    const tlsFailed: PeerState = { kind: 'absent', cause: 'tls-failed', reason: 'TLS failed' };
    testRule(decide, intact, [
      ['waits while its peers are down', {}, [absent, absent], waitsFor('too-few-members', 2, 3)],
      [
        'starts while its peers are down if the wait is disabled',
        { startsWithoutQuorum: true },
        [absent, absent],
        start,
      ],
      [
        'starts while its peers are down if it has no writes',
        { hasOnlyInitialSnapshot: true },
        [absent, absent],
        start,
      ],
      ['starts when a quorum of its ensemble is waiting', {}, [member, absent], start],
      ['does not count empty volumes', {}, [waiting(), waiting()], waitsFor('too-few-volumes', 2, 3)],
      ['counts a peer without an identity', {}, [waitingWithData(), absent], start],
      ['counts a running peer without an identity', {}, [runningMember(), absent], start],
      ['counts a peer whose TLS handshake fails', {}, [tlsFailed, absent], start],
      ['counts a voter that is still prepared for the bootstrap', {}, [prepared(), absent], start],
      [
        'waits for three of five members',
        ofFive,
        [member, absent, absent, absent],
        waitsFor('too-few-members', 3, 4, 5),
      ],
      [
        'follows a member that is starting, even without a quorum of its own list',
        ofFive,
        [waitingWithData({ ...intact, isStarting: true }), absent, absent, absent],
        start,
      ],
      [
        'does not count a member that has accepted a recovery',
        {},
        [waitingWithData({ ...intact, isRecoverySource: true, proposedIdentity: recoveredIdentity }), absent],
        wait,
      ],
      [
        'does not start if only another ensemble is waiting',
        { identity: unrelatedIdentity },
        [member, member],
        waitsFor('too-few-members', 2, 3),
      ],
      ['joins its ensemble', {}, [leader(originalIdentity), absent], join],
      ['joins peers without an identity', {}, [leader(), absent], join],
      ['is rejected by a newer ensemble', {}, [leader(unrelatedIdentity), absent], rejectedByNewerEnsemble],
      [
        'does not start alongside a running server of another ensemble',
        {},
        [runningMember(unrelatedIdentity), absent],
        waitsFor('different-ensemble', 2),
      ],
      [
        'is not blocked by a waiting server of another ensemble',
        {},
        [waitingWithData({ identity: unrelatedIdentity, lastServedList: list(2, 3) }), member],
        start,
      ],
      [
        'waits for a restored ensemble that has served',
        {},
        [
          waitingWithData({ identity: { ...unrelatedIdentity, epoch: 70_000 }, epoch: 70_001 }),
          runningMember(originalIdentity),
        ],
        waitsFor('different-ensemble', 2),
      ],
      [
        'is not blocked by a restored backup',
        {},
        [waitingWithData(backup), runningMember(originalIdentity)],
        start,
      ],
      [
        'ignores another ensemble behind a stale DNS record',
        {},
        [leader(unrelatedIdentity, { configuration: parseMemberList(['server.2=db:1:2'], 9n) }), member],
        start,
      ],
      ['joins a recovered ensemble that has all its writes', {}, [leader(recoveredIdentity), absent], join],
      [
        'is rejected by a recovered ensemble that lacks some of its writes',
        { lastWrite: writeAt(0x200000006n) },
        [leader(recoveredIdentity), absent],
        rejectedByNewerEnsemble,
      ],
      [
        // The epoch and the zxid both belong to the recovered ensemble, whose epochs start at 65,538.
        'adopts the identity of a recovered ensemble that it synced with while running',
        { epoch: 65_540, lastWrite: writeAt(0x1000400000001n), startedMs: 1_500 },
        [waitingWithData({ identity: recoveredIdentity }), absent],
        { kind: 'adopt-identity', identity: recoveredIdentity },
      ],
      [
        'joins a recovered ensemble that it synced with, even without a history to record that in',
        { epoch: 65_540, lastWrite: writeAt(0x1000400000001n) },
        [leader(recoveredIdentity), absent],
        join,
      ],
      [
        'joins a leader that kept running through the recovery',
        { identity: recoveredIdentity },
        [leader(recoveredIdentity, { identity: originalIdentity }), absent],
        join,
      ],
      [
        'is rejected, but not marked as superseded, by the ensemble that its own ensemble replaced',
        { identity: recoveredIdentity },
        [leader(originalIdentity), absent],
        rejectedByOlderEnsemble,
      ],
      [
        'rejoins after a rollback erased its identity',
        // startedMs is the last startup of this server. The original ensemble was created at 1,000 ms.
        { ...noIdentity, startedMs: 1_500 },
        [leader(originalIdentity), absent],
        join,
      ],
      [
        'is rejected by an ensemble that was bootstrapped after its last startup, if it has no identity',
        { ...noIdentity, startedMs: 500 },
        [leader(originalIdentity), absent],
        rejectedByNewerEnsemble,
      ],
      [
        'is rejected by an ensemble that was bootstrapped after its last write, if it has no history',
        withoutHistory(-3_600_000),
        [leader(originalIdentity), absent],
        rejectedByNewerEnsemble,
      ],
      [
        'does not start alongside the waiting members of that ensemble',
        withoutHistory(-3_600_000),
        [member, member],
        waitsFor('too-few-members', 2, 3),
      ],
      [
        "joins without a history if the leader's clock lagged at its last write",
        withoutHistory(-30_000),
        [leader(originalIdentity), absent],
        join,
      ],
      [
        'joins the servers of another image without a history, however old its last write is',
        withoutHistory(-3_600_000),
        [leader(), absent],
        join,
      ],
      [
        'is rejected by a recovered ensemble if it has no identity',
        noIdentity,
        [leader(recoveredIdentity), absent],
        rejectedByNewerEnsemble,
      ],
      [
        'waits while a peer is about to replace its ensemble with a backup',
        {},
        [waitingWithData({ ...backup, replacedEnsembleId: originalIdentity.id }), absent],
        wait,
      ],
      [
        'sets its data aside once that peer has accepted the restore',
        {},
        [
          waitingWithData({
            ...backup,
            replacedEnsembleId: originalIdentity.id,
            proposedIdentity: unrelatedIdentity,
            replacedEpoch: 2,
          }),
          absent,
        ],
        { kind: 'set-aside' },
      ],
      [
        'ignores a backup that replaces another ensemble',
        {},
        [
          waitingWithData({ ...backup, replacedEnsembleId: 'none', proposedIdentity: unrelatedIdentity }),
          member,
        ],
        start,
      ],
    ]);
  });

  describe('a recovery request', () => {
    // After a rename, every member has a recovery request, and only one of the requests may be accepted.
    const renamed = waitingWithData({ ...intact, isRecoverySource: true });
    const newer = waitingWithData({
      ...intact,
      lastServedList: fiveVoters,
      lastWrite: writeAt(0x300000001n),
    });
    testRule(decide, { ...intact, isRecoverySource: true }, [
      ['is accepted when the other volumes are empty', {}, [waiting(), waiting()], accept],
      ['waits for absent members', {}, [absent, absent], waitsFor('not-declared-lost', 2, 3)],
      [
        'does not wait for members that were declared lost',
        { declaredLostIds: [3] },
        [waiting(), absent],
        accept,
      ],
      [
        'is dropped if the ensemble is serving',
        { declaredLostIds: [2, 3] },
        [leader(originalIdentity), absent],
        join,
      ],
      ['is dropped if a quorum still has its data', {}, [runningMember(originalIdentity), absent], start],
      [
        'waits for a quorum that started empty and may have data by now',
        { discardsNewer: true },
        [2, 3].map(() => runningMember(originalIdentity, { startedAs: 'new' })),
        waitsFor('running-quorum', 2, 3),
      ],
      ['waits for a peer with newer data', {}, [newer, waiting()], waitsFor('has-newer-data', 2)],
      [
        'is accepted despite newer data with --discard-newer',
        { discardsNewer: true },
        [newer, waiting()],
        accept,
      ],
      [
        'is accepted on the lowest server ID after a rename',
        { hasNewAddresses: true },
        [renamed, renamed],
        accept,
      ],
      [
        'is not accepted on the other servers after a rename',
        { id: 4, configuredList: list(2, 3, 4), hasNewAddresses: true },
        [renamed, renamed],
        wait,
      ],
    ]);
  });

  describe('a restored backup', () => {
    const oldMember = waitingWithData(intact);
    testRule(decide, { ...intact, ...backup, lastServedList: list(1), memberStatus: 'in-configured-list' }, [
      ['is accepted when the other volumes are empty', {}, [waiting(), waiting()], accept],
      [
        'waits while an ensemble is serving',
        {},
        [leader(originalIdentity), waiting()],
        waitsFor('ensemble-still-running', 2),
      ],
      ['waits for a peer with different data', {}, [oldMember, waiting()], waitsFor('conflicting-data', 2)],
      [
        'replaces the named ensemble when all its members are waiting',
        { replacedEnsembleId: originalIdentity.id },
        [oldMember, oldMember],
        accept,
      ],
      [
        'does not replace the named ensemble while a member is about to start',
        { replacedEnsembleId: originalIdentity.id },
        [oldMember, waitingWithData({ ...intact, isStarting: true })],
        wait,
      ],
      [
        'does not replace the named ensemble while a member is running',
        { replacedEnsembleId: originalIdentity.id },
        [oldMember, runningMember(originalIdentity, { startedAs: 'new' })],
        wait,
      ],
    ]);
  });

  describe('a restore that was accepted in epoch 7', () => {
    const accepted = {
      ...backup,
      replacedEnsembleId: originalIdentity.id,
      proposedIdentity: unrelatedIdentity,
      replacedEpoch: 7,
    };
    const overdue = { isRestoreOverdue: true };
    const memberIn = (epoch: number) => waitingWithData({ ...intact, epoch });
    const undo = { kind: 'undo-restore' };
    testRule(
      decide,
      { ...intact, ...accepted, lastServedList: list(1), memberStatus: 'in-configured-list' },
      [
        [
          'outlasts its deadline while no member has left that epoch',
          overdue,
          [memberIn(7), memberIn(6)],
          wait,
        ],
        [
          'is undone after its deadline if a member is in a later epoch',
          overdue,
          [memberIn(8), absent],
          undo,
        ],
        [
          'is undone after its deadline if the old ensemble serves',
          overdue,
          [leader(originalIdentity), absent],
          undo,
        ],
        [
          'is accepted again before its deadline when all members are waiting in a later epoch',
          {},
          [memberIn(8), memberIn(9)],
          { ...accept, replacedEpoch: 9 },
        ],
        ['is not accepted again while a member is absent', {}, [memberIn(8), absent], wait],
      ],
    );
    testRule(decide, intact, [
      [
        'discards the data of that epoch',
        { epoch: 7 },
        [waitingWithData(accepted), absent],
        { kind: 'set-aside' },
      ],
      ['keeps the data of a later epoch', { epoch: 8 }, [waitingWithData(accepted), memberIn(8)], wait],
    ]);
  });
});

describe('a static server during a scale-up, recovery or rename', () => {
  // ZooKeeper has started on a blank volume, but has never logged a write on it.
  const blank = { hasOnlyInitialSnapshot: true, lastServedList: undefined };
  const standalonePeer = waitingWithData({ identity: originalIdentity, lastServedList: list(2) });
  const added = { id: 4, configuredList: list(2, 3, 4), lastServedList: list(2, 3, 4) };
  const peerWithoutThisServer = (epoch: number) =>
    waitingWithData({
      identity: originalIdentity,
      configuredList: added.configuredList,
      lastServedList: list(2, 3),
      epoch,
    });
  const recovering = runningMember(recoveredIdentity, { membershipMode: 'static' });
  // The recovery after a rename gave this volume its new identity, but the request file was not removed.
  const leftoverRequest = { isRecoverySource: true, hasNewAddresses: true, identity: recoveredIdentity };
  testRule(decide, intactMember, [
    [
      'starts again to vote for a formerly standalone peer if it restarted before it synced with that peer',
      { ...blank, isVotingForPeer: true },
      [standalonePeer, absent],
      start,
    ],
    [
      'is superseded by a formerly standalone peer if its volume is blank but did not start to vote for that peer',
      blank,
      [standalonePeer, absent],
      supersededByStandalonePeer,
    ],
    ['does not wait for a peer that missed the scale-up', added, [peerWithoutThisServer(1), absent], start],
    [
      'waits for a peer that has since served without this server',
      added,
      [peerWithoutThisServer(2), absent],
      waitsFor('different-last-config', 2),
    ],
    [
      'counts a waiting volume whose writes its recovered ensemble has',
      { identity: recoveredIdentity },
      [waitingWithData(intactMember), absent],
      start,
    ],
    ['votes for a recovery that has all its writes', {}, [recovering, waiting()], start],
    [
      'does not vote for a recovery if it would form a quorum with an empty volume alone',
      {},
      [recovering, runningMember(recoveredIdentity, { startedAs: 'new' })],
      waitsFor('different-ensemble', 2, 3),
    ],
    [
      'starts without a second recovery if the request from a completed rename is left over',
      leftoverRequest,
      [recovering, waiting()],
      start,
    ],
  ]);
});

describe('the only voter of a stored member list', () => {
  const laterMember = waitingWithData({ ...storedList, identity: unrelatedIdentity, epoch: 1 });
  testRule(decide, { ...intactMember, ...storedList, lastServedList: list(1) }, [
    ['starts while no peer replies', {}, [absent, absent], start],
    [
      'waits if a later ensemble has it as a voter',
      {},
      [laterMember, absent],
      waitsFor('different-ensemble', 2),
    ],
    ['starts anyway if the wait is disabled', { startsWithoutQuorum: true }, [laterMember, absent], start],
    [
      'is not blocked by the retained volume of an earlier ensemble',
      { identity: unrelatedIdentity },
      [waitingWithData({ ...intactMember, ...storedList }), absent],
      start,
    ],
    [
      'is not blocked by a later ensemble that does not list it',
      {},
      [waitingWithData({ ...storedList, identity: unrelatedIdentity, lastServedList: list(2) }), absent],
      start,
    ],
  ]);
});

describe('a dynamic server with data', () => {
  testRule(decide, { ...intactMember, ...storedList }, [
    [
      'waits after its removal while the members are down',
      { memberStatus: 'outside-stored-list' },
      [absent, absent],
      wait,
    ],
    [
      'starts after its removal if a member is running',
      { memberStatus: 'outside-stored-list' },
      [runningMember(originalIdentity), absent],
      start,
    ],
    [
      'never replaces a lost member list with the configured one',
      { memberStatus: 'needs-list-from-peer' },
      [waiting(), waiting()],
      wait,
    ],
    [
      'takes a lost member list from a serving peer',
      { memberStatus: 'needs-list-from-peer' },
      [leader(originalIdentity), absent],
      { ...join, configuration: { version: 9n } },
    ],
    [
      'does not recover while a member that was added later may have newer data',
      { isRecoverySource: true, lastServedList: fiveVoters, queriedIds: [2, 3, 4, 5] },
      [waiting(), waiting(), waiting(), runningMember(originalIdentity, { startedAs: 'new' })],
      waitsFor('may-have-newer-data', 5),
    ],
    [
      'recovers as the only member',
      { isRecoverySource: true, proposedIdentity: recoveredIdentity },
      [waiting(), waiting()],
      { kind: 'recover' },
    ],
    [
      'does not join the original ensemble from a copied volume',
      { isRecoverySource: true, hasNewAddresses: true },
      [leader(originalIdentity), absent],
      wait,
    ],
    [
      'rejects its standalone volume if a peer also ran standalone',
      { hasStoredList: false, memberStatus: 'in-configured-list', lastServedList: list(1) },
      [waitingWithData({ lastServedList: list(2) }), absent],
      { kind: 'reject-standalone' },
    ],
  ]);
});

describe('an empty volume with a bootstrap size of 1', () => {
  testRule(decide, { ...dynamic, configuredList: list(1), queriedIds: [2, 3], requiredIds: [] }, [
    ['bootstraps when the next ordinals do not exist', {}, [absent, absent], { kind: 'prepare-bootstrap' }],
    ['joins an ensemble that is serving on the next ordinals', {}, [absent, leader(originalIdentity)], join],
    ['does not bootstrap if a later ordinal is running', {}, [absent, runningMember()], wait],
    [
      'does not bootstrap if a later ordinal is waiting with data',
      {},
      [waitingWithData(storedList), absent],
      wait,
    ],
    ['waits for a desired member', { requiredIds: [2] }, [absent, absent], wait],
    ['waits for the API server', { knowsDesiredMembers: false }, [absent, absent], wait],
    [
      'does not bootstrap if it is not in the configured list',
      { memberStatus: 'needs-list-from-peer' },
      [waiting(), waiting()],
      wait,
    ],
    [
      'does not take the member list of an unrelated ensemble',
      { requiredIds: [2] },
      [leader(unrelatedIdentity, { configuration: parseMemberList(['server.1=db:1:2'], 9n) }), absent],
      wait,
    ],
  ]);
});

describe('alignMembershipMode', () => {
  const auto = { withUnversionedPeers: 'static', withVersionedPeers: 'dynamic' } as const;
  const switchesTo = (mode: string) => ({ kind: 'switch-mode', mode });
  testRule(decide, {}, [
    [
      'switches from auto to dynamic if the peers have a versioned list',
      { ...intactMember, modes: { ...auto, initial: 'static' } },
      [leader(originalIdentity), absent],
      switchesTo('dynamic'),
    ],
    [
      'switches from auto to static if a static peer is waiting with data',
      { ...dynamic, modes: { ...auto, initial: 'dynamic' } },
      [waitingWithData({ membershipMode: 'static' }), absent],
      switchesTo('static'),
    ],
    [
      "keeps the peers' versioned list with static membership",
      { modes: { initial: 'static', withVersionedPeers: 'kept' } },
      [leader(originalIdentity), absent],
      switchesTo('kept'),
    ],
  ]);
});

// The cause selects the fix that the operator sees in the log; see src/startup/peers/problems.ts.
describe('the cause that a waiting dynamic server reports', () => {
  testRule(decide, { ...dynamic, queriedIds: [2], requiredIds: [2] }, [
    [
      'is different-last-config for a removed member, so that the fix does not suggest setting data aside',
      { ...intactMember, ...storedList, memberStatus: 'outside-stored-list', lastServedList: list(3) },
      [waitingWithData({ ...intactMember, ...storedList })],
      waitsFor('different-last-config', 2),
    ],
    [
      "is on-hold for a peer that is restoring a backup, so that the fix points to that peer's log",
      { memberStatus: 'needs-list-from-peer' },
      [waitingWithData({ isRecoverySource: true, holdsRestoredBackup: true })],
      waitsFor('on-hold', 2),
    ],
  ]);
});

describe('the cause that a waiting server reports', () => {
  const restoring = {
    ...intactMember,
    lastServedList: list(1),
    isRecoverySource: true,
    holdsRestoredBackup: true,
    identity: undefined,
  };
  testRule(decide, {}, [
    [
      'is also-waiting for a recovered dynamic ensemble that is still starting',
      { ...intactMember, ...storedList },
      [runningMember(recoveredIdentity), absent],
      { waitingFor: [{ cause: 'also-waiting' }] },
    ],
    [
      'is down only for the peer whose first query has not finished, not for a serving peer',
      { ...intactMember, ...storedList, id: 4, memberStatus: 'outside-stored-list', queriedIds: [2, 3] },
      // Server 2 has replied, and the first query to server 3 has not finished.
      [leader(originalIdentity)],
      {
        kind: 'wait',
        waitingFor: [
          { id: 2, cause: 'serving' },
          { id: 3, cause: 'down' },
        ],
      },
    ],
    [
      'is ensemble-still-running for a running member of the ensemble that a restore replaces',
      { ...restoring, replacedEnsembleId: originalIdentity.id },
      [runningMember(originalIdentity), waitingWithData({ identity: originalIdentity })],
      waitsFor('ensemble-still-running', 2),
    ],
    [
      'is on-hold-during-restore for a held member of the ensemble that a restore replaces',
      { ...restoring, replacedEnsembleId: originalIdentity.id },
      [
        { kind: 'absent', reason: 'is on hold', cause: 'on-hold' },
        waitingWithData({ identity: originalIdentity }),
      ],
      waitsFor('on-hold-during-restore', 2),
    ],
    [
      'is down for the absent queried peers of a lost volume with a bootstrap size of 1',
      { ...dynamic, content: 'lost', configuredList: list(1), queriedIds: [2, 3], requiredIds: [2, 3] },
      [absent, absent],
      waitsFor('down', 2, 3),
    ],
  ]);
});
