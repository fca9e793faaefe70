// Tests the image under the security and resource restrictions that clusters impose, and with `docker run` arguments.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Container,
  type ContainerOptions,
  createNetwork,
  createVolume,
  type Network,
  runContainer,
  startContainer,
} from '../support/container/containers.ts';
import { docker } from '../support/container/docker.ts';
import { buildImage } from '../support/container/images.ts';
import { statusField } from '../support/process/processes.ts';
import { printedIds } from '../support/process/run.ts';

/** JVM flags for low memory use and fast startup. */
const jvmFlags = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';
const env = { ZK_REPLICAS: '1', ZK_HEAP_SIZE: '96m', ZK_JVM_FLAGS: jvmFlags };

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

/** Starts a single server and waits until it accepts writes. */
async function startServing(options: Omit<ContainerOptions, 'image'>): Promise<Container> {
  const server = await startContainer({ image, hostname: 'zk-0', env, ...options });
  try {
    await server.untilSucceeds(['zk-ok', '--session', '--write']);
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}

/** Returns a field from /proc/1/status. The server runs as PID 1. */
async function serverStatus(server: Container, field: string): Promise<string> {
  return statusField((await server.exec(['cat', '/proc/1/status'])).stdout, field);
}

const writableDirectories = ['/opt/zookeeper/conf', '/var/lib/zookeeper', '/var/log/zookeeper'];
/** Returns tmpfs mounts for the writable directories, with the given owner and mode options. */
const tmpfsMounts = (owner: string) => writableDirectories.map((directory) => `${directory}:${owner}`);
const noPrivileges = { capDrop: ['ALL'], securityOptions: ['no-new-privileges'] };

describe('a restricted container', () => {
  // Columns: label, container options, UID that the server must run as.
  it.each<readonly [string, Omit<ContainerOptions, 'image'>, string]>([
    [
      'on a read-only root file system with three writable directories',
      { user: '1000', isReadOnly: true, tmpfs: tmpfsMounts('uid=1000,mode=755') },
      '1000',
    ],
    ['as an arbitrary user with group 0', { user: '1000670000:0' }, '1000670000'],
    ['as UID 1000 with no capabilities and no-new-privileges', { user: '1000', ...noPrivileges }, '1000'],
    ['as zookeeper when root lacks CAP_CHOWN', { capDrop: ['CHOWN'] }, '1000'],
    [
      'as zookeeper when root cannot access the volume',
      { capDrop: ['CHOWN', 'DAC_OVERRIDE'], tmpfs: ['/var/lib/zookeeper:uid=1000,mode=700'] },
      '1000',
    ],
    [
      'with all restrictions combined',
      { user: '1000670000:0', isReadOnly: true, tmpfs: tmpfsMounts('gid=0,mode=775'), ...noPrivileges },
      '1000670000',
    ],
  ])('serves %s', async (_label, options, uid) => {
    await using server = await startServing(options);
    expect(await serverStatus(server, 'Uid')).toBe(Array(4).fill(uid).join('\t'));
    expect((await server.exec(['zk-ok'])).status).toBe(0);
  });

  it('starts as root and serves as zookeeper on a root-owned volume', async () => {
    await using volume = await createVolume();
    const command = ['sh', '-c', 'chown root:root /volume && chmod 755 /volume'];
    await runContainer({ image, command, volumes: [`${volume.name}:/volume`] });
    await using server = await startServing({ volumes: [`${volume.name}:/var/lib/zookeeper:nocopy`] });
    expect(await serverStatus(server, 'Uid')).toBe(Array(4).fill('1000').join('\t'));
  });

  it('serves on port 2181 when a service link for zk-client sets ZK_CLIENT_PORT', async () => {
    const ZK_CLIENT_PORT = 'tcp://10.96.0.7:2181';
    await using server = await startServing({ env: { ...env, ZK_CLIENT_PORT } });
    for (const probe of ['zk-ok', 'zkOk.sh', 'zkMetrics.sh'])
      expect((await server.exec([probe])).status, probe).toBe(0);
  });
});

describe('a container with a 256 MiB memory limit', () => {
  let server: Container;
  beforeAll(async () => {
    server = await startServing({ memory: '256m', env: { ZK_REPLICAS: '1' } });
  });
  afterAll(() => server[Symbol.asyncDispose]());

  it('sizes the heap from the limit', async () => {
    const { stdout } = await server.exec(['cat', '/proc/1/cmdline']);
    // The default heap is 60% of the limit.
    expect(stdout.split('\0')).toEqual(expect.arrayContaining(['-Xmx153m', '-Xms153m']));
  });

  it('gives zkCli.sh a heap that fits, and keeps zkServer.sh status working', async () => {
    const { stdout } = await server.exec([
      'env',
      'CLIENT_JVMFLAGS=-XX:+PrintCommandLineFlags -version',
      'zkCli.sh',
    ]);
    expect(stdout).toContain(`-XX:MaxHeapSize=${32 * 1024 ** 2} `);
    expect((await server.exec(['zkServer.sh', 'status'])).stdout).toContain('Mode: standalone');
  });

  it('leaves enough memory for passing probes, failing probes and zkCli.sh', async () => {
    // `zk-ok 1` fails, because it probes port 1.
    const probes = 'for i in 1 2 3 4 5 6 7 8 9 10; do zk-ok && zk-ok --ready && ! zk-ok 1 || exit 9; done';
    expect((await server.exec(['sh', '-c', probes])).status).toBe(0);
    expect((await server.exec(['zkCli.sh', 'create', '/foo', 'bar'])).stderr).toContain('Created /foo');
    expect(await server.inspect()).toMatchObject({ Status: 'running', OOMKilled: false });
  });
});

it('completes passing and failing probes within their timeout on 0.1 CPU', async () => {
  await using server = await startServing({});
  await docker(['update', '--cpus', '0.1', server.id]);
  for (const probe of [['zk-ok'], ['zk-ok', '--ready'], ['zkOk.sh']])
    expect((await server.exec(probe)).status, probe.join(' ')).toBe(0);
  const closedPort = '1';
  const { status, stdout } = await server.exec(['zk-ok', closedPort]);
  expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringMatching(/^refused: /) });
});

