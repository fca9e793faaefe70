// Tests how zk-backup and zk-restore find the directories of a server that received them as flags.
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { historyPath, lockPath } from '../../src/volume/paths.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { freePorts } from '../support/process/free-port.ts';
import { holdLock } from '../support/process/lock.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';
import { type Environment, ServerProcess } from '../support/server/server-process.ts';

class Startup extends ServerProcess {
  start(flags: readonly string[], environment: Environment): void {
    this.spawn(launcherPath('zk-entrypoint'), flags, environment);
  }
}

/** A volume's name is its data directory, and NAME-log is its log directory. */
async function createContainer(size = 1) {
  const directory = temporaryDirectory();
  const { path } = directory;
  const ports = await freePorts(size);
  const environment = {
    ...serverEnvironment(path),
    ZK_HOME: createFakeHome(path, '#!/bin/sh\necho the fake server runs\nexec sleep 600\n'),
    ZK_REPLICAS: undefined,
    ZK_SERVERS: ports
      .map(({ client, server, election }) => `127.0.0.1:${server}:${election};${client}`)
      .join(' '),
    ZK_MY_ID: '1',
    ZK_CLIENT_PORT: String(ports[0]?.client),
    ZK_DATA_DIR: undefined,
    ZK_DATA_LOG_DIR: undefined,
    ZK_HOLD_ON_VOLUME_ERROR: 'true',
  };
  const startup = new Startup('the server', `${path}/server.log`);
  onTestFinished(async () => {
    await startup.kill();
    directory[Symbol.dispose]();
  });
  const dirsOf = (volume: string) => ({ dataDir: `${path}/${volume}`, dataLogDir: `${path}/${volume}-log` });
  const flagsOf = (volume: string) => [
    `--data-dir=${path}/${volume}`,
    `--data-log-dir=${path}/${volume}-log`,
  ];
  const backup = `${path}/backup`;
  writeData({ dataDir: backup, dataLogDir: backup });
  const exec = (name: string, args: readonly string[], variables = {}) =>
    run(name, args, { ...environment, ...variables });
  /** Uses a dry run, so that a failure cannot write to the default directories. */
  async function findTarget(variables = {}) {
    const { stderr } = await exec('zk-restore', ['--dry-run', backup], variables);
    const volume =
      new RegExp(`${path}/(\\w+) has data up to zxid 0x200000009`).exec(stderr)?.[1] ?? 'default';
    const warnings = stderr.matchAll(/unused-data-directory.*\n.*--data-dir=\S*\/(\w+) /g);
    return { volume, warnsOf: Array.from(warnings, ([, name]) => name) };
  }
  return {
    path,
    environment,
    findTarget,
    backup,
    startup,
    exec,
    dirsOf,
    flagsOf,
    start: (...flags: string[]) => startup.start([...flagsOf('live'), ...flags], environment),
    async hold(...flags: string[]): Promise<void> {
      writeData(dirsOf('live'));
      writeFileSync(historyPath(`${path}/live`), 'corrupt');
      startup.start(flags.length > 0 ? flags : flagsOf('live'), environment);
      await startup.untilPrinted('startup is on hold');
    },
    async expectTarget(volume: string): Promise<void> {
      expect(await findTarget()).toEqual({ volume, warnsOf: [] });
    },
  };
}

type Container = Awaited<ReturnType<typeof createContainer>>;

async function waitForPeers({ start, startup, dirsOf }: Container): Promise<void> {
  start('--membership=dynamic');
  await startup.untilPrinted('waiting-for-peers');
  writeData(dirsOf('live'));
}

async function startOnOldVolume(container: Container, mode: string): Promise<void> {
  const { hold, startup, flagsOf, dirsOf, environment } = container;
  await hold();
  await startup.stop();
  startup.start([...flagsOf('old'), `--membership=${mode}`], environment);
  await startup.untilPrinted('the fake server runs');
  writeData(dirsOf('old'));
}

/** Leaves other data at that path, by which `findTarget` can tell whether a command still selects it. */
async function detachOldVolume(container: Container, mode: string): Promise<void> {
  await startOnOldVolume(container, mode);
  await container.startup.stop();
  rmSync(`${container.path}/old`, { recursive: true });
  writeData(container.dirsOf('old'));
}

