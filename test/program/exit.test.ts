// Tests how the commands exit: they return the right code even while Node's threads are blocked, flush all output,
// and leave the flags of the standard streams unchanged.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { closedPort } from '../support/fakes/fake-server.ts';
import { launcherPath, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';

const environment = {
  PATH: process.env.PATH,
  ZK_REPLICAS: '60',
  ZK_HOST_NAME: 'zk-0.zk',
  ZK_VERSION: '3.9.4',
};

/** Each row has a command, its arguments and the expected exit code. */
const invocations: readonly (readonly [string, readonly string[], number])[] = [
  ['zk-gen-config', ['--print'], 0],
  ['zk-gen-config', ['--tick-time=fast', '--print'], 78],
  ['zk-ok', [String(await closedPort()), '--json'], 1],
  ['zk-metrics', [String(await closedPort())], 1],
  ['zk-entrypoint', ['sh', '-c', 'exit 7'], 7],
  ['zk-local', ['--servers=none'], 64],
];

// With these flags, Node's background threads allocate until they block on garbage collection in the main thread.
// process.exit waits for those threads, so it usually deadlocks.
const stressFlags = ['--stress-concurrent-allocation', '--max-heap-size=100'];
/** A preload script that delays every exit by 300 ms, which gives the background threads time to block. */
const delayExit = `for (const name of ['execve', 'reallyExit']) {
  const end = process[name];
  process[name] = (...args) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
    end.apply(process, args);
  };
}\n`;

it.each(invocations)(
  '%s %j exits with code %i while background threads are blocked',
  async (name, args, status) => {
    using directory = temporaryDirectory();
    const preload = join(directory.path, 'late-end.cjs');
    writeFileSync(preload, delayExit);
    const command = withNodeFlags(name, ...stressFlags, '--require', preload);
    // The stress flag occasionally crashes Node regardless of the script, so retry after a crash.
    const runWithRetry = async () => {
      for (;;) {
        const result = await run(name, args, environment, command);
        if (result.signal !== 'SIGSEGV') return result;
      }
    };
    const results = await Promise.all([1, 2, 3, 4].map(runWithRetry));
    expect(results.map((result) => result.status)).toEqual(Array(4).fill(status));
  },
);

it('keeps the exit code if the shell cannot be executed', async () => {
  using directory = temporaryDirectory();
  const preload = join(directory.path, 'no-shell.cjs');
  const replaceShell = "process.execve = (_file, ...args) => execve('/nowhere/sh', ...args);";
  writeFileSync(preload, `const { execve } = process; ${replaceShell}`);
  const command = withNodeFlags('zk-gen-config', '--require', preload);
  expect(await run('zk-gen-config', ['--print'], environment, command)).toMatchObject({ status: 0 });
});

describe('the standard streams', () => {
  const flags = 'for stream in 0 1 2; do grep flags /proc/self/fdinfo/$stream; done';
  it.each([...invocations, ['zk-gen-config', ['--help'], 0] as const])(
    'keep their flags after %s %j',
    async (name, args) => {
      const script = `"$0" "$@" >&2; ${flags}`;
      const options = { env: environment, extendEnv: false, reject: false, input: '' } as const;
      const { stdout } = await execa('sh', ['-c', script, launcherPath(name), ...args], options);
      expect(stdout).toBe((await execa('sh', ['-c', flags], options)).stdout);
    },
  );
});

it('zk-gen-config delivers all output to a slow reader', async () => {
  const command = `'${launcherPath('zk-gen-config')}' --all --print | (sleep 1; cat)`;
  const { stdout } = await execa('sh', ['-c', command], { env: environment, extendEnv: false });
  expect(stdout.length).toBeGreaterThan(200_000);
  expect(stdout).toBe((await run('zk-gen-config', ['--all', '--print'], environment)).stdout);
});

it('zk-gen-config exits with code 74 when stdout is on a full disk', async () => {
  const command = `exec '${launcherPath('zk-gen-config')}' --print >/dev/full`;
  const { exitCode, stderr } = await execa('sh', ['-c', command], { env: environment, reject: false });
  expect(exitCode).toBe(74);
  expect(stderr).toContain('error[stdout-not-writable]');
});
