// Tests that `zk-entrypoint COMMAND` replaces itself with the command, as `docker run IMAGE COMMAND` expects.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { brokenBinaries, writeBrokenBinary } from '../support/process/broken-binaries.ts';
import { statusField } from '../support/process/processes.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';

const execOptions = { timeout: 30_000, reject: false } as const;
const entrypoint = (...args: readonly string[]) => run('zk-entrypoint', args);

describe('the exit status of zk-entrypoint COMMAND', () => {
  it.each([0, 1, 2, 7, 64, 126, 143, 255])('passes on exit code %i', async (status) => {
    expect(await entrypoint('sh', '-c', `exit ${status}`)).toEqual({
      status,
      signal: undefined,
      stdout: '',
      stderr: '',
    });
  });

  it('passes on the signal that killed the command', async () => {
    expect(await entrypoint('sh', '-c', 'kill -TERM $$')).toMatchObject({ signal: 'SIGTERM' });
  });
});

describe('a command run by zk-entrypoint', () => {
  it('loses no output to a slow reader', async () => {
    const command = `"${launcherPath('zk-entrypoint')}" sh -c 'yes | head -c 3000000' | (sleep 1; wc -c)`;
    const { stdout } = await execa('sh', ['-c', command], { reject: false });
    expect(stdout.trim()).toBe('3000000');
  });

  it('receives its arguments unchanged', async () => {
    const args = ['a b', '', '*', '$HOME', '--help', '-x', "it's", 'é'];
    const { stdout } = await entrypoint('printf', '[%s]', ...args);
    expect(stdout).toBe(args.map((word) => `[${word}]`).join(''));
  });

  it('receives its environment unchanged, including invalid settings', async () => {
    const { stdout } = await run('zk-entrypoint', ['env'], { ZK_TICK_TIME: 'fast', EMPTY: '' });
    expect(stdout.split('\n')).toEqual(expect.arrayContaining(['ZK_TICK_TIME=fast', 'EMPTY=']));
  });

  it('receives NODE_OPTIONS, which the toolkit itself ignores', async () => {
    const { status, stdout } = await run('zk-entrypoint', ['env'], { NODE_OPTIONS: '--no-such-option' });
    expect({ status, lines: stdout.split('\n').filter((line) => line.includes('NODE_OPTIONS')) }).toEqual({
      status: 0,
      lines: ['NODE_OPTIONS=--no-such-option'],
    });
  });

  it('inherits stdin', async () => {
    const { stdout } = await execa(launcherPath('zk-entrypoint'), ['cat'], {
      ...execOptions,
      input: 'from outside',
    });
    expect(stdout).toBe('from outside');
  });

  it('inherits the working directory', async () => {
    using directory = temporaryDirectory();
    const { stdout } = await execa(launcherPath('zk-entrypoint'), ['pwd'], {
      ...execOptions,
      cwd: directory.path,
    });
    expect(stdout).toBe(directory.path);
  });

  it('keeps the PID of the entrypoint', async () => {
    const child = spawn(launcherPath('zk-entrypoint'), ['sh', '-c', 'echo $$'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [output] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    expect(Number(output)).toBe(child.pid);
  });

  it('starts with no signal ignored or blocked', async () => {
    const { stdout } = await entrypoint('cat', '/proc/self/status');
    const masks = ['SigIgn', 'SigBlk', 'SigCgt'].map((name) => statusField(stdout, name));
    expect(masks).toEqual(Array(3).fill('0'.repeat(16)));
  });

  it('inherits no extra file descriptors', async () => {
    const { stdout } = await entrypoint('ls', '/proc/self/fd');
    expect(stdout).toBe((await execa('ls', ['/proc/self/fd'], execOptions)).stdout);
  });

  it('inherits the standard streams in blocking mode', async () => {
    const flags = 'for stream in 0 1 2; do grep flags /proc/self/fdinfo/$stream; done';
    const { stdout } = await execa(launcherPath('zk-entrypoint'), ['sh', '-c', flags], {
      ...execOptions,
      input: '',
    });
    expect(stdout).toBe((await execa('sh', ['-c', flags], { ...execOptions, input: '' })).stdout);
  });
});

describe('command lookup in zk-entrypoint', () => {
  /** Creates a directory of valid and broken executables. */
  function createExecutables() {
    const directory = temporaryDirectory();
    const write = (name: string, content: string, mode: number) =>
      writeFileSync(join(directory.path, name), content, { mode });
    write('plain', 'text', 0o644);
    write('bare', 'echo bare "$1"; exit 5', 0o755);
    write('empty', '', 0o755);
    write('script', '#!/bin/sh\necho script "$1"\n', 0o755);
    write('script-on-path', '#!/bin/sh\necho script "$1"\n', 0o755);
    write('spaced', '#! /bin/sh\necho script "$1"\n', 0o755);
    write('orphan', '#!/nowhere/interpreter\n', 0o755);
    write('lost', '#!/usr/bin/env nowhere-interpreter\n', 0o755);
    mkdirSync(join(directory.path, 'directory'));
    symlinkSync('nowhere', join(directory.path, 'dangling'));
    return directory;
  }

  it.each([
    ['a name that is not on PATH', 'nowhere-program', 127],
    ['a missing path', './nowhere', 127],
    ['a path through a file', './plain/program', 127],
    ['a dangling link', './dangling', 127],
    ['a file that is not executable', './plain', 126],
    ['a directory', './directory', 126],
    ['a script with a missing interpreter', './orphan', 126],
    ['a name on PATH that is not executable', 'plain', 127],
    ['an empty name', '', 127],
  ])('rejects %s ("%s") with exit code %i', async (_label, command, status) => {
    using directory = createExecutables();
    const result = await execa(launcherPath('zk-entrypoint'), [command], {
      cwd: directory.path,
      env: { PATH: `${process.env.PATH}:${directory.path}` },
      ...execOptions,
    });
    expect(result.exitCode).toBe(status);
    expect(printedIds(result.stderr)).toEqual([
      status === 127 ? 'program-not-found' : 'program-not-executable',
    ]);
    expect(result.stderr).toMatch(/\n {2}fix: \S/);
    expect(result.stderr.includes('chmod +x')).toBe(command === './plain');
  });

  it.each(brokenBinaries)('exits with code 126 for a binary %s', async (kind) => {
    using directory = temporaryDirectory();
    const { status, stderr } = await entrypoint(writeBrokenBinary(directory.path, kind));
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 126, ids: ['program-not-executable'] });
    expect(stderr.trimEnd().split('\n')).toHaveLength(2);
  });

  it.each([
    ['a script', './script', 'script word', 0],
    ['a script with a space before its interpreter', './spaced', 'script word', 0],
    ['a script on PATH', 'script-on-path', 'script word', 0],
    ['a script without an interpreter line', './bare', 'bare word', 5],
    ['an empty file', './empty', '', 0],
    ['a script for which env cannot find the interpreter', './lost', '', 127],
  ])('executes %s', async (_label, command, stdout, status) => {
    using directory = createExecutables();
    const result = await execa(launcherPath('zk-entrypoint'), [command, 'word'], {
      cwd: directory.path,
      env: { PATH: `${process.env.PATH}:${directory.path}` },
      ...execOptions,
    });
    expect({ stdout: result.stdout, status: result.exitCode }).toEqual({ stdout, status });
  });
});

