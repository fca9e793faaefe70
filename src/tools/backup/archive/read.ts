// Reads a backup in one pass, because it may come from a pipe: verifies its checksums, parses every snapshot and log, and
// optionally extracts them. It also accepts archives and directories that zk-backup did not write, which have no manifest.

import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { exitCodes, OperationalError, quote } from '../../../base/problem.ts';
import { epochFiles, historyName } from '../../../volume/paths.ts';
import { type DataSet, parseFileName } from '../../../zookeeper/data/files.ts';
import type { ContentCounter } from '../contents.ts';
import { corruptArchive, limitExceeded, rejection, unsupportedFormat } from '../problems.ts';
import { CorruptArchiveError, discard, readAll, tap } from './byte-stream.ts';
import { DataFileCollector, type DirectoryByKind } from './data-files.ts';
import { checkLimit, LimitError } from './limits.ts';
import {
  checksumsPath,
  epochPattern,
  type Manifest,
  manifestPath,
  parseManifest,
  renderChecksums,
} from './manifest.ts';
import { type Provenance, parseProvenance } from './provenance.ts';
import { decompressEntries, type Source } from './source.ts';

export interface Backup {
  readonly path: string;
  /** Undefined if zk-backup did not write the archive. */
  readonly manifest: Manifest | undefined;
  readonly provenance: Provenance;
  /** The data files. If they were extracted, the paths point to the extracted copies. */
  readonly data: DataSet;
  /** The values of the epoch files. A standalone server writes none. */
  readonly epochs: readonly number[];
  readonly bytes: number;
  /**
   * Maps each snapshot's earliest restorable zxid to the time of that transaction. Only logs have times, so the time is
   * undefined unless the log comes after the snapshot in the archive.
   */
  readonly restorePointTimesMs: ReadonlyMap<bigint, number | undefined>;
  /** Counts the znodes at any restore point. */
  readonly contents: ContentCounter;
}

/**
 * Reads the whole archive. The caller decides whether the data in it is complete.
 * @param extractTo where to extract the data files; a kind of file without a directory is only scanned
 * @throws {OperationalError} if the archive is corrupt, or exceeds a limit
 */
export function readBackup(source: Source, extractTo: DirectoryByKind = {}): Promise<Backup> {
  return readArchive(source, new DataFileCollector(source.path, extractTo, 'while-reading'));
}

/** Like `readBackup`, for a caller that parses the extracted files itself. The checksums are still verified. */
export function extractBackup(
  source: Source,
  extractTo: DirectoryByKind,
): Promise<Pick<Backup, 'path' | 'manifest' | 'provenance' | 'data'>> {
  return readArchive(source, new DataFileCollector(source.path, extractTo, 'on-demand'));
}

async function readArchive(source: Source, dataFiles: DataFileCollector): Promise<Backup> {
  const { path } = source;
  try {
    const { texts, checksums, bytes } = await readEntries(source, dataFiles);
    const manifest = verifyManifest(texts, checksums);
    const epochs = [...texts].flatMap(([name, text]) => (isEpochFile(name) ? parseEpoch(name, text) : []));
    const provenance = parseProvenance(texts.get(historyName));
    const { restorePointTimesMs, contents } = dataFiles;
    return {
      path,
      manifest,
      provenance,
      data: dataFiles.toDataSet(),
      epochs,
      bytes,
      restorePointTimesMs,
      contents,
    };
  } catch (error) {
    if (error instanceof CorruptArchiveError)
      throw new OperationalError(exitCodes.files, corruptArchive(path, error.message));
    if (error instanceof LimitError) throw rejection(limitExceeded(path, error.message));
    throw error;
  }
}

type TextByPath = ReadonlyMap<string, string>;

/** Passes the snapshots and logs to `dataFiles`. Returns the metadata files' texts, and the files' checksums and total size. */
async function readEntries(
  source: Source,
  dataFiles: DataFileCollector,
): Promise<{ readonly texts: TextByPath; readonly checksums: TextByPath; readonly bytes: number }> {
  const texts = new Map<string, string>();
  const checksums = new Map<string, string>();
  let bytes = 0;
  let files = 0;
  let metadataBytes = 0;
  const countMetadata = ({ length }: string | Buffer): void => {
    metadataBytes += length;
    checkLimit('metadataBytes', metadataBytes);
  };
  for await (const { path, content, isBareSnapshot } of decompressEntries(source)) {
    files += 1;
    checkLimit('files', files);
    countMetadata(path);
    // Only a link has no content.
    if (!content) {
      rejectLinkToData(source.path, path);
      continue;
    }
    const hash = createHash('sha256');
    const chunks = tap(content, (chunk) => {
      hash.update(chunk);
      bytes += chunk.length;
    });
    const file = parseFileName(path);
    if (file?.kind === 'log') await dataFiles.addLog(file, chunks);
    else if (file) await dataFiles.addSnapshot(file, chunks, { isBareSnapshot });
    else if (isMetadataFile(path)) texts.set(path, (await readAll(tap(chunks, countMetadata))).toString());
    else await discard(chunks);
    if (path !== checksumsPath) checksums.set(path, hash.digest('hex'));
  }
  return { texts, checksums, bytes };
}

/** Data would be missing if a data file, or ZooKeeper's version-2 directory, were archived as a link. */
function rejectLinkToData(archive: string, linkPath: string): void {
  if (!parseFileName(linkPath) && basename(linkPath) !== 'version-2') return;
  const format = `an archive in which ${quote(linkPath)} is a link`;
  const command = 'tar --dereference --hard-dereference -cf backup.tar DIRECTORY';
  throw new OperationalError(exitCodes.files, unsupportedFormat(archive, format, command));
}

/** Verifies the checksums and returns the manifest, or undefined if zk-backup did not write the archive. */
function verifyManifest(texts: TextByPath, checksums: TextByPath): Manifest | undefined {
  const manifest = parseManifest(texts.get(manifestPath));
  const sums = texts.get(checksumsPath);
  // Other tools use these file names too, so the archive is ours only if the manifest is valid or the checksums list it.
  const isManifestListed = sums?.includes(`  ${manifestPath}\n`);
  if (!manifest && !isManifestListed) return undefined;
  if (sums === undefined) throw new CorruptArchiveError('it ends before its checksums');
  const lines = new Set(sums.match(/^.*\n/gm));
  const [mismatchedPath] = [...checksums].find(([path, sum]) => !lines.has(`${sum}  ${path}\n`)) ?? [];
  if (mismatchedPath !== undefined)
    throw new CorruptArchiveError(`${quote(mismatchedPath)} does not match ${checksumsPath}`);
  // Every file in the archive has its line in `sums`. If `sums` is longer than those lines, it also names a missing file.
  if (sums.length !== renderChecksums(checksums).length) throw new CorruptArchiveError('a file is missing');
  if (!manifest)
    throw new CorruptArchiveError('its manifest is invalid, or was written by a newer zk-backup');
  return manifest;
}

function isMetadataFile(path: string): boolean {
  return isEpochFile(path) || [historyName, manifestPath, checksumsPath].includes(path);
}

function isEpochFile(path: string): boolean {
  return epochFiles.some((name) => name === basename(path));
}

function parseEpoch(path: string, text: string): number {
  if (epochPattern.test(text)) return Number(text);
  throw new CorruptArchiveError(`${quote(path)} contains ${quote(text)}, which is not a number`);
}
