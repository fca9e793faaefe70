// Builds the server guard into dist/guard, against the ZooKeeper that zk-local would run. The toolkit works without the
// guard, so a missing JDK or ZooKeeper is only reported. A compiler error fails the build.
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { OperationalError } from '../src/base/problem.ts';
import { minJavaRelease } from '../src/config/installation.ts';
import { ensureRelease } from '../src/tools/local/release/download.ts';
import { debianVersion, findSource } from '../src/tools/local/release/find.ts';
import { detectJava } from '../src/tools/local/release/java.ts';
import { newestVersionFor } from '../src/tools/local/release/versions.ts';
import { supportsGuard } from '../src/zookeeper/guard.ts';
import { readVersion } from '../src/zookeeper/installation.ts';

const print = (text: string): void => console.error(`build: ${text}`);

export async function buildGuard(): Promise<void> {
  const { JAVA_HOME } = process.env;
  const javac = JAVA_HOME ? join(JAVA_HOME, 'bin/javac') : 'javac';
  if (spawnSync(javac, ['--release', '8', '-version']).status !== 0) {
    print('skipping the server guard, which needs JDK 11 or later (see docs/guard.md)');
    return;
  }
  try {
    execFileSync('sh', ['guard/build.sh', await zookeeperClassPath(), 'dist/guard'], {
      stdio: ['ignore', 2, 2],
    });
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    print(`skipping the server guard, which needs ZooKeeper's JARs: ${error.problems[0]?.message}`);
  }
}

async function zookeeperClassPath(): Promise<string> {
  const java = detectJava(process.env).java?.release;
  const source = findSource(undefined, process.env, java);
  const canCompileAgainst = (version: string | undefined): boolean =>
    version !== undefined && supportsGuard(version) && minJavaRelease(version) <= (java ?? Infinity);
  if (source.kind === 'debian' && canCompileAgainst(debianVersion())) return '/usr/share/java/zookeeper.jar';
  if (source.kind === 'release' && canCompileAgainst(readVersion(join(source.home, 'bin/zkServer.sh'))))
    return join(source.home, 'lib/*');
  // The bundler defines this constant for the commands.
  Object.assign(globalThis, { DEFAULT_MIRROR: '' });
  return join(await ensureRelease(newestVersionFor(java), process.env, print), 'lib/*');
}
