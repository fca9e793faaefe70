// Runs the built zk-gen-config with other images' variables, user-supplied zoo.cfg files and volumes on disk.
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withChecksum } from '../../src/config/conf-files.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome } from '../support/server/one-shot-server.ts';

/** Creates a data directory with a snapshot and a transaction log, optionally in separate directories. */
function createVolume(
  directory: string,
  { myId, snapshots = directory, logs = directory }: { myId?: string; snapshots?: string; logs?: string },
) {
  for (const path of [directory, snapshots, logs]) mkdirSync(`${path}/version-2`, { recursive: true });
  writeFileSync(`${snapshots}/version-2/snapshot.0`, '');
  writeFileSync(`${logs}/version-2/log.1`, '');
  if (myId !== undefined) writeFileSync(`${directory}/myid`, myId);
}

const threeMembers = 'server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181';

/** Returns the official image's variables, with all directories under `path`. */
const officialVariables = (path: string, overrides: Readonly<Record<string, string>> = {}) => ({
  ZOO_SERVERS: threeMembers,
  ZOO_CONF_DIR: `${path}/conf`,
  ZOO_DATA_DIR: `${path}/data`,
  ZOO_LOG_DIR: `${path}/logs`,
  ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
  ...overrides,
});

describe('a volume from another image', () => {
  it('takes the ID from myid and keeps the transaction logs with the snapshots', async () => {
    using directory = temporaryDirectory();
    createVolume(`${directory.path}/data`, { myId: '3' });
    const { status, stderr } = await run('zk-gen-config', [], officialVariables(directory.path));
    expect({ status, stderr }).toMatchObject({ status: 0 });
    const zooCfg = readFileSync(`${directory.path}/conf/zoo.cfg`, 'utf8');
    expect(zooCfg).toContain(`dataDir=${directory.path}/data\ndataLogDir=${directory.path}/data\n`);
    expect(readFileSync(`${directory.path}/data/myid`, 'utf8')).toBe('3');
    expect(printedIds(stderr)).toContain('dialect-differs');
  });

  it('rejects a myid that differs from the variable', async () => {
    using directory = temporaryDirectory();
    createVolume(`${directory.path}/data`, { myId: '3\n' });
    const { status, stderr } = await run(
      'zk-gen-config',
      [],
      officialVariables(directory.path, { ZOO_MY_ID: '2' }),
    );
    expect(status).toBe(78);
    expect(printedIds(stderr)).toContain('id-differs-from-volume');
    expect(stderr).toContain(`${directory.path}/data/myid is 3`);
  });

  // Columns: title, files in the data and log directories, exit code, problem, resulting myid.
  it.each([
    ['rewrites myid on a volume without data', [], 0, 'myid-rewritten', '2\n'],
    ['keeps myid next to a snapshot', ['data/version-2/snapshot.0'], 78, 'id-differs-from-volume', '1\n'],
    ['keeps myid next to a log', ['data/version-2/log.1'], 78, 'id-differs-from-volume', '1\n'],
    ['keeps myid with a separate log', ['log/version-2/log.1'], 78, 'id-differs-from-volume', '1\n'],
  ])("%s if Confluent's variable differs", async (_title, files, expectedStatus, id, myId) => {
    using directory = temporaryDirectory();
    const { path } = directory;
    for (const name of ['data', 'log']) mkdirSync(`${path}/${name}/version-2`, { recursive: true });
    for (const file of files) writeFileSync(`${path}/${file}`, '');
    writeFileSync(`${path}/data/myid`, '1\n');
    const { status, stderr } = await run('zk-gen-config', [], {
      ZOOKEEPER_CLIENT_PORT: '2181',
      ZOOKEEPER_SERVER_ID: '2',
      ZOOKEEPER_SERVERS: 'zoo1:2888:3888;zoo2:2888:3888;zoo3:2888:3888',
      ZK_CONF_DIR: `${path}/conf`,
      ZK_DATA_DIR: `${path}/data`,
      ZK_DATA_LOG_DIR: `${path}/log`,
      ZK_LOG_DIR: `${path}/logs`,
      ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
    });
    expect(status, stderr).toBe(expectedStatus);
    expect(printedIds(stderr)).toContain(id);
    expect(stderr).not.toContain('delete the file');
    expect(readFileSync(`${path}/data/myid`, 'utf8')).toBe(myId);
  });

  it('does not offer to delete myid if it cannot list the data', async () => {
    using directory = temporaryDirectory();
    const { path } = directory;
    mkdirSync(`${path}/data`);
    writeFileSync(`${path}/data/myid`, '1\n');
    // Unlike a permission, a link to itself also stops root.
    symlinkSync('version-2', `${path}/data/version-2`);
    const { stderr } = await run('zk-gen-config', [], officialVariables(path, { ZOO_MY_ID: '2' }));
    expect(printedIds(stderr)).toContain('id-differs-from-volume');
    expect(stderr).not.toContain('delete the file');
  });

  it('rejects a volume that is mounted one level too high, naming both paths', async () => {
    using directory = temporaryDirectory();
    createVolume(`${directory.path}/data/data`, { myId: '1\n' });
    const { status, stderr } = await run(
      'zk-gen-config',
      [],
      officialVariables(directory.path, { ZOO_MY_ID: '1' }),
    );
    expect(status).toBe(78);
    expect(printedIds(stderr)).toEqual(['data-in-other-folder']);
    expect(stderr).toContain(`${directory.path}/data/data contains`);
  });

  it('keeps a separate transaction log directory', async () => {
    using directory = temporaryDirectory();
    const [data, logs] = [`${directory.path}/data`, `${directory.path}/datalog`];
    createVolume(data, { myId: '1\n', snapshots: data, logs });
    const environment = officialVariables(directory.path, { ZOO_DATA_LOG_DIR: logs });
    expect(await run('zk-gen-config', [], environment)).toMatchObject({ status: 0 });
    expect(readFileSync(`${directory.path}/conf/zoo.cfg`, 'utf8')).toContain(`dataLogDir=${logs}\n`);
  });
});

