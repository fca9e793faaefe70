// Tests the startup decision for a volume without data under a configured member list.
//
// Each case has a title, the volume of server 1, the states of servers 2, 3 and so on, and the expected decision. A peer
// is `waiting` in startup, `running` without a quorum, `serving` or `absent`; the numbers are the voters that it reports.
// `runningAs('new', ...)` started with an empty volume, and `runningAs('changed', ...)` with data and a changed list.
// `configuredList` defaults to voters 1, 2 and 3.
//
// Before a bootstrap, each voter prepares by writing a marker, in which it records the other voters that it has seen
// prepared. `prepared(1, 2)` is a prepared peer that has recorded servers 1 and 2.

import { describe, expect, it } from 'vitest';
import { decideWithConfiguredList } from '../../../../src/startup/decision/configured-list.ts';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import type { WaitingPeer } from '../../../../src/startup/decision/state.ts';
import type { QuorumConfig } from '../../../../src/zookeeper/quorum.ts';
import {
  absent,
  type DecisionCase,
  decideWithPeers,
  emptyVolume,
  fiveVoters,
  fourVoters,
  list,
  prepared,
  preparedVolume,
  recoveredIdentity,
  running,
  runningAs,
  serving,
  servingWith,
  standalone,
  start,
  threeVoters,
  wait,
  waiting,
  waitingWithData,
} from '../../../support/fixtures/peer-states.ts';

/** Puts all voters into one group. Each weight has the form ID=WEIGHT, and the default weight is 1. */
const withWeights = (configuredList: QuorumConfig, ...weights: readonly string[]): QuorumConfig => ({
  ...configuredList,
  quorumLines: [`group.1=${configuredList.voters.join(':')}`, ...weights.map((weight) => `weight.${weight}`)],
});
const oneHeavyVoter = withWeights(fourVoters, '1=2');
const threeHeavyVoters = withWeights(fourVoters, '1=2', '2=2', '4=2');

describe('an empty volume', () => {
  it.each<DecisionCase>([
    [
      'prepares when every peer is empty',
      emptyVolume,
      [waiting(), waiting()],
      { kind: 'prepare-bootstrap', preparedVoters: [] },
    ],
    [
      'records the peers that are already prepared',
      emptyVolume,
      [prepared(), waiting()],
      { kind: 'prepare-bootstrap', preparedVoters: [2] },
    ],
    ['waits until every peer has been queried', emptyVolume, [waiting(), undefined], wait],
    ['waits for an absent peer', emptyVolume, [waiting(), absent], wait],
    ['waits for a running peer', emptyVolume, [waiting(), running(1, 2, 3)], wait],
    ['waits for a peer with data', emptyVolume, [waiting(), waitingWithData()], wait],
    ['waits for a peer that has lost its data', emptyVolume, [waiting(), waiting({ content: 'lost' })], wait],
    [
      'rejects an empty peer with a different list',
      emptyVolume,
      [waiting(), waiting({ configuredList: fourVoters })],
      { kind: 'reject-member-list', id: 3 },
    ],
    ['joins a serving ensemble', emptyVolume, [absent, serving(1, 2, 3)], { kind: 'join', id: 3 }],
    [
      'joins an ensemble whose list differs by one voter',
      { ...emptyVolume, configuredList: fourVoters },
      [absent, absent, serving(1, 2, 3)],
      { kind: 'join', id: 4 },
    ],
    [
      'joins an ensemble that reports only a voter count',
      emptyVolume,
      [absent, servingWith({ count: 3 })],
      { kind: 'join' },
    ],
    ['joins an ensemble that reports no list', emptyVolume, [absent, servingWith()], { kind: 'join' }],
    [
      'does not join an ensemble whose list differs by two voters',
      { ...emptyVolume, configuredList: fiveVoters },
      [serving(1, 2, 3), absent, absent, absent],
      wait,
    ],
    [
      'does not join while any peer is serving with a list that differs by several voters',
      emptyVolume,
      [serving(1, 2, 3), serving(3, 4, 5)],
      wait,
    ],
    ['does not join until every peer has been queried', emptyVolume, [undefined, serving(1, 2, 3)], wait],
    ['waits for a standalone peer', emptyVolume, [standalone, waiting()], wait],
  ])('%s', (_title, self, peers, expected) => {
    expect(decideWithPeers(self, ...peers)).toMatchObject(expected);
  });

  it('requires observers to be empty, but prepares only on voters', () => {
    const configuredList: QuorumConfig = { voters: [2, 3], observers: [1], quorumLines: [] };
    expect(
      decideWithPeers(
        { ...emptyVolume, configuredList },
        waiting({ configuredList }),
        waiting({ configuredList }),
      ),
    ).toMatchObject(wait);
    const voter = { ...emptyVolume, id: 2, configuredList };
    const peers = (firstServer: PeerState) =>
      new Map([[1, firstServer] as const, [3, waiting({ configuredList })] as const]);
    expect(decideWithConfiguredList(voter, peers(waiting({ configuredList })))).toMatchObject({
      kind: 'prepare-bootstrap',
    });
    expect(decideWithConfiguredList(voter, peers(running(2, 3)))).toMatchObject(wait);
  });
});

