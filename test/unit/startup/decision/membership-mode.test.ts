// Tests which membership mode a server adopts from its peers. Each kind of peer leads to a different mode here.

import { describe } from 'vitest';
import { decide } from '../../../../src/startup/decision/decide.ts';
import { alignMembershipMode, inheritKeptVersion } from '../../../../src/startup/decision/membership-mode.ts';
import type { PeerStates } from '../../../../src/startup/decision/peer-state.ts';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import {
  absent,
  intactMember,
  leader,
  list,
  recoveredIdentity,
  runningMember,
  serving,
  standalone,
  waiting,
  waitingWithData,
} from '../../../support/fixtures/peer-states.ts';
import { dynamic, testRule, waitsFor } from '../../../support/fixtures/rule-cases.ts';

const modes = { initial: 'dynamic', withUnversionedPeers: 'static', withVersionedPeers: 'kept' } as const;
const modeAfter = (self: LocalState, peers: PeerStates) => {
  const decision = alignMembershipMode(self, peers);
  return decision?.kind === 'switch-mode' ? decision.mode : self.membershipMode;
};
const runningIn = (membershipMode: string) => runningMember(undefined, { membershipMode });
const empty = { content: 'empty' } as const;
const switched = { membershipMode: 'static' } as const;

describe('alignMembershipMode', () => {
  testRule(modeAfter, { ...intactMember, ...dynamic, modes }, [
    ['follows a peer that serves with a versioned list', {}, [leader()], 'kept'],
    ['follows a peer that serves without a versioned list', {}, [serving(1, 2, 3)], 'static'],
    ['prefers a serving peer to a running peer', {}, [serving(1, 2, 3), runningIn('dynamic')], 'static'],
    ['follows a standalone peer', {}, [standalone], 'static'],
    ['follows a peer that runs with static membership', {}, [runningIn('static')], 'static'],
    ['follows a peer that runs with a versioned list', {}, [runningIn('dynamic')], 'kept'],
    ['waits for that peer to serve if this volume is empty', empty, [runningIn('dynamic')], 'dynamic'],
    ['ignores a running peer that reports no mode', {}, [runningMember()], 'dynamic'],
    [
      'follows a peer that waits with static data',
      {},
      [waitingWithData({ membershipMode: 'static' })],
      'static',
    ],
    [
      'follows a peer that waits with a stored list',
      {},
      [waitingWithData({ hasStoredList: true, membershipMode: 'dynamic' })],
      'kept',
    ],
    [
      'ignores that stored list if this volume is empty',
      empty,
      [waitingWithData({ hasStoredList: true, membershipMode: 'dynamic' })],
      'dynamic',
    ],
    [
      'ignores a peer that waits with neither',
      {},
      [waitingWithData({ membershipMode: 'dynamic' })],
      'dynamic',
    ],
    ['ignores the mode of an empty peer', {}, [waiting({ membershipMode: 'static' })], 'dynamic'],
    ['undoes a switch when all peers are waiting', switched, [waiting(), waiting()], 'dynamic'],
    ['keeps a switch while a peer is absent', switched, [waiting(), absent], 'static'],
    ['keeps its mode if it ran standalone', { lastServedList: list(1) }, [leader()], 'dynamic'],
    [
      'keeps its mode once it has accepted a recovery',
      { isRecoverySource: true, proposedIdentity: recoveredIdentity },
      [leader()],
      'dynamic',
    ],
  ]);
});

describe('inheritKeptVersion', () => {
  const inherit = (self: LocalState, peers: PeerStates) => inheritKeptVersion(self, peers).keptVersion ?? 0n;
  const kept = { keptVersion: 9n };
  const fourVoters = [1, 2, 3, 4];
  testRule(inherit, { ...intactMember, membershipMode: 'kept', hasStoredList: false }, [
    ['takes the version of a waiting peer', {}, [waitingWithData(kept)], 9n],
    [
      'takes the latest version',
      {},
      [
        waitingWithData({ keptVersion: 5n }),
        runningMember(undefined, { ...kept, reportedVoters: { voters: [1, 2, 3] } }),
      ],
      9n,
    ],
    [
      'ignores a waiting peer with other voters',
      {},
      [waitingWithData({ ...kept, configuredList: list(...fourVoters) })],
      0n,
    ],
    [
      'ignores a running peer with other voters',
      {},
      [runningMember(undefined, { ...kept, reportedVoters: { voters: fourVoters } })],
      0n,
    ],
    ['leaves a stored list alone', { hasStoredList: true }, [waitingWithData(kept)], 0n],
    [
      'leaves the version to ZooKeeper in dynamic mode',
      { membershipMode: 'dynamic' },
      [waitingWithData(kept)],
      0n,
    ],
  ]);
});

describe('a recovery after a return to static membership', () => {
  const writtenUpTo = (zxid: bigint) => ({ lastWrite: { zxid, time: null } });
  const { forkZxid = 0n } = recoveredIdentity;
  const survivor = {
    ...intactMember,
    ...writtenUpTo(forkZxid),
    membershipMode: 'kept',
    modes: { initial: 'kept' },
    hasStoredList: true,
    memberStatus: 'in-stored-list',
  } as const;
  const recovered = {
    ...intactMember,
    ...switched,
    identity: recoveredIdentity,
    epoch: recoveredIdentity.epoch + 1,
  };
  const electing = runningMember(recoveredIdentity, switched);
  const elected = leader(recoveredIdentity, { configuration: undefined });
  const dropsList = { kind: 'switch-mode', mode: 'static' };
  testRule(decide, survivor, [
    ['drops the stored list before it votes', {}, [electing, absent], dropsList],
    ['votes without the list', switched, [electing, absent], { kind: 'start' }],
    ['drops the list if it returns late', {}, [elected, absent], dropsList],
    ['joins without the list', switched, [elected, absent], { kind: 'join' }],
    [
      'drops the list for a recovered member that is waiting',
      {},
      [waitingWithData(recovered), absent],
      dropsList,
    ],
    [
      'drops the list if it has no writes',
      { hasOnlyInitialSnapshot: true, lastWrite: undefined },
      [elected, absent],
      dropsList,
    ],
    [
      'keeps the list if it has newer writes',
      writtenUpTo(forkZxid + 1n),
      [elected, absent],
      { kind: 'reject-identity' },
    ],
    [
      'keeps the list if a recovered member has one',
      {},
      [leader(recoveredIdentity), electing],
      { kind: 'join' },
    ],
    [
      'keeps the list in its own ensemble',
      { hasOnlyInitialSnapshot: true },
      [runningMember(survivor.identity, switched), absent],
      { kind: 'start' },
    ],
    [
      'returns to the list if the recovery disappears',
      switched,
      [absent, absent],
      { kind: 'switch-mode', mode: 'kept' },
    ],
    [
      'waits for a running survivor to restart, even with --discard-newer',
      { isRecoverySource: true, discardsNewer: true },
      [runningMember(survivor.identity, { membershipMode: 'kept', startedAs: 'new' }), waiting()],
      waitsFor('running-with-stored-list', 2),
    ],
  ]);
  testRule(decide, recovered, [
    [
      'counts a survivor that has dropped the list',
      {},
      [waitingWithData({ ...survivor, ...switched }), absent],
      { kind: 'start' },
    ],
    ['does not count a survivor before that', {}, [waitingWithData(survivor), absent], { kind: 'wait' }],
  ]);
});
