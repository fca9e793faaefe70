// Changes only the image in a compose file and reads back what the previous image wrote. Each previous image is the
// ZooKeeper release with that image's directories, user and VOLUME instruction.
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { baseImages } from '../support/container/base-images.ts';
import { Container, runContainer, runLabels, uniqueName } from '../support/container/containers.ts';
import { docker } from '../support/container/docker.ts';
import { buildImage, imageName } from '../support/container/images.ts';
import { printedIds, temporaryDirectory } from '../support/process/run.ts';

const confluentPaths = ['/var/lib/zookeeper/data', '/var/lib/zookeeper/log'] as const;
/** The previous images. `target` is the image that replaces each, and `paths` has its data and log directories. */
const sources = {
  official: { target: 'compat', user: '1000:1000', paths: ['/data', '/datalog'], declaresVolumes: true },
  bitnami: { target: 'compat', user: '1001:0', paths: ['/bitnami/zookeeper/data'], declaresVolumes: false },
  confluent: { target: 'confluent', user: '1000:1000', paths: confluentPaths, declaresVolumes: true },
} as const;
type Source = keyof typeof sources;
type Environment = Readonly<Record<string, string>>;

const quickJvm = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';
const bitnamiEnv = { ALLOW_ANONYMOUS_LOGIN: 'yes' };
const confluentEnv = { ZOOKEEPER_CLIENT_PORT: '2181' };
const previousImage = (source: string) => `zk-bootstrap-test/previous-${source}`;

beforeAll(async () => {
  await buildImage('compat');
  await buildImage('confluent');
  const jre = (await baseImages()).find(({ argument }) => argument === 'JRE_IMAGE')?.image;
  for (const [source, { user, paths, declaresVolumes }] of Object.entries(sources)) {
    const input = `FROM ${jre}
COPY --from=${imageName('compat')} /opt/zookeeper /opt/zookeeper
RUN mkdir -p ${paths.join(' ')} && chown ${user} ${paths.join(' ')}
RUN printf '%s\\n' clientPort=2181 admin.enableServer=false dataDir=${paths[0]} dataLogDir=${paths.at(-1)} >/zoo.cfg
${declaresVolumes ? `VOLUME ${paths.join(' ')}` : ''}
ENV PATH=/opt/zookeeper/bin:$PATH
USER ${user}
CMD exec java ${quickJvm} -cp '/opt/zookeeper/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /zoo.cfg`;
    await docker(['build', '--tag', previousImage(source), '-'], { input });
  }
}, 900_000);

/** Creates a Compose project with one service. */
function openService(
  environment: Environment,
  kind: 'named' | 'bind' | 'anonymous',
  paths: readonly string[],
) {
  const directory = temporaryDirectory();
  const file = join(directory.path, 'compose.json');
  const project = uniqueName();
  const labels = runLabels();
  const compose = (...args: readonly string[]) =>
    docker(['compose', '--project-name', project, '--file', file, ...args]);
  const volumes = paths.map((path, index) => {
    if (kind !== 'bind') return kind === 'named' ? `volume${index}:${path}` : path;
    const source = join(directory.path, String(index));
    mkdirSync(source);
    chmodSync(source, 0o777);
    return `${source}:${path}`;
  });
  const smallServer = { ZK_HEAP_SIZE: '96m', ZK_JVM_FLAGS: quickJvm, CLIENT_JVMFLAGS: quickJvm };
  const service = { labels, volumes, network_mode: 'none', environment: { ...environment, ...smallServer } };
  return {
    compose,
    async up(image: string): Promise<Container> {
      const services = { zookeeper: { ...service, image } };
      writeFileSync(
        file,
        JSON.stringify({ services, volumes: { volume0: { labels }, volume1: { labels } } }),
      );
      await compose('up', '--detach');
      const server = new Container(await compose('ps', '--all', '--quiet'));
      // A standalone ZooKeeper never closes a connection that sent srvr before it had opened its database.
      await server.untilSucceeds([
        'timeout',
        '5',
        'bash',
        '-c',
        'exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; grep Mode <&3',
      ]);
      return server;
    },
    async [Symbol.asyncDispose]() {
      await compose('down', '--volumes', '--timeout', '0');
      // Only root can remove the server's files.
      if (kind === 'bind') {
        const command = ['rm', '-rf', '/host/0', '/host/1'];
        await runContainer({ image: imageName('compat'), command, volumes: [`${directory.path}:/host`] });
      }
      directory[Symbol.dispose]();
    },
  };
}

