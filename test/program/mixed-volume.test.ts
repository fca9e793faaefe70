// Tests that no data tool combines one of the server's directories with another directory.
import { readdirSync, symlinkSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { lockPath } from '../../src/volume/paths.ts';
import { settingsOf, writeData } from '../support/data-files/data-directories.ts';
import { holdLock } from '../support/process/lock.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';

/** In a command line, `~` stands for the directory that holds `data`, `log` and `backup.tar`. */
async function createServer() {
  const directory = temporaryDirectory();
  const { path } = directory;
  const dirs = { dataDir: join(path, 'data'), dataLogDir: join(path, 'log') };
  const environment = {
    ...settingsOf(dirs),
    ZK_CONF_DIR: `${path}/conf`,
    ZK_LOG_DIR: `${path}/logs`,
    ZK_REPLICAS: '1',
  };
  const outcomeOf = async (line: string, variables = {}): Promise<string> => {
    const [name = '', ...args] = line.split(' ').map((arg) => arg.replace('~', path));
    const { status, stderr } = await run(name, args, { ...environment, ...variables });
    return [status, ...(status === 0 ? [] : printedIds(stderr))].join(' ');
  };
  expect(await outcomeOf('zk-gen-config')).toBe('0');
  writeData(dirs);
  expect(await outcomeOf('zk-backup --output=~/backup.tar')).toBe('0');
  return {
    ...directory,
    ...dirs,
    outcomeOf,
    listLogs: () => readdirSync(dirs.dataLogDir, { recursive: true }),
  };
}

const restore = 'zk-restore --replace=0x200000009 ~/backup.tar';

it.concurrent("requires both flags if a command would inherit one of the server's directories", async () => {
  using server = await createServer();
  const logs = server.listLogs();
  symlinkSync(server.dataDir, join(server.path, 'link'));
  for (const [line, outcome] of [
    [`${restore} --data-dir=~/new`, '64 flag-needs-flag'],
    [`${restore} --data-log-dir=~/new`, '64 flag-needs-flag'],
    [`${restore} --data-dir= --data-log-dir=`, '64 flag-needs-value'],
    [`${restore} --data-dir=~/new --data-log-dir=~/new`, '0'],
    ['zk-backup du --data-dir=~/new', '64 flag-needs-flag'],
    ['zk-backup log --data-dir=~/new', '64 flag-needs-flag'],
    ['zk-backup --data-log-dir=~/new', '64 flag-needs-flag'],
    ['zk-member recover --data-dir=~/new', '64 flag-needs-flag'],
    ['zk-member resync --force --data-dir=', '64 flag-needs-value'],
    ['zk-backup log --data-log-dir=~/new', '0'],
    ['zk-backup log --data-dir=~/link', '0'],
  ] as const)
    expect(await server.outcomeOf(line), line).toBe(outcome);
  expect(await server.outcomeOf(restore, { ZK_DATA_DIR: `${server.path}/new` })).toBe('64 flag-needs-flag');
  expect(server.listLogs()).toEqual(logs);
});

it.concurrent('refuses to restore into one directory of a running server', async () => {
  using server = await createServer();
  const logs = server.listLogs();
  using _lock = await holdLock(lockPath(server.dataDir));
  for (const [data, log] of [
    ['new', 'log'],
    ['data', 'new'],
    ['new', 'data'],
  ])
    expect(await server.outcomeOf(`${restore} --data-dir=~/${data} --data-log-dir=~/${log}`)).toBe(
      '78 volume-in-use',
    );
  expect(server.listLogs()).toEqual(logs);
});

it.concurrent('refuses a log directory that a server with another data directory has locked', async () => {
  using server = await createServer();
  using _lock = await holdLock(server.dataLogDir);
  expect(await server.outcomeOf(restore)).toBe('78 volume-in-use');
  expect(await server.outcomeOf('internal/run-server text ~  ~/other.lock ~/log /bin/true')).toBe(
    '78 volume-in-use',
  );
});

it.concurrent.for([
  ['a', '78 volume-in-use'],
  ['r', '0'],
])('answers a restore over an unlocked log that is open in mode %s with %s', async ([mode, outcome]) => {
  using server = await createServer();
  await using _log = await open(join(server.dataLogDir, 'version-2/log.200000005'), mode);
  expect(await server.outcomeOf(restore)).toBe(outcome);
});
