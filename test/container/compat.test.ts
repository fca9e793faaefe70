// Tests the compat image with the commands, variables, mounts, users and probes from manifests written for other
// ZooKeeper images.
import { writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  type ContainerOptions,
  createVolume,
  runContainer,
  startContainer,
} from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { statusField } from '../support/process/processes.ts';
import { temporaryDirectory } from '../support/process/run.ts';

/** Settings for low memory use and fast startup. */
const smallServer = { ZK_JVM_FLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1', ZK_HEAP_SIZE: '96m' };

let image: string;
beforeAll(async () => {
  image = await buildImage('compat');
}, 900_000);

interface Deployment {
  readonly name: string;
  readonly options: Omit<ContainerOptions, 'image' | 'volumes'>;
  /** The volume mount points, with the owner and mode that the kubelet or Docker sets. */
  readonly mount: { readonly paths: readonly string[]; readonly owner: string; readonly mode: string };
  readonly dataDir: string;
  readonly uid: string;
  readonly probes: readonly (readonly string[])[];
}

const adminProbe = ['sh', '-c', 'curl -s -m 2 http://localhost:8080/commands/ruok | grep error | grep null'];

const deployments: readonly Deployment[] = [
  {
    name: 'the official image',
    options: {
      entrypoint: '/docker-entrypoint.sh',
      command: ['zkServer.sh', 'start-foreground'],
      env: { ZOO_MY_ID: '1', ZOO_4LW_COMMANDS_WHITELIST: 'ruok, mntr', ...smallServer },
    },
    mount: { paths: ['/data', '/datalog'], owner: '1000:1000', mode: '755' },
    dataDir: '/data',
    uid: '1000',
    probes: [
      ['zkServer.sh', 'status'],
      ['wget', '-q', '--spider', 'http://localhost:8080/commands/ruok'],
      ['gosu', 'zookeeper', 'zk-ok'],
      ['sh', '-c', '[ "$(echo ruok | nc -w 2 127.0.0.1 2181)" = imok ]'],
      adminProbe,
    ],
  },
  {
    name: "SigNoz's compose file, which runs Bitnami's image as root",
    options: {
      entrypoint: '/opt/bitnami/scripts/zookeeper/entrypoint.sh',
      command: ['/opt/bitnami/scripts/zookeeper/run.sh'],
      user: 'root',
      env: { ZOO_SERVER_ID: '1', ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_AUTOPURGE_INTERVAL: '1', ...smallServer },
    },
    mount: { paths: ['/bitnami/zookeeper'], owner: '1001:0', mode: '755' },
    dataDir: '/bitnami/zookeeper/data',
    uid: '1001',
    probes: [adminProbe],
  },
  {
    name: "the pod of Bitnami's chart",
    options: {
      entrypoint: '/entrypoint.sh',
      command: ['/run.sh'],
      user: '1001:1001',
      isReadOnly: true,
      tmpfs: ['/tmp', '/opt/bitnami/zookeeper/conf', '/opt/bitnami/zookeeper/logs'].map(
        (path) => `${path}:gid=1001,mode=775`,
      ),
      capDrop: ['ALL'],
      env: {
        ZOO_SERVER_ID: '1',
        ZOO_PORT_NUMBER: '2181',
        ZOO_4LW_COMMANDS_WHITELIST: 'srvr, mntr, ruok',
        ZOO_ENABLE_AUTH: 'no',
        ALLOW_ANONYMOUS_LOGIN: 'yes',
        ZOO_HEAP_SIZE: '96',
        ZK_JVM_FLAGS: smallServer.ZK_JVM_FLAGS,
      },
    },
    mount: { paths: ['/bitnami/zookeeper'], owner: '0:1001', mode: '2775' },
    dataDir: '/bitnami/zookeeper/data',
    uid: '1001',
    probes: [['/bin/bash', '-ec', 'ZOO_HC_TIMEOUT=3 /opt/bitnami/scripts/zookeeper/healthcheck.sh']],
  },
  {
    name: "Confluent's image",
    options: {
      entrypoint: '/etc/confluent/docker/run',
      env: {
        ZOOKEEPER_CLIENT_PORT: '2190',
        KAFKA_HEAP_OPTS: '-Xms96M -Xmx96M',
        KAFKA_OPTS: '-XX:+UseSerialGC',
      },
    },
    mount: {
      paths: ['/var/lib/zookeeper/data', '/var/lib/zookeeper/log'],
      owner: '1000:1000',
      mode: '755',
    },
    dataDir: '/var/lib/zookeeper/data',
    uid: '1000',
    probes: [['sh', '-c', 'echo srvr | nc -w 2 127.0.0.1 2190 | grep Mode']],
  },
];

describe.each(deployments)('$name', ({ options, mount, dataDir, uid, probes }) => {
  it('starts when only the image is changed, and keeps its data in the original directory', async () => {
    await using stack = new AsyncDisposableStack();
    const volumes: string[] = [];
    for (const path of mount.paths) {
      const { name } = stack.use(await createVolume());
      const prepare = `chown ${mount.owner} /volume && chmod ${mount.mode} /volume`;
      await runContainer({ image, command: ['sh', '-c', prepare], volumes: [`${name}:/volume:nocopy`] });
      volumes.push(`${name}:${path}:nocopy`);
    }
    for (const isFirstRun of [true, false]) {
      await using server = await startContainer({ image, ...options, volumes });
      await server.untilSucceeds(['zk-ok', '--session', '--write']);
      for (const probe of [['zk-ok'], ['zk-ok', '--ready'], ...probes]) await server.untilSucceeds(probe);
      const { stdout } = await server.exec(['cat', '/proc/1/status']);
      expect(statusField(stdout, 'Uid')).toBe(Array(4).fill(uid).join('\t'));
      expect((await server.exec(['ls', dataDir])).stdout.split('\n')).toEqual(
        expect.arrayContaining(['myid', 'version-2']),
      );
      const port = options.env?.ZOOKEEPER_CLIENT_PORT ?? '2181';
      const args = isFirstRun ? ['create', '/moved', 'yes'] : ['get', '/moved'];
      const { stdout: output } = await server.exec(['zkCli.sh', '-server', `127.0.0.1:${port}`, ...args]);
      if (!isFirstRun) expect(output).toContain('yes');
    }
  });
});

describe('a custom script that writes zoo.cfg', () => {
  const script = [
    'chown -R zookeeper "$ZOO_CONF_DIR"',
    'printf "%s\\n" dataDir=$ZOO_DATA_DIR clientPort=2181 tickTime=$ZOO_TICK_TIME initLimit=$ZOO_INIT_LIMIT syncLimit=$ZOO_SYNC_LIMIT >$ZOO_CONF_DIR/zoo.cfg',
  ].join('\n');

  it('is reported as unprotected until it ends with the printed fix', async () => {
    await using volume = await createVolume();
    const start = async (lastLine: string) => {
      await using server = await startContainer({
        image,
        user: '1000',
        entrypoint: 'sh',
        command: ['-euc', `${script}\n${lastLine}`],
        volumes: [`${volume.name}:/data`],
      });
      await server.untilReady();
      const { status, stderr } = await server.exec(['zk-ok', '--all', '--strict', '--wait', '60']);
      expect(status).toBe(0);
      return [await server.logs(), stderr].map(
        (text) => /server-unprotected.*\n {2}fix: .*: (.*)/.exec(text)?.[1],
      );
    };
    const fix = 'exec zk-entrypoint';
    expect(await start('zkServer.sh start-foreground')).toEqual([fix, fix]);
    expect(await start(fix)).toEqual([undefined, undefined]);
  });
});

it('has one match for the pattern with which scripts find the release', async () => {
  const command = ['sh', '-c', 'ls "$(echo /apache-zookeeper-*)/bin/zkCli.sh"'];
  expect(await runContainer({ image, command })).toMatchObject({
    stdout: '/apache-zookeeper-bin/bin/zkCli.sh',
  });
});

it.each([
  ['1', {}],
  ['0', { ZOO_AUTOPURGE_PURGEINTERVAL: '0', ZOO_INIT_LIMIT: '10', ZOO_SYNC_LIMIT: '5' }],
])('sets the purge interval to %s with %j', async (hours, env) => {
  const { stdout } = await runContainer({ image, command: ['zk-gen-config', '--print'], env });
  expect(stdout.split('\n')).toContain(`autopurge.purgeInterval=${hours}`);
});

it("has a volume for Bitnami's directory, whether or not the user mounts one", async () => {
  await using volume = await createVolume();
  for (const volumes of [[], [`${volume.name}:/bitnami`]]) {
    const { status, stderr } = await runContainer({
      image,
      command: ['zk-gen-config', '--print'],
      env: { ALLOW_ANONYMOUS_LOGIN: 'yes' },
      volumes,
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: expect.not.stringContaining('warning[') });
  }
});

const confPaths = ['/conf', '/opt/zookeeper/conf', '/opt/bitnami/zookeeper/conf'];

it.each(confPaths)('shows a mount at %s in every configuration directory', async (path) => {
  const command = ['stat', '--file-system', '--format=%T', ...confPaths];
  expect((await runContainer({ image, command, tmpfs: [path] })).stdout).toBe('tmpfs\ntmpfs\ntmpfs');
});

describe("a user's script at another image's path", () => {
  it('cannot reach a command through a link', async () => {
    const command = ['find', '/', '-xdev', '-lname', '*zk-bootstrap/bin*'];
    expect(await runContainer({ image, command })).toMatchObject({ status: 0, stdout: '' });
  });

  it.each(['/entrypoint.sh', '/opt/zookeeper/bin/start-zookeeper'])(
    'runs once at %s, and hands PID 1 over',
    async (path) => {
      using directory = temporaryDirectory();
      const wrapper = `#!/bin/sh\n[ "$SEEN" ] && exec echo looped\nSEEN=1 exec /docker-entrypoint.sh /run.sh sh -c 'echo PID $$'\n`;
      writeFileSync(`${directory.path}/wrapper`, wrapper, { mode: 0o755 });
      const volumes = [`${directory.path}/wrapper:${path}:ro`];
      expect(await runContainer({ image, entrypoint: path, volumes })).toMatchObject({
        stdout: 'PID 1',
        stderr: '',
      });
    },
  );
});