describe('a volume that is prepared for a bootstrap', () => {
  it.each<DecisionCase>([
    [
      'records each voter that it sees prepared',
      preparedVolume,
      [prepared(), waiting()],
      { kind: 'prepare-bootstrap', preparedVoters: [2] },
    ],
    [
      'starts when all voters are prepared and have recorded this server',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [prepared(1), prepared(1, 2)],
      start,
    ],
    [
      'waits for a voter that has not recorded this server',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [prepared(1), prepared(2)],
      wait,
    ],
    [
      'waits for a voter that is not prepared',
      { ...preparedVolume, preparedVoters: [2] },
      [prepared(1), waiting()],
      wait,
    ],
    [
      'waits for a recorded voter that is now absent',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [prepared(1), absent],
      wait,
    ],
    [
      'waits for an absent voter even if another voter is running',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [running(), absent],
      wait,
    ],
    [
      'does not record a running voter as prepared',
      preparedVolume,
      [running(), prepared()],
      { kind: 'prepare-bootstrap', preparedVoters: [3] },
    ],
    [
      'waits for a running voter that it never saw prepared',
      { ...preparedVolume, preparedVoters: [3] },
      [running(), prepared(1)],
      wait,
    ],
    ['starts if it completes a quorum with a running voter', preparedVolume, [running(), waiting()], start],
    ['waits if the running voters are a quorum without it', preparedVolume, [running(), running()], wait],
    [
      'waits if one running voter is a quorum by weight',
      { ...preparedVolume, configuredList: withWeights(threeVoters, '2=3') },
      [running(), waiting({ configuredList: withWeights(threeVoters, '2=3') })],
      wait,
    ],
    [
      'waits if it does not complete a quorum with the running voters',
      { ...preparedVolume, configuredList: fiveVoters },
      [
        running(),
        waiting({ configuredList: fiveVoters }),
        waiting({ configuredList: fiveVoters }),
        waiting({ configuredList: fiveVoters }),
      ],
      wait,
    ],
    [
      'waits if the weighted quorum would not need one of the running voters',
      { ...preparedVolume, configuredList: threeHeavyVoters },
      [running(), running(), waiting({ configuredList: threeHeavyVoters })],
      wait,
    ],
    [
      'waits if the weighted quorum would need only one of two running voters',
      { ...preparedVolume, configuredList: oneHeavyVoter },
      [running(), running(), waiting({ configuredList: oneHeavyVoter })],
      wait,
    ],
    ['joins a serving ensemble', preparedVolume, [serving(1, 2, 3), waiting()], { kind: 'join' }],
    [
      'waits while a peer is running with data from another list and a voter is absent',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [runningAs('changed', 1, 2, 3), absent],
      wait,
    ],
    [
      'waits while a peer is running with data from another list, even if all voters were prepared',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [runningAs('changed', 1, 2, 3), prepared(1, 2)],
      wait,
    ],
    [
      'waits for a waiting peer with data',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [waitingWithData(), prepared(1, 2)],
      wait,
    ],
    [
      'starts even if a recorded voter has lost its marker',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [waiting(), prepared(1, 2)],
      start,
    ],
    [
      'starts after a recorded voter has started',
      { ...preparedVolume, preparedVoters: [2, 3] },
      [running(), prepared(1, 2)],
      start,
    ],
  ])('%s', (_title, self, peers, expected) => {
    expect(decideWithPeers(self, ...peers)).toMatchObject(expected);
  });
});

