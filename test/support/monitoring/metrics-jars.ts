// Downloads the jars of a ZooKeeper release and the Prometheus metrics provider from Maven Central into .cache.
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { isAtLeast } from '../../../src/zookeeper/version.ts';
import { requireJavaTools } from '../server/java.ts';

/** One release from each minor version that supports the Prometheus provider. */
export const releases = ['3.6.4', '3.7.2', '3.8.6', '3.9.5', '3.10.0'] as const;
export type Release = (typeof releases)[number];
/** The release from the same line as the container image. */
export const current: Release = '3.9.5';

// The Maven repository lacks the provider of most releases before 3.10. Provider 3.9.4 works with all of them, because
// the server defines the metric names and values. Provider 3.9.7 needs a class that earlier servers lack.
const earlierProvider = [
  'org.apache.zookeeper:zookeeper-prometheus-metrics:3.9.4',
  'org.eclipse.jetty:jetty-servlet:9.4.58.v20250814',
];

const dependencies = (release: Release) => [
  `org.apache.zookeeper:zookeeper:${release}`,
  ...(isAtLeast(release, '3.10.0')
    ? [`org.apache.zookeeper:zookeeper-prometheus-metrics:${release}`]
    : earlierProvider),
  // ZooKeeper needs these jars but does not declare them as dependencies. Its release archives include them.
  'io.dropwizard.metrics:metrics-core:4.1.12.1',
  'org.xerial.snappy:snappy-java:1.1.10.5',
];

const cache = fileURLToPath(new URL('../../../.cache/monitoring', import.meta.url));

/** Returns the directory with a release's jars. A missing directory is downloaded and created atomically. */
export async function metricsJars(release: Release): Promise<string> {
  const directory = join(cache, release);
  if (existsSync(directory)) return directory;
  requireJavaTools();
  mkdirSync(cache, { recursive: true });
  const staging = mkdtempSync(`${directory}-`);
  try {
    writeFileSync(join(staging, 'pom.xml'), buildPom(release));
    // Exclude logback: without a configuration it logs at debug level, and without it the servers log nothing.
    const options = [
      `-DoutputDirectory=${staging}/jars`,
      '-DexcludeArtifactIds=logback-classic,logback-core',
    ];
    await execa('mvn', ['-q', '-B', 'dependency:copy-dependencies', '-DincludeScope=runtime', ...options], {
      cwd: staging,
      all: true,
    });
    if (!existsSync(directory)) renameSync(join(staging, 'jars'), directory);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return directory;
}

function buildPom(release: Release): string {
  const entries = dependencies(release).map((coordinates) => {
    const [group, artifact, version] = coordinates.split(':');
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion>
<groupId>zk-bootstrap</groupId><artifactId>metrics-jars</artifactId><version>1</version><packaging>pom</packaging>
<dependencies>
${entries.join('\n')}
</dependencies>
</project>
`;
}
