// Resolves the data and log directories that zk-backup and zk-restore act on. A command under `kubectl exec` or in a temporary
// container does not see the server's flags, so it relies on the files that startup has written. zk-member needs more than
// the directories, so it takes all of the latest startup's flags instead, and uses this result only to check its own flags.
import { existsSync, realpathSync } from 'node:fs';
import { ignoreErrors, readText } from '../../base/files.ts';
import { isLocked } from '../../base/lock.ts';
import type { Settings } from '../../settings/resolve.ts';
import { lockPath, zooCfgPath } from '../../volume/paths.ts';
import type { DataDirs } from '../../volume/volume.ts';
import { isGenerated, parseProperties } from '../../zookeeper/zoo-cfg.ts';
import { readStartupDirs } from '../runtime-files.ts';

export interface LocalTarget {
  readonly settings: Settings;
  /** The directories that the command acts on. */
  readonly dirs: DataDirs;
  /** The server's directories from step 2 or 3. If no server is running, the pair from step 5 follows. */
  readonly serverDirs: readonly DataDirs[];
  /** The log directory that the server pairs with `dirs.dataDir`, even if a setting overrides it. */
  readonly serverLogDir: string | undefined;
}

/**
 * Each directory comes from the first of these sources. Steps 2 to 5 supply a log directory only for their own data directory.
 *
 * 1. The command's setting: a flag, a variable or a user-supplied zoo.cfg. Such a file also disables steps 2, 3 and 5.
 * 2. The pair that a startup has saved, while that startup is running, or if there is no zoo.cfg.
 * 3. The generated zoo.cfg in the configuration directory.
 * 4. For the logs: the zoo.cfg on a dynamic member's volume, because a backup pod may mount only that volume.
 * 5. For the logs: the pair of a startup that has ended.
 * 6. The default.
 *
 * Call this before the command locks the volume, because step 2 would mistake that lock for the startup's.
 */
export function resolveLocalTarget(settings: Settings): LocalTarget {
  const { values, origins } = settings;
  const path = `${values.confDir}/zoo.cfg`;
  const generated = readGeneratedDirs(path);
  const saved = generated || !existsSync(path) ? readStartupDirs(settings) : undefined;
  const hasEnded = saved && generated && !isSameVolume(saved, generated) && !isInUse(saved);
  const current = hasEnded ? generated : (saved ?? generated);
  // A stopped server may start with either pair, whereas a running server has settled the question.
  const ended = hasEnded && !isInUse(generated) ? saved : undefined;

  const setting = (name: keyof DataDirs): string | undefined =>
    (origins[name]?.source ?? 'default') === 'default' ? undefined : values[name];
  const dataDir = setting('dataDir') ?? current?.dataDir ?? values.dataDir;
  const pairs = [current, readGeneratedDirs(zooCfgPath(dataDir)), ended];
  const serverLogDir = pairs.find((pair) => pair?.dataDir === dataDir)?.dataLogDir;
  const dirs = { dataDir, dataLogDir: setting('dataLogDir') ?? serverLogDir ?? values.dataLogDir };
  return { settings, dirs, serverDirs: [current, ended].filter((pair) => pair !== undefined), serverLogDir };
}

/** Startup and the server lock both directories. One lock alone can belong to a process that uses another pair. */
function isInUse({ dataDir, dataLogDir }: DataDirs): boolean {
  return isLocked(lockPath(dataDir)) && isLocked(`${dataLogDir}/.`);
}

export function isSameVolume(a: DataDirs, b: DataDirs): boolean {
  return isSameDirectory(a.dataDir, b.dataDir) && isSameDirectory(a.dataLogDir, b.dataLogDir);
}

export function isSameDirectory(a: string, b: string): boolean {
  return a === b || (ignoreErrors(() => realpathSync(a) === realpathSync(b)) ?? false);
}

/** Returns undefined for a user-supplied file, whose entries were already read into the settings. */
function readGeneratedDirs(path: string): DataDirs | undefined {
  return ignoreErrors(() => {
    const text = readText(path);
    const entries = new Map(parseProperties(text));
    const dataDir = entries.get('dataDir');
    // With dynamic membership, ZooKeeper rewrites the file without the header that `isGenerated` looks for.
    const isFromToolkit = isGenerated(text) || entries.has('dynamicConfigFile');
    if (!dataDir || !isFromToolkit) return undefined;
    return { dataDir, dataLogDir: entries.get('dataLogDir') ?? dataDir };
  });
}
