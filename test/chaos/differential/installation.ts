// Keeps a ZooKeeper installation with a class archive in .cache, because JVM startup dominates the cost of a history.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { archivePath, parseArchiveManifest } from '../../../src/zookeeper/class-archive.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { cacheWithArchive } from '../../support/server/class-archives.ts';
import { releaseHome } from '../../support/server/release-home.ts';

export interface Installation {
  readonly home: string;
  /** The JVM flag with which plain ZooKeeper uses the archive; empty if this Java runtime supports no archive. */
  readonly archiveFlag: string;
}

export async function install(release: string): Promise<Installation> {
  using directory = temporaryDirectory();
  const home = await cacheWithArchive(await releaseHome(release, directory.path));
  const archiveDirectory = join(home, 'class-archive');
  const manifest = join(archiveDirectory, 'manifest');
  const kind = existsSync(manifest) && parseArchiveManifest(readFileSync(manifest, 'utf8'))?.kind;
  if (!kind) return { home, archiveFlag: '' };
  const option = kind === 'aot-cache' ? 'AOTCache' : 'SharedArchiveFile';
  return { home, archiveFlag: `-XX:${option}=${archivePath(archiveDirectory, kind)}` };
}