describe('a read-only configuration directory', () => {
  const conf = '/opt/zookeeper/conf';

  it('fails startup if its files differ from the generated configuration', async () => {
    await using volume = await createVolume();
    const volumes = [`${volume.name}:${conf}:ro`];
    const { status, stderr } = await runContainer({ image, env, hostname: 'zk-0', volumes });
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 74, ids: ['file-not-writable'] });
    expect(stderr).toMatch(/: \/opt\/zookeeper\/conf\/zoo\.cfg cannot be written .*\(EROFS\)/);
  });

  it('is accepted if its files match the generated configuration', async () => {
    await using volume = await createVolume();
    const command = ['zk-gen-config'];
    await runContainer({ image, env, hostname: 'zk-0', command, volumes: [`${volume.name}:${conf}`] });
    await using server = await startServing({ volumes: [`${volume.name}:${conf}:ro`] });
    expect(printedIds(await server.logs())).not.toContain('file-not-writable');
  });

  it('is ignored if ZK_CONF_DIR points elsewhere', async () => {
    await using volume = await createVolume();
    const volumes = [`${volume.name}:${conf}:ro`];
    await using server = await startServing({ env: { ...env, ZK_CONF_DIR: '/tmp/conf' }, volumes });
    expect((await server.exec(['cat', '/proc/1/cmdline'])).stdout).toContain('/tmp/conf/zoo.cfg');
  });
});

describe('docker run', () => {
  let network: Network;
  let server: Container;
  beforeAll(async () => {
    network = await createNetwork();
    server = await startServing({ network, command: ['--replicas', '1'], env: { ...env, ZK_REPLICAS: '' } });
    await server.exec(['zkCli.sh', 'create', '/foo', 'bar']);
  });
  afterAll(async () => {
    await server[Symbol.asyncDispose]();
    await network[Symbol.asyncDispose]();
  });
  const run = (...command: readonly string[]) => runContainer({ image, network, command });

  it('starts a server for `IMAGE --replicas 1`', async () => {
    expect((await server.exec(['cat', '/proc/1/comm'])).stdout).toBe('java');
  });

  it('runs the client for `IMAGE zkCli.sh -server HOST`', async () => {
    const { status, stdout } = await run('zkCli.sh', '-server', 'zk-0', 'get', '/foo');
    expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringMatching(/^bar$/m) });
  });

  it('probes another server for `IMAGE zk-ok --host HOST`', async () => {
    expect(await run('zk-ok', '--ready', '--host', 'zk-0')).toMatchObject({ status: 0 });
  });

  it('runs a shell as PID 1 for `IMAGE bash` and returns its exit code', async () => {
    const { status, stdout } = await run('bash', '-c', 'echo $$; exit 7');
    expect({ status, stdout }).toEqual({ status: 7, stdout: '1' });
  });

  it('lists the flags for `IMAGE zk-gen-config --help`', async () => {
    const { status, stdout } = await run('zk-gen-config', '--help');
    expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringContaining('--replicas') });
  });

  it.each([
    ['a pod without a replica count or a domain', {}, ['replicas-missing', 'domain-missing']],
    ['a non-numeric replica count', { ZK_REPLICAS: 'abc' }, ['invalid-value', 'domain-missing']],
    ['a pod without a domain', { ZK_REPLICAS: '3' }, ['domain-missing']],
  ])('exits with code 78 and reports every problem for %s', async (_label, variables, ids) => {
    const options = { image, hostname: 'zk-0', env: { KUBERNETES_SERVICE_HOST: '10.96.0.1', ...variables } };
    const { status, stderr } = await runContainer(options);
    // This pod also has no volume.
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['data-not-on-volume', ...ids] });
    expect(stderr).toMatch(/\n {2}fix: \S/);
  });

  it('exits with code 78 if root cannot switch to the zookeeper user', async () => {
    const { status, stderr } = await runContainer({ image, env, hostname: 'zk-0', ...noPrivileges });
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['cannot-drop-privileges'] });
    expect(stderr).toMatch(/user zookeeper .*\n {2}fix: .*runAsUser: 1000/);
  });

  it.each([
    ['an unknown flag', '--replica=1', 64],
    ['an unknown command', 'zkServer', 127],
  ])('rejects %s with the conventional exit code and a fix', async (_label, argument, status) => {
    expect(await run(argument)).toMatchObject({ status, stderr: expect.stringContaining('\n  fix: ') });
  });
});
