// Downloads the jars of a ZooKeeper version from a Maven repository into the cache, in the layout of a release. The release
// directory is renamed into place only when it is complete.
//
// Every jar is verified. Most have a "pinned" SHA-256, which zk-local itself lists (jars.ts). The others are verified
// against the SHA-1 that the repository publishes.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findExecutable } from '../../../base/exec.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { createCacheEntry, findCache, writeCacheFile } from './cache.ts';
import { download, openAgents } from './http.ts';
import { findRepository, mirrorVariable, readFromLocalRepository, runMaven } from './maven.ts';
import { type Jars, listJars } from './versions.ts';

interface Jar {
  /** Relative to the root of a Maven repository. */
  readonly path: string;
  readonly pinnedChecksum: string | undefined;
}

/**
 * Returns the home directory of a release, downloading it first if it is not cached.
 * @param print receives progress messages
 * @throws {OperationalError} if a jar cannot be downloaded or fails verification
 */
export async function ensureRelease(
  version: string,
  environment: NodeJS.ProcessEnv,
  print: (text: string) => void,
  jars: Jars = listJars(version),
): Promise<string> {
  const home = join(findCache(environment), `zookeeper-${version}`);
  if (existsSync(home)) {
    // Refresh the script, which an older version of zk-local may have written.
    writeCacheFile(join(home, 'bin', 'zkServer.sh'), zkServerScript);
    return home;
  }
  await createCacheEntry(home, async (staging) => {
    mkdirSync(join(staging, 'bin'));
    mkdirSync(join(staging, 'lib'));
    print(`downloading ZooKeeper ${version}, ${Object.keys(jars).length} jars, into ${home}`);
    await fetchJars(jars, join(staging, 'lib'), version, environment);
    writeCacheFile(join(staging, 'bin', 'zkServer.sh'), zkServerScript, 0o755);
  });
  return home;
}

/** Copies the jars that the local Maven repository has into the directory, and downloads the rest. */
export async function fetchJars(
  jars: Jars,
  directory: string,
  version: string,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const missing: Jar[] = [];
  for (const [path, pinnedChecksum] of Object.entries(jars)) {
    const bytes = readVerifiedLocalJar({ path, pinnedChecksum });
    if (bytes === undefined) missing.push({ path, pinnedChecksum });
    else writeCacheFile(join(directory, basename(path)), bytes);
  }
  if (missing.length === 0) return;
  const repository = findRepository(environment);
  if (repository === undefined) throw noRepository(version, environment);
  if (repository.kind === 'maven')
    await downloadWithMaven(repository.executable, missing, directory, environment);
  else await downloadFromUrl(repository.url, missing, directory, environment);
}

/** Returns undefined unless ~/.m2 has the jar, and it matches its checksum. */
function readVerifiedLocalJar({ path, pinnedChecksum }: Jar): Buffer | undefined {
  const bytes = readFromLocalRepository(path);
  const checksum = pinnedChecksum ?? readFromLocalRepository(checksumPath(path))?.toString();
  if (bytes === undefined || checksum === undefined) return undefined;
  return hasChecksum(bytes, checksum) ? bytes : undefined;
}

async function downloadWithMaven(
  mvn: string,
  jars: readonly Jar[],
  directory: string,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const paths = jars.map(({ path }) => path);
  await runMaven(mvn, paths, directory, environment);
  // mvn has verified the published checksums.
  for (const { path, pinnedChecksum } of jars)
    if (pinnedChecksum !== undefined)
      verifyPinned(path, readFileSync(join(directory, basename(path))), pinnedChecksum);
}

async function downloadFromUrl(
  repositoryUrl: string,
  jars: readonly Jar[],
  directory: string,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const agents = openAgents(environment);
  const downloadJar = async ({ path, pinnedChecksum }: Jar) => {
    const url = `${repositoryUrl}/${path}`;
    const bytes = await download(url, agents);
    if (pinnedChecksum !== undefined) verifyPinned(url, bytes, pinnedChecksum);
    else verifyPublished(url, bytes, (await download(checksumPath(url), agents)).toString());
    writeCacheFile(join(directory, basename(path)), bytes);
  };
  await Promise.all(jars.map(downloadJar));
}

