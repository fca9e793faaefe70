// Tests who votes in the first election after a recovery with static membership. With `zk-member recover`, an operator requests
// that the ensemble continue from one surviving volume. That server is the source, and it needs a quorum of votes.
//
// A server with an empty volume votes only if the source authorizes it. The source authorizes too few of them to form a quorum,
// because they could otherwise elect an empty leader, which would erase the source's data.
//
// Server 1 is the source, in an ensemble of three unless a test says otherwise. Each case lists the states of servers 2, 3
// and so on. A waiting server has not started ZooKeeper yet; a running server has, but has no quorum.

import { describe, expect, it } from 'vitest';
import { decide } from '../../../../src/startup/decision/decide.ts';
import type { PeerState, PeerStates } from '../../../../src/startup/decision/peer-state.ts';
import { checkRecoveryRequest } from '../../../../src/startup/decision/recovery-check.ts';
import {
  rememberStartedVoters,
  updateAnnouncements,
} from '../../../../src/startup/decision/recovery-election.ts';
import { buildRecoveryRequest } from '../../../../src/startup/decision/recovery-request.ts';
import type { LocalState, WaitingPeer } from '../../../../src/startup/decision/state.ts';
import { parseRequest, renderRequest } from '../../../../src/volume/records/marker.ts';
import {
  absent,
  fiveVoters,
  intactMember,
  wait as keepsWaiting,
  leader,
  list,
  localState,
  originalIdentity,
  recoveredIdentity,
  runningMember,
  toPeerStates,
  waiting,
  waitingWithData,
  writeAt,
} from '../../../support/fixtures/peer-states.ts';

const recoverySource = {
  ...intactMember,
  isRecoverySource: true,
  proposedIdentity: recoveredIdentity,
  authorizedVoters: [],
};
const withFiveVoters = { configuredList: fiveVoters, lastServedList: fiveVoters };
const withObserver = { configuredList: { ...list(1, 2, 3), observers: [4] } };
const emptyPeer = waiting();
const emptyPeerOfFive = waiting({ configuredList: fiveVoters });
const memberWithNewerData = { ...intactMember, lastWrite: writeAt(0x300000001n) };
// This server started empty. It has the recovered ensemble's identity, which it got with its authorization to vote.
const runningAuthorizedVoter = runningMember(recoveredIdentity, { startedAs: 'new' });
const recover = { kind: 'recover' };
const authorizes = (...voters: number[]) => ({ kind: 'authorize-voters', voters });

describe('the recovery source', () => {
  it.each<[string, Partial<LocalState>, readonly PeerState[], object]>([
    [
      'authorizes only one of two empty servers, because both would be a quorum',
      {},
      [emptyPeer, emptyPeer],
      authorizes(2),
    ],
    [
      'authorizes the only server that it reaches',
      { declaredLostIds: [2, 3] },
      [absent, emptyPeer],
      authorizes(3),
    ],
    [
      'authorizes two of four empty servers',
      withFiveVoters,
      Array(4).fill(emptyPeerOfFive),
      authorizes(2, 3),
    ],
    [
      'counts a running survivor as a voter',
      withFiveVoters,
      [runningMember(originalIdentity), ...Array(3).fill(emptyPeerOfFive)],
      authorizes(3),
    ],
    [
      'waits for a running observer, which may have newer data but cannot be elected',
      withObserver,
      [waiting(withObserver), waiting(withObserver), runningMember(originalIdentity)],
      { waitingFor: [{ id: 4, cause: 'running-observer' }] },
    ],
    [
      'does not wait for a running observer with --discard-newer',
      { ...withObserver, discardsNewer: true },
      [waiting(withObserver), waiting(withObserver), runningMember(originalIdentity)],
      authorizes(2),
    ],
    ['waits for the authorized voter', { authorizedVoters: [2] }, [emptyPeer, emptyPeer], keepsWaiting],
    [
      'authorizes no second voter while the first is unreachable',
      { authorizedVoters: [2], declaredLostIds: [2, 3] },
      [absent, emptyPeer],
      keepsWaiting,
    ],
    [
      'starts when the authorized voter is running',
      { authorizedVoters: [2] },
      [runningAuthorizedVoter, emptyPeer],
      recover,
    ],
    [
      'starts alongside a waiting peer with older data',
      {},
      [waitingWithData(intactMember), emptyPeer],
      recover,
    ],
    [
      'starts alongside a waiting peer whose last member list omits the source',
      {},
      [waitingWithData({ ...intactMember, lastServedList: list(2, 3) }), emptyPeer],
      recover,
    ],
    ['waits for an absent peer', {}, [waitingWithData(intactMember), absent], { waitingFor: [{ id: 3 }] }],
    ['waits for a peer with newer data', {}, [waitingWithData(memberWithNewerData), emptyPeer], keepsWaiting],
    [
      'does not count on the vote of a peer whose data it discards',
      { discardsNewer: true },
      [waitingWithData(memberWithNewerData), emptyPeer],
      authorizes(3),
    ],
    [
      'waits if a peer already leads the recovered ensemble, elected without the source',
      {},
      [leader(recoveredIdentity), absent],
      { waitingFor: [{ id: 2, cause: 'elected-without-source' }] },
    ],
  ])('%s', (_title, self, peers, expected) => {
    expect(decide(localState({ ...recoverySource, ...self }), toPeerStates(peers))).toMatchObject(expected);
  });
});

