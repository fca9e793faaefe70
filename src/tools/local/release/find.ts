// Selects the ZooKeeper for a local ensemble: a specified directory, the installed release, or a version to download.
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { findZkServer } from '../../../zookeeper/installation.ts';
import { versionFromJarNames } from '../../../zookeeper/version.ts';
import { logConfigurations } from './shell.ts';
import { chooseVersion, newestVersionFor } from './versions.ts';

const debian = { bin: '/usr/share/zookeeper/bin', jars: '/usr/share/java' };

/** The origin of the ZooKeeper release. */
export type Source =
  | { readonly kind: 'release'; readonly home: string; readonly selectedBy: string }
  | { readonly kind: 'debian' }
  | { readonly kind: 'download'; readonly version: string };

/**
 * Resolves the --zookeeper flag. Without the flag, selects the installed release, or else the newest compatible version.
 * @param requested an installation directory or a version
 * @param javaMajorVersion the version of the installed Java, if known
 * @throws {OperationalError} if the directory is not a ZooKeeper installation, or the version is unsupported
 */
export function findSource(
  requested: string | undefined,
  environment: NodeJS.ProcessEnv,
  javaMajorVersion: number | undefined,
): Source {
  if (requested !== undefined) {
    if (/^\d+(?:\.\d+)*$/.test(requested)) return { kind: 'download', version: chooseVersion(requested) };
    const zkServer = findZkServer(requested, undefined);
    if (zkServer) return sourceOf(zkServer, '--zookeeper');
    throw new OperationalError(exitCodes.unavailable, notAnInstallation('--zookeeper', requested));
  }
  return findInstalled(environment) ?? { kind: 'download', version: newestVersionFor(javaMajorVersion) };
}

/** Finds ZooKeeper through ZK_HOME, ZOOKEEPER_HOME or PATH, or else Debian's package. */
export function findInstalled(environment: NodeJS.ProcessEnv): Source | undefined {
  const homeVariable = environment.ZK_HOME ? 'ZK_HOME' : 'ZOOKEEPER_HOME';
  const home = environment[homeVariable] || undefined;
  const zkServer = findZkServer(home, environment.PATH);
  if (zkServer) return sourceOf(zkServer, home === undefined ? 'ZK_HOME' : homeVariable);
  if (home !== undefined)
    throw new OperationalError(exitCodes.unavailable, notAnInstallation(homeVariable, home));
  return existsSync(`${debian.bin}/zkServer.sh`) ? { kind: 'debian' } : undefined;
}

/**
 * Debian's package cannot be run directly (see `layOutDebianPackage`). Any other script is HOME/bin/zkServer.sh.
 * @param selectedBy the flag or variable with which the user can change the directory
 */
function sourceOf(zkServer: string, selectedBy: string): Source {
  if (resolve(zkServer, '..') === debian.bin) return { kind: 'debian' };
  return { kind: 'release', home: resolve(zkServer, '..', '..'), selectedBy };
}

/** Returns the version of Debian's zookeeper package. */
export function debianVersion(): string | undefined {
  return versionFromJarNames(readdirSync(debian.jars));
}

function notAnInstallation(name: string, home: string): Problem {
  const isFlag = name.startsWith('--');
  return {
    id: 'zookeeper-not-found',
    severity: 'error',
    subject: name,
    message: `${name}${isFlag ? ' ' : '='}${home} has no executable file bin/zkServer.sh`,
    fix: isFlag
      ? 'pass the directory of an unpacked release, or a version such as 3.9'
      : `set ${name} to the directory of an unpacked release, or unset it for --zookeeper VERSION`,
  };
}

/**
 * Creates a ZooKeeper home for Debian's package in the ensemble directory, and returns it.
 *
 * Debian's zkEnv.sh forces its own configuration directory and ignores java.env, so it cannot run several servers.
 * zkServer.sh sources the zkEnv.sh in the directory that it is invoked from. The new home therefore contains a symlink
 * to Debian's zkServer.sh, next to a zkEnv.sh that behaves like the upstream one.
 */
export function layOutDebianPackage(directory: string): string {
  const home = join(directory, 'zookeeper');
  const names = readdirSync(debian.jars);
  const version = versionFromJarNames(names);
  rmSync(home, { recursive: true, force: true });
  for (const name of ['bin', 'conf', 'lib']) mkdirSync(join(home, name), { recursive: true });
  for (const script of ['zkServer.sh', 'zkCli.sh'])
    symlinkSync(`${debian.bin}/${script}`, join(home, 'bin', script));
  // The ZooKeeper jar's manifest lists its libraries, except logging and part of Netty. Add those if they are installed.
  const jars = [
    `zookeeper-${version}.jar`,
    ...names.filter((name) => /^(?:logback-(?:classic|core)|netty-codec)\.jar$/.test(name)),
  ];
  for (const jar of jars) symlinkSync(join(debian.jars, jar), join(home, 'lib', jar));
  writeFileSync(join(home, 'bin', 'zkEnv.sh'), zkEnv);
  // Only zkCli.sh reads this directory, because each server has its own.
  for (const [name, text] of Object.entries(logConfigurations)) writeFileSync(join(home, 'conf', name), text);
  return home;
}

const zkEnv = `# Sourced by zkServer.sh and zkCli.sh: does what upstream's zkEnv.sh does, for Debian's jars.
ZOOCFGDIR=\${ZOOCFGDIR:-$ZOOBINDIR/../conf}
if [ -f "$ZOOCFGDIR/zookeeper-env.sh" ]; then . "$ZOOCFGDIR/zookeeper-env.sh"; fi
if [ -f "$ZOOCFGDIR/java.env" ]; then . "$ZOOCFGDIR/java.env"; fi
ZOOCFG=$ZOOCFGDIR/zoo.cfg
ZOO_LOG_DIR=\${ZOO_LOG_DIR:-$ZOOBINDIR/../logs}
if [ -n "$JAVA_HOME" ]; then JAVA=$JAVA_HOME/bin/java; else JAVA=java; fi
CLASSPATH=$ZOOCFGDIR:$CLASSPATH
for jar in "$ZOOBINDIR"/../lib/*.jar; do CLASSPATH=$jar:$CLASSPATH; done
`;
