// Tests that a command's output arrives, or that its exit code says otherwise.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { settingsOf, writeData } from '../support/data-files/data-directories.ts';
import { answering, fakeServer } from '../support/fakes/fake-server.ts';
import { launcherPath, type RunResult, run, temporaryDirectory } from '../support/process/run.ts';

async function runScript(script: string): Promise<RunResult> {
  using directory = temporaryDirectory();
  const dirs = { dataDir: join(directory.path, 'data'), dataLogDir: join(directory.path, 'log') };
  writeData(dirs);
  const environment = { ...settingsOf(dirs), PATH: `${launcherPath('')}:${process.env.PATH}` };
  return await run('bash', ['-ec', `cd "$0"; ${script}`, directory.path], environment, ['bash']);
}

it.concurrent.for([
  'zk-backup --output=- >backup.tar',
  'zk-backup --output - >backup.tar',
  'mkfifo pipe; timeout 50 cat pipe >backup.tar & zk-backup --output=pipe; test -p pipe; wait',
  'ln -s /proc/self/fd/1 stdout; zk-backup --output=stdout >backup.tar; test -L stdout',
  'zk-backup --output=/dev/fd/3 3>backup.tar',
])('delivers the backup with %s', async (script) => {
  const { status, stderr } = await runScript(`${script}; zk-backup verify backup.tar`);
  expect(status, stderr).toBe(0);
});

it.concurrent.for([
  ['zk-backup --output=backup.tar.gz', 0, '[backup-not-compressed]'],
  ['zk-backup --output=- --json', 64, '[invalid-value]'],
  ['zk-backup --output=- --keep=1', 64, '[invalid-value]'],
  ['zk-backup --output=missing/backup.tar', 74, 'fix: create missing,'],
  ['zk-backup --output=missing/', 74, 'fix: create missing,'],
  ['ln -s /dev/full device; zk-backup --output=device', 74, 'ENOSPC'],
] as const)('answers "%s" with exit code %i', async ([script, status, text]) => {
  expect(await runScript(script)).toMatchObject({ status, stderr: expect.stringContaining(text) });
});

it.concurrent.for(['zk-metrics --host $server', 'zk-ok --host $server,$server'])(
  'exits 74 if stdout is full: %s',
  async (command) => {
    await using server = await fakeServer(answering('zk_version\t3.9.5\nzk_server_state\tleader\n'));
    expect(
      await runScript(`server=127.0.0.1:${server.port}; ${command} --timeout=1m >/dev/full`),
    ).toMatchObject({ status: 74 });
  },
);