describe('an empty server 2 that cannot reach server 3', () => {
  it.each<[string, Partial<WaitingPeer>, string]>([
    ['votes if the source has authorized it', { authorizedVoters: [2] }, 'vote-for-peer'],
    ['waits until the source has chosen', { authorizedVoters: [] }, 'wait'],
    ['waits if the source has chosen server 3', { authorizedVoters: [3] }, 'wait'],
    [
      'waits if the authorized empty servers could elect a leader without the source',
      { authorizedVoters: [2, 3] },
      'wait',
    ],
    ['waits if the source reports no authorized voters', { authorizedVoters: undefined }, 'wait'],
  ])('%s', (_title, changes, kind) => {
    const sourcePeer = waiting({
      ...recoverySource,
      id: 1,
      membershipMode: 'static',
      declaredLostIds: [2, 3],
      ...changes,
    });
    const peers = new Map([
      [1, sourcePeer],
      [3, absent],
    ]);
    expect(decide(localState({ id: 2 }), peers).kind).toBe(kind);
  });
});

describe('zk-member recover', () => {
  // This server started empty in the original ensemble, so it has no vote until it has synced with a leader. It does not
  // report whether it has. With three voters, it and server 1 would be a quorum, so the lack of a leader shows that it has no
  // vote. With five voters, two servers are no quorum anyway, so the lack of a leader shows nothing.
  const startedEmpty = runningMember(originalIdentity, { startedAs: 'new' });

  it.each<[string, Partial<LocalState>, readonly PeerState[], string | undefined]>([
    ['fails if a running peer evidently has no vote', {}, [startedEmpty, emptyPeer], 'running-without-vote'],
    [
      'accepts a running peer that may have a vote',
      withFiveVoters,
      [startedEmpty, ...Array(3).fill(emptyPeerOfFive)],
      undefined,
    ],
    ['fails if the running peers form a quorum', {}, [startedEmpty, startedEmpty], 'running-quorum'],
  ])('%s, even with --discard-newer', (_title, self, peers, cause) => {
    const check = checkRecoveryRequest(localState({ ...intactMember, ...self }), toPeerStates(peers), {
      discardsNewer: true,
    });
    expect(check.rejection?.cause).toBe(cause);
  });

  it.each<[string, PeerState, readonly number[] | undefined]>([
    ['keeps an authorized voter that is reachable', emptyPeer, [2]],
    ['releases an authorized voter that is absent and declared lost', absent, undefined],
  ])('%s', (_title, server2, expected) => {
    const self = localState({ ...recoverySource, authorizedVoters: [2] });
    const request = buildRecoveryRequest(
      self,
      toPeerStates([server2, emptyPeer]),
      { lost: [2, 3] },
      undefined,
    );
    expect(parseRequest(renderRequest(request))?.authorizedVoters).toEqual(expected);
  });
});

describe('the announcement of an empty voter', () => {
  const announcement = waiting({ isStarting: true });
  const unqueried: PeerState = {
    kind: 'running-without-quorum',
    reportedVoters: undefined,
    isClientPortUnreachable: true,
  };
  const unqueriedLeader = leader(undefined, { isClientPortUnreachable: true });
  const busy = runningMember(undefined, { startedAs: undefined, queryFailure: 'timeout' });

  /** Returns the state that the source assumes for server 2, after the replies. The last reply is from server 2. */
  function assumedState(replies: readonly (readonly [number, PeerState])[], authorizedVoters = [2, 3]) {
    let announcements: PeerStates = new Map([[2, announcement]]);
    for (const [id, reply] of replies) announcements = updateAnnouncements(announcements, id, reply);
    const self = localState({ ...recoverySource, authorizedVoters });
    return rememberStartedVoters(self, announcements, new Map(replies)).get(2);
  }

  it.each<[string, number, PeerState, PeerState]>([
    ['survives silence', 2, absent, announcement],
    ['survives running without a reachable client port', 2, unqueried, announcement],
    ['survives a failed query', 2, busy, announcement],
    ['survives a reply that confirms the empty start', 2, runningAuthorizedVoter, announcement],
    ['survives the hello of another server', 3, emptyPeer, announcement],
    ['is renewed by a later announcement', 2, announcement, announcement],
    ['is replaced by a later hello', 2, emptyPeer, unqueried],
    ['is replaced by a start with data', 2, waitingWithData({ isStarting: true }), unqueried],
    ['is replaced by a reply that shows data', 2, runningMember(originalIdentity), unqueried],
    ['is forgotten once the voter has served', 2, unqueriedLeader, unqueried],
    ['is forgotten once another server has served', 4, unqueriedLeader, unqueried],
  ])('%s', (_title, id, reply, expected) => {
    expect(
      assumedState([
        [id, reply],
        [2, unqueried],
      ]),
    ).toBe(expected);
  });

  it.each<[string, PeerState]>([
    ['can be queried', runningMember(originalIdentity, { startedAs: 'new' })],
    ['does not answer on its client port', busy],
    ['is absent', absent],
  ])('never overrides a voter that %s', (_title, state) => {
    expect(assumedState([[2, state]])).toBe(state);
  });

  it('does not apply to a voter that is not authorized', () => {
    expect(assumedState([[2, unqueried]], [3])).toBe(unqueried);
  });
});
