// Tests the image as a drop-in replacement in StatefulSets written for the k8szk image and its successor.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Container, createVolume, runContainer, type Volume } from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { PodNetwork } from '../support/container/pod-network.ts';
import { statusField } from '../support/process/processes.ts';
import { printedIds } from '../support/process/run.ts';
import { zookeeperJars } from '../support/server/zookeeper-jars.ts';

const ordinals = [0, 1, 2] as const;
const domain = 'myzk-zookeeper-headless.default.svc.cluster.local';

/** The container settings from a StatefulSet manifest. */
interface Manifest {
  readonly command: string;
  readonly env: Readonly<Record<string, string>>;
  readonly probe: readonly string[];
}

/** The container of the Helm chart for the k8szk image. */
const chart: Manifest = {
  command: 'zkGenConfig.sh && exec zkServer.sh start-foreground',
  env: {
    ZK_REPLICAS: '3',
    ZK_HEAP_SIZE: '2G',
    ZK_TICK_TIME: '2000',
    ZK_INIT_LIMIT: '10',
    ZK_SYNC_LIMIT: '5',
    ZK_MAX_CLIENT_CNXNS: '60',
    ZK_SNAP_RETAIN_COUNT: '3',
    ZK_PURGE_INTERVAL: '1',
    ZK_LOG_LEVEL: 'INFO',
    ZK_CLIENT_PORT: '2181',
    ZK_SERVER_PORT: '2888',
    ZK_ELECTION_PORT: '3888',
  },
  probe: ['zkOk.sh'],
};

/** The container for the kubernetes-zookeeper image, which succeeded k8szk and takes flags instead of variables. */
const successor: Manifest = {
  command: [
    'start-zookeeper --servers=3 --data_dir=/var/lib/zookeeper/data --data_log_dir=/var/lib/zookeeper/data/log',
    '--conf_dir=/opt/zookeeper/conf --client_port=2181 --election_port=3888 --server_port=2888 --tick_time=2000',
    '--init_limit=10 --sync_limit=5 --heap=512M --max_client_cnxns=60 --snap_retain_count=3 --purge_interval=12',
    '--max_session_timeout=40000 --min_session_timeout=4000 --log_level=INFO',
  ].join(' '),
  env: {},
  probe: ['sh', '-c', 'zookeeper-ready 2181'],
};

/** The users that pods run as, each with the initial owner and mode of its volume. */
const users = {
  root: { user: undefined, owner: 'root:root', mode: '755', uid: '0' },
  // The kubelet sets this owner and mode for fsGroup: 1000.
  '1000': { user: '1000', owner: 'root:1000', mode: '2775', uid: '1000' },
} as const;
type User = keyof typeof users;

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

/** Creates an empty volume for each pod. */
async function createVolumes(user: User): Promise<readonly Volume[]> {
  const { owner, mode } = users[user];
  const command = ['sh', '-c', `chown ${owner} /volume && chmod ${mode} /volume`];
  return Promise.all(
    ordinals.map(async () => {
      const volume = await createVolume();
      await runContainer({ image, command, volumes: [`${volume.name}:/volume`] });
      return volume;
    }),
  );
}

/** A three-pod StatefulSet with its volumes, which outlive the pods. */
class Release implements AsyncDisposable {
  readonly statefulSet: PodNetwork;
  readonly pods: Container[] = [];
  readonly #volumes: readonly Volume[];
  readonly #manifest: Manifest;
  readonly #user: User;

  constructor(statefulSet: PodNetwork, volumes: readonly Volume[], manifest: Manifest, user: User) {
    this.statefulSet = statefulSet;
    this.#volumes = volumes;
    this.#manifest = manifest;
    this.#user = user;
  }

  static async create(manifest: Manifest, user: User): Promise<Release> {
    const statefulSet = await PodNetwork.create(image, 'myzk-zookeeper', domain);
    return new Release(statefulSet, await createVolumes(user), manifest, user);
  }

  pod(ordinal: number): Container {
    const pod = this.pods[ordinal];
    if (!pod) throw new Error(`no pod ${ordinal}`);
    return pod;
  }

