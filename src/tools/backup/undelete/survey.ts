// Reads which znodes of the tree exist in the serving ensemble, and who created them.
import type { Connection } from '../../../zookeeper/connection.ts';
import { readData, readStat } from '../../../zookeeper/requests.ts';
import type { UndeleteTransactions } from './authorship.ts';
import { type Row, SharedColumn } from './columns.ts';
import { rootRow } from './paths.ts';
import type { Existing, Survey, Surveyed } from './plan.ts';
import type { Reconstruction } from './reconstruct.ts';

/** Well below globalOutstandingLimit (1,000), at which the server throttles every client. */
export const maxPipelinedRequests = 200;
/** Bounds the replies that the server and this process hold. */
const maxPipelinedBytes = 1024 ** 2;

/**
 * Reads the znodes in pipelined batches, parents first. Skips the znodes whose parent is known to be missing.
 * @param isForeign true if the tree is from another ensemble, so that an equal czxid is a coincidence
 */
export async function surveyTree(
  connection: Connection,
  { paths, originals }: Reconstruction,
  undeleteTransactions: UndeleteTransactions,
  isForeign: boolean,
): Promise<Survey> {
  const { values, versions, czxids } = originals;
  const survey = new SharedColumn<Surveyed>('missing');
  const hasSameData = async (row: Row, dataLength: number): Promise<boolean> => {
    if (dataLength !== values.length(row)) return false;
    if (dataLength === 0) return true;
    const data = await readData(connection, paths.path(row));
    return Buffer.isBuffer(data) && values.read(row)?.equals(data) === true;
  };
  const read = async (row: Row): Promise<void> => {
    const stat = await readStat(connection, paths.path(row));
    if (stat === 'missing' || stat === 'unreadable') return survey.set(row, stat);
    const { czxid, version, dataLength, sequenceCounter } = stat;
    const laterCreator = undeleteTransactions.created(stat) ? 'undelete' : 'application';
    const isOriginal = row === rootRow || (!isForeign && czxid === czxids.get(row));
    const creator: Existing['creator'] = isOriginal ? 'original' : laterCreator;
    const isRecreatedWithSameData = creator === 'application' && (await hasSameData(row, dataLength));
    survey.set(row, {
      creator,
      isRecreatedWithSameData,
      isBlank: version === 0 && dataLength === 0,
      hasLowerVersion: version < versions.get(row),
      sequenceCounter,
    });
  };
  let batch: Row[] = [];
  let batchBytes = 0;
  const isParentKnownMissing = (row: Row): boolean => {
    if (row === rootRow) return false;
    const parent = paths.parent(row);
    // A parent in the current batch has not been read yet, so its 'missing' is only the column's initial value.
    const firstUnreadRow = batch[0] ?? row;
    return parent < firstUnreadRow && survey.get(parent) === 'missing';
  };
  for (let row = rootRow; row < paths.size; row += 1) {
    if (isParentKnownMissing(row)) continue;
    batchBytes += values.length(row);
    batch.push(row);
    const isBatchFull = batch.length >= maxPipelinedRequests || batchBytes >= maxPipelinedBytes;
    if (isBatchFull) {
      await Promise.all(batch.map(read));
      batch = [];
      batchBytes = 0;
    }
  }
  await Promise.all(batch.map(read));
  return survey;
}
