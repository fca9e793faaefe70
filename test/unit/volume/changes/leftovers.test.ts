// Tests which copies of data files startup may move without an operator.
import { expect, it } from 'vitest';
import { isRedundantCopy } from '../../../../src/volume/changes/leftovers.ts';
import { findSuffixedFiles } from '../../../../src/volume/checks/stray-files.ts';
import { flipped } from '../../../support/data-files/data-set.ts';
import { volumeWithData, withFiles } from '../../../support/data-files/diagnosis.ts';
import { snapshotOf } from '../../../support/data-files/snapshot.ts';
import { logOf } from '../../../support/data-files/transaction-log.ts';

it.each<[string, Parameters<typeof withFiles>[0], boolean]>([
  ['an empty file', { 'log.1.bak': '' }, true],
  ['an exact copy of a log', { 'log.1.bak': logOf(1n), 'log.1': logOf(1n) }, true],
  ['a copy of a valid snapshot', { 'snapshot.1.bak': snapshotOf(), 'snapshot.1': snapshotOf() }, true],
  ['a renamed log', { 'log.1.bak': logOf(1n) }, false],
  ['a copy with more transactions', { 'log.1.bak': logOf(1n, 2n), 'log.1': logOf(1n) }, false],
  ['a repaired log', { 'log.1.fixed': logOf(1n), 'log.1': flipped(logOf(1n, 2n), 90) }, false],
  ['a copy of a corrupt snapshot', { 'snapshot.1.bak': snapshotOf(), 'snapshot.1': 'ZKSN' }, false],
])('decides whether %s is redundant', (_name, files, expected) => {
  using volume = volumeWithData();
  withFiles(files)(volume);
  expect(findSuffixedFiles(volume).map((file) => isRedundantCopy(file, volume))).toEqual([expected]);
});