/** The ways in which a startup with the volume `live` can end. */
const endings = {
  'is on hold': ({ hold }: Container) => hold(),
  'waits for its peers': waitForPeers,
  'was stopped on hold': ({ hold, startup }: Container) => hold().then(() => startup.stop()),
  'was killed on hold': ({ hold, startup }: Container) => hold().then(() => startup.kill()),
  'was stopped while it waited': (server: Container) =>
    waitForPeers(server).then(() => server.startup.stop()),
  'was killed while it waited': (server: Container) => waitForPeers(server).then(() => server.startup.kill()),
  'was followed by a static startup': (server: Container) => startOnOldVolume(server, 'static'),
  'was followed by a dynamic startup': (server: Container) => startOnOldVolume(server, 'dynamic'),
  'was followed by a static run': (server: Container) =>
    startOnOldVolume(server, 'static').then(() => server.startup.stop()),
  'was followed by a dynamic run': (server: Container) =>
    startOnOldVolume(server, 'dynamic').then(() => server.startup.stop()),
  'was followed by a static run on a detached volume': (server: Container) =>
    detachOldVolume(server, 'static'),
  'was followed by a dynamic run on a detached volume': (server: Container) =>
    detachOldVolume(server, 'dynamic'),
};

// The generated zoo.cfg names the volume `old`. Each row has the chosen volume without that file, the chosen volume with it,
// and the volumes in the warnings with it.
describe.each<[keyof typeof endings, string, string, string[]]>([
  ['is on hold', 'live', 'live', []],
  ['waits for its peers', 'live', 'live', []],
  ['was stopped on hold', 'live', 'old', ['live']],
  ['was killed on hold', 'live', 'old', ['live']],
  ['was stopped while it waited', 'live', 'old', ['live']],
  ['was killed while it waited', 'live', 'old', ['live']],
  ['was followed by a static startup', 'old', 'old', []],
  ['was followed by a dynamic startup', 'old', 'old', []],
  ['was followed by a static run', 'old', 'old', []],
  ['was followed by a dynamic run', 'old', 'old', []],
  ['was followed by a static run on a detached volume', 'old', 'old', []],
  ['was followed by a dynamic run on a detached volume', 'default', 'default', []],
])('a startup that %s', (ending, withoutZooCfg, withZooCfg, warnsOf) => {
  const size = ending.includes('wait') ? 3 : 1;

  it(`selects ${withoutZooCfg} without a zoo.cfg, and the default in a new configuration directory`, async () => {
    const container = await createContainer(size);
    await endings[ending](container);
    await container.expectTarget(withoutZooCfg);
    const elsewhere = { ZK_CONF_DIR: `${container.path}/new-conf` };
    expect(await container.findTarget(elsewhere)).toEqual({ volume: 'default', warnsOf: [] });
  });

  it(`selects ${withZooCfg} with a zoo.cfg, and only that file in a new configuration directory`, async () => {
    const container = await createContainer(size);
    const { exec, flagsOf, dirsOf, findTarget, path } = container;
    const elsewhere = { ZK_CONF_DIR: `${path}/new-conf` };
    for (const variables of [{}, elsewhere])
      expect(await exec('zk-gen-config', flagsOf('old'), variables)).toMatchObject({ status: 0 });
    await endings[ending](container);
    writeData(dirsOf('old'));
    expect(await findTarget()).toEqual({ volume: withZooCfg, warnsOf });
    expect(await findTarget(elsewhere)).toEqual({ volume: 'old', warnsOf: [] });
  });
});