function verifyPinned(jarName: string, bytes: Buffer, checksum: string): void {
  if (!hasChecksum(bytes, checksum))
    throw wrongJar(jarName, `is not the jar that zk-local lists: its SHA-256 is not ${checksum}`);
}

function verifyPublished(jarName: string, bytes: Buffer, checksum: string): void {
  if (!hasChecksum(bytes, checksum))
    throw wrongJar(
      jarName,
      'is not the jar that was published: its SHA-1 does not match the repository checksum',
    );
}

/** Maven repositories publish each file's SHA-1 at this path. */
const checksumPath = (path: string) => `${path}.sha1`;

/** `checksum` is a hexadecimal SHA-256 or SHA-1, optionally followed by a file name. */
function hasChecksum(bytes: Buffer, checksum: string): boolean {
  const [digest = ''] = checksum.trim().toLowerCase().split(/\s/);
  // A SHA-1 has 40 hexadecimal digits.
  const algorithm = digest.length === 40 ? 'sha1' : 'sha256';
  return createHash(algorithm).update(bytes).digest('hex') === digest;
}

function wrongJar(jarName: string, mismatch: string): OperationalError {
  return new OperationalError(exitCodes.unavailable, {
    id: 'checksum-differs',
    severity: 'error',
    subject: jarName,
    message: `${jarName} ${mismatch}; nothing was kept`,
    fix: `set ${mirrorVariable} to another Maven repository, or unpack a release and pass its directory to --zookeeper`,
  });
}

function noRepository(version: string, { PATH }: NodeJS.ProcessEnv): OperationalError {
  const install = installers.find(([installer]) => findExecutable(installer, PATH))?.[1];
  return new OperationalError(exitCodes.unavailable, {
    id: 'no-maven-repository',
    severity: 'error',
    subject: mirrorVariable,
    message: `ZooKeeper ${version} is not installed, and downloading it requires Maven or a repository URL in ${mirrorVariable}`,
    fix: `${install ?? 'install Maven'}; or set ${mirrorVariable} to the URL of Maven Central or a mirror, or ZK_HOME to the directory of an unpacked release`,
  });
}

/** The command that installs Maven with each package manager. */
const installers: readonly (readonly [installer: string, command: string])[] = [
  ['apt-get', 'sudo apt-get install maven'],
  ['dnf', 'sudo dnf install maven'],
  ['brew', 'brew install maven'],
];

/**
 * A minimal zkServer.sh that implements only the `start-foreground` command.
 *
 * The script is needed because Maven repositories provide only the jars. It disables log4j's JMX support, because older
 * ZooKeeper versions are run with reload4j, a log4j replacement that lacks it. CLASSPATH publishes the ensemble ID.
 */
const zkServerScript = `#!/bin/sh
# A replacement for zkServer.sh start-foreground in a directory that contains only the server jars.
home=$(dirname "$(dirname "$(readlink -f "$0")")")
. "$ZOOCFGDIR/java.env"
exec "\${JAVA_HOME:+$JAVA_HOME/bin/}java" "-Dzookeeper.log.dir=$ZOO_LOG_DIR" \\
  -Dzookeeper.jmx.log4j.disable=true \\
  -XX:+HeapDumpOnOutOfMemoryError -XX:OnOutOfMemoryError='kill -9 %p' \\
  -cp "$ZOOCFGDIR:$home/lib/*\${CLASSPATH:+:$CLASSPATH}" $SERVER_JVMFLAGS $JVMFLAGS \\
  org.apache.zookeeper.server.quorum.QuorumPeerMain "\${2:-$ZOOCFGDIR/zoo.cfg}"
`;
