// Tests which membership mode a server adopts from its peers. Each kind of peer leads to a different mode here.

import { describe } from 'vitest';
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
import { dynamic, testRule } from '../../../support/fixtures/rule-cases.ts';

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
    ['follows a peer that waits with a stored list', {}, [waitingWithData({ hasStoredList: true })], 'kept'],
    [
      'ignores that stored list if this volume is empty',
      empty,
      [waitingWithData({ hasStoredList: true })],
      'dynamic',
    ],
    ['ignores a peer that waits with neither', {}, [waitingWithData()], 'dynamic'],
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
