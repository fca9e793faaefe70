// Keeps a ZooKeeper installation with a class archive in .cache, because JVM startup dominates the cost of a history.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { archivePath, parseArchiveManifest } from '../../../src/zookeeper/class-archive.ts';
import { cachePath } from '../../support/cache.ts';
import { launcherPath } from '../../support/process/run.ts';
import { releaseHome } from '../../support/server/release-home.ts';

export interface Installation {
  readonly home: string;
  /** The JVM flag with which plain ZooKeeper uses the archive; empty if this Java runtime supports no archive. */
  readonly archiveFlag: string;
}

export async function install(release: string): Promise<Installation> {
  const { JAVA_HOME } = process.env;
  const { stderr } = await execa(JAVA_HOME ? join(JAVA_HOME, 'bin', 'java') : 'java', ['-version']);
  const directory = cachePath('differential', `${release}-java-${/version "(.+?)"/.exec(stderr)?.[1]}`);
  const home = join(directory, release);
  const archiveDirectory = join(home, 'class-archive');
  const manifest = join(archiveDirectory, 'manifest');
  // The archive records absolute paths, so it is built in place. Its manifest is written last.
  if (!existsSync(manifest) || hasBrokenLink(join(home, 'lib'))) {
    rmSync(directory, { recursive: true, force: true });
    await execa(launcherPath('zk-class-archive'), {
      env: { ZK_HOME: await releaseHome(release, directory) },
    });
  }
  const kind = existsSync(manifest) && parseArchiveManifest(readFileSync(manifest, 'utf8'))?.kind;
  if (!kind) return { home, archiveFlag: '' };
  const option = kind === 'aot-cache' ? 'AOTCache' : 'SharedArchiveFile';
  return { home, archiveFlag: `-XX:${option}=${archivePath(archiveDirectory, kind)}` };
}

/** The jars are absolute links into .cache, so they break when the checkout is moved. */
function hasBrokenLink(directory: string): boolean {
  return readdirSync(directory).some((name) => !existsSync(join(directory, name)));
}
