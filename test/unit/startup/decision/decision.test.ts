// Tests the reasons that a waiting server reports. A blocker is a peer that it waits for, with a reason for the log and
// a cause that selects the suggested fix. Each case has the volume of server 1 and the state of server 3.
//
// A peer is `waiting` in startup, `running` without a quorum, or `serving` with the given voters.

import { describe, expect, it } from 'vitest';
import { describeBlocker } from '../../../../src/startup/decision/blocker.ts';
import { decide } from '../../../../src/startup/decision/decide.ts';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import type { WaitingPeer } from '../../../../src/startup/decision/state.ts';
import {
  absent,
  dataVolume,
  decideWithPeers,
  emptyVolume,
  list,
  localState,
  running,
  serving,
  servingWith,
  standalone,
  waiting,
  waitingWithData,
  writeAt,
} from '../../../support/fixtures/peer-states.ts';

describe('the blockers of a decision to wait', () => {
  it.each<[string, WaitingPeer, PeerState, object]>([
    ['reports why a peer is absent', emptyVolume, absent, { reason: 'connection refused', cause: 'down' }],
    [
      'reports that a running peer may have data',
      emptyVolume,
      running(),
      { reason: 'is running without a quorum and may have data', cause: 'may-have-data' },
    ],
    [
      'reports a standalone peer',
      emptyVolume,
      standalone,
      { reason: 'is running as a standalone server', cause: 'running-standalone' },
    ],
    [
      'reports the voters of a peer with a different list',
      emptyVolume,
      serving(3, 4, 5),
      { reason: 'serves with the voters 3, 4, 5, but this server lists 3', cause: 'different-member-list' },
    ],
    [
      'reports the voter count of a peer with a different list',
      emptyVolume,
      servingWith({ count: 5 }),
      { reason: 'serves with 5 voters, but this server lists 3', cause: 'different-member-list' },
    ],
    [
      'suggests dynamic membership to an empty volume if a smaller ensemble is serving',
      emptyVolume,
      servingWith({ count: 1 }),
      { cause: 'smaller-member-list' },
    ],
    [
      'reports a different list to a volume with data if a smaller ensemble is serving',
      dataVolume,
      servingWith({ count: 1 }),
      { cause: 'different-member-list' },
    ],
    [
      'reports a waiting peer with data',
      emptyVolume,
      waitingWithData(),
      { reason: 'has data and waits for other servers', cause: 'may-have-data' },
    ],
    [
      'reports a waiting peer that has lost its data',
      emptyVolume,
      waiting({ content: 'lost' }),
      { reason: 'has lost its data and waits for other servers', cause: 'no-data' },
    ],
    [
      'reports a peer whose last list excludes this server',
      dataVolume,
      waitingWithData({ lastServedList: list(2, 3) }),
      { cause: 'different-last-config' },
    ],
    [
      'reports conflicting data to a server that ran standalone',
      { ...dataVolume, lastServedList: list(1) },
      waitingWithData(),
      { cause: 'conflicting-data' },
    ],
  ])('%s', (_title, self, state, expected) => {
    expect(decideWithPeers(self, waiting(), state)).toMatchObject({
      kind: 'wait',
      waitingFor: [{ id: 3, ...expected }],
    });
  });

  it('reports a standalone peer to an added server', () => {
    const self = localState({ membershipMode: 'dynamic', memberStatus: 'needs-list-from-peer' });
    expect(
      decide(
        self,
        new Map([
          [2, standalone],
          [3, absent],
        ]),
      ),
    ).toMatchObject({
      waitingFor: [{ id: 2, cause: 'running-standalone' }, { id: 3 }],
    });
  });
});

describe('describeBlocker', () => {
  const member: WaitingPeer = { ...dataVolume, lastWrite: writeAt(0x5n) };
  const recoverySource: WaitingPeer = { ...member, isRecoverySource: true };

  it.each<[string, WaitingPeer, PeerState, string]>([
    [
      'does not suggest starting a serving peer that lists this server',
      dataVolume,
      serving(1, 2, 3),
      'serving',
    ],
    [
      'reports a serving peer that does not list this server',
      dataVolume,
      serving(2, 3),
      'different-member-list',
    ],
    [
      'reports a peer with newer data than the recovery source',
      recoverySource,
      waitingWithData({ lastWrite: writeAt(0x6n) }),
      'has-newer-data',
    ],
    [
      'reports a peer with older data than the recovery source as waiting',
      recoverySource,
      waitingWithData({ lastWrite: writeAt(0x4n) }),
      'also-waiting',
    ],
    [
      'does not compare data without a recovery request',
      member,
      waitingWithData({ lastWrite: writeAt(0x6n) }),
      'also-waiting',
    ],
    [
      'does not assume that standalone data replaces this volume',
      dataVolume,
      standalone,
      'unknown-standalone',
    ],
    [
      'reports an added peer that has data',
      { ...dataVolume, lastServedList: list(1, 2) },
      waitingWithData(),
      'added-with-data',
    ],
    [
      'reports to a lost volume that an added peer may have data',
      { ...dataVolume, content: 'lost', lastServedList: list(1, 2) },
      waitingWithData(),
      'may-have-data',
    ],
  ])('%s', (_title, self, state, cause) => {
    expect(describeBlocker(self, 3, state).cause).toBe(cause);
  });
});
