// Tests the startup decision under a configured member list for recoveries, standalone volumes and added members.
//
// Each case has a title, the volume of server 1, the states of servers 2, 3 and so on, and the expected decision. A peer
// is `waiting` in startup, `running` without a quorum, `serving` or `absent`; the numbers are the voters that it reports.
// `runningAs('new', ...)` started with an empty volume, and `runningAs('same', ...)` with data and an unchanged list.
//
// `configuredList` and `lastServedList` default to voters 1, 2 and 3. The recovery source is the volume that an operator
// chose for the ensemble to continue from. A volume is superseded if another server has continued without it.

import { describe, expect, it } from 'vitest';
import type { WaitingPeer } from '../../../../src/startup/decision/state.ts';
import {
  absent,
  type DecisionCase,
  dataVolume,
  decideWithPeers,
  fiveVoters,
  fourVoters,
  leader,
  list,
  runningAs,
  serving,
  standalone,
  start,
  wait,
  waiting,
  waitingWithData,
} from '../../../support/fixtures/peer-states.ts';

describe('decideWithConfiguredList for a recovery source or a standalone volume', () => {
  const recoverySource: WaitingPeer = { ...dataVolume, isRecoverySource: true };
  const standaloneVolume: WaitingPeer = { ...dataVolume, lastServedList: list(1) };

  it.each<DecisionCase>([
    [
      'joins a serving ensemble that lists the recovery source',
      recoverySource,
      [serving(1, 2, 3), absent],
      { kind: 'join' },
    ],
    ['waits while a peer is serving with a different list', recoverySource, [serving(2, 4, 5), absent], wait],
    [
      'lets a standalone peer supersede the recovery source',
      recoverySource,
      [standalone, absent],
      { kind: 'superseded', id: 2 },
    ],
    [
      'starts a standalone volume when an empty voter is running',
      standaloneVolume,
      [runningAs('new', 1, 2, 3), waiting()],
      start,
    ],
    [
      'lets a serving ensemble supersede a standalone volume',
      standaloneVolume,
      [leader(), serving(1, 2, 3)],
      { kind: 'superseded', id: 2 },
    ],
    [
      'does not start a standalone volume alongside a running peer with data',
      standaloneVolume,
      [runningAs('same', 1, 2, 3), waiting()],
      wait,
    ],
    [
      'does not start a standalone volume alongside a waiting peer with data',
      standaloneVolume,
      [waitingWithData(), absent],
      wait,
    ],
    [
      'rejects a standalone volume once its former peers can no longer form a quorum',
      standaloneVolume,
      [waitingWithData({ supersededByPeer: 1 }), absent],
      { kind: 'reject-standalone', id: 2 },
    ],
    [
      'keeps a standalone volume waiting while its former peers can still form a quorum',
      { ...standaloneVolume, configuredList: fiveVoters },
      [waitingWithData({ supersededByPeer: 1, configuredList: fiveVoters }), absent, absent, absent],
      wait,
    ],
    [
      'does not reject a standalone recovery source that has superseded its peers',
      { ...standaloneVolume, isRecoverySource: true },
      [waitingWithData({ supersededByPeer: 1 }), absent],
      wait,
    ],
    [
      'keeps a standalone recovery source waiting for another standalone volume',
      { ...standaloneVolume, isRecoverySource: true },
      [waitingWithData({ lastServedList: list(2) }), absent],
      wait,
    ],
    [
      'does not let a standalone recovery source join an ensemble that lacks its data',
      { ...standaloneVolume, isRecoverySource: true },
      [serving(1, 2, 3), serving(1, 2, 3)],
      wait,
    ],
    [
      'does not start a standalone recovery source alongside a waiting peer with data',
      { ...standaloneVolume, isRecoverySource: true },
      [waitingWithData(), waiting()],
      wait,
    ],
    [
      'does not start a standalone recovery source alongside a running peer with data',
      { ...standaloneVolume, isRecoverySource: true },
      [runningAs('same', 1, 2, 3), waiting()],
      wait,
    ],
    [
      'rejects a standalone volume if a peer also ran standalone',
      standaloneVolume,
      [waitingWithData({ lastServedList: list(2) }), absent],
      { kind: 'reject-standalone', id: 2 },
    ],
  ])('%s', (_title, self, peers, expected) => {
    expect(decideWithPeers(self, ...peers)).toMatchObject(expected);
  });
});

describe('decideWithConfiguredList after members are added', () => {
  const grown: WaitingPeer = { ...dataVolume, configuredList: fiveVoters, lastServedList: fourVoters };
  const servingLastList = serving(1, 2, 3, 4);
  const grownByTwo: WaitingPeer = { ...dataVolume, configuredList: { ...fiveVoters, observers: [6] } };
  const servingNewList = serving(1, 2, 3, 4, 5);

  it.each<DecisionCase>([
    [
      'joins a quorum that still serves with the last list if one voter was added',
      grown,
      [servingLastList, servingLastList, servingLastList, absent],
      { kind: 'join' },
    ],
    [
      'does not join while a voter runs with the last list if two voters were added',
      grownByTwo,
      [servingNewList, servingNewList, servingNewList, runningAs('same', 1, 2, 3), absent],
      wait,
    ],
    [
      'ignores the list of an observer when joining',
      grownByTwo,
      [servingNewList, servingNewList, servingNewList, absent, runningAs('same', 1, 2, 3)],
      { kind: 'join' },
    ],
  ])('%s', (_title, self, peers, expected) => {
    expect(decideWithPeers(self, ...peers)).toMatchObject(expected);
  });
});

it('does not join an ensemble whose list differs by several voters if the last list is unknown', () => {
  expect(
    decideWithPeers({ ...dataVolume, lastServedList: undefined }, serving(2, 4, 5), absent),
  ).toMatchObject({
    waitingFor: [{ id: 2, cause: 'different-member-list' }],
  });
});

it('ignores the last list of a volume that has lost its data', () => {
  const lost: WaitingPeer = { ...dataVolume, content: 'lost' };
  expect(
    decideWithPeers(lost, waitingWithData({ lastServedList: list(2, 3) }), serving(1, 2, 3)),
  ).toMatchObject({
    kind: 'join',
  });
});