describe('a startup that has ended, and whose log directory differs from zoo.cfg', () => {
  async function createWithEndedStartup() {
    const container = await createContainer();
    const { exec, flagsOf, hold, startup, path } = container;
    await exec('zk-gen-config', flagsOf('live'));
    const savedFlags = [`--data-dir=${path}/live`, `--data-log-dir=${path}/other-log`];
    await hold(...savedFlags);
    await startup.stop();
    return { ...container, savedFlags };
  }
  const hasRestoredLogs = (directory: string) =>
    existsSync(`${directory}/version-2`) &&
    readdirSync(`${directory}/version-2`).some((name) => /^log\.\w{15}/.test(name));

  it.each(['only the restore', 'another process'])(
    "restores to zoo.cfg's directories if %s locks the data directory",
    async (holder) => {
      const { exec, backup, path, start, startup } = await createWithEndedStartup();
      {
        using _lock = holder === 'another process' ? await holdLock(lockPath(`${path}/live`)) : undefined;
        const { status, stderr } = await exec('zk-restore', ['--replace=0x2ffffffff', backup]);
        expect({ status, ids: printedIds(stderr) }).toEqual({ status: 0, ids: ['unused-data-directory'] });
      }
      start();
      await startup.untilPrinted('the fake server runs');
      expect(hasRestoredLogs(`${path}/live-log`)).toBe(true);
    },
  );

  it('is not running merely because its log directory is locked', async () => {
    const { path, findTarget } = await createWithEndedStartup();
    using _lock = await holdLock(`${path}/other-log`);
    expect(await findTarget()).toEqual({ volume: 'live', warnsOf: ['live'] });
  });

  it("restores to that startup's directories with the flags in the warning", async () => {
    const { exec, backup, environment, startup, savedFlags, path } = await createWithEndedStartup();
    const args = ['--replace=0x2ffffffff', backup];
    const fix = findFix((await exec('zk-restore', args)).stderr, 'unused-data-directory');
    const flags = extract(fix, /(--data-dir.*)/).split(' ');
    expect(flags).toEqual(savedFlags);
    const { stderr } = await exec('zk-restore', [...flags, backup]);
    const repeated = await exec('zk-restore', [...flags, extract(stderr, /(--replace=\w+)/), backup]);
    expect({ status: repeated.status, ids: printedIds(repeated.stderr) }).toEqual({ status: 0, ids: [] });
    startup.start(savedFlags, environment);
    await startup.untilPrinted('the fake server runs');
    expect(hasRestoredLogs(`${path}/other-log`)).toBe(true);
  });

  it("accepts variables that select that startup's directories, and warns of zoo.cfg's", async () => {
    const { exec, backup, path, flagsOf } = await createWithEndedStartup();
    const variables = { ZK_DATA_DIR: `${path}/live`, ZK_DATA_LOG_DIR: `${path}/other-log` };
    const { status, stderr } = await exec('zk-restore', ['--replace=0x2ffffffff', backup], variables);
    expect(status, stderr).toBe(0);
    expect(hasRestoredLogs(`${path}/other-log`)).toBe(true);
    expect(findFix(stderr, 'unused-data-directory')).toContain(flagsOf('live').join(' '));
  });
});

it('pairs the data directory of an ended startup with its log directory', async () => {
  const { exec, flagsOf, hold, startup, findTarget, path } = await createContainer();
  await exec('zk-gen-config', flagsOf('old'));
  await hold();
  await startup.stop();
  expect(await findTarget({ ZK_DATA_DIR: `${path}/live` })).toEqual({ volume: 'live', warnsOf: ['old'] });
});

it("takes the log directory from the zoo.cfg on a dynamic member's volume", async () => {
  const container = await createContainer();
  const { findTarget, path } = container;
  await endings['was followed by a dynamic run'](container);
  const backupPod = { ZK_CONF_DIR: `${path}/new-conf`, ZK_DATA_DIR: `${path}/old` };
  expect(await findTarget(backupPod)).toEqual({ volume: 'old', warnsOf: [] });
});

it('detects a running startup whose log directory is a symbolic link', async () => {
  const { exec, flagsOf, hold, expectTarget, path } = await createContainer();
  await exec('zk-gen-config', flagsOf('old'));
  mkdirSync(`${path}/disk`);
  symlinkSync(`${path}/disk`, `${path}/live-log`);
  await hold();
  await expectTarget('live');
});

it('ignores a second startup that failed alongside the running server', async () => {
  const { path, start, startup, environment, flagsOf, dirsOf, expectTarget } = await createContainer();
  start();
  await startup.untilPrinted('the fake server runs');
  writeData(dirsOf('live'));
  writeData(dirsOf('second'));
  writeFileSync(historyPath(`${path}/second`), 'corrupt');
  await using second = new Startup('the second startup', `${path}/second.log`);
  second.start(flagsOf('second'), environment);
  await second.untilPrinted('startup is on hold');
  await second.stop();
  await expectTarget('live');
});

it('saves no directories alongside a user-supplied zoo.cfg', async () => {
  const { path, dirsOf, environment, startup } = await createContainer();
  const { dataDir, dataLogDir } = dirsOf('live');
  mkdirSync(`${path}/conf`);
  writeFileSync(
    `${path}/conf/zoo.cfg`,
    `dataDir=${dataDir}\ndataLogDir=${dataLogDir}\nclientPort=${environment.ZK_CLIENT_PORT}\nclientPortAddress=127.0.0.1\n`,
  );
  writeData(dirsOf('live'));
  writeFileSync(historyPath(dataDir), 'corrupt');
  startup.start([], { ...environment, ZK_SERVERS: undefined, ZK_CLIENT_PORT_ADDRESS: undefined });
  await startup.untilPrinted('startup is on hold');
  expect(readdirSync(`${path}/conf`)).toEqual(['zoo.cfg']);
});

