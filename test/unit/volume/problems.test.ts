// Tests which combinations of problems justify a hold or an automatic resync.
import { expect, it } from 'vitest';
import type { Problem } from '../../../src/base/problem.ts';
import { justifyHold, justifyResync, type VolumeProblem } from '../../../src/volume/problems.ts';

function problem<Id extends Problem['id']>(id: Id, severity: Problem['severity'] = 'error') {
  return { id, severity, subject: '', message: '', fix: '' };
}

const damage = problem('transaction-log-corrupt');
const lostWrites = problem('transactions-may-be-lost', 'warning');
const wrongMount = problem('myid-differs');
const pendingRestore = problem('restore-not-finished');
const advice = problem('zookeeper-downgrade', 'warning');

it.each<[string, VolumeProblem[], boolean]>([
  ['no problem', [], false],
  ['damage', [damage], true],
  ['a warning with evidence', [lostWrites], true],
  ['a sign', [{ ...lostWrites, isOnlySign: true }], false],
  ['a sign that prevents startup', [{ ...problem('transactions-missing'), isOnlySign: true }], false],
  ['damage and a sign', [damage, { ...lostWrites, isOnlySign: true }], false],
  ['damage and a wrong mount', [damage, wrongMount], false],
  ['a pending restore', [pendingRestore], false],
  ['advice', [advice], false],
])('decides whether to resync after %s', (_name, problems, expected) => {
  expect(justifyResync(problems)).toBe(expected);
});

it.each<[string, Problem[], boolean]>([
  ['no problem', [], false],
  ['damage', [damage], true],
  ['a wrong mount', [wrongMount], true],
  ['a warning', [lostWrites], false],
  ['damage and advice', [damage, advice], true],
  ['damage and an error that needs a new container', [damage, pendingRestore], false],
  ['an error outside the volume', [problem('heap-exceeds-limit')], false],
])('decides whether to hold after %s', (_name, problems, expected) => {
  expect(justifyHold(problems)).toBe(expected);
});
