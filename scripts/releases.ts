// Pins the newest ZooKeeper of each release line for zk-local: writes its jars and their checksums to
// src/tools/local/release/jars.ts. With --check, only reports outdated lines and exits with code 1.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { releases } from '../src/tools/local/release/jars.ts';
import { testedLines } from '../src/zookeeper/release-lines.ts';
import { isAtLeast } from '../src/zookeeper/version.ts';

const jarsFile = 'src/tools/local/release/jars.ts';

// A server needs these artifacts in addition to its runtime dependencies: a logger and the "provided" dependencies.
const log4j = ['org.slf4j:slf4j-reload4j:1.7.36', 'ch.qos.reload4j:reload4j:1.2.27'];
const logback = 'ch.qos.logback:logback-classic:1.3.15';
const metrics = 'io.dropwizard.metrics:metrics-core:4.1.12.1';
const snappy = 'org.xerial.snappy:snappy-java:1.1.10.5';
/** TLS needs Netty, which is an optional dependency since ZooKeeper 3.10. */
const netty = ['netty-handler', 'netty-transport-classes-epoll'].map(
  (name) => `io.netty:${name}:4.1.138.Final`,
);

function listExtraArtifacts(version: string): readonly string[] {
  return [
    ...(isAtLeast(version, '3.8.0') ? [logback] : log4j),
    ...(isAtLeast(version, '3.6.0') ? [metrics, snappy] : []),
    ...(isAtLeast(version, '3.10.0') ? netty : []),
  ];
}

/** Matches the JARs that only clients, compilers and Netty's native transport need. */
const unneeded = /^(?:jline|jsr305|spotbugs|audience|log4j|slf4j-log4j12|netty-tcnative)|-native-epoll/;

/** Reads the newest version of each release line since 3.4 from the Maven repository's metadata. */
function findNewestReleases(): ReadonlyMap<string, string> {
  const artifact = 'org.apache.zookeeper:zookeeper:RELEASE';
  runMaven(['-U', 'dependency:get', `-Dartifact=${artifact}`, '-Dtransitive=false'], '.');
  const directory = join(homedir(), '.m2/repository/org/apache/zookeeper/zookeeper');
  const newest = new Map<string, string>();
  for (const file of readdirSync(directory).filter((name) => /^maven-metadata-.*\.xml$/.test(name)))
    for (const [, version = '', line = ''] of readFileSync(join(directory, file), 'utf8').matchAll(
      /<version>((\d+\.\d+)\.\d+)<\/version>/g,
    ))
      if (isAtLeast(version, '3.4') && isAtLeast(version, newest.get(line) ?? version))
        newest.set(line, version);
  return newest;
}

function resolveJars(release: string, extraArtifacts: readonly string[]): Readonly<Record<string, string>> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'zk-releases-'));
  writeFileSync(
    join(directory.path, 'pom.xml'),
    renderPom([`org.apache.zookeeper:zookeeper:${release}`, ...extraArtifacts]),
  );
  const options = ['-DincludeScope=runtime', '-Dmdep.useRepositoryLayout=true', '-DoutputDirectory=jars'];
  runMaven(['-C', 'dependency:copy-dependencies', ...options], directory.path);
  const jars = join(directory.path, 'jars');
  const checksum = (path: string) =>
    createHash('sha256')
      .update(readFileSync(join(jars, path)))
      .digest('hex');
  return Object.fromEntries(
    (readdirSync(jars, { recursive: true }) as string[])
      .filter((path) => path.endsWith('.jar') && !unneeded.test(path.replace(/.*\//, '')))
      .sort()
      .map((path) => [path, checksum(path)]),
  );
}

function runMaven(args: readonly string[], cwd: string): void {
  execFileSync('mvn', ['-q', '-B', ...args], { cwd, stdio: ['ignore', 'inherit', 'inherit'] });
}

function renderPom(artifacts: readonly string[]): string {
  const dependencies = artifacts.map((artifact) => {
    const [group, name, version] = artifact.split(':');
    return `<dependency><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version></dependency>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion>
<groupId>zk-bootstrap</groupId><artifactId>releases</artifactId><version>1</version><packaging>pom</packaging>
<dependencies>${dependencies.join('')}</dependencies>
</project>
`;
}

const newest = findNewestReleases();
const outdated = [...newest].filter(([, version]) => !(version in releases));
if (process.argv[2] === '--check') {
  for (const [line, version] of outdated) console.error(`ZooKeeper ${line}: ${version} is out`);
  if (outdated.length > 0) console.error('fix: follow "Add a ZooKeeper release" in CONTRIBUTING.md');
  process.exit(outdated.length > 0 ? 1 : 0);
}
const jars: Record<string, Readonly<Record<string, string>>> = {};
for (const line of testedLines) {
  const version = newest.get(line);
  if (version === undefined) throw new Error(`expected a release of ZooKeeper ${line} in the repository`);
  jars[version] = releases[version] ?? resolveJars(version, listExtraArtifacts(version));
}
writeFileSync(
  jarsFile,
  `// Pins the newest ZooKeeper release of each release line: maps the Maven repository path of each jar to its SHA-256.
// Generated by scripts/releases.ts; do not edit.

export const releases: Readonly<Record<string, Readonly<Record<string, string>>>> = ${JSON.stringify(jars, null, 2)};
`,
);
execFileSync('npx', ['biome', 'check', '--write', jarsFile], { stdio: 'inherit' });