describe('a user-supplied zoo.cfg', () => {
  function writeZooCfg(path: string, lines: readonly string[]) {
    mkdirSync(`${path}/conf`);
    writeFileSync(`${path}/conf/zoo.cfg`, lines.map((line) => `${line}\r\n`).join(''));
    return {
      ZK_CONF_DIR: `${path}/conf`,
      ZK_LOG_DIR: `${path}/logs`,
      ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
    };
  }

  it('validates the file and leaves its directory unchanged', async () => {
    using directory = temporaryDirectory();
    createVolume(`${directory.path}/data`, { myId: '2\n' });
    const members = [1, 2].map((id) => `server.${id}=zoo${id}:2888:3888;2181`);
    const lines = [`dataDir=${directory.path}/data`, 'initLimit=5', 'syncLimit=2', ...members];
    const environment = writeZooCfg(directory.path, lines);
    const printed = await run('zk-gen-config', ['--print'], environment);
    expect(printed.stdout).toContain(`### used as it is\n\n==> ${directory.path}/conf/zoo.cfg <==`);
    expect(printed.stdout).toMatch(/^SERVER_JVMFLAGS=.*-Dzookeeper\.db\.autocreate=false/m);
    const explained = await run('zk-gen-config', ['--explain'], environment);
    expect(explained.stdout).toMatch(/^ZK_MY_ID +2 +\S+\/data\/myid /m);
    expect(explained.stdout).toMatch(/^ZK_INIT_LIMIT +5 +initLimit in \S+\/conf\/zoo\.cfg /m);
    const { status, stderr } = await run('zk-gen-config', [], environment);
    expect({ status, stderr }).toMatchObject({ status: 0 });
    expect(printedIds(stderr)).toEqual(expect.arrayContaining(['zoo-cfg-adopted', 'flags-not-given']));
    expect(readdirSync(`${directory.path}/conf`)).toEqual(['zoo.cfg']);
    expect(await run('zk-gen-config', ['--check'], environment)).toMatchObject({ status: 0 });
  });

  it('rejects a dataDir that misses the existing data, naming both paths', async () => {
    using directory = temporaryDirectory();
    createVolume(`${directory.path}/data/data`, { myId: '1\n' });
    const environment = writeZooCfg(directory.path, [`dataDir=${directory.path}/data`, 'clientPort=2181']);
    const { status, stderr } = await run('zk-gen-config', [], environment);
    expect(status).toBe(78);
    expect(printedIds(stderr)).toContain('data-in-other-folder');
    expect(stderr).toMatch(/\/data\/data contains ZooKeeper data, but \S+\/data \(dataDir in \S+zoo\.cfg/);
  });

  it('refuses to overwrite the file if the settings specify the members', async () => {
    using directory = temporaryDirectory();
    const environment = writeZooCfg(directory.path, [`dataDir=${directory.path}/data`, 'clientPort=2181']);
    const rejected = await run('zk-gen-config', [], { ...environment, ZK_REPLICAS: '1' });
    expect(rejected.status).toBe(78);
    expect(printedIds(rejected.stderr)).toContain('existing-zoo-cfg');
    // The header marks the file as generated, so it may be overwritten.
    writeFileSync(
      `${directory.path}/conf/zoo.cfg`,
      withChecksum('# Written by zk-gen-config at every start; changes are lost.\n'),
    );
    const variables = {
      ZK_REPLICAS: '1',
      ZK_HOST_NAME: 'zk-0',
      ZK_DATA_DIR: `${directory.path}/data`,
      ZK_DATA_LOG_DIR: `${directory.path}/data`,
    };
    expect(await run('zk-gen-config', [], { ...environment, ...variables })).toMatchObject({ status: 0 });
  });
});

it('prefers a Bitnami NAME_FILE to the variable', async () => {
  using directory = temporaryDirectory();
  writeFileSync(`${directory.path}/id`, '2\n');
  const { stdout } = await run('zk-gen-config', ['--explain'], {
    ZOO_SERVER_ID: '1',
    ZOO_SERVER_ID_FILE: `${directory.path}/id`,
    ZOO_SERVERS: 'zk1:2888:3888,zk2:2888:3888,zk3:2888:3888',
  });
  expect(stdout).toMatch(/^ZK_MY_ID +2 +ZOO_SERVER_ID_FILE \(Bitnami image\)/m);
});

describe('a zoo.cfg that is not user-supplied', () => {
  const settings = (path: string) => ({
    ZK_REPLICAS: '3',
    ZK_HOST_NAME: 'zk-0.zk.default.svc',
    ZK_EXTRA_CONFIG: 'reconfigEnabled=true',
    ...Object.fromEntries(
      ['CONF', 'DATA', 'DATA_LOG', 'LOG'].map((name) => [`ZK_${name}_DIR`, `${path}/${name}`]),
    ),
    ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
  });
  const sample = 'tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/tmp/zookeeper\nclientPort=2181\n';

  it.each<[string, (written: string) => string]>([
    [
      'that ZooKeeper rewrote without comments',
      (written) =>
        `${written.replace(/^(?:#|server).*\n/gm, '')}dynamicConfigFile=/conf/zoo.cfg.dynamic.100000000\n`,
    ],
    ['that a package installed as a sample', () => `# The number of milliseconds of each tick\n${sample}`],
  ])('regenerates a file %s', async (_title, change) => {
    using directory = temporaryDirectory();
    const file = `${directory.path}/CONF/zoo.cfg`;
    await run('zk-gen-config', [], settings(directory.path));
    const written = readFileSync(file, 'utf8');
    writeFileSync(file, change(written));
    const { status, stderr } = await run('zk-gen-config', [], settings(directory.path));
    expect({ status, stderr }).toMatchObject({ status: 0 });
    expect(readFileSync(file, 'utf8')).toBe(written);
  });
});

it('warns about a SASL provider that is not installed', async () => {
  using directory = temporaryDirectory();
  const { status, stderr } = await run('zk-gen-config', ['--print'], {
    ZK_HOME: createFakeHome(directory.path, ''),
    ZK_DATA_DIR: `${directory.path}/data`,
    ZK_DATA_LOG_DIR: `${directory.path}/data`,
    ZK_CONF_DIR: `${directory.path}/conf`,
    ZK_SASL_USERS: 'app:secret',
    ZOOKEEPER_AUTH_PROVIDER_SASL: 'com.example.Sasl',
  });
  expect(status, stderr).toBe(0);
  expect(printedIds(stderr)).toContain('sasl-provider-not-found');
});
