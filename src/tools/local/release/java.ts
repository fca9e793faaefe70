// Finds the Java runtime for zk-local and the build, which choose a ZooKeeper by its version. This can start a JVM, so the
// entrypoint and the probes must not use it.
import { spawnSync } from 'node:child_process';
import { findInstallation, type Installation } from '../../../zookeeper/installation.ts';

/** Runs `java -version` if there is no `release` file, as behind a shim. If that fails, the version stays unknown. */
export function detectJava(
  environment: NodeJS.ProcessEnv,
  timeoutMs: number = 10_000,
): Pick<Installation, 'java' | 'javaHome'> {
  const { java, javaHome } = findInstallation(undefined, environment);
  if (java === undefined || java.release !== undefined) return { java, javaHome };
  const { status, stdout, stderr } = spawnSync(java.path, ['-version'], {
    // These variables can load an agent, or make the JVM wait for a debugger.
    env: {
      ...environment,
      JAVA_TOOL_OPTIONS: undefined,
      JDK_JAVA_OPTIONS: undefined,
      _JAVA_OPTIONS: undefined,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  // Java 8 calls itself 1.8.
  const release = /^(?:java|openjdk) version "(?:1\.)?(\d+)/m.exec(`${stderr}\n${stdout}`)?.[1];
  return { java: status === 0 && release ? { ...java, release: Number(release) } : java, javaHome };
}