  /** Returns a pod's volume mount. Without nocopy, Docker gives an empty volume the owner of the directory in the image. */
  volume(ordinal: number): string {
    return `${this.#volumes[ordinal]?.name}:/var/lib/zookeeper:nocopy`;
  }

  /** Starts a pod, replacing any existing pod with the same ordinal. */
  async start(ordinal: number, env: Readonly<Record<string, string>> = {}): Promise<Container> {
    await this.pods[ordinal]?.[Symbol.asyncDispose]();
    const { user } = users[this.#user];
    const pod = await this.statefulSet.start(ordinal, {
      image,
      entrypoint: 'sh',
      command: ['-c', this.#manifest.command],
      env: { ...this.#manifest.env, ...env },
      memory: '4g',
      cpus: 1,
      volumes: [this.volume(ordinal)],
      ...(user ? { user } : {}),
    });
    this.pods[ordinal] = pod;
    return pod;
  }

  /** Waits until the manifest's probe succeeds, then publishes the pod's DNS name. */
  async untilReady(ordinal: number): Promise<void> {
    const pod = this.pod(ordinal);
    await pod.untilSucceeds(this.#manifest.probe);
    await this.statefulSet.publish(ordinal, pod);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.statefulSet[Symbol.asyncDispose]();
    await Promise.all(this.#volumes.map((volume) => volume[Symbol.asyncDispose]()));
  }
}

describe.each([
  {
    name: 'the k8szk chart as root',
    manifest: chart,
    user: 'root',
    heap: '2G',
    log: '/var/lib/zookeeper/log',
  },
  {
    name: 'the k8szk chart as UID 1000',
    manifest: chart,
    user: '1000',
    heap: '2G',
    log: '/var/lib/zookeeper/log',
  },
  {
    name: "the successor image's start-zookeeper command",
    manifest: successor,
    user: '1000',
    heap: '512M',
    log: '/var/lib/zookeeper/data/log',
  },
] as const)('$name, with three pods started in order', (testCase) => {
  const { manifest, user, heap, log } = testCase;
  let release: Release;
  beforeAll(async () => {
    release = await Release.create(manifest, user);
    for (const ordinal of ordinals) {
      const pod = await release.start(ordinal);
      expect(await release.statefulSet.resolves(ordinal, pod)).toBe(false);
      await release.untilReady(ordinal);
    }
  });
  afterAll(() => release[Symbol.asyncDispose]());

  it('serves on all three pods', async () => {
    await Promise.all(release.pods.map((pod) => pod.untilReady()));
  });

  it('is tuned for its limit of one CPU', async () => {
    expect(await release.pod(0).logs()).toContain('Configuring CommitProcessor with no worker threads');
  });

  it('reports no server as unprotected', async () => {
    const { stdout, stderr } = await release.pod(0).exec(['zk-ok', '--all', '--strict', '--wait', '60']);
    expect(stdout).toContain('3 of 3 serve');
    expect(stderr + (await release.pod(0).logs())).not.toContain('server-unprotected');
  });

  it('replicates a znode created with zkCli.sh', async () => {
    const zkCli = '/opt/zookeeper/bin/zkCli.sh';
    const created = await release.pod(0).exec([zkCli, 'create', '/foo', 'bar']);
    expect(created.stderr).toContain('Created /foo');
    const results = await Promise.all(
      [0, 2].map((ordinal) => release.pod(ordinal).exec([zkCli, 'get', '/foo'])),
    );
    for (const { stdout } of results) expect(stdout).toMatch(/^bar$/m);
  });

  it('applies the server IDs, settings, heap size and user from the manifest', async () => {
    const members = ordinals.map(
      (ordinal) => `server.${ordinal + 1}=${release.statefulSet.host(ordinal)}:2888:3888`,
    );
    for (const ordinal of ordinals) {
      const runScript = async (script: string) =>
        (await release.pod(ordinal).exec(['sh', '-c', script])).stdout;
      const read = (file: string) => runScript(`cat ${file}`);
      expect(await read('/var/lib/zookeeper/data/myid')).toBe(String(ordinal + 1));
      expect((await read('/opt/zookeeper/conf/zoo.cfg')).split('\n')).toEqual(
        expect.arrayContaining([...members, `dataLogDir=${log}`, 'tickTime=2000', 'maxClientCnxns=60']),
      );
      const server = await runScript('dirname $(grep -lx java /proc/[0-9]*/comm)');
      expect((await read(`${server}/cmdline`)).split('\0')).toContain(`-Xmx${heap}`);
      expect(statusField(await read(`${server}/status`), 'Uid').split('\t')[0]).toBe(users[user].uid);
    }
  });

  it('prints metrics with the legacy command', async () => {
    const command = manifest === chart ? ['zkMetrics.sh'] : ['sh', '-c', 'zookeeper-metrics 2181'];
    expect((await release.pod(0).exec(command)).stdout).toMatch(/^zk_server_state\t(?:leader|follower)$/m);
  });
});

describe('three volumes written by the k8szk image', () => {
  /** Starts ZooKeeper 3.4 with the k8szk layout: a generated zoo.cfg, myid, and sibling data and log directories. */
  const startLegacyServer = (ordinal: number, jars: string, release: Release) => {
    const lines = [
      ...['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'clientPort=2181'],
      ...['dataDir=/var/lib/zookeeper/data', 'dataLogDir=/var/lib/zookeeper/log'],
      ...ordinals.map((peer) => `server.${peer + 1}=${release.statefulSet.host(peer)}:2888:3888`),
    ];
    const command = [
      'cd /var/lib/zookeeper && mkdir -p data log',
      `echo ${ordinal + 1} > data/myid && printf '%s\n' ${lines.join(' ')} > /tmp/zoo.cfg`,
      "exec java -Xmx128m -cp '/jars/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg",
    ].join(' && ');
    const volumes = [release.volume(ordinal), `${jars}:/jars:ro`];
    return release.statefulSet.start(ordinal, { image, entrypoint: 'sh', command: ['-c', command], volumes });
  };

  let release: Release;
  beforeAll(async () => {
    const jars = await zookeeperJars('3.4.14');
    release = await Release.create(chart, 'root');
    // The third server starts after the election, so that it is the only server to receive a snapshot.
    for (const group of [[0, 1], [2]]) {
      for (const ordinal of group) {
        release.pods[ordinal] = await startLegacyServer(ordinal, jars, release);
        await release.statefulSet.publish(ordinal, release.pod(ordinal));
      }
      await Promise.all(release.pods.map((pod) => pod.untilReady()));
    }
    const created = await release.pod(0).exec(['zkCli.sh', 'create', '/old', 'data']);
    expect(created.stderr).toContain('Created /old');
  });
  afterAll(() => release[Symbol.asyncDispose]());

  it('are adopted one at a time, with missing snapshots rebuilt from the transaction logs', async () => {
    const rebuilt: number[] = [];
    for (const ordinal of [2, 1, 0]) {
      const snapshots = await release
        .pod(ordinal)
        .exec(['sh', '-c', 'ls /var/lib/zookeeper/data/version-2/snapshot.*']);
      const pod = await release.start(ordinal);
      await release.untilReady(ordinal);
      await release.pod(ordinal).untilReady();
      if (printedIds(await pod.logs()).includes('snapshot-rebuilt')) rebuilt.push(ordinal);
      expect(rebuilt.includes(ordinal)).toBe(snapshots.status !== 0);
      const { stdout } = await release.pod(ordinal).exec(['zkCli.sh', 'get', '/old']);
      expect(stdout).toMatch(/^data$/m);
    }
    expect(rebuilt).toEqual([1, 0]);
  });

  it('cause ZK_SNAPSHOT_TRUST_EMPTY to be rejected after the migration', async () => {
    const restarted = await release.start(0, { ZK_SNAPSHOT_TRUST_EMPTY: 'true' });
    expect(await restarted.untilExited()).toBe(78);
    expect(printedIds(await restarted.logs())).toContain('snapshot-trust-not-needed');
    await release.start(0);
    await release.untilReady(0);
    await release.pod(0).untilReady();
  });
});
