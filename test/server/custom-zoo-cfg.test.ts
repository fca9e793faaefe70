// Verifies that the toolkit reads a user-supplied zoo.cfg as ZooKeeper does, and still protects the server's data.
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { buildPlan } from '../../src/server/validate.ts';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { create, read } from '../support/client/clients.ts';
import { buildCustomConfigServer } from '../support/fixtures/dialects.ts';
import { freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { commandLine, requirePid } from '../support/process/processes.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { startServers } from '../support/server/jvm-server.ts';
import { type OneShotServer, startServer } from '../support/server/one-shot-server.ts';
import { Pods } from '../support/server/pods.ts';
import { type ParsedConfig, startRealParser } from '../support/server/real-parser.ts';
import { current, releases } from '../support/server/zookeeper-jars.ts';

const members = [1, 2, 3].map((id) => `server.${id}=zoo${id}:2888:3888`);

/** Typical handwritten files. DATA stands for the data directory. */
const files: Readonly<Record<string, string>> = {
  'standalone server': 'tickTime=2000\ndataDir=DATA\nclientPort=2181\n',
  'Windows line endings and spaces': 'tickTime = 2000 \r\ndataDir: DATA\r\n\r\n  clientPort 2190\r\n',
  'comments, a continuation line and an escape':
    '# members\n! old\ndataDir=DA\\\n   TA\nclientPort=21\\u0038\\u0031\nmaxClientCnxns\\=0\\\n=7\n',
  'duplicate keys': 'dataDir=/nowhere\ndataDir=DATA\nclientPort=1\nclientPort=2182\ntickTime=1000\n',
  'no tickTime': 'dataDir=DATA\nclientPort=2181\nautopurge.purgeInterval=24\n',
  'three servers': ['dataDir=DATA', 'clientPort=2181', 'initLimit=5', 'syncLimit=2', ...members].join('\n'),
  'client ports in member lines': [
    'dataDir=DATA',
    'initLimit=5',
    'syncLimit=2',
    ...members.map((line) => `${line}:participant;0.0.0.0:2191`),
  ].join('\n'),
  'an observer, groups and session timeouts': [
    'dataDir=DATA\ndataLogDir=DATA/log\nclientPort=2181\ninitLimit=5\nsyncLimit=2',
    'minSessionTimeout=5000\nmaxSessionTimeout=90000\nquorumListenOnAllIPs=true',
    ...members,
    'server.4=zoo4:2888:3888:observer\ngroup.1=1:2:3\nweight.1=2',
  ].join('\n'),
};

/** Returns the values that the toolkit reads from a file, under the field names that ZooKeeper's parser uses. */
function parseWithToolkit(text: string, dataDir: string, version: string) {
  const volume = { path: dataDir, myId: '2' };
  const { settings, ...otherInputs } = buildCustomConfigServer({}, text, { version, volume });
  const { plan, problems } = buildPlan({ ...otherInputs, settings });
  if (!plan) throw new Error(`refused: ${JSON.stringify(problems)}`);
  const { values } = settings;
  const { tickTime, minSessionTimeout, maxSessionTimeout, maxClientCnxns, purgeInterval } = values;
  return {
    clientPort: values.clientPort,
    ...{ tickTime, minSessionTimeout, maxSessionTimeout, maxClientCnxns, purgeInterval },
    dataDir: values.dataDir,
    dataLogDir: values.dataLogDir,
    members: plan.ensemble.members.length < 2 ? [] : plan.ensemble.members.map(pickMemberFields),
  };
}

const pickMemberFields = ({ id, host, serverPort, electionPort, role }: ParsedConfig['members'][number]) => ({
  id,
  host,
  serverPort,
  electionPort,
  role,
});

it.each(['3.4.14', '3.5.10', current] as const)(
  'reads the same values from each file as ZooKeeper %s',
  async (release) => {
    using directory = temporaryDirectory();
    await using parser = await startRealParser(release);
    const dataDir = join(directory.path, 'data');
    mkdirSync(join(dataDir, 'log'), { recursive: true });
    writeFileSync(join(dataDir, 'myid'), '2\n');
    const names = Object.keys(files).filter((name) => release !== '3.4.14' || !name.includes('member lines'));
    // Also replace the DATA that a continuation line splits in two.
    const texts = names.map((name) => (files[name] ?? '').replaceAll(/DA(?:\\\n {3})?TA/g, dataDir));
    const paths = texts.map((text, index) => {
      const path = join(directory.path, `${index}.cfg`);
      writeFileSync(path, text);
      return path;
    });
    const answers = await parser.parse(paths);
    for (const [index, text] of texts.entries()) {
      const answer = answers[index] as ParsedConfig;
      expect(answer, names[index]).toMatchObject({ accepted: true });
      const { clientPort, dataLogDir, ...others } = parseWithToolkit(text, dataDir, release);
      // Before 3.5, the server rather than the parser derives the default session timeouts from tickTime.
      const { minSessionTimeout, maxSessionTimeout } = others;
      if (answer.minSessionTimeout === -1) Object.assign(answer, { minSessionTimeout });
      if (answer.maxSessionTimeout === -1) Object.assign(answer, { maxSessionTimeout });
      const byId = [...answer.members].map(pickMemberFields).sort((a, b) => a.id - b.id);
      expect({ ...answer, members: byId }, names[index]).toMatchObject(others);
      expect(answer.clientPort, names[index]).toBe(clientPort);
      expect(answer.dataLogDir || dataDir, names[index]).toBe(dataLogDir);
    }
  },
);

it('keeps an empty server from voting with zookeeper.db.autocreate=false only on ZooKeeper 3.6 and later', async () => {
  const epochs = await Promise.all(
    releases
      .filter((release) => release !== '3.4.14')
      .map(async (release) => {
        const peers = Object.fromEntries(
          (await freePorts(2)).map(({ server, election }, index) => [
            `server.${index + 1}`,
            `127.0.0.1:${server}:${election}`,
          ]),
        );
        const jvmFlags = ['-Dzookeeper.db.autocreate=false'];
        await using started = await startServers(release, [peers], { jvmFlags });
        const epoch = join(started.directory, '1/version-2/currentEpoch');
        await until(`ZooKeeper ${release} to write ${epoch}`, async () => existsSync(epoch));
        return [release, readFileSync(epoch, 'utf8').trim()];
      }),
  );
  // A server with epoch -1 does not vote.
  expect(epochs).toEqual(
    epochs.map(([release]) => [release, isAtLeast(release ?? '', '3.6.0') ? '-1' : '0']),
  );
});

/** Starts a server whose members, ports and data directories come only from the zoo.cfg in `conf`. */
async function startWith(
  conf: string,
  overrides: Readonly<Record<string, string>> = {},
): Promise<OneShotServer> {
  const identity = { ZK_REPLICAS: undefined, ZK_HOST_NAME: undefined, ZK_ENSEMBLE_STATE: undefined };
  const locations = { ZK_CLIENT_PORT_ADDRESS: undefined, ZK_DATA_DIR: undefined, ZK_DATA_LOG_DIR: undefined };
  return startServer({
    ...identity,
    ...locations,
    ZK_CLIENT_PORT: undefined,
    ZK_CONF_DIR: conf,
    ...overrides,
  });
}

it('serves complete transaction logs that have no snapshot, as ZooKeeper 3.4 leaves them', async () => {
  await using old = await Pods.create(1, {}, '3.4.14');
  old.pod(1).startWithoutToolkit([]);
  await old.pod(1).untilServing();
  await create(old.pod(1).address, '/kept', 'value');
  await old.pod(1).stop();
  expect(readdirSync(join(old.pod(1).dataDir, 'version-2'))).toEqual([]);

  await using pods = await Pods.create(1, { ZK_SERVERS: undefined }, current);
  const pod = pods.pod(1);
  pod.replaceVolumeWith(old.pod(1).directory);
  const lines = [
    ...[`dataDir=${pod.dataDir}`, `dataLogDir=${pod.dataLogDir}`, 'admin.enableServer=false'],
    ...[`clientPort=${pod.ports.client}`, 'clientPortAddress=127.0.0.1\n'],
  ];
  mkdirSync(join(pod.directory, 'conf'));
  writeFileSync(join(pod.directory, 'conf/zoo.cfg'), lines.join('\n'));
  // The flag would hide a later loss of the snapshots, so only the first startup has it.
  for (const isFirstStartup of [true, false]) {
    pod.start();
    await pod.untilServing();
    expect(await read(pod.address, '/kept')).toBe('value');
    expect(commandLine(pod.pid).includes('-Dzookeeper.snapshot.trust.empty=true')).toBe(isFirstStartup);
    await pod.stop();
  }
});

describe('three servers with user-supplied zoo.cfg files', () => {
  const stack = new AsyncDisposableStack();
  afterAll(() => stack.disposeAsync());

  it('bootstrap an ensemble, and resync a lost volume', async () => {
    const directory = temporaryDirectory();
    stack.defer(() => directory[Symbol.dispose]());
    chmodSync(directory.path, 0o755);
    const ports = await freePorts(3);
    const lines = ports.map(
      ({ client, server, election }, index) =>
        `server.${index + 1}=127.0.0.1:${server}:${election};${client}`,
    );
    const conf = (id: number) => join(directory.path, `conf${id}`);
    const data = (id: number) => join(directory.path, `data${id}`);
    for (const id of [1, 2, 3]) {
      mkdirSync(conf(id));
      const text = [`dataDir=${data(id)}`, 'tickTime=500', 'initLimit=20', 'syncLimit=10', ...lines];
      writeFileSync(join(conf(id), 'zoo.cfg'), `${text.join('\r\n')}\r\nadmin.enableServer=false\r\n`);
    }
    const start = async (id: number) => stack.use(await startWith(conf(id), { ZK_MY_ID: String(id) }));
    const isReady = async (id: number) =>
      (await run('zk-ok', ['--ready'], { ZK_CONF_DIR: conf(id) })).status === 0;
    const servers = await Promise.all([1, 2, 3].map(start));
    for (const id of [1, 2, 3]) await until(`server ${id} to serve`, () => isReady(id), 90_000);

    // The toolkit adds its JVM flags without writing to the configuration directory.
    const args = commandLine(requirePid(servers[0]?.pid));
    expect(args).toEqual(expect.arrayContaining(['-Dzookeeper.db.autocreate=false', '-Xmx64m']));
    for (const id of [1, 2, 3]) expect(readdirSync(conf(id))).toEqual(['zoo.cfg']);
    const all = await run('zk-ok', ['--all', '--strict', '--wait', '50'], { ZK_CONF_DIR: conf(1) });
    expect(all.status, all.stdout).toBe(0);

    await servers[2]?.[Symbol.asyncDispose]();
    rmSync(data(3), { recursive: true });
    await start(3);
    await until('server 3 to serve again', () => isReady(3), 90_000);
    expect(JSON.parse(readFileSync(join(data(3), 'zk-bootstrap.json'), 'utf8'))).toMatchObject({
      origin: 'joined',
    });
  });
});
