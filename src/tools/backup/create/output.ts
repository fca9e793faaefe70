// Sends an archive to the place that --output names, then verifies it and rotates the older backups.

import { statSync } from 'node:fs';
import { reportError } from '../../../base/exit.ts';
import { attemptWrite, writeFailure } from '../../../base/files.ts';
import { logInfo, logProblems } from '../../../base/log.ts';
import { beginResumableWork } from '../../../base/signals.ts';
import { parseOption, type RawOptions } from '../../../settings/cli/option-values.ts';
import type { Description } from '../archive/description.ts';
import { storedSource } from '../archive/source.ts';
import { mapInBatches } from '../batches.ts';
import { formatSummary } from '../format.ts';
import { backupSpec, invalidFlag } from '../options.ts';
import { hasProblemId } from '../problems.ts';
import { addBackup, backupAt, describeBackups, isObjectUrl, listBackups } from '../store/catalog.ts';
import type { ReadableBackup, StoredBackup } from '../store/entry.ts';
import { openStore } from '../store/open.ts';
import { isStoreUrl, maxStoreRequests, type Store, type Write } from '../store/store.ts';
import { verifyBackup } from '../verify.ts';
import { writeToStream } from '../write-all.ts';
import { notCompressed } from './problems.ts';
import { planRotation } from './retention.ts';
import { openStream, type Stream, standardOutput } from './stream.ts';

const { name } = backupSpec;

/** An archive that is ready to be written. */
export interface Archive {
  readonly description: Description;
  writeTo(write: Write): Promise<void>;
}

export type Output =
  | { readonly kind: 'stream'; readonly stream: Stream }
  | { readonly kind: 'file'; readonly file: StoredBackup }
  /** A directory or prefix, in which the backup gets a timestamped name. */
  | { readonly kind: 'destination'; readonly store: Store; readonly keep: number | 'all' | undefined };

/** @throws {OperationalError} if --output or --keep is invalid */
export async function openOutput(options: RawOptions): Promise<Output> {
  const location = options.get('output') ?? '-';
  const keep = parseOption('keep', backupSpec.options.keep, options.get('keep'));
  if (isDirectoryOrPrefix(location)) return { kind: 'destination', store: await openStore(location), keep };
  if (keep !== undefined)
    throw invalidFlag(
      '--output',
      'an existing directory or an S3 prefix when --keep is set',
      location,
      'DIRECTORY',
    );
  if (location.endsWith('/')) throw writeFailure(`${location}.`, 'ENOENT');
  if (/\.(?:t?gz|zst|bz2|xz|zip)$/i.test(location)) logProblems(name, [notCompressed(location)]);
  const stream = isStoreUrl(location) ? undefined : await openStream(location);
  if (stream === standardOutput && options.has('json'))
    throw invalidFlag('--output', 'a file, because --json uses standard output', location, 'FILE');
  return stream ? { kind: 'stream', stream } : { kind: 'file', file: await backupAt(location) };
}

function isDirectoryOrPrefix(location: string): boolean {
  if (location === '-') return false;
  if (isStoreUrl(location)) return !isObjectUrl(location);
  return attemptWrite(location, () => statSync(location, { throwIfNoEntry: false })?.isDirectory() ?? false);
}

export async function saveArchive(archive: Archive, output: Output): Promise<void> {
  const { description } = archive;
  let bytes = 0;
  const writeAndCount = (write: Write): Promise<void> =>
    archive.writeTo((chunk) => {
      bytes += chunk.length;
      return write(chunk);
    });
  const logSaved = (label: string): void =>
    logInfo(name, `${label}: ${formatSummary(description.manifest, bytes)}`);
  if (output.kind === 'stream') {
    const { stream } = output;
    await beginResumableWork(() => `discard the archive on ${stream.name}, and run the command again`);
    await writeAndCount((chunk) => writeToStream(stream.name, stream.descriptor, chunk));
    return logSaved('backup');
  }
  if (output.kind === 'file') {
    await output.file.store.write(output.file.name, writeAndCount);
    return logSaved(output.file.location);
  }
  const backup = await addBackup(output.store, description, writeAndCount);
  logSaved(backup.location);
  if (output.keep === undefined) return;
  await beginResumableWork(
    () => `${backup.location} is stored but not verified, and no older backup was removed`,
  );
  // Older backups are deleted only after the new one has been read back intact.
  const isIntact = await readBack(backup);
  if (isIntact && output.keep !== 'all') await rotate({ ...backup, bytes, description }, output.keep);
}

/**
 * Verifies the backup. Removes it if it proves corrupt, because a restore would otherwise choose it as the newest.
 * @returns false if a concurrent run has already deleted the backup, because that run's own backup supersedes it
 */
async function readBack(backup: StoredBackup): Promise<boolean> {
  try {
    await verifyBackup(storedSource(backup));
    return true;
  } catch (error) {
    // A failed removal is only logged, so that the verification error is still thrown below.
    if (hasProblemId(error, 'backup-damaged'))
      await remove(backup).catch((failure: unknown) => reportError(name, failure));
    const mayBeGone = hasProblemId(error, 'backup-not-found') || hasProblemId(error, 'backup-unreadable');
    const isSuperseded = mayBeGone && (await isRotatedOut(backup));
    if (!isSuperseded) throw error;
    logInfo(name, `${backup.location}: replaced by the backup of a concurrent run`);
    return false;
  }
}

/** True if the backup is gone and the store has a later backup, as after the rotation of a concurrent run. */
async function isRotatedOut(backup: StoredBackup): Promise<boolean> {
  const names = (await listBackups(backup.store)).map((listed) => listed.name);
  return !names.includes(backup.name) && names.some((other) => other > backup.name);
}

async function rotate(latest: ReadableBackup, keep: number): Promise<void> {
  const entries = await describeBackups(await listBackups(latest.store));
  const { expired, warnings } = planRotation(latest, entries, keep);
  logProblems(name, warnings);
  await beginResumableWork(
    () => `${latest.location} is stored and verified; the next run with --keep completes the rotation`,
  );
  await mapInBatches(expired, maxStoreRequests, remove);
}

async function remove(backup: StoredBackup): Promise<void> {
  await backup.store.remove(backup.name);
  logInfo(name, `${backup.location}: removed`);
}