async function write(server: Container): Promise<void> {
  expect(await server.exec(['zkCli.sh', '-server', '127.0.0.1', 'create', '/kept', 'yes'])).toMatchObject({
    status: 0,
  });
}

async function hasZnode(server: Container): Promise<boolean> {
  return /^yes$/m.test(
    (await server.exec(['/usr/bin/zookeeper-shell', '127.0.0.1:2181', 'get', '/kept'])).stdout,
  );
}

// Columns: previous image, kind of volume, environment, paths that the compose file mounts.
it.each<readonly [Source, 'named' | 'bind' | 'anonymous', Environment, readonly string[]]>([
  ['official', 'named', {}, ['/data']],
  ['official', 'bind', { ...bitnamiEnv, ZOO_MY_ID: '1' }, ['/data', '/datalog']],
  ['official', 'anonymous', bitnamiEnv, []],
  ['bitnami', 'named', bitnamiEnv, ['/bitnami']],
  ['bitnami', 'bind', bitnamiEnv, ['/bitnami/zookeeper']],
  ['bitnami', 'anonymous', bitnamiEnv, ['/bitnami/zookeeper']],
  ['bitnami', 'named', bitnamiEnv, ['/bitnami/zookeeper/data']],
  ['confluent', 'named', confluentEnv, confluentPaths],
  ['confluent', 'bind', confluentEnv, confluentPaths],
  ['confluent', 'anonymous', confluentEnv, []],
])('keeps the data of the %s image in %s volumes, with %j', async (source, kind, environment, paths) => {
  await using service = openService(environment, kind, paths);
  await write(await service.up(previousImage(source)));
  const server = await service.up(imageName(sources[source].target));
  expect(await hasZnode(server)).toBe(true);
  expect(await server.logs()).toContain('The server guard is active');
});

it.each([
  ['compat', { ZOO_MY_ID: '1', ZOO_LOG_LEVEL: 'WARN' }],
  ['confluent', { ...confluentEnv, ...bitnamiEnv }],
] as const)(
  'keeps the data when Compose recreates %s without a mount, with %j',
  async (target, environment) => {
    await using service = openService(environment, 'anonymous', []);
    const first = await service.up(imageName(target));
    await write(first);
    await service.compose('up', '--detach', '--force-recreate');
    const second = await service.up(imageName(target));
    expect(second.id).not.toBe(first.id);
    expect(await hasZnode(second)).toBe(true);
  },
);

it("warns that Compose does not attach Confluent's anonymous volumes to compat", async () => {
  await using service = openService(confluentEnv, 'anonymous', []);
  const previous = await service.up(previousImage('confluent'));
  await write(previous);
  const detached = await docker(['inspect', '--format', '{{range .Mounts}}{{.Name}} {{end}}', previous.id]);
  const server = await service.up(imageName('compat'));
  await docker(['volume', 'rm', ...detached.trim().split(' ')]);
  expect(await hasZnode(server)).toBe(false);
  expect(printedIds(await server.logs())).toContain('confluent-volumes-not-attached');
});

it('stores everything on a new volume at /data, and provides what scripts and health checks use', async () => {
  await using service = openService({ ZOO_TICK_TIME: '1500' }, 'named', ['/data']);
  const recreate = async () => {
    await service.compose('rm', '--stop', '--force', '--volumes');
    return service.up(imageName('compat'));
  };
  // Before the first write there is a snapshot and no transaction log.
  await service.up(imageName('compat'));
  await write(await recreate());
  const server = await recreate();
  expect(await hasZnode(server)).toBe(true);
  for (const [script, status] of [
    [
      'grep -x tickTime=1500 $ZOO_CONF_DIR/zoo.cfg && ls "$ZOO_DATA_DIR/myid" "$ZOO_DATA_LOG_DIR" "$ZOO_LOG_DIR"',
      0,
    ],
    ['cub zk-ready localhost:1,localhost:2181/kafka 30', 0],
    ['cub zk-ready localhost:1 0', 1],
    ['cub kafka-ready 1 30', 64],
  ] as const)
    expect(await server.exec(['sh', '-c', script]), script).toMatchObject({ status });
});
