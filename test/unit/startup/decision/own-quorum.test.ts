// Tests which peers count toward the quorum that a member with data waits for.

import { describe } from 'vitest';
import { waitForOwnQuorum } from '../../../../src/startup/decision/own-quorum.ts';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import {
  absent,
  fiveVoters,
  fourVoters,
  intactMember,
  list,
  standalone,
  unrelatedIdentity,
  unresolved,
  waiting,
  waitingWithData,
} from '../../../support/fixtures/peer-states.ts';
import { testRule, waitsForIds } from '../../../support/fixtures/rule-cases.ts';

const member = (overrides: object = {}) => waitingWithData({ ...intactMember, ...overrides });
const onHold: PeerState = { kind: 'absent', reason: 'is on hold', cause: 'on-hold' };

describe('waitForOwnQuorum', () => {
  testRule(waitForOwnQuorum, intactMember, [
    ['counts a waiting member of its ensemble', {}, [member(), absent], undefined],
    ['does not count a superseded volume', {}, [member({ supersededByPeer: 3 }), absent], waitsForIds(2, 3)],
    [
      'does not count a volume of another ensemble',
      {},
      [member({ identity: unrelatedIdentity }), absent],
      waitsForIds(2, 3),
    ],
    [
      'follows a starting member of its ensemble',
      { lastServedList: fiveVoters },
      [member({ isStarting: true }), absent],
      undefined,
    ],
    [
      'does not follow a starting member of another ensemble',
      {},
      [member({ isStarting: true, identity: unrelatedIdentity }), absent],
      waitsForIds(2, 3),
    ],
    ['does not count a standalone server', {}, [standalone, absent], waitsForIds(2, 3)],
    [
      'accepts a quorum of the list of an interrupted reconfiguration',
      { lastServedList: fiveVoters, pendingList: list(1, 2) },
      [member(), absent],
      undefined,
    ],
    [
      'waits if neither list has a quorum',
      { lastServedList: fiveVoters, pendingList: fourVoters },
      [member(), absent],
      waitsForIds(3),
    ],
    [
      'advises a recovery if a majority reports no data',
      {},
      [waiting(), waiting({ content: 'lost' })],
      { waitingFor: [{ cause: 'too-few-volumes' }, { cause: 'too-few-volumes' }] },
    ],
    [
      'advises starting only the silent peer, which may complete a quorum',
      {},
      [waiting(), absent],
      { waitingFor: [{ cause: 'also-waiting' }, { cause: 'too-few-members' }] },
    ],
    [
      'advises no recovery while voters that it has not queried may complete a quorum',
      { lastServedList: fiveVoters },
      [waiting(), waiting()],
      { waitingFor: [{ cause: 'too-few-members' }, { cause: 'too-few-members' }] },
    ],
    [
      'advises no recovery while the list of an interrupted reconfiguration may have a quorum',
      { pendingList: fiveVoters },
      [waiting(), waiting()],
      { waitingFor: [{ cause: 'too-few-members' }, { cause: 'too-few-members' }] },
    ],
    [
      'blames DNS for an unresolved peer',
      {},
      [unresolved, absent],
      { waitingFor: [{ cause: 'dns-failure' }, { cause: 'too-few-members' }] },
    ],
    [
      'refers to the log of a peer that is on hold',
      {},
      [onHold, absent],
      { waitingFor: [{ cause: 'on-hold' }, { cause: 'too-few-members' }] },
    ],
  ]);
});
