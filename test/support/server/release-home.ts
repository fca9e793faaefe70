// Assembles an installation of any ZooKeeper release from its Maven Central jars and the host's ZooKeeper scripts.
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { findLocalZooKeeper } from './installed-zookeeper.ts';
import { releases, snappyJar, zookeeperJars } from './zookeeper-jars.ts';

/** Supplies logback to 3.9 and later, which use it without declaring the dependency. */
const logbackRelease = releases.find((release) => release.startsWith('3.8.')) ?? '';

// ZooKeeper 3.6 and later need these jars without declaring them. Debian's zookeeper package installs them.
const undeclaredJars = ['metrics-core', 'commons-cli'].map((name) => `/usr/share/java/${name}.jar`);

/** Creates the installation in a subdirectory of `directory`, and returns its path. */
export async function releaseHome(release: string, directory: string): Promise<string> {
  const jars = await findJars(release, /\.jar$/);
  const logging = isAtLeast(release, '3.9.0') ? await findJars(logbackRelease, /^logback-/) : [];
  const scripts = findLocalZooKeeper({ PATH: process.env.PATH }, join(directory, 'local'));
  const home = join(directory, release);
  mkdirSync(join(home, 'lib'), { recursive: true });
  cpSync(join(scripts, 'bin'), join(home, 'bin'), { recursive: true, verbatimSymlinks: true });
  for (const path of [...jars, ...logging, await snappyJar(), ...undeclaredJars])
    symlinkSync(path, join(home, 'lib', basename(path)));
  return home;
}

async function findJars(release: string, pattern: RegExp): Promise<readonly string[]> {
  const directory = await zookeeperJars(release);
  return readdirSync(directory)
    .filter((name) => pattern.test(name))
    .map((name) => join(directory, name));
}
