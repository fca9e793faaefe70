// Compares the files that startup would write (the plan) with those on disk, for `zk-gen-config --check`. Secrets are redacted.

import { basename } from 'node:path';
import { diffArrays } from 'diff';
import { readTextIfExists } from '../base/files.ts';
import { errorCode, exitCodes, OperationalError, redact, visiblePart } from '../base/problem.ts';
import { withoutChecksum } from '../config/conf-files.ts';
import { withoutInitialHeap } from '../config/jvm/initial-heap.ts';
import type { PlannedFile } from '../volume/changes/next-state.ts';
import { dynamicConfigDirName } from '../volume/paths.ts';
import { displayMyId } from '../volume/volume.ts';
import { withOnlyPublishedVoters } from '../zookeeper/published-state.ts';
import { parseProperties } from '../zookeeper/zoo-cfg.ts';
import { snapshotSyncFlags } from './recovery-flags.ts';
import type { Plan } from './render.ts';

export interface Comparison {
  readonly path: string;
  readonly state: 'same' | 'different' | 'missing';
  /** The changed lines in file order: `-line` is on disk, `+line` is planned. */
  readonly lines: readonly string[];
}

/** @throws {OperationalError} if a file exists but cannot be read */
export function comparePlan({ files, volumeFiles }: Plan): readonly Comparison[] {
  // Of the files on the data volume, only zoo.cfg is compared. Dynamic membership keeps it there for ZooKeeper to rewrite.
  const storedZooCfg = volumeFiles.find(({ path }) => path.endsWith(`/${dynamicConfigDirName}/zoo.cfg`));
  return [
    ...files.map((file) => compareFile(file, (text) => withoutInitialHeap(withoutStartupState(text)))),
    ...(storedZooCfg ? [compareFile(storedZooCfg, stableEntries)] : []),
  ];
}

/** @param existing the text on disk; undefined if the file does not exist */
export function compareTexts(path: string, planned: string, existing: string | undefined): Comparison {
  if (existing === planned) return { path, state: 'same', lines: [] };
  const changes = diffArrays(existing?.split('\n') ?? [], planned.split('\n'))
    .filter(({ added, removed }) => added || removed)
    .flatMap(({ added, value }) => value.map((line) => `${added ? '+' : '-'}${line}`));
  // Blank lines, which consist of the sign alone, are shown only when nothing else differs.
  const nonBlank = changes.filter((line) => line.length > 1);
  const lines = nonBlank.length > 0 ? nonBlank : changes;
  return { path, state: existing === undefined ? 'missing' : 'different', lines };
}

function compareFile(
  { path, text, redactedText }: PlannedFile,
  normalize: (text: string) => string,
): Comparison {
  const existing = readExisting(path);
  const [planned, onDisk] = [normalize(text), existing && normalize(withoutChecksum(existing))];
  const { state, lines } = compareTexts(path, planned, onDisk);
  // A file with `redactedText`, such as a JAAS file, has secrets that `redact` would miss, so its lines are never shown.
  const hasUnrecognizedSecrets = redactedText !== undefined;
  return {
    path,
    state,
    lines: hasUnrecognizedSecrets ? [] : lines.map((line) => redactLine(path, line, onDisk)),
  };
}

/**
 * Removes the parts of java.env that can differ between startups although no setting has changed: the flags that follow a
 * recovery, and the state that the server publishes to its peers, except for the list of voters.
 */
function withoutStartupState(text: string): string {
  return withOnlyPublishedVoters(text.replace(` ${snapshotSyncFlags.join(' ')}`, ''));
}

/**
 * Returns the sorted entries of a zoo.cfg that stay the same across restarts. ZooKeeper rewrites the file on the volume
 * without comments, in a different order and with a new dynamicConfigFile. Each startup generates a new superuser digest.
 */
function stableEntries(zooCfg: string): string {
  return parseProperties(zooCfg)
    .filter(([key]) => key !== 'dynamicConfigFile' && !/superdigest$/i.test(key))
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join('\n');
}

/** @param line a `+` or `-` sign, followed by a line of the file */
function redactLine(path: string, line: string, onDisk = ''): string {
  const [sign, text] = [line.slice(0, 1), line.slice(1)];
  // If the wrong volume is mounted, a file named myid could hold a secret, so anything but a number is hidden.
  if (basename(path) === 'myid') return sign + displayMyId(text);
  // A removed line can continue a secret that starts on the line before it.
  return sign + redact(sign === '-' ? visiblePart(onDisk, text) : text);
}

function readExisting(path: string): string | undefined {
  try {
    return readTextIfExists(path);
  } catch (error) {
    const code = errorCode(error);
    throw new OperationalError(
      exitCodes.files,
      {
        id: 'file-unreadable',
        severity: 'error',
        subject: path,
        message: `${path} cannot be read by user ${process.getuid?.()} (${code})`,
        fix: 'make it readable by this user',
      },
      { cause: error },
    );
  }
}
