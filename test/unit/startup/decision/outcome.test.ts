// Tests which ensemble identity a server starts with. A proposal is the identity that a server suggests for a new
// ensemble. `recoveredIdentity` replaced `originalIdentity` in a recovery; `intactMember` has data of the original.

import { describe, expect, it } from 'vitest';
import type { StartDecision } from '../../../../src/startup/decision/decision.ts';
import { buildOutcome, proposeIdentity } from '../../../../src/startup/decision/outcome.ts';
import type { PeerState, PeerStates } from '../../../../src/startup/decision/peer-state.ts';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import type { EnsembleIdentity } from '../../../../src/zookeeper/ensemble-id.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import {
  absent,
  follower,
  intactMember,
  leader,
  list,
  localState,
  originalIdentity,
  recoveredIdentity,
  runningMember,
  toPeerStates,
  unrelatedIdentity,
  waiting,
} from '../../../support/fixtures/peer-states.ts';
import { testRule } from '../../../support/fixtures/rule-cases.ts';

describe('buildOutcome', () => {
  it.each<
    [title: string, self: Partial<LocalState>, peers: readonly PeerState[], expected: EnsembleIdentity]
  >([
    [
      // Here, the three identities only serve as distinct values. Server 2, the lowest voter, proposes `originalIdentity`.
      'adopts the proposal of the lowest voter in a bootstrap',
      { id: 4, configuredList: list(2, 3, 4), proposedIdentity: recoveredIdentity },
      [waiting({ proposedIdentity: originalIdentity }), waiting({ proposedIdentity: unrelatedIdentity })],
      originalIdentity,
    ],
    [
      'adopts the identity of a running voter if this voter starts late',
      { proposedIdentity: unrelatedIdentity },
      [runningMember(originalIdentity), waiting()],
      originalIdentity,
    ],
    [
      'adopts the identity of a recovered ensemble, even if its leader kept running and still reports the old identity',
      intactMember,
      [leader(recoveredIdentity, { identity: originalIdentity }), follower(recoveredIdentity)],
      recoveredIdentity,
    ],
    ['keeps its identity alongside peers that have none', intactMember, [leader(), absent], originalIdentity],
  ])('%s', (_title, self, peers, expected) => {
    expect(buildOutcome({ kind: 'start' }, localState(self), toPeerStates(peers)).identity).toEqual(expected);
  });
});

describe('the outcome of', () => {
  const outcomeOf = (decision: StartDecision) => (self: LocalState, peers: PeerStates) =>
    buildOutcome(decision, self, peers);
  const withInitLimit = (initLimit: number) =>
    leader(originalIdentity, {
      configuration: { ...parseMemberList(['server.1=zk-0:2888:3888'], 9n), initLimit },
    });

  describe('a recovery', () => {
    testRule(outcomeOf({ kind: 'recover' }), intactMember, [
      [
        'has the proposed identity',
        { proposedIdentity: recoveredIdentity },
        [],
        { kind: 'recovered', identity: recoveredIdentity },
      ],
    ]);
  });

  describe('a vote for a peer', () => {
    testRule(outcomeOf({ kind: 'vote-for-peer', id: 2 }), {}, [
      [
        "has that peer's identity",
        {},
        [waiting(intactMember)],
        { kind: 'voting-for-peer', identity: originalIdentity },
      ],
    ]);
  });

  describe('a start', () => {
    testRule(outcomeOf({ kind: 'start' }), {}, [
      [
        'is a bootstrap with its own proposal for the lowest voter',
        { proposedIdentity: originalIdentity },
        [waiting()],
        { kind: 'bootstrapped', identity: originalIdentity },
      ],
      [
        'is not a bootstrap for a volume with data',
        intactMember,
        [],
        { kind: 'joined', identity: originalIdentity },
      ],
      [
        'does not take the identity of a peer that is only waiting',
        intactMember,
        [waiting({ identity: recoveredIdentity })],
        { identity: originalIdentity },
      ],
      [
        'does not take the identity of an ensemble that lacks its writes',
        intactMember,
        [runningMember(unrelatedIdentity)],
        { identity: originalIdentity },
      ],
      [
        'prefers the identity of a recovery to its own',
        intactMember,
        [runningMember(originalIdentity), runningMember(recoveredIdentity)],
        { identity: recoveredIdentity },
      ],
      [
        'takes any running identity for a volume without writes',
        { ...intactMember, hasOnlyInitialSnapshot: true },
        [runningMember(unrelatedIdentity)],
        { identity: unrelatedIdentity },
      ],
    ]);
  });

  describe('a join', () => {
    const join = outcomeOf({ kind: 'join', id: 2, mode: 'leader' });
    testRule(join, {}, [
      [
        'has the identity and the largest initLimit of the serving peers',
        {},
        [withInitLimit(30), withInitLimit(50), absent],
        { kind: 'joined', identity: originalIdentity, initLimit: 50 },
      ],
    ]);
    testRule((self, peers) => join(self, peers).initLimit, {}, [
      ['has no initLimit if no peer reports one', {}, [leader(originalIdentity)], undefined],
      ['has no initLimit for a volume with writes', intactMember, [withInitLimit(30)], undefined],
    ]);
  });
});

describe('proposeIdentity', () => {
  const backup = { holdsRestoredBackup: true, epoch: 70_000 };
  testRule((self) => proposeIdentity(self, 'ab-cd', '1970-01-01T00:00:02Z'), intactMember, [
    ['keeps an earlier proposal', { proposedIdentity: unrelatedIdentity }, [], unrelatedIdentity],
    ['starts a bootstrap at epoch 0', { content: 'empty' }, [], { id: 'abcd', epoch: 0, ancestors: [] }],
    [
      'gives a restored backup its epoch and no ancestor',
      backup,
      [],
      { epoch: 70_000, ancestors: [], forkZxid: undefined },
    ],
    [
      'names the ensemble that a restore replaces',
      { ...backup, replacedEnsembleId: 'ffff' },
      [],
      { ancestors: ['ffff'] },
    ],
    [
      'starts above a recovery that never had a leader, and keeps its ancestors',
      { identity: recoveredIdentity },
      [],
      { epoch: 131_074, ancestors: [recoveredIdentity.id, originalIdentity.id] },
    ],
    [
      'names data without an identity as the only ancestor',
      { identity: undefined },
      [],
      { ancestors: ['none'] },
    ],
  ]);

  it('creates a recovered identity that descends from the identity of the volume', () => {
    // The expected ID comes from the UUID, and the creation time from the timestamp. The fixture has the ancestor and epoch.
    expect(
      proposeIdentity(localState(intactMember), '8d41b7e0-6a2f-4e95-0000', '1970-01-01T00:00:02Z'),
    ).toEqual(recoveredIdentity);
  });
});
