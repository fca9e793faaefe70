// Tests which peers startup treats as absent. The result is the state of server 2: its kind, or why it is hidden.

import { describe } from 'vitest';
import { hideIgnoredPeers } from '../../../../src/startup/decision/ignored-peers.ts';
import type { PeerStates } from '../../../../src/startup/decision/peer-state.ts';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import {
  absent,
  intactMember,
  leader,
  list,
  originalIdentity,
  recoveredIdentity,
  unrelatedIdentity,
  waiting,
  waitingWithData,
} from '../../../support/fixtures/peer-states.ts';
import { dynamic, testRule } from '../../../support/fixtures/rule-cases.ts';

function viewOfSecondServer(self: LocalState, peers: PeerStates) {
  const state = hideIgnoredPeers(self, peers).get(2);
  return state?.kind === 'absent' ? state.cause : state?.kind;
}

const at = (...hosts: readonly string[]) => ({
  configuration: parseMemberList(
    hosts.map((host, index) => `server.${index + 1}=${host}:2888:3888`),
    9n,
  ),
});
const elsewhere = at('other-0', 'other-1');

describe('a serving peer', () => {
  testRule(viewOfSecondServer, intactMember, [
    [
      'is hidden if its hosts and its identity differ',
      {},
      [leader(unrelatedIdentity, elsewhere)],
      'unexpected-process',
    ],
    ['is visible if it shares one host', {}, [leader(unrelatedIdentity, at('other-0', 'zk-1'))], 'serving'],
    [
      'is visible if it reports no member list',
      {},
      [leader(unrelatedIdentity, { configuration: undefined })],
      'serving',
    ],
    [
      'is visible at other hosts if it has the same identity',
      {},
      [leader(originalIdentity, elsewhere)],
      'serving',
    ],
    [
      'is visible at other hosts if its ensemble replaced this one',
      {},
      [leader(recoveredIdentity, elsewhere)],
      'serving',
    ],
    [
      'is visible at other hosts without an identity in static mode',
      {},
      [leader(undefined, elsewhere)],
      'serving',
    ],
    [
      'is hidden at other hosts without an identity in dynamic mode',
      dynamic,
      [leader(undefined, elsewhere)],
      'unexpected-process',
    ],
  ]);
});

describe('a waiting peer', () => {
  const foreign = waitingWithData({ identity: unrelatedIdentity });
  const laterStandalone = waitingWithData({ identity: unrelatedIdentity, lastServedList: list(1) });
  const oldMember = (overrides: object = {}) => waitingWithData({ ...intactMember, ...overrides });
  const recovered = { identity: recoveredIdentity };

  testRule(viewOfSecondServer, intactMember, [
    ["is hidden if it has another ensemble's data", {}, [foreign], 'conflicting-data'],
    [
      'is visible if it has no data',
      {},
      [waiting({ content: 'lost', identity: unrelatedIdentity })],
      'waiting',
    ],
    ['is visible to a recovery source, whatever its data', { isRecoverySource: true }, [foreign], 'waiting'],
    [
      'is hidden from a server that started empty to vote for it',
      { isVotingForPeer: true },
      [oldMember()],
      'conflicting-data',
    ],
    [
      'is visible to a server that started empty to vote for another ensemble',
      { isVotingForPeer: true },
      [waitingWithData(recovered)],
      'waiting',
    ],
    ['is visible to a recovered static ensemble that has its writes', recovered, [oldMember()], 'waiting'],
    [
      'is hidden from a recovered dynamic ensemble, which needs no votes',
      { ...recovered, ...dynamic },
      [oldMember()],
      'conflicting-data',
    ],
    [
      'is hidden from a recovered static ensemble if it has a stored list',
      recovered,
      [oldMember({ hasStoredList: true, membershipMode: 'dynamic' })],
      'conflicting-data',
    ],
    ['is visible if it is a later standalone server', {}, [laterStandalone, absent], 'waiting'],
    [
      'is hidden as a later standalone server while this ensemble is serving',
      {},
      [laterStandalone, leader(originalIdentity)],
      'unexpected-process',
    ],
  ]);
});
