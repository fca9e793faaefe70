// Migrates a three-server ensemble from another image to the compat image and back, one server at a time under write
// load. The other image is simulated by running plain ZooKeeper with that image's user and file layout.
import { beforeAll, describe, expect, it } from 'vitest';
import { Writer } from '../support/client/clients.ts';
import {
  type Container,
  createNetwork,
  createVolume,
  runContainer,
  startContainer,
  type Volume,
} from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { freePort } from '../support/process/free-port.ts';
import { printedIds } from '../support/process/run.ts';

const smallServer = { ZK_JVM_FLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1', ZK_HEAP_SIZE: '96m' };
const ids = [1, 2, 3] as const;

interface SourceImage {
  readonly name: string;
  readonly entrypoint: string;
  readonly command: readonly string[];
  readonly owner: string;
  /** The volume mount points. */
  readonly mounts: readonly string[];
  readonly data: string;
  readonly log: string;
  /** The line ending that the image writes to myid, as a printf escape. */
  readonly lineEnd: string;
  readonly configLines: (id: number) => readonly string[];
  readonly env: (id: number) => Readonly<Record<string, string>>;
}

const host = (id: number) => `zoo${id}`;
const timing = ['tickTime=2000', 'initLimit=10', 'syncLimit=5'];

const sourceImages: readonly SourceImage[] = [
  {
    name: 'the official image',
    entrypoint: '/docker-entrypoint.sh',
    command: ['zkServer.sh', 'start-foreground'],
    owner: '1000:1000',
    mounts: ['/data', '/datalog'],
    data: '/data',
    log: '/datalog',
    lineEnd: '\\n',
    configLines: () => ids.map((id) => `server.${id}=${host(id)}:2888:3888;2181`),
    env: (myId) => ({
      ZOO_MY_ID: String(myId),
      ZOO_SERVERS: ids.map((id) => `server.${id}=${host(id)}:2888:3888;2181`).join(' '),
    }),
  },
  {
    name: "Bitnami's image",
    entrypoint: '/entrypoint.sh',
    command: ['/run.sh'],
    owner: '1001:0',
    mounts: ['/bitnami/zookeeper'],
    data: '/bitnami/zookeeper/data',
    log: '/bitnami/zookeeper/data',
    lineEnd: '\\n',
    configLines: (myId) => [
      'clientPort=2181',
      ...ids.map((id) => `server.${id}=${id === myId ? '0.0.0.0' : host(id)}:2888:3888;2181`),
    ],
    env: (myId) => ({
      ZOO_SERVER_ID: String(myId),
      ZOO_SERVERS: ids.map((id) => `${id === myId ? '0.0.0.0' : host(id)}:2888:3888`).join(','),
      ALLOW_ANONYMOUS_LOGIN: 'yes',
    }),
  },
  {
    name: "Confluent's image",
    entrypoint: '/etc/confluent/docker/run',
    command: [],
    owner: '1000:1000',
    mounts: ['/var/lib/zookeeper/data', '/var/lib/zookeeper/log'],
    data: '/var/lib/zookeeper/data',
    log: '/var/lib/zookeeper/log',
    lineEnd: '',
    configLines: () => ['clientPort=2181', ...ids.map((id) => `server.${id}=${host(id)}:2888:3888`)],
    env: (myId) => ({
      ZOOKEEPER_SERVER_ID: String(myId),
      ZOOKEEPER_CLIENT_PORT: '2181',
      ZOOKEEPER_SERVERS: ids.map((id) => `${host(id)}:2888:3888`).join(';'),
    }),
  },
];

let image: string;
beforeAll(async () => {
  image = await buildImage('compat');
}, 900_000);

describe.each(sourceImages)('$name', (source) => {
  it('migrates and rolls back one server at a time without losing an acknowledged write', async () => {
    await using stack = new AsyncDisposableStack();
    const network = stack.use(await createNetwork());
    const volumes = new Map<number, readonly Volume[]>();
    const ports = new Map<number, number>();
    const servers = new Map<number, Container>();
    stack.defer(async () => {
      for (const server of servers.values()) await server[Symbol.asyncDispose]();
    });
    for (const id of ids) {
      ports.set(id, await freePort());
      const serverVolumes: Volume[] = [];
      for (const _ of source.mounts) {
        const volume = stack.use(await createVolume());
        const command = ['sh', '-c', `chown ${source.owner} /volume`];
        await runContainer({ image, command, volumes: [`${volume.name}:/volume:nocopy`] });
        serverVolumes.push(volume);
      }
      volumes.set(id, serverVolumes);
    }

    const start = async (id: number, options: Partial<Parameters<typeof startContainer>[0]>) => {
      await servers.get(id)?.stop();
      await servers.get(id)?.[Symbol.asyncDispose]();
      const mounted = source.mounts.map((path, index) => `${volumes.get(id)?.[index]?.name}:${path}:nocopy`);
      servers.set(
        id,
        await startContainer({
          image,
          hostname: host(id),
          network,
          volumes: mounted,
          ports: [`127.0.0.1:${ports.get(id)}:2181`],
          ...options,
        }),
      );
    };
    const startOld = (id: number) => {
      const configLines = [
        `dataDir=${source.data}`,
        `dataLogDir=${source.log}`,
        ...timing,
        ...source.configLines(id),
      ];
      const command = [
        `mkdir -p ${source.data} && printf '${id}${source.lineEnd}' > ${source.data}/myid`,
        `printf '%s\\n' ${configLines.map((line) => `'${line}'`).join(' ')} > /tmp/zoo.cfg`,
        "exec java -Xmx96m -cp '/opt/zookeeper/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg",
      ].join(' && ');
      return start(id, { entrypoint: 'sh', command: ['-c', command], user: source.owner });
    };
    const startNew = (id: number) =>
      start(id, {
        entrypoint: source.entrypoint,
        command: source.command,
        env: { ...source.env(id), ...smallServer },
      });
    const untilReady = (id: number) => servers.get(id)?.untilSucceeds(['zk-ok', '--ready', '2181']);

    // Start the ensemble on the old image, and keep writing to it.
    for (const id of ids) await startOld(id);
    await Promise.all(ids.map(untilReady));
    const writer = new Writer(
      [...ports.values()].map((port) => `127.0.0.1:${port}`),
      '/moved',
    );
    writer.start();
    await writer.untilWritten(20);
    // Migrate every server, then roll every server back.
    for (const replaceServer of [startNew, startOld]) {
      for (const id of ids) {
        await replaceServer(id);
        await untilReady(id);
        await writer.untilWritten(20);
      }
    }
    await writer.stop();
    for (const port of ports.values()) expect(await writer.missingOn(`127.0.0.1:${port}`)).toEqual([]);
  });
});

it("still locks and guards Bitnami's volume after its variables are replaced with settings", async () => {
  await using volume = await createVolume();
  const data = '/bitnami/zookeeper/data';
  const container = { image, volumes: [`${volume.name}:/bitnami/zookeeper`] };
  const variables = { ZOO_SERVER_ID: '1', ALLOW_ANONYMOUS_LOGIN: 'yes', ...smallServer };
  const settings = { ZK_REPLICAS: '1', ZK_DATA_DIR: data, ZK_DATA_LOG_DIR: data, ...smallServer };
  const refusals = async () => printedIds((await runContainer({ ...container, env: settings })).stderr);
  for (const [env, uid] of [
    [variables, '1001'],
    [settings, '1000'],
  ] as const) {
    await using server = await startContainer({ ...container, env });
    await server.untilSucceeds(['zk-ok', '--session', '--write']);
    expect((await server.exec(['stat', '-c', '%u', `${data}/guard-record`])).stdout).toBe(uid);
    if (env === settings) expect(await refusals()).toContain('volume-in-use');
  }
  // Only the first record, which opens a session, remains.
  const cutLog = `log=$(ls -t ${data}/version-2/log.* | head -1); truncate -s 120 $log; truncate -s 1M $log`;
  await runContainer({ ...container, command: ['sh', '-ec', cutLog] });
  expect(await refusals()).toContain('transactions-missing');
});
