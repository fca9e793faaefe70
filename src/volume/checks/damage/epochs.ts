// Checks an ensemble member's epoch files as ZooKeeper's QuorumPeer.loadDataBase does. A server fails to start unless both
// files hold a number, and the epoch of its data <= currentEpoch <= acceptedEpoch.
import { existsSync } from 'node:fs';
import { readText } from '../../../base/files.ts';
import { shell } from '../../../base/shell.ts';
import { epochOf } from '../../../zookeeper/data/zxid.ts';
import { type EpochFile, epochPath } from '../../paths.ts';
import type { VolumeProblem } from '../../problems.ts';
import { type Redundancy, replaceDataFixes } from '../redundancy.ts';
import { buildLoadFailure } from './load-failures.ts';

/** @param lastZxid the last zxid after replaying the logs; -1 without data */
export function checkEpochs(
  dataDir: string,
  lastZxid: bigint,
  redundancy: Redundancy,
): VolumeProblem | undefined {
  const dataEpoch = epochOf(lastZxid);
  // The server creates a missing file with the epoch of its data.
  const current = readEpoch(dataDir, 'currentEpoch') ?? dataEpoch;
  const accepted = readEpoch(dataDir, 'acceptedEpoch') ?? dataEpoch;
  const currentPath = epochPath(dataDir, 'currentEpoch');
  const acceptedPath = epochPath(dataDir, 'acceptedEpoch');
  // A currentEpoch that is corrupt (NaN) or still 0 says nothing about the correct epoch.
  const isCurrentKnown = !Number.isNaN(current) && current !== 0;
  const correctEpoch = isCurrentKnown ? Math.max(dataEpoch, current) : dataEpoch;

  if (Number.isNaN(current)) return corruptEpochFile(currentPath, correctEpoch, redundancy);
  if (Number.isNaN(accepted)) return corruptEpochFile(acceptedPath, correctEpoch, redundancy);
  if (current < dataEpoch && !willServerCompleteUpdate(dataDir))
    return buildLoadFailure(
      'current-epoch-stale',
      currentPath,
      `is ${current}, but the data is from epoch ${dataEpoch}`,
      `The current epoch, ${hex(current)}, is older than the last zxid, ${lastZxid}`,
      epochFix(currentPath, correctEpoch, redundancy),
    );
  if (accepted < current)
    return buildLoadFailure(
      'accepted-epoch-stale',
      acceptedPath,
      `is behind currentEpoch, which is ${current}`,
      `The accepted epoch, ${hex(accepted)} is less than the current epoch, ${hex(current)}`,
      epochFix(acceptedPath, correctEpoch, redundancy),
    );
  return undefined;
}

/** Returns NaN if ZooKeeper cannot parse the file, and undefined if it does not exist. */
function readEpoch(dataDir: string, file: EpochFile): number | undefined {
  const path = epochPath(dataDir, file);
  return existsSync(path) ? Number(/^[+-]?\d+(?=[\r\n]|$)/.exec(readText(path))?.[0]) : undefined;
}

/** ZooKeeper completes an interrupted update of currentEpoch itself (ZOOKEEPER-4269; ZOOKEEPER-1653 in 3.4). */
function willServerCompleteUpdate(dataDir: string): boolean {
  const temporary = `${epochPath(dataDir, 'currentEpoch')}.tmp`;
  const hasTemporaryEpoch = existsSync(temporary) && /^\d/.test(readText(temporary));
  return hasTemporaryEpoch || existsSync(`${dataDir}/version-2/updatingEpoch`);
}

function corruptEpochFile(path: string, correctEpoch: number, redundancy: Redundancy): VolumeProblem {
  const isEmpty = readText(path) === '';
  const description = isEmpty ? 'is empty' : 'is not a number';
  // ZooKeeper's error quotes the file's content. The literal `...` stands in for that content.
  const serverError = `Found ${isEmpty ? 'null' : '...'} in ${path}`;
  return buildLoadFailure(
    'epoch-file-corrupt',
    path,
    description,
    serverError,
    epochFix(path, correctEpoch, redundancy),
  );
}

/** Prefers a resync. The operator should edit the file only if the other members have no quorum. */
function epochFix(path: string, correctEpoch: number, redundancy: Redundancy): string {
  const command = shell`sh -c ${shell`echo ${correctEpoch} > ${path}`}`;
  return redundancy === 'quorum'
    ? `${replaceDataFixes.quorum}; only if they cannot form a quorum: ${command}`
    : `correct the file, which discards no data: ${command}`;
}

function hex(epoch: number): string {
  return BigInt.asUintN(64, BigInt(epoch)).toString(16);
}
