// Installs the packages needed to run ZooKeeper's scripts and create network namespaces, and builds class archives for the
// two installations that most tests start. This is a Vitest global setup.
import { existsSync } from 'node:fs';
import { findExecutable } from '../../../src/base/exec.ts';
import { layOutDebianPackage } from '../../../src/tools/local/release/find.ts';
import { temporaryDirectory } from '../process/run.ts';
import { cacheWithArchive } from './class-archives.ts';
import { installPackages } from './debian-packages.ts';
import { requireJavaTools } from './java.ts';
import { releaseHome } from './release-home.ts';
import { current } from './zookeeper-jars.ts';

export async function setup(): Promise<void> {
  requireJavaTools();
  const isInstalled = {
    zookeeper: existsSync('/usr/share/zookeeper/bin/zkServer.sh'),
    'liblogback-java': existsSync('/usr/share/java/logback-classic.jar'),
    iproute2: findExecutable('ip', process.env.PATH) !== undefined,
    iptables: findExecutable('iptables', process.env.PATH) !== undefined,
  };
  const missing = Object.entries(isInstalled).flatMap(([name, installed]) => (installed ? [] : [name]));
  if (missing.length > 0) await installPackages(missing);
  using directory = temporaryDirectory();
  await cacheWithArchive(layOutDebianPackage(directory.path));
  await cacheWithArchive(await releaseHome(current, directory.path));
}
