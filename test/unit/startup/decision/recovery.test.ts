// Tests when a recovery source goes ahead, waits, or drops its request.

import { describe } from 'vitest';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import { decideRecovery } from '../../../../src/startup/decision/recovery.ts';
import { avoidNeedlessRecovery } from '../../../../src/startup/decision/recovery-alternatives.ts';
import { findRecoveryBlockers } from '../../../../src/startup/decision/recovery-blockers.ts';
import { decideRecoveryElection } from '../../../../src/startup/decision/recovery-election.ts';
import {
  absent,
  fiveVoters,
  fourVoters,
  intactMember,
  leader,
  list,
  originalIdentity,
  recoveredIdentity,
  running,
  runningMember,
  serving,
  start,
  unrelatedIdentity,
  waiting,
  waitingWithData,
  writeAt,
} from '../../../support/fixtures/peer-states.ts';
import {
  dynamic,
  storedList,
  testRule,
  waitsFor,
  waitsForIds,
} from '../../../support/fixtures/rule-cases.ts';

const source = { ...intactMember, isRecoverySource: true };
const accepted = { proposedIdentity: recoveredIdentity };
const member = (overrides: object = {}) => waitingWithData({ ...intactMember, ...overrides });
const accept = { kind: 'accept-recovery' };

describe('decideRecovery', () => {
  testRule(decideRecovery, source, [
    [
      'does not join the new ensemble before it has synced with a leader',
      { ...accepted, epoch: recoveredIdentity.epoch },
      [leader(recoveredIdentity), absent],
      waitsFor('elected-without-source', 2),
    ],
    [
      'joins the new ensemble if it has synced with it before',
      { ...accepted, epoch: recoveredIdentity.epoch + 1 },
      [leader(recoveredIdentity), absent],
      { kind: 'join' },
    ],
    [
      'waits until the number of replicas is known',
      { knowsDesiredMembers: false },
      [waiting(), waiting()],
      waitsForIds(),
    ],
    [
      'does not wait for the number of replicas with --discard-newer',
      { knowsDesiredMembers: false, discardsNewer: true },
      [waiting(), waiting()],
      accept,
    ],
  ]);
});

describe('avoidNeedlessRecovery', () => {
  const moved = { hasNewAddresses: true };

  testRule(avoidNeedlessRecovery, source, [
    ['starts normally if a quorum has its data', {}, [member(), absent], start],
    [
      'does not count a member of another ensemble',
      {},
      [member({ identity: unrelatedIdentity }), absent],
      undefined,
    ],
    [
      'does not start normally as a removed member',
      { memberStatus: 'outside-stored-list' },
      [member(), absent],
      undefined,
    ],
    [
      'does not start normally with a changed static list',
      { configuredList: fourVoters },
      [member(), absent],
      undefined,
    ],
    [
      'does not start normally with a changed list in place of its stored list',
      { configuredList: fourVoters, hasStoredList: true },
      [member(), absent],
      undefined,
    ],
    [
      'does not start normally with a changed list that is not stored yet',
      { configuredList: fourVoters, ...dynamic },
      [member(), absent],
      undefined,
    ],
    [
      'starts normally with its stored list, whatever the configured list',
      { configuredList: fourVoters, ...storedList },
      [member(), absent],
      start,
    ],
    [
      'starts normally if the list of an interrupted change has a quorum too',
      { pendingList: list(1, 2) },
      [member(), absent],
      start,
    ],
    [
      'does not start normally if that list has no quorum',
      { pendingList: fourVoters },
      [member(), absent],
      undefined,
    ],
    [
      'waits instead of entering an election alongside a serving peer',
      storedList,
      [serving(1, 2, 3), absent],
      waitsForIds(2, 3),
    ],
    [
      'starts if a peer already runs in its ensemble at the new addresses',
      moved,
      [runningMember(originalIdentity), absent],
      start,
    ],
    [
      'recovers at the new addresses if the running peer has another identity',
      moved,
      [runningMember(unrelatedIdentity), absent],
      undefined,
    ],
    [
      'recovers at the new addresses without an identity',
      { ...moved, identity: undefined },
      [runningMember(), absent],
      undefined,
    ],
  ]);

  testRule(avoidNeedlessRecovery, source, [
    [
      'does not join if a waiting peer shows that this server was removed',
      {},
      [serving(1, 2, 3), member({ lastServedList: list(2, 3) })],
      waitsFor('different-last-config', 3),
    ],
  ]);
});

describe('findRecoveryBlockers', () => {
  const rival = (overrides: object = {}) => member({ isRecoverySource: true, ...overrides });
  const blocked = (cause: string) => [{ id: 2, cause }];
  const newer = { lastWrite: writeAt(0x200000006n) };
  const discards = { discardsNewer: true };
  const onHold: PeerState = { kind: 'absent', reason: 'is on hold', cause: 'on-hold' };
  const restore = { replacedEnsembleId: originalIdentity.id };

  testRule(findRecoveryBlockers, { ...source, queriedIds: [2], requiredIds: [2] }, [
    [
      'does not wait for a peer that runs in order to vote for this recovery',
      { ...accepted, ...dynamic },
      [runningMember(recoveredIdentity)],
      [],
    ],
    [
      'waits for a running peer if the recovery is dynamic',
      dynamic,
      [runningMember(originalIdentity)],
      blocked('may-have-newer-data'),
    ],
    [
      'waits for a running peer if this volume has a stored list',
      { hasStoredList: true },
      [runningMember(originalIdentity)],
      blocked('may-have-newer-data'),
    ],
    [
      'waits for a running peer if this volume ran standalone',
      { lastServedList: list(1), ...discards },
      [runningMember()],
      blocked('conflicting-data'),
    ],
    [
      'waits for a peer that has completed a recovery, even without a newer write',
      {},
      [member({ identity: recoveredIdentity })],
      blocked('has-newer-data'),
    ],
    ['yields to a source with --discard-newer', {}, [rival(discards)], blocked('also-waiting')],
    [
      'goes ahead with --discard-newer, although the other source has newer data',
      discards,
      [rival(newer)],
      [],
    ],
    [
      'yields to the source with newer data if both have --discard-newer',
      discards,
      [rival({ ...discards, ...newer })],
      blocked('also-waiting'),
    ],
    ['waits for a peer that is on hold', {}, [onHold], blocked('not-declared-lost')],
    ['reports a peer that is on hold during a restore', restore, [onHold], blocked('on-hold-during-restore')],
    ['waits for an absent peer during a restore', restore, [absent], blocked('not-declared-lost')],
  ]);
});

describe('decideRecoveryElection', () => {
  testRule(decideRecoveryElection, { ...source, ...accepted }, [
    [
      'authorizes one of two empty servers',
      {},
      [waiting(), waiting()],
      { kind: 'authorize-voters', voters: [2] },
    ],
    [
      'starts once an authorized empty server is starting',
      { authorizedVoters: [2] },
      [waiting({ isStarting: true }), waiting()],
      { kind: 'recover' },
    ],
    [
      'waits for a peer that runs with a conflicting list',
      {},
      [running(2, 4, 5), waiting()],
      waitsFor('different-member-list', 2),
    ],
    [
      'does not authorize a server that has data',
      {},
      [member({ identity: unrelatedIdentity }), member({ lastWrite: writeAt(0x200000006n) })],
      waitsForIds(2, 3),
    ],
    [
      'names only the voters that are not ready',
      { configuredList: fiveVoters },
      [member(), absent, absent, absent],
      waitsForIds(3, 4, 5),
    ],
  ]);
});
