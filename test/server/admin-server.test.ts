// Tests that the AdminServer neither hands out nor replaces the data, and that the server guard hides secrets from its commands.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loopback } from '../../src/tools/local/servers/ports.ts';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { freePort } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';
import { current, mavenJars, releaseMatrix } from '../support/server/zookeeper-jars.ts';

const canary = 'made-up-value';

/** ZooKeeper's POM leaves out the AdminServer's libraries. */
function adminServerJars(release: string): Promise<string> {
  const jackson = 'com.fasterxml.jackson.core:jackson-databind:2.23.1';
  return isAtLeast(release, '3.10.0')
    ? mavenJars('jetty-12', ['org.eclipse.jetty.ee10:jetty-ee10-servlet:12.1.16', jackson])
    : mavenJars('jetty-9', ['org.eclipse.jetty:jetty-servlet:9.4.58.v20250814', jackson]);
}

const secretLines = [
  `ssl.keyStore.password=${canary}`,
  `ssl.trustStore.password = one \\\n  ${canary}`,
  `DigestAuthenticationProvider.superDigest super:${canary}`,
  `metricsProvider.url=https://user:${canary}@example.com/`,
  `# ssl.quorum.keyStore.password=${canary}`,
];

async function startWithZooCfg(pod: Pod, lines: readonly string[], variables: Environment): Promise<void> {
  const conf = join(pod.directory, 'conf');
  mkdirSync(conf, { recursive: true });
  const required = [
    ...[`dataDir=${pod.dataDir}`, `dataLogDir=${pod.dataLogDir}`, 'initLimit=10', 'syncLimit=5'],
    ...[`clientPort=${pod.ports.client}`, `clientPortAddress=${loopback}`, `admin.serverAddress=${loopback}`],
  ];
  writeFileSync(join(conf, 'zoo.cfg'), [...required, ...lines, ''].join('\n'));
  pod.start({ ZK_SERVERS: undefined, ...variables });
  await pod.untilServing();
}

async function startAdminServer(
  pod: Pod,
  release: string,
  lines: readonly string[],
  variables: Environment = {},
) {
  const port = await freePort();
  const flagsFile = join(pod.directory, 'flags');
  writeFileSync(flagsFile, `-Dapi.key=${canary} -Dagent=host=a,token=${canary}`);
  const adminLines = ['admin.enableServer=true', `admin.serverPort=${port}`];
  await startWithZooCfg(pod, [...adminLines, ...secretLines, 'snapCount=777', ...lines], {
    CLASSPATH: join(await adminServerJars(release), '*'),
    JDK_JAVA_OPTIONS: `@${flagsFile}`,
    ...variables,
  });
  const send = (command: string, options?: RequestInit): Promise<Response> => {
    const url = `http://${loopback}:${port}/commands/${command}`;
    const request = () => fetch(url, options).catch(() => undefined);
    return until(() => `the AdminServer to answer: ${pod.output}`, request);
  };
  const get = async (command: string) => (await send(command)).json() as Promise<Record<string, unknown>>;
  return { send, get };
}

it.each([
  ...releaseMatrix('3.10')
    .filter((release) => isAtLeast(release, '3.9.0'))
    .map((release) => ({ release, lines: [], status: 503 })),
  { release: current, lines: ['admin.snapshot.enabled=true'], status: 200 },
])('answers snapshot with $status on ZooKeeper $release, with $lines', async ({ release, lines, status }) => {
  await using pods = await Pods.create(1, {}, release);
  const { send } = await startAdminServer(pods.pod(1), release, lines);
  const headers = { Authorization: 'digest nobody:made-up' };
  const snapshot = await send('snapshot', { headers });
  const restore = await send('restore', { headers, method: 'POST', body: await snapshot.arrayBuffer() });
  expect([snapshot.status, restore.status, (await send('ruok')).status]).toEqual([status, 503, 200]);
});

it.each([
  ...releaseMatrix('3.6', '3.10')
    .filter(supportsGuard)
    .map((release) => ({ release, kind: 'standalone server' })),
  { release: current, kind: 'member' },
])('hides the secrets of a $kind on ZooKeeper $release', async ({ release, kind }) => {
  await using pods = await Pods.create(1, {}, release);
  const pod = pods.pod(1);
  const members = kind === 'member' ? ['standaloneEnabled=false', `server.1=${pod.peerAddress}`] : [];
  const { get } = await startAdminServer(pod, release, members);

  for (const command of ['system_properties', 'sysp', 'initial_configuration', 'icfg']) {
    const response = await get(command);
    expect(response).toMatchObject({ error: null });
    expect(JSON.stringify(response)).not.toContain(canary);
  }
  expect(await get('system_properties')).toMatchObject({
    'zookeeper.ssl.keyStore.password': '[hidden]',
    'api.key': '[hidden]',
    'zookeeper.snapCount': '777',
  });
  const { initial_configuration: zooCfg } = await get('initial_configuration');
  // ZooKeeper keeps the text only in a standalone server.
  if (kind === 'member') expect(zooCfg).toBeNull();
  else expect(zooCfg).toMatch(/^ssl\.keyStore\.password=\[hidden\]$.*^snapCount=777$/ms);
  expect(await get('ruok')).toEqual({ command: 'ruok', error: null });
  expect(pod.output).not.toMatch(/Re-registering|can show secrets/);
});

it('shows the secrets without the guard', async () => {
  await using pods = await Pods.create(1, {}, current);
  const { get } = await startAdminServer(pods.pod(1), current, [], { ZK_GUARD: 'off' });
  expect(await get('system_properties')).toMatchObject({ 'api.key': canary });
});

it('does not load the commands while the AdminServer is off', async () => {
  await using pods = await Pods.create(1, {}, current);
  const pod = pods.pod(1);
  await startWithZooCfg(pod, ['admin.enableServer=false'], { ZK_JVM_FLAGS: '-verbose:class' });
  expect(pod.output).toContain('zkbootstrap.AdminServerHook');
  expect(pod.output).not.toMatch(/admin\.Commands\b|zkbootstrap\.Secrets\b/);
});
