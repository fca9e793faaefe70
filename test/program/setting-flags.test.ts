// Tests that every command uses a flag, warns that it does not, or rejects it.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { completionFlag } from '../../src/settings/cli/command.ts';
import { forwardingEnvironment } from '../../src/settings/cli/used-settings.ts';
import { flagName } from '../../src/settings/definition.ts';
import { settingEntries } from '../../src/settings/table.ts';
import { settingsOf, writeData } from '../support/data-files/data-directories.ts';
import { closedPort } from '../support/fakes/fake-server.ts';
import { printedIds, type RunResult, run, temporaryDirectory } from '../support/process/run.ts';

const allFlags = settingEntries.flatMap(([, setting]) => (setting.isSecret ? [] : flagName(setting)));
const volume = 'data-dir data-log-dir conf-dir dialect extra-config log-format';
const peers = `${volume} replicas server-list observers groups weights ensemble-state join-servers membership my-id host-name
  domain pod-index ordinal-start id-offset client-port client-port-address secure-client-port server-port election-port
  jvm-flags tls-dir client-tls tls-client-auth quorum-tls-dir quorum-tls quorum-tls-names user home zookeeper-version`;

/** The volume of server 1. No server is running. */
async function createServer() {
  const directory = temporaryDirectory();
  const dirs = { dataDir: join(directory.path, 'data'), dataLogDir: join(directory.path, 'log') };
  writeData(dirs);
  const environment = {
    ...settingsOf(dirs),
    ZK_CONF_DIR: join(directory.path, 'conf'),
    ZK_CLIENT_PORT: String(await closedPort()),
  };
  const runLine = (line: string, variables = {}): Promise<RunResult> => {
    const [name = '', ...args] = line.split(' ');
    return run(name, args, { ...environment, ...variables });
  };
  return { ...directory, ...dirs, run: runLine };
}

it.concurrent.for<readonly [string, string]>([
  ['zk-entrypoint', allFlags.join(' ')],
  ['zk-gen-config', allFlags.join(' ')],
  ['zk-restore', `${peers} max-buffer`],
  ['zk-backup', `${peers} max-buffer`],
  ['zk-backup du', `${volume} max-buffer jvm-flags`],
  ['zk-backup log', volume],
  ['zk-backup deletes', `${volume} client-port super-user`],
  ['zk-backup undelete', `${volume} client-port super-user`],
  ...['status', 'join', 'record'].map((name) => [`zk-member ${name}`, `${peers} served-record`] as const),
  ...['leave', 'settle', 'cut-over', 'convert', 'forget', 'recover', 'resync'].map(
    (name) => [`zk-member ${name}`, peers] as const,
  ),
])('%s offers the settings that it reads, and warns of all others', async ([command, names]) => {
  using server = await createServer();
  const used = allFlags.filter((flag) => names.split(/\s+/).includes(flag));
  const listFlags = (text: string, prefix: string): readonly string[] =>
    allFlags.filter((flag) => new RegExp(`${prefix}--${flag}(?![\\w-])`, 'm').test(text));

  const { stdout: help } = await server.run(`${command} --help-all`);
  expect(listFlags(help, '^ {2}')).toEqual(used);
  expect(help).not.toMatch(/.{81}/);
  expect(listFlags((await server.run(`${command} ${completionFlag} zk --`)).stdout, '^')).toEqual(used);
  // A blank flag changes nothing, so each command stops at the incomplete settings or only reads the volume.
  const values: Readonly<Record<string, string>> = {
    'data-dir': server.dataDir,
    'data-log-dir': server.dataLogDir,
  };
  const { stderr } = await server.run(
    [command, ...allFlags.map((flag) => `--${flag}=${values[flag] ?? ''}`)].join(' '),
  );
  expect(listFlags(stderr, 'warning\\[setting-ignored\\]: ')).toEqual(
    allFlags.filter((flag) => !used.includes(flag)),
  );
});

it('says nothing about variables, or about the flags that the entrypoint forwards', async () => {
  using server = await createServer();
  expect((await server.run('zk-backup log', { ZK_TICK_TIME: '500' })).stderr).toBe('');
  const { stderr } = await server.run(
    'zk-restore --cancel --tick-time=500 --data-dir=',
    forwardingEnvironment,
  );
  expect(printedIds(stderr)).toEqual([]);
});

it('never silently restores past the time in a setting', async () => {
  using server = await createServer();
  const file = join(server.path, 'backup.tar');
  await server.run(`zk-backup --output=${file}`);
  const restore = `zk-restore --data-dir=${server.path}/new --data-log-dir=${server.path}/new ${file}`;
  const time = '2026-01-01T00:00:00Z';
  expect(await server.run(`${restore} --restore-to-time=${time}`)).toMatchObject({
    status: 64,
    stderr: expect.stringContaining(`use --to-time=${time}`),
  });
  expect((await server.run(`${restore} --restore-time=${time}`)).stderr).not.toContain('--restore-to-time');
  const { status, stderr } = await server.run(restore, { ZK_RESTORE_TO_TIME: time });
  expect([status, ...printedIds(stderr)]).toEqual([0, 'setting-ignored']);
});

const byName = { ZK_MY_ID: '1', ZK_SERVERS: 'a.invalid:2888:3888 b.invalid:2888:3888' };
const byAddress = { ZK_MY_ID: '1', ZK_SERVERS: '127.0.0.1:2888:3888 127.0.0.1:2889:3889' };

it.concurrent.for([
  ['zk-member leave --host-name b', byName, true],
  ['zk-member leave --host-name zk-2', byAddress, true],
  ['zk-restore --cancel --host-name zk-2', { ZK_REPLICAS: '3' }, true],
  ['zk-backup log --host-name b.invalid', byName, true],
  ['zk-member leave --host-name a', byName, false],
  ['zk-member leave --host-name zk-0', byAddress, false],
  ['zk-member leave --host-name zk-1 --my-id 1', byAddress, false],
] as const)('checks that "%s" names the local server', async ([line, variables, isRejected]) => {
  using server = await createServer();
  expect(printedIds((await server.run(line, variables)).stderr).includes('flag-not-applicable')).toBe(
    isRejected,
  );
});

it.concurrent.for([
  ['zk-local --version 3.9 -- true', 64, 'use --zookeeper=3.9'],
  ['zk-gen-config --version=3.9', 64, 'use --zookeeper-version=3.9'],
  ['zk-ok -h zk-1', 64, 'use --host=zk-1'],
  ['zk-backup du --data-dir=/proc/none /proc/none.tar', 74, '--data-dir is ignored'],
  ['zk-backup --keep=3', 64, 'add --output'],
  ['zk-member -h status', 0, 'Usage:'],
] as const)('answers "%s" with exit code %i', async ([line, exitCode, text]) => {
  using server = await createServer();
  const { status, stdout, stderr } = await server.run(line);
  expect([status, stdout + stderr]).toEqual([exitCode, expect.stringContaining(text)]);
});
