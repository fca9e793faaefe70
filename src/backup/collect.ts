// Finds what belongs to a backup on the volume of a server that may be running: its newest whole snapshot, and every
// transaction log from there on. The files are opened at once, so that a purge cannot take them away.
import { closeSync, openSync, statSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { errorCode, OperationalError, type Problem, status } from '../problem.ts';
import { openDataSet } from '../zookeeper/data/files.ts';
import { loadState } from '../zookeeper/data/state.ts';
import { nothingThere, notWhole, unreadable } from './problems.ts';

export interface CollectedFile {
  readonly name: string;
  readonly descriptor: number;
  /** How many of its bytes belong to the backup: of a log those up to its last whole record. */
  readonly bytes: number;
}

export interface Collected extends Disposable {
  /** The name of the snapshot, which is the first file; null for a server that never wrote one. */
  readonly snapshot: string | null;
  readonly files: readonly CollectedFile[];
  /** The last transaction; its time is known when it is in a log. */
  readonly last: { readonly zxid: bigint; readonly timeMs: number | undefined };
}

/** How often a file may vanish, or a record be in the middle of being written, while the volume is looked at. */
const tries = 5;
/** A member applies what a majority has logged: for a moment its snapshot can be ahead of its log. */
const settledMs = 1_000;

/**
 * @param folders those of the snapshots and of the transaction logs
 * @param isServers whether a server may be writing there
 * @throws {OperationalError} 78 when there is no data, or it is not whole
 */
export async function collect(folders: readonly string[], isServers = true): Promise<Collected> {
  for (let left = isServers ? tries : 1; ; left -= 1) {
    const found = await attempt(folders, isServers);
    if ('files' in found) return found;
    if (left === 1) throw new OperationalError(status.configuration, found);
    await pause(settledMs);
  }
}

async function attempt(folders: readonly string[], isServers: boolean): Promise<Collected | Problem> {
  const subject = folders.map((folder) => `${folder}/version-2`).join(' and ');
  try {
    const data = openDataSet(folders.at(-1) ?? '', folders[0] ?? '');
    const { snapshot, logs, last, damage } = loadState(data);
    if (snapshot === undefined && logs.length === 0) return nothingThere(subject);
    if (
      damage.some(({ losesData }) => losesData) ||
      (isServers && snapshot && snapshot.digestZxid > last.zxid)
    )
      return notWhole(subject, snapshot?.name);
    const files = [
      ...(snapshot ? [{ ...snapshot, validBytes: statSync(snapshot.path).size }] : []),
      ...logs.filter(({ runs }) => runs.length > 0),
    ].map(({ name, path, validBytes }) => ({ name, bytes: validBytes, descriptor: openSync(path, 'r') }));
    return {
      snapshot: snapshot?.name ?? null,
      files,
      last,
      [Symbol.dispose]: () => {
        for (const { descriptor } of files) closeSync(descriptor);
      },
    };
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return nothingThere(subject);
    throw unreadable(subject, error);
  }
}

/** Up to where a volume has data, as far as the file names show it; undefined without any. */
export async function lastZxid(folders: readonly string[]): Promise<bigint | undefined> {
  const data = openDataSet(folders.at(-1) ?? '', folders[0] ?? '');
  return data.snapshots.length + data.logs.length === 0 ? undefined : loadState(data).last.zxid;
}