describe('a volume that has lost its data', () => {
  const lostVolume: WaitingPeer = { ...emptyVolume, content: 'lost' };

  it.each<DecisionCase>([
    ['does not take part in a bootstrap', lostVolume, [waiting(), waiting()], wait],
    ['joins a serving ensemble', lostVolume, [serving(1, 2, 3), waiting()], { kind: 'join' }],
    [
      'joins a serving ensemble even if it last ran standalone',
      { ...lostVolume, lastServedList: list(1) },
      [serving(1, 2, 3), waiting()],
      { kind: 'join' },
    ],
    [
      'joins an ensemble that does not have the new list yet',
      { ...lostVolume, configuredList: fourVoters, lastServedList: threeVoters },
      [serving(1, 2, 3), absent, absent],
      { kind: 'join' },
    ],
    [
      'does not join a list that differs by two voters, even if that was its last list',
      { ...lostVolume, configuredList: fiveVoters, lastServedList: threeVoters },
      [serving(1, 2, 3), serving(1, 2, 3), absent, absent],
      wait,
    ],
    [
      'does not reject an empty peer with a different list',
      lostVolume,
      [waiting({ configuredList: fourVoters }), waiting()],
      wait,
    ],
  ])('%s', (_title, self, peers, expected) => {
    expect(decideWithPeers(self, ...peers)).toMatchObject(expected);
  });
});

describe('an added voter with an empty volume', () => {
  const originalMember = (id: number): [number, PeerState] => [
    id,
    waitingWithData({ id, configuredList: fourVoters }),
  ];
  const decideAs = (...peers: readonly [number, PeerState][]) =>
    decideWithConfiguredList({ ...emptyVolume, id: 4, configuredList: fourVoters }, new Map(peers));

  it('votes only if a quorum of the last list is waiting with its data', () => {
    expect(decideAs(originalMember(1), originalMember(2), [3, absent])).toEqual({
      kind: 'vote-for-peer',
      id: 1,
    });
    expect(decideAs(originalMember(1), [2, absent], [3, absent])).toMatchObject(wait);
    const fromOtherList: PeerState = waitingWithData({
      id: 2,
      configuredList: fourVoters,
      lastServedList: list(2, 3, 5),
    });
    expect(
      decideAs(originalMember(1), [2, fromOtherList], [3, absent]),
      'the second peer has a different last list',
    ).toMatchObject(wait);
    const lostVolume: PeerState = waiting({
      id: 2,
      content: 'lost',
      configuredList: fourVoters,
      lastServedList: threeVoters,
    });
    expect(
      decideAs(originalMember(1), [2, lostVolume], [3, absent]),
      'the second peer has lost its data',
    ).toMatchObject(wait);
  });

  it('does not count a recovery source toward that quorum, because it leaves the ensemble', () => {
    const source = waitingWithData({
      id: 2,
      configuredList: fourVoters,
      membershipMode: 'static',
      isRecoverySource: true,
      proposedIdentity: recoveredIdentity,
    });
    expect(decideAs(originalMember(1), [2, source], [3, absent])).toMatchObject(wait);
  });

  it('does not vote if another added voter has data', () => {
    const firstServer = waitingWithData({ id: 1, lastServedList: list(1) });
    const decideWithThird = (thirdServer: PeerState) =>
      decideWithConfiguredList(
        { ...emptyVolume, id: 2 },
        new Map([
          [1, firstServer],
          [3, thirdServer],
        ]),
      );
    expect(decideWithThird(waiting({ id: 3 }))).toEqual({ kind: 'vote-for-peer', id: 1 });
    expect(decideWithThird(waitingWithData({ id: 3, lastServedList: list(3, 4, 5) }))).toMatchObject(wait);
  });

  it('joins peers that are serving with the last list', () => {
    expect(decideAs(originalMember(1), [2, serving(1, 2, 3)], [3, serving(1, 2, 3)])).toMatchObject({
      kind: 'join',
    });
  });
});

describe('a prepared volume that has recorded every voter', () => {
  const readyVolume: WaitingPeer = { ...preparedVolume, preparedVoters: [2, 3] };

  it.each<DecisionCase>([
    [
      'starts alongside a voter that started in this bootstrap',
      readyVolume,
      [runningAs('new', 1, 2, 3), prepared(1)],
      start,
    ],
    [
      'does not vote alongside a running peer whose list has changed',
      readyVolume,
      [runningAs('changed', 1, 2, 3), prepared(1)],
      wait,
    ],
    ['does not vote alongside a waiting peer with data', readyVolume, [waitingWithData(), prepared(1)], wait],
    [
      'does not complete a quorum while a voter is absent',
      readyVolume,
      [runningAs('new', 1, 2, 3), absent],
      wait,
    ],
  ])('%s', (_title, self, peers, expected) => {
    expect(decideWithPeers(self, ...peers)).toMatchObject(expected);
  });
});

it('does not let an empty volume vote for a peer whose last list is unknown', () => {
  const unknownList = waitingWithData({ id: 2, lastServedList: undefined });
  expect(decideWithPeers(emptyVolume, unknownList, waiting())).toMatchObject(wait);
  expect(
    decideWithPeers(emptyVolume, unknownList, waitingWithData({ id: 3, lastServedList: list(2, 3) })),
  ).toMatchObject(wait);
});
