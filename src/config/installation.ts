// Checks that ZooKeeper and a compatible Java are installed, and that ZooKeeper's scripts will use the generated files.

import type { Problem } from '../base/problem.ts';
import { displayName, nativeName, type Settings } from '../settings/resolve.ts';
import type { Installation, Java, PackagedEnv } from '../zookeeper/installation.ts';
import { isAtLeast } from '../zookeeper/version.ts';

/** Returns the oldest Java that can load a ZooKeeper version. Class file versions: 50 in 3.4, 52 in 3.5, 61 in 3.10. */
export function minJavaRelease(zookeeper: string): number {
  if (isAtLeast(zookeeper, '3.10.0')) return 17;
  return isAtLeast(zookeeper, '3.5.0') ? 8 : 6;
}

/** @param version the configured or detected ZooKeeper version */
export function checkInstallation(
  { zkServer, java, javaHome, packagedEnv }: Installation,
  settings: Settings,
  version: string | undefined,
): readonly Problem[] {
  return [
    ...(zkServer === undefined ? [zooKeeperNotFound(settings)] : []),
    ...(packagedEnv ? checkPackagedEnv(packagedEnv, settings) : []),
    ...checkJava(java, javaHome, version),
  ];
}

/** Checks a distribution package's zkEnv.sh, which may override the configuration directory or skip java.env. */
function checkPackagedEnv(
  { path, confDir, readsJavaEnv }: PackagedEnv,
  settings: Settings,
): readonly Problem[] {
  const { values } = settings;
  const fix = `unpack an Apache ZooKeeper release and set ${nativeName(settings, 'home')} to its directory`;
  if (confDir !== values.confDir) {
    const message = `${path} always selects ${confDir}; the server would ignore the configuration in ${values.confDir}`;
    return [{ id: 'configuration-ignored', severity: 'error', subject: path, message, fix }];
  }
  const message = `${path} does not read java.env, so the heap size, JVM flags and SASL users have no effect`;
  return readsJavaEnv ? [] : [{ id: 'java-env-ignored', severity: 'warning', subject: path, message, fix }];
}

/** @param version the ZooKeeper version that Java must run */
export function checkJava(
  java: Java | undefined,
  javaHome: string | undefined,
  version: string | undefined,
): readonly Problem[] {
  return java === undefined ? [javaNotFound(javaHome)] : checkJavaRelease(java, version);
}

function zooKeeperNotFound(settings: Settings): Problem {
  const { home } = settings.values;
  const subject = home === undefined ? 'zkServer.sh' : `${home}/bin/zkServer.sh`;
  return {
    id: 'zookeeper-not-found',
    severity: 'error',
    subject,
    message:
      home === undefined
        ? `no ZooKeeper found: ${subject} is not on PATH`
        : `no ZooKeeper found: ${subject}, from ${displayName(settings, 'home')}, is not an executable file`,
    fix: `if a mount hides the installation, mount that volume at the data directory instead; otherwise, set ${nativeName(settings, 'home')} to the directory that contains bin/zkServer.sh`,
  };
}

const installJavaFix =
  'install a Java runtime of release 17 or 21, or set JAVA_HOME to its installation directory';

function javaNotFound(javaHome: string | undefined): Problem {
  const subject = javaHome === undefined ? 'java' : `${javaHome}/bin/java`;
  return {
    id: 'java-not-found',
    severity: 'error',
    subject,
    message:
      javaHome === undefined
        ? `no Java runtime found: ${subject} is not on PATH`
        : `no Java runtime found: ${subject}, from JAVA_HOME, is not an executable file`,
    fix: installJavaFix,
  };
}

function checkJavaRelease({ path, release }: Java, version: string | undefined): readonly Problem[] {
  if (release === undefined || version === undefined || release >= minJavaRelease(version)) return [];
  const message = `${path} is Java ${release}, but ZooKeeper ${version} needs Java ${minJavaRelease(version)} or newer; the JVM would fail with UnsupportedClassVersionError`;
  return [{ id: 'java-too-old', severity: 'error', subject: path, message, fix: installJavaFix }];
}
