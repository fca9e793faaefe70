// Finds the installed Java runtimes. Each Java release creates and rejects class archives differently.
import { readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findExecutable } from '../../../src/base/exec.ts';
import { findInstallation } from '../../../src/zookeeper/installation.ts';

export interface JavaRuntime {
  readonly home: string;
  /** The feature release, such as 17, 21 or 25. */
  readonly release: number;
}

const jvmDirectory = '/usr/lib/jvm';

/** The tests install neither tool, because a distribution's default packages are older. */
export function requireJavaTools(): void {
  const { PATH } = process.env;
  const release = findInstallation(undefined, { PATH }).java?.release ?? 0;
  if (release >= 25 && ['javac', 'mvn'].every((name) => findExecutable(name, PATH))) return;
  throw new Error(
    'these tests need JDK 25 or later, and Maven\n  fix: install JDK 25 and Maven 3.10, and put them first on PATH',
  );
}

/** Returns one runtime per feature release, oldest first. */
export function javaRuntimes(): readonly JavaRuntime[] {
  const homes = [
    process.env.JAVA_HOME,
    ...listDirectory(jvmDirectory).map((name) => join(jvmDirectory, name)),
  ];
  const runtimes = [undefined, ...homes].flatMap((home) => {
    const { java } = findInstallation(undefined, { PATH: process.env.PATH, JAVA_HOME: home });
    return java?.release ? [{ home: dirname(dirname(realpathSync(java.path))), release: java.release }] : [];
  });
  const byRelease = new Map(runtimes.toReversed().map((runtime) => [runtime.release, runtime]));
  return [...byRelease.values()].sort((a, b) => a.release - b.release);
}

function listDirectory(path: string): readonly string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}