it('points out ZK_CONF_DIR if start-foreground has a zoo.cfg argument', async () => {
  const result = await entrypoint('zkServer.sh', 'start-foreground', '/conf/zoo.cfg');
  expect(result).toMatchObject({ status: 64, stderr: expect.stringContaining('ZK_CONF_DIR') });
});

describe('a custom command that starts ZooKeeper', () => {
  const start = 'zkServer.sh start-foreground';

  it.each([
    ['warns about a shell command', ['sh', '-c', `true; exec ${start}`], true],
    ['warns about zkServer.sh start', ['zkServer.sh', 'start'], true],
    [
      'warns about an empty --config',
      ['zkServer.sh', '--config', '/nowhere', 'start-foreground'],
      true,
      'zoo.cfg',
    ],
    ['warns about --config in a variable', ['sh', '-c', 'zkServer.sh --config "$ZK_CONF_DIR" start'], true],
    [
      'accepts a --config that exists',
      ['sh', '-c', 'zkServer.sh --config $ZK_CONF_DIR start'],
      false,
      'zoo.cfg',
    ],
    ['accepts a --config that it cannot resolve', ['sh', '-c', 'zkServer.sh --config $DIR start'], false],
    ['warns about a script', ['custom.sh'], true],
    ["warns about a shell's script", ['sh', '-c', 'exec custom.sh'], true],
    [
      'accepts a command that generates the configuration',
      ['sh', '-c', `: zk-gen-config && ${start}`],
      false,
    ],
    ['accepts a command that names a configuration', ['sh', '-c', `${start} /etc/other.cfg`], false],
    ['accepts a command that starts no server', ['zkServer.sh', 'status'], false],
    ['accepts a configuration that exists', ['sh', '-c', start], false, 'zoo.cfg'],
  ])('%s, and runs it', async (_label, command, isWarned, file = 'unrelated') => {
    using directory = temporaryDirectory();
    const write = (name: string, code: string) =>
      writeFileSync(join(directory.path, name), `#!/bin/sh\n${code}\n`, { mode: 0o755 });
    write('zkServer.sh', 'echo ran');
    write('custom.sh', `# zoo.cfg is generated\nexec ${start}`);
    write(file, '');
    const environment = { PATH: `${directory.path}:${process.env.PATH}`, ZK_CONF_DIR: directory.path };
    const { stdout, stderr } = await run('zk-entrypoint', command, environment);
    expect({ stdout, ids: printedIds(stderr) }).toEqual({
      stdout: 'ran',
      ids: isWarned ? ['command-lacks-configuration'] : [],
    });
  });
});

it.each([
  [['zookeeper-server-start', '/etc/my.properties'], ['program-not-found']],
  [['/opt/kafka/bin/zookeeper-server-start.sh', '/etc/my.properties'], ['program-not-found']],
  [['sh', '-c', 'true && zookeeper-server-start /etc/my.properties'], ['kafka-start-script-missing']],
])('says where the properties file of %j goes', async (command, ids) => {
  const { status, stderr } = await run('zk-entrypoint', command, {
    PATH: process.env.PATH,
    ZK_CONF_DIR: '/c',
  });
  expect({ status, ids: printedIds(stderr) }).toEqual({ status: 127, ids });
  expect(stderr).toMatch(/fix: .*\/etc\/my\.properties, mount it at \/c\/zoo\.cfg/);
});
