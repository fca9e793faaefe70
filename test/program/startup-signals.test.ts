// Tests that the startup scripts leave SIGTERM to the kernel unless they are PID 1, because bash discards a trapped signal
// that arrives during `exec`. Each script calls a fake command that sends the signal. A trap would exit with code 143.
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { launcherPath, run, temporaryDirectory } from '../support/process/run.ts';

/** Installs a command that sends SIGTERM to its caller, and returns an environment that has it on PATH. */
function installTerminatingCommand(directory: string, name: string) {
  writeFileSync(join(directory, name), '#!/bin/sh\nkill -TERM $PPID\n', { mode: 0o755 });
  return { PATH: `${directory}:${process.env.PATH}` };
}

it('does not trap SIGTERM in the zk-entrypoint launcher', async () => {
  using directory = temporaryDirectory();
  const link = join(directory.path, 'zk-entrypoint');
  symlinkSync(launcherPath('zk-entrypoint'), link);
  const environment = installTerminatingCommand(directory.path, 'readlink');
  expect(await run('zk-entrypoint', ['true'], environment, [link])).toMatchObject({ signal: 'SIGTERM' });
});

it('does not trap SIGTERM in run-server', async () => {
  using directory = temporaryDirectory();
  const args = ['text', directory.path, '', join(directory.path, 'zk.lock'), directory.path, '/bin/true'];
  const environment = installTerminatingCommand(directory.path, 'flock');
  expect(await run('internal/run-server', args, environment)).toMatchObject({ signal: 'SIGTERM' });
});
