// Tests which decisions depend on the served record.

import { describe } from 'vitest';
import { decide } from '../../../../src/startup/decision/decide.ts';
import { allowStartOver } from '../../../../src/startup/decision/served-record.ts';
import {
  absent,
  intactMember,
  leader,
  list,
  prepared,
  runningAs,
  start,
  waiting,
  waitingWithData,
} from '../../../support/fixtures/peer-states.ts';
import { dynamic, testRule, waitsFor, waitsForIds } from '../../../support/fixtures/rule-cases.ts';

const needsRecord = { kind: 'wait', waitingFor: [], needsServedRecord: true };
const hasAgreed = { isPrepared: true, preparedVoters: [2, 3] };

describe('a server whose ensemble may have served', () => {
  testRule(decide, { mayHaveServed: true }, [
    ['does not begin a bootstrap', {}, [waiting(), waiting()], needsRecord],
    ['does not follow peers that have begun one', {}, [prepared(3), prepared(2)], needsRecord],
    [
      'does not resume a bootstrap after its peers have lost their volumes',
      hasAgreed,
      [waiting(), waiting()],
      needsRecord,
    ],
    [
      'completes a bootstrap that a peer is running',
      hasAgreed,
      [prepared(1, 3), runningAs('new', 1, 2, 3)],
      start,
    ],
    [
      'bootstraps once the record allows it',
      { mayHaveServed: false },
      [waiting(), waiting()],
      { kind: 'prepare-bootstrap' },
    ],
    ['waits for an absent peer first', {}, [waiting(), absent], waitsForIds(3)],
    ['joins a serving ensemble', {}, [leader(), absent], { kind: 'join' }],
    ['starts with its own data', intactMember, [waitingWithData(intactMember), absent], start],
    [
      'restores ZK_RESTORE_FROM',
      { isRestoreFromSet: true },
      [waiting(), waiting()],
      { kind: 'restore-backup' },
    ],
  ]);
});

describe('a server that starts over in an ensemble grown from one', () => {
  const undecided = waiting({ mayHaveServed: true });
  const first = {
    ...dynamic,
    modes: { initial: 'dynamic' },
    configuredList: list(1),
    mayHaveServed: true,
  } as const;
  testRule((self, peers) => decide(allowStartOver(self), peers), first, [
    ['waits for an added server to agree', {}, [waiting(), undecided], waitsFor('not-starting-over', 3)],
    ['bootstraps once all have agreed', {}, [waiting(), waiting()], { kind: 'prepare-bootstrap' }],
  ]);
  testRule(decide, first, [
    [
      'needs no agreement if the record is clear',
      { mayHaveServed: false },
      [undecided, undecided],
      { kind: 'prepare-bootstrap' },
    ],
  ]);
});
