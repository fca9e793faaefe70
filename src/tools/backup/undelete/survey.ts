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
  undeletes: UndeleteTransactions,
  isForeign: boolean,
): Promise<Survey> {
  const { values, versions, czxids } = originals;
  const survey = new SharedColumn<Surveyed>('missing');
  const hasSameData = async (row: Row, dataLength: number): Promise<boolean> => {
    if (dataLength !== values.length(row)) return false;
    if (dataLength === 0) return true;
    const data = await readData(connection, paths.path(row));
    return typeof data === 'object' && values.read(row)?.equals(data) === true;
  };
  const read = async (row: Row): Promise<void> => {
    const stat = await readStat(connection, paths.path(row));
    if (typeof stat === 'string') return survey.set(row, stat);
    const { czxid, version, dataLength, sequenceCounter } = stat;
    const laterCreator = undeletes.created(stat) ? 'undelete' : 'application';
    const isOriginal = row === rootRow || (!isForeign && czxid === czxids.get(row));
    const creator: Existing['creator'] = isOriginal ? 'original' : laterCreator;
    const hasOriginalData = creator === 'application' && (await hasSameData(row, dataLength));
    survey.set(row, {
      creator,
      hasOriginalData,
      isBlank: version === 0 && dataLength === 0,
      hasLowerVersion: version < versions.get(row),
      sequenceCounter,
    });
  };
  let batch: Row[] = [];
  let batchBytes = 0;
  for (let row = rootRow; row < paths.size; row += 1) {
    const parent = paths.parent(row);
    // `survey` also returns 'missing' for a znode that has not been read yet, such as a parent in the current batch.
    const firstUnreadRow = batch[0] ?? row;
    const isParentSurveyed = parent < firstUnreadRow;
    if (isParentSurveyed && survey.get(parent) === 'missing') continue;
    batchBytes += values.length(row);
    batch.push(row);
    if (batch.length < maxPipelinedRequests && batchBytes < maxPipelinedBytes) continue;
    await Promise.all(batch.map(read));
    [batch, batchBytes] = [[], 0];
  }
  await Promise.all(batch.map(read));
  return survey;
}
