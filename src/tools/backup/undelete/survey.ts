// Reads which of the deleted znodes and their ancestors exist in the serving ensemble, and who created them.
//
// A row is a znode's number in the reconstruction. Rows are consecutive, and a parent's row is lower than its children's.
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

interface SurveyContext {
  readonly connection: Connection;
  readonly reconstruction: Reconstruction;
  readonly undeleteTransactions: UndeleteTransactions;
  /** True if the znodes were reconstructed from another ensemble's data, so that an equal czxid is a coincidence. */
  readonly isForeign: boolean;
}

/** Reads the znodes in pipelined batches, parents first. Skips the znodes whose parent is known to be missing. */
export async function surveyTree(context: SurveyContext): Promise<Survey> {
  const { paths, originals } = context.reconstruction;
  const survey = new SharedColumn<Surveyed>('missing');
  const read = async (row: Row): Promise<void> => survey.set(row, await surveyZnode(context, row));
  let batch: Row[] = [];
  let batchBytes = 0;
  for (let row = rootRow; row < paths.size; row += 1) {
    const parent = paths.parent(row);
    // Every row starts as 'missing'. That value is a result only for the rows before the pending batch.
    const isParentSurveyed = batch[0] === undefined || parent < batch[0];
    if (row !== rootRow && isParentSurveyed && survey.get(parent) === 'missing') continue;
    batchBytes += originals.values.length(row);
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

async function surveyZnode(context: SurveyContext, row: Row): Promise<Surveyed> {
  const { connection, reconstruction, undeleteTransactions, isForeign } = context;
  const { paths, originals } = reconstruction;
  const stat = await readStat(connection, paths.path(row));
  if (stat === 'missing' || stat === 'unreadable') return stat;
  const { czxid, version, dataLength, sequenceCounter } = stat;
  const laterCreator = undeleteTransactions.created(stat) ? 'undelete' : 'application';
  const isOriginal = row === rootRow || (!isForeign && czxid === originals.czxids.get(row));
  const creator: Existing['creator'] = isOriginal ? 'original' : laterCreator;
  return {
    creator,
    isRecreatedWithSameData: creator === 'application' && (await hasSameData(context, row, dataLength)),
    isBlank: version === 0 && dataLength === 0,
    hasLowerVersion: version < originals.versions.get(row),
    sequenceCounter,
  };
}

async function hasSameData(context: SurveyContext, row: Row, dataLength: number): Promise<boolean> {
  const { paths, originals } = context.reconstruction;
  if (dataLength !== originals.values.length(row)) return false;
  if (dataLength === 0) return true;
  const data = await readData(context.connection, paths.path(row));
  return Buffer.isBuffer(data) && originals.values.read(row)?.equals(data) === true;
}
