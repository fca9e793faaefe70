// Compares the tables in src/zookeeper/known-keys.ts and key-values.ts with the class files of every ZooKeeper release on
// Maven Central. Prints each difference, and exits with code 1 if there are any.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { findOwningSetting } from '../src/compat/setting-keys.ts';
import { releases } from '../src/tools/local/release/jars.ts';
import { kindOf } from '../src/zookeeper/key-values.ts';
import { knownKeys, lookUpKey } from '../src/zookeeper/known-keys.ts';
import { isAtLeast } from '../src/zookeeper/version.ts';
import { inferValueType } from './infer-value-type.ts';
import { type JavaClass, readClasses } from './java-class.ts';

const prereleases = ['3.5.0-alpha', '3.5.1-alpha', '3.5.2-alpha', '3.5.3-beta', '3.5.4-beta'];
const patchReleases = (line: string, first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, index) => `${line}.${first + index}`);
/** Every release up to the one that zk-local pins for its line. */
const finalReleases = Object.keys(releases).flatMap((pinned) => {
  const [, line = '', patch] = /^(.*)\.(\d+)$/.exec(pinned) ?? [];
  // 3.5.0 to 3.5.4 were prereleases.
  return patchReleases(line, line === '3.5' ? 5 : 0, Number(patch));
});
const artifacts: Readonly<Record<string, readonly string[]>> = {
  zookeeper: [...prereleases, ...finalReleases],
  'zookeeper-jute': finalReleases.filter((release) => isAtLeast(release, '3.5.0')),
  // Maven Central has this artifact only for these releases.
  'zookeeper-prometheus-metrics': [
    '3.6.2',
    '3.6.3',
    '3.8.0',
    '3.8.1',
    '3.8.3',
    ...patchReleases('3.9', 1, 4),
    ...finalReleases.filter((release) => isAtLeast(release, '3.10.0')),
  ],
};

// Servers do not read these properties; only the clients, tests and tools in the JAR do.
const nonServerProperties = new Set(
  `client.secure clientCnxnSocket configuration controllerPort disableAutoWatchReset request.timeout sasl.client
  hostProvider.dnsSrvRefreshIntervalSeconds sasl.client.allowReverseDnsLookup shuffleDnsResponse
  sasl.client.canonicalize.hostname sasl.client.username sasl.clientconfig server.principal server.realm version
  test.allowDiscontinuousProposals testingonly.initialZxid`.split(/\s+/),
);

type Classes = ReadonlyMap<string, JavaClass>;

const jarDir = await downloadJars('.cache/zookeeper/releases');
const keys = [...new Set(knownKeys.flatMap((row) => row.keys.trim().split(/\s+/)))];
const differences = artifacts.zookeeper?.flatMap(compareRelease) ?? [];
for (const line of differences) console.log(line);
console.log(
  `${keys.length} keys, ${artifacts.zookeeper?.length} releases, ${differences.length} differences`,
);
process.exitCode = differences.length > 0 ? 1 : 0;

function compareRelease(release: string): readonly string[] {
  const classes = loadClasses(release);
  const allStrings = new Set([...classes.values()].flatMap(({ strings }) => [...strings]));
  const hasMetrics = artifacts['zookeeper-prometheus-metrics']?.includes(release);
  const mismatches = keys
    .filter((key) => hasMetrics || !/^metricsProvider\.(?!className)./.test(key))
    .flatMap((key) => {
      const listed = lookUpKey(key.endsWith('.') ? `${key}1` : key, release).kind;
      const measured = isConfigKey(key, classes, allStrings)
        ? 'known'
        : allStrings.has(key)
          ? 'jvm'
          : 'missing';
      const matches =
        listed === measured || (measured === 'missing' && (listed === 'newer' || listed === 'gone'));
      return matches ? [] : [`${release} ${key}: table ${listed}, measured ${measured}`];
    });
  const unlisted = [...allStrings]
    .map((text) => /^zookeeper\.([\w.-]*\w)$/.exec(text)?.[1])
    .filter(
      (key) =>
        key !== undefined && lookUpKey(key, release).kind === 'unknown' && !nonServerProperties.has(key),
    )
    .map((key) => `${release} ${key}: a property that is not in the table`);
  const typeMismatches = keys
    .filter((key) => lookUpKey(key, release).kind === 'known' && findOwningSetting(key) === undefined)
    .map((key) => [key, kindOf(key), inferValueType(key, classes)] as const)
    .filter(([, listed, measured]) => measured !== undefined && listed !== measured)
    .map(([key, listed, measured]) => `${release} ${key}: the value is ${measured}, in the table ${listed}`);
  return [...mismatches, ...unlisted, ...typeMismatches];
}

function isConfigKey(key: string, classes: Classes, allStrings: ReadonlySet<string>): boolean {
  const hasString = (className: string, text: string) => classes.get(className)?.strings.has(text) ?? false;
  const parser = 'org/apache/zookeeper/server/quorum/QuorumPeerConfig';
  const parserKey = key === 'group.' || key === 'weight.' ? key.slice(0, -1) : key;
  if (hasString(parser, parserKey) || allStrings.has(`zookeeper.${key}`)) return true;
  const [, prefix = '', rest = ''] = /^(ssl\.quorum\.|ssl\.|metricsProvider\.)(.+)$/.exec(key) ?? [];
  const common = 'org/apache/zookeeper/common';
  switch (prefix) {
    case 'ssl.':
      return (
        hasString(`${common}/ClientX509Util`, 'zookeeper.ssl.') &&
        (hasString(`${common}/X509Util`, rest) || hasString(`${common}/ClientX509Util`, rest))
      );
    case 'ssl.quorum.':
      return (
        hasString(`${common}/QuorumX509Util`, 'zookeeper.ssl.quorum.') &&
        hasString(`${common}/X509Util`, rest)
      );
    case 'metricsProvider.':
      return hasString('org/apache/zookeeper/metrics/prometheus/PrometheusMetricsProvider', rest);
    default:
      return false;
  }
}

/** Downloads the JARs that are missing from the directory. */
async function downloadJars(jarDir: string): Promise<string> {
  const items = Object.entries(artifacts)
    .flatMap(([name, versions]) => versions.map((version) => [name, version] as const))
    .filter(([name, version]) => !existsSync(join(jarDir, `${name}-${version}.jar`)))
    .map(
      ([name, version]) =>
        `<artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>${name}</artifactId><version>${version}</version></artifactItem>`,
    );
  if (items.length === 0) return jarDir;
  const pom = join(mkdtempSync(join(tmpdir(), 'zk-bootstrap-releases-')), 'pom.xml');
  writeFileSync(
    pom,
    `<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion>
<groupId>zk-bootstrap</groupId><artifactId>releases</artifactId><version>1</version><packaging>pom</packaging>
<build><plugins><plugin><artifactId>maven-dependency-plugin</artifactId><configuration>
<outputDirectory>${resolve(jarDir)}</outputDirectory>
<artifactItems>
${items.join('\n')}
</artifactItems>
</configuration></plugin></plugins></build>
</project>
`,
  );
  try {
    await execa('mvn', ['-q', '-B', '-f', pom, 'dependency:copy'], { stdio: 'inherit' });
  } finally {
    rmSync(dirname(pom), { recursive: true, force: true });
  }
  return jarDir;
}

function loadClasses(release: string): Classes {
  const jars = readdirSync(jarDir).filter((name) => name.endsWith(`-${release}.jar`));
  return new Map(jars.flatMap((jar) => [...readClasses(readFileSync(join(jarDir, jar)))]));
}
