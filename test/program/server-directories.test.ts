// Tests how zk-backup and zk-restore find the directories of a server that received them as flags.
import { existsSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { historyPath } from '../../src/volume/paths.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { freePorts } from '../support/process/free-port.ts';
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
  return {
    path,
    backup,
    startup,
    exec,
    dirsOf,
    flagsOf,
    start: (...flags: string[]) => startup.start([...flagsOf('live'), ...flags], environment),
    async hold(): Promise<void> {
      writeData(dirsOf('live'));
      writeFileSync(historyPath(`${path}/live`), 'corrupt');
      startup.start(flagsOf('live'), environment);
      await startup.untilPrinted('startup is on hold');
    },
    /** Uses a dry run, so that a failure cannot write to the default directories. */
    async expectTarget(volume: string): Promise<void> {
      const { stderr } = await exec('zk-restore', ['--dry-run', backup]);
      expect(stderr).toContain(`${path}/${volume} has data up to zxid 0x200000009`);
      expect(printedIds(stderr)).not.toContain('unused-data-directory');
    },
  };
}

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
