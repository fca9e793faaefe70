// The one test that backup, verify and restore apply to a set of data files: does it restore with nothing missing?
import { OperationalError, type Problem, status } from '../problem.ts';
import type { DataSet } from '../zookeeper/data/data-set.ts';
import { type DataState, loadState } from '../zookeeper/data/state.ts';
import { lastApplied } from './fuzzy-snapshot.ts';
import {
  dataWarning,
  incomplete,
  largeRecord,
  nothingThere,
  snapshotAhead,
  snapshotOnly,
} from './problems.ts';

/** The default jute.maxbuffer, plus the smallest extra size that a server adds. */
const defaultRecordLimit = 0xfffff + 1024;

/** @throws {OperationalError} 78 if there is no data, or some is missing */
export function completeState(subject: string, data: DataSet): DataState {
  const state = loadState(data);
  const isEmpty = !state.snapshot && state.last.timeMs === undefined;
  // Corrupt snapshots are not restored, so the logs must then be complete without them.
  const damage = [...state.damage, ...(state.snapshot ? [] : loadState({ ...data, snapshots: [] }).damage)];
  const loss = damage.find(({ losesData }) => losesData || isEmpty);
  if (loss) {
    const causes = damage.filter((one) => one === loss || one.kind === 'corrupt-snapshot');
    throw new OperationalError(status.configuration, incomplete(subject, causes));
  }
  if (isEmpty) throw new OperationalError(status.configuration, nothingThere(subject));
  return state;
}

/** What an operator should know about data that does restore. */
export function warningsOf(subject: string, state: DataState): readonly Problem[] {
  const { snapshot, logs, last, damage, largestRecordBytes } = state;
  // A running server creates a log before it writes the header.
  const warnings = damage
    .filter(({ kind }) => kind !== 'truncated-header')
    .map((one) => dataWarning(subject, one));
  if (logs.every(({ runs }) => runs.length === 0)) warnings.push(snapshotOnly(subject));
  else if (snapshot && lastApplied(snapshot) > last.zxid)
    warnings.push(dataWarning(subject, snapshotAhead(snapshot, last.zxid)));
  if (largestRecordBytes > defaultRecordLimit) warnings.push(largeRecord(subject, largestRecordBytes));
  return warnings;
}