it.each(['zk-backup log', 'zk-restore --cancel', 'zk-member status'])(
  'rejects %s with the host name of another member',
  async (command) => {
    const { exec, flagsOf, dirsOf } = await createContainer();
    const variables = { ZK_SERVERS: 'zk-0.invalid:2888:3888 zk-1.invalid:2888:3888', ZK_MY_ID: undefined };
    const [name = '', ...args] = command.split(' ');
    expect(
      await exec('zk-gen-config', [...flagsOf('live'), '--host-name=zk-0.invalid'], variables),
    ).toMatchObject({ status: 0 });
    writeData(dirsOf('live'));
    const { status, stderr } = await exec(name, [...args, '--host-name=zk-1.invalid'], {
      ...variables,
      ZK_HOST_NAME: 'zk-0.invalid',
    });
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 64, ids: ['flag-not-applicable'] });
  },
);

it.each(['no', 'an outdated'])('restores onto a server that is on hold with %s zoo.cfg', async (zooCfg) => {
  const { exec, flagsOf, hold, expectTarget, backup, startup } = await createContainer();
  if (zooCfg !== 'no') expect(await exec('zk-gen-config', flagsOf('old'))).toMatchObject({ status: 0 });
  await hold();
  await expectTarget('live');
  expect(await exec('zk-restore', ['--replace=0x2ffffffff', backup])).toMatchObject({ status: 0 });
  await startup.untilPrinted('the fake server runs');
});

it.each(['static', 'dynamic'])('finds a %s member that is waiting for its peers', async (mode) => {
  const { start, startup, dirsOf, expectTarget } = await createContainer(3);
  start(`--membership=${mode}`);
  await startup.untilPrinted('waiting-for-peers');
  await startup.kill();
  writeData(dirsOf('live'));
  await expectTarget('live');
});

it.each(['generated', 'user-supplied'])(
  'prefers a later %s zoo.cfg to the directories of a hold',
  async (kind) => {
    const { path, exec, flagsOf, dirsOf, hold, expectTarget, startup } = await createContainer();
    await hold();
    await startup.kill();
    if (kind === 'generated')
      expect(await exec('zk-gen-config', flagsOf('new'))).toMatchObject({ status: 0 });
    else
      writeFileSync(
        `${path}/conf/zoo.cfg`,
        `dataDir=${path}/new\ndataLogDir=${path}/new-log\nclientPort=2181\n`,
      );
    writeData(dirsOf('new'));
    await expectTarget('new');
  },
);

it("lets flags select other directories than the server's, without a warning", async () => {
  const { path, exec, flagsOf, hold, backup } = await createContainer();
  await hold();
  const { status, stderr } = await exec('zk-restore', [...flagsOf('drill'), backup]);
  expect({ status, ids: printedIds(stderr) }).toEqual({ status: 0, ids: [] });
  expect(existsSync(historyPath(`${path}/drill`))).toBe(true);
});

it("warns if variables select other directories than the server's", async () => {
  const { path, exec, flagsOf, dirsOf, backup } = await createContainer();
  await exec('zk-gen-config', flagsOf('live'));
  writeData(dirsOf('live'));
  const variables = { ZK_DATA_DIR: `${path}/image`, ZK_DATA_LOG_DIR: `${path}/image-log` };
  for (const [name = '', ...args] of [
    ['zk-restore', '--if-empty', backup],
    ['zk-backup'],
    ['zk-backup', 'log'],
  ]) {
    const { status, stderr } = await exec(name, args, variables);
    expect(status, stderr).toBe(0);
    const flags = extract(findFix(stderr, 'unused-data-directory'), /(--data-dir.*)/).split(' ');
    expect(flags).toEqual(flagsOf('live'));
    expect(await exec(name, [...args, ...flags], variables)).toMatchObject({
      status: 0,
      stderr: expect.not.stringContaining('unused-data-directory'),
    });
  }
  expect(existsSync(historyPath(`${path}/image`))).toBe(true);
});

it("prints the server's directories if a variable selects only one other directory", async () => {
  const { path, exec, hold, backup, startup } = await createContainer();
  await hold();
  const variables = { ZK_DATA_DIR: `${path}/live`, ZK_DATA_LOG_DIR: `${path}/image-log` };
  const args = ['--replace=0x2ffffffff', backup];
  const { stderr } = await exec('zk-restore', args, variables);
  const flags = extract(findFix(stderr, 'flag-needs-flag'), /with directory flags: ([^;]*)/);
  expect(await exec('zk-restore', [...flags.split(' '), ...args], variables)).toMatchObject({ status: 0 });
  await startup.untilPrinted('the fake server runs');
});
