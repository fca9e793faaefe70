// Checks the epoch files of an ensemble member as QuorumPeer.loadDataBase does.
import { existsSync } from 'node:fs';
import type { Problem } from '../../problem.ts';
import { readText } from '../../system/files.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import { type EpochFile, epochFiles, epochPath } from '../contents.ts';
import { loadFailure, resyncFix } from './problems.ts';

/** NaN if the server cannot parse the file; undefined if it does not exist. */
export function readEpoch(dataDir: string, file: EpochFile): number | undefined {
  const path = epochPath(dataDir, file);
  return existsSync(path) ? Number(/^[+-]?\d+(?=[\r\n]|$)/.exec(readText(path))?.[0]) : undefined;
}

/** @param lastZxid after the replay; -1 without data */
export function checkEpochs(dataDir: string, lastZxid: bigint): Problem | undefined {
  const dataEpoch = epochOf(lastZxid);
  // The server creates a missing file with the epoch of its data.
  const current = readEpoch(dataDir, 'currentEpoch') ?? dataEpoch;
  const accepted = readEpoch(dataDir, 'acceptedEpoch') ?? dataEpoch;
  const problem = (id: Problem['id'], file: EpochFile, description: string, error: string): Problem => {
    const path = epochPath(dataDir, file);
    const epoch = Math.max(dataEpoch, current || dataEpoch);
    const fix = `${resyncFix}; only if they cannot form a quorum: sh -c 'echo ${epoch} > ${path}'`;
    return loadFailure(id, path, description, error, fix);
  };

  const corrupt = epochFiles.findLast((file) => Number.isNaN(file === 'currentEpoch' ? current : accepted));
  if (corrupt) {
    const path = epochPath(dataDir, corrupt);
    const [description, line] = readText(path) === '' ? ['is empty', 'null'] : ['is not a number', '...'];
    return problem('epoch-file-corrupt', corrupt, description, `Found ${line} in ${path}`);
  }
  if (current < dataEpoch && !isUpdateInterrupted(dataDir))
    return problem(
      'current-epoch-stale',
      'currentEpoch',
      `is ${current}, but the data is from epoch ${dataEpoch}`,
      `The current epoch, ${hex(current)}, is older than the last zxid, ${lastZxid}`,
    );
  if (accepted < current)
    return problem(
      'accepted-epoch-stale',
      'acceptedEpoch',
      `is behind currentEpoch, which is ${current}`,
      `The accepted epoch, ${hex(accepted)} is less than the current epoch, ${hex(current)}`,
    );
  return undefined;
}

/** The server completes such an update itself (ZOOKEEPER-4269, and ZOOKEEPER-1653 in 3.4). */
function isUpdateInterrupted(dataDir: string): boolean {
  const temporary = `${epochPath(dataDir, 'currentEpoch')}.tmp`;
  return (
    (existsSync(temporary) && /^\d/.test(readText(temporary))) ||
    existsSync(`${dataDir}/version-2/updatingEpoch`)
  );
}

function hex(epoch: number): string {
  return BigInt.asUintN(64, BigInt(epoch)).toString(16);
}
