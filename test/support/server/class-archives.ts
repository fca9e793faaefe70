// Keeps class archives in .cache, so that test servers start as they do in the image, with less CPU time.
import { createHash } from 'node:crypto';
import { existsSync, globSync, realpathSync, statSync, symlinkSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { findInstallation } from '../../../src/zookeeper/installation.ts';
import { cachePath, fillOnce } from '../cache.ts';
import { launcherPath } from '../process/run.ts';

/** Returns a cached copy of an installation, with a class archive if the Java runtime supports one. */
export async function cacheWithArchive(home: string): Promise<string> {
  const copy = await fillOnce(cachedCopyOf(home), (staging) =>
    cp(home, staging, { recursive: true, verbatimSymlinks: true }),
  );
  // The archive records absolute paths, so it is built in place. The locale orders the class path, and the servers have none.
  if (!hasArchive(copy))
    await execa(launcherPath('zk-class-archive'), {
      env: { ZK_HOME: copy, ZK_CLASS_ARCHIVE: '', LC_ALL: 'C' },
    });
  return copy;
}

/** Adds the cached archive, if there is one. The JVM accepts it because both installations link to the same jars. */
export function linkCachedArchive(home: string): void {
  const copy = cachedCopyOf(home);
  if (hasArchive(copy)) symlinkSync(join(copy, 'class-archive'), join(home, 'class-archive'));
}

/** The manifest is written last. */
function hasArchive(home: string): boolean {
  return existsSync(join(home, 'class-archive/manifest'));
}

/** The name changes when the Java runtime or a jar is replaced, or the checkout is moved. */
function cachedCopyOf(home: string): string {
  const { java } = findInstallation(undefined, process.env);
  const jars = globSync('lib/*.jar', { cwd: home }).map((jar) => join(home, jar));
  const hash = createHash('sha256').update(cachePath());
  for (const path of [...(java ? [java.path] : []), ...jars.sort()].filter(existsSync))
    hash.update(`${realpathSync(path)} ${statSync(path).mtimeMs}\n`);
  return cachePath('class-archives', hash.digest('hex').slice(0, 12));
}
