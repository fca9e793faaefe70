// Finds the installed ZooKeeper and Java runtime, and determines their versions without starting a JVM.
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findExecutable, isExecutable } from '../base/exec.ts';
import { ignoreErrors } from '../base/files.ts';
import { versionFromJarNames } from './version.ts';

export interface Installation {
  /** The path of zkServer.sh; undefined if it was not found. */
  readonly zkServer: string | undefined;
  /** The ZooKeeper version, from the jar names; undefined if it cannot be determined. */
  readonly version: string | undefined;
  /** The Java runtime that zkServer.sh will use; undefined if it was not found. */
  readonly java: Java | undefined;
  /** The value of JAVA_HOME. */
  readonly javaHome: string | undefined;
  readonly packagedEnv?: PackagedEnv;
}

/** A zkEnv.sh that hard-codes the configuration directory, as Debian's does. */
export interface PackagedEnv {
  readonly path: string;
  readonly confDir: string;
  /** True if the script sources java.env, the file with the JVM's flags. */
  readonly readsJavaEnv: boolean;
}

export interface Java {
  readonly path: string;
  /** The feature release, such as 8, 17 or 21; undefined if the runtime has no `release` file. */
  readonly release: number | undefined;
  /** True for Eclipse OpenJ9, false for HotSpot. */
  readonly isOpenJ9: boolean;
}

/** @param home ZooKeeper's home directory, or undefined to search PATH */
export function findInstallation(home: string | undefined, environment: NodeJS.ProcessEnv): Installation {
  const zkServer = findZkServer(home, environment.PATH);
  const javaHome = environment.JAVA_HOME || undefined;
  const packagedEnv = zkServer === undefined ? undefined : readPackagedEnv(zkServer);
  return {
    zkServer,
    ...(packagedEnv && { packagedEnv }),
    version: zkServer === undefined ? undefined : readVersion(zkServer),
    java: findJava(javaHome, environment.PATH),
    javaHome,
  };
}

/**
 * Reads the zkEnv.sh that zkServer.sh sources. Returns undefined unless it hard-codes ZOOCFGDIR, meaning that a line
 * starts with the assignment of an absolute path. Apache's own script assigns it only inside an `if`.
 */
function readPackagedEnv(zkServer: string): PackagedEnv | undefined {
  const path = ['../libexec/zkEnv.sh', 'zkEnv.sh']
    .map((name) => join(dirname(zkServer), name))
    .find(existsSync);
  if (path === undefined) return undefined;
  const text = ignoreErrors(() => readFileSync(path, 'utf8')) ?? '';
  const confDir = /^(?:export )?ZOOCFGDIR=["']?(\/[^\s"']*)/m.exec(text)?.[1];
  if (confDir === undefined) return undefined;
  // Older packages spell it /etc/$NAME/conf.
  return { path, confDir: confDir.replace('$NAME', 'zookeeper'), readsJavaEnv: text.includes('java.env') };
}

/** Finds zkServer.sh in the home directory or, if `home` is undefined, on PATH. */
export function findZkServer(home: string | undefined, path: string | undefined): string | undefined {
  if (home === undefined) return findExecutable('zkServer.sh', path);
  const script = join(home, 'bin', 'zkServer.sh');
  return isExecutable(script) ? script : undefined;
}

/** Returns the ZooKeeper version from the names of its jars. */
export function readVersion(zkServer: string): string | undefined {
  return versionFromJarNames(jarDirectories(zkServer).flatMap(listDirectory));
}

/** Returns HOME and HOME/lib for HOME/bin/zkServer.sh. For a symbolic link, also returns those of the link's target. */
function jarDirectories(zkServer: string): readonly string[] {
  const homes = new Set([zkServer, realpathSync(zkServer)].map(homeOf));
  return [...homes].flatMap((home) => [home, join(home, 'lib')]);
}

/** True if one of ZooKeeper's jars contains the class. Undefined if the class path cannot be inspected. */
export function hasClass(
  { zkServer, version }: Installation,
  name: string,
  environment: NodeJS.ProcessEnv,
): boolean | undefined {
  // Without a version, ZooKeeper's jars were not found. With CLASSPATH, the class could come from anywhere.
  if (zkServer === undefined || version === undefined || environment.CLASSPATH) return undefined;
  const jars = jarDirectories(zkServer).flatMap((directory) =>
    listDirectory(directory)
      .filter((file) => file.endsWith('.jar'))
      .map((file) => join(directory, file)),
  );
  // A jar stores its entry names uncompressed, so a byte search is enough.
  const entry = `${name.replaceAll('.', '/')}.class`;
  return ignoreErrors(() => jars.some((jar) => readFileSync(jar).includes(entry)));
}

/** Lists a directory, or returns nothing if it cannot be read. */
export function listDirectory(directory: string): readonly string[] {
  return ignoreErrors(() => readdirSync(directory)) ?? [];
}

/** Chooses the runtime as zkEnv.sh does: from JAVA_HOME, or else from PATH. */
function findJava(javaHome: string | undefined, path: string | undefined): Java | undefined {
  const java = findExecutable('java', javaHome === undefined ? path : join(javaHome, 'bin'));
  return java === undefined ? undefined : { path: java, ...readRelease(java) };
}

/**
 * Reads the `release` file in the runtime's home directory. It has JAVA_VERSION="17.0.15" or "1.8.0_392". OpenJ9 names
 * itself in JVM_VARIANT or in SOURCE.
 */
function readRelease(java: string): Omit<Java, 'path'> {
  const text = ignoreErrors(() => readFileSync(join(homeOf(realpathSync(java)), 'release'), 'utf8')) ?? '';
  const release = /^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(text)?.[1];
  return { release: release === undefined ? undefined : Number(release), isOpenJ9: /openj9/i.test(text) };
}

/** Returns HOME for HOME/bin/NAME. */
export function homeOf(executable: string): string {
  return dirname(dirname(executable));
}
