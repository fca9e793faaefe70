// Lists the ZooKeeper releases under test, and downloads their jars from Maven Central into .cache.
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { releases as listed } from '../../../src/tools/local/release/jars.ts';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { cachePath } from '../cache.ts';
import { requireJavaTools } from './java.ts';

/** The newest release of each line that zk-local supports. */
export const releases = Object.keys(listed);

/** The release from the same line as the container image. */
export const current = releases.find((release) => release.startsWith('3.9.')) ?? '';

export const isFullMatrix = process.env.ZK_TEST_RELEASES === 'all';

/** Returns the current release plus the specified lines, such as `3.4`, or all releases if ZK_TEST_RELEASES=all. */
export function releaseMatrix(...lines: readonly string[]): readonly string[] {
  const isRequested = (release: string) => lines.some((line) => release.startsWith(`${line}.`));
  return releases.filter((release) => isFullMatrix || release === current || isRequested(release));
}

// The parser only checks that the provider class exists, so one version works for every line that has metrics.
const metricsProvider = '3.9.4';
const nettyForTls = ['netty-handler', 'netty-transport-classes-epoll'].map(
  (name) => `io.netty:${name}:4.1.138.Final`,
);

export function zookeeperJars(release: string): Promise<string> {
  const artifacts = [`zookeeper:${release}`];
  if (isAtLeast(release, '3.6.0')) artifacts.push(`zookeeper-prometheus-metrics:${metricsProvider}`);
  // TLS needs Netty, which is an optional dependency since 3.10.
  if (isAtLeast(release, '3.10.0')) artifacts.push(...nettyForTls);
  return mavenJars(`zookeeper/${release}`, artifacts);
}

const snappyVersion = '1.1.10.13';

/** Debian's snappy-java has a separate native library, which only Debian's own Java finds. Maven's contains the library. */
export async function snappyJar(): Promise<string> {
  const directory = await mavenJars('snappy', [`org.xerial.snappy:snappy-java:${snappyVersion}`]);
  return join(directory, `snappy-java-${snappyVersion}.jar`);
}

/** Returns a cache directory with the artifacts and their dependencies. Its name changes with any artifact's version. */
export async function mavenJars(name: string, artifacts: readonly string[]): Promise<string> {
  const directory = cachePath(`${name}-${hash('sha256', artifacts.join()).slice(0, 8)}`);
  if (existsSync(directory)) return directory;
  requireJavaTools();
  mkdirSync(dirname(directory), { recursive: true });
  using staging = mkdtempDisposableSync(`${directory}-`);
  writeFileSync(join(staging.path, 'pom.xml'), pom(artifacts));
  const options = ['-q', '-B', 'dependency:copy-dependencies', '-DincludeScope=runtime'];
  await execa('mvn', [...options, `-DoutputDirectory=${staging.path}/jars`], {
    cwd: staging.path,
    all: true,
  });
  if (!existsSync(directory)) renameSync(join(staging.path, 'jars'), directory);
  return directory;
}

function pom(artifacts: readonly string[]): string {
  const dependencies = artifacts
    .map((artifact) => `<dependency>${coordinates(artifact)}</dependency>`)
    .join('\n');
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion>
<groupId>zk-bootstrap</groupId><artifactId>jars</artifactId><version>1</version><packaging>pom</packaging>
<dependencies>
${dependencies}
</dependencies>
</project>
`;
}

/** Converts [GROUP:]NAME:VERSION to POM elements. */
function coordinates(artifact: string): string {
  const [version, name, group = 'org.apache.zookeeper'] = artifact.split(':').reverse();
  return `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>`;
}
