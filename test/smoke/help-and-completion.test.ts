// Tests the help and shell completion that all commands share.
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { launcherPath, run } from '../support/process/run.ts';

const bin = fileURLToPath(new URL('../../bin/', import.meta.url));
const commands = readdirSync(bin).filter((name) => name.startsWith('zk-'));

it.each(commands)('%s prints the same help for -h and --help', async (name) => {
  const [short, long] = await Promise.all([run(name, ['-h']), run(name, ['--help'])]);
  expect(short).toMatchObject({ status: 0, stderr: '', stdout: expect.stringContaining(name) });
  expect(short.stdout).toBe(long.stdout);
  expect(long.stdout).not.toMatch(/.{81}/);
});

it.each([...commands, 'zk-member settle'])(
  '%s completion prints a script that bash accepts',
  async (command) => {
    const [name = '', ...subcommand] = command.split(' ');
    const { stdout, status } = await run(name, [...subcommand, 'completion']);
    expect(status).toBe(0);
    const { stdout: installed } = await execa('bash', ['-c', `${stdout}\ncomplete -p ${name}`]);
    expect(installed).toMatch(new RegExp(`^complete .*${name}$`));
  },
);

it.each([
  ['zk-local st', 'status stop start'],
  ['zk-local kill ', 'leader follower observer'],
  ['zk-local thaw --w', '--wait'],
  ['zk-member se', 'settle'],
  ['zk-member settle --time', '--timeout'],
  ['zk-member join --client-tls ', 'require allow'],
  ['zk-local --exit-', '--exit-on-failure'],
  ['zk-ok --re', '--ready'],
  ['zk-metrics --prom', '--prometheus'],
  ['zk-entrypoint --tick-t', '--tick-time'],
  ['zk-gen-config --client-tls ', 'require allow'],
])('completes "%s" to %s', async (line, offered) => {
  const [name = '', ...args] = line.split(' ');
  // Simulate the Tab key: load the completion script, set bash's completion variables, call the function that the
  // script registered, and print its suggestions.
  const script = [
    `PATH='${launcherPath('')}':$PATH`,
    `. <(${name} completion)`,
    `COMP_WORDS=(${name} ${args.map((word) => `'${word}'`).join(' ')})`,
    `COMP_CWORD=${args.length}`,
    `$(complete -p ${name} | sed 's/.*-F \\([^ ]*\\).*/\\1/') ${name}`,
    'echo "${COMPREPLY[@]}"',
  ].join('\n');
  const { stdout } = await execa('bash', ['-c', script]);
  expect(stdout.split(/\s+/)).toEqual(expect.arrayContaining(offered.split(' ')));
});

it.each([
  ['zk-member statu', 'use zk-member status'],
  ['zk-member setle', 'use zk-member settle'],
  ['zk-member remove 3', 'zk-member --help'],
  ['zk-member rsync', 'zk-member --help'],
  ['zk-member recover --list', 'see zk-member recover --help'],
  ['zk-local pipe', 'to run pipe'],
  ['zk-restore --replay', 'see zk-restore --help'],
])('suggests only a harmless command for "%s"', async (line, fix) => {
  const [name = '', ...args] = line.split(' ');
  expect(await run(name, args)).toMatchObject({ status: 64, stderr: expect.stringContaining(`fix: ${fix}`) });
});

it.each([
  ['zk-gen-config --dry-run', 'use --print'],
  ['zk-entrypoint --dry-run', 'use zk-gen-config --print'],
  ['zk-backup undelete --dry-run', 'remove it; without --apply'],
  ['zk-member cut-over --dry-run', 'remove it; without --apply'],
  ['zk-member recover --dry-run', 'see zk-member recover --help'],
  ['zk-ok --readiness', 'use --ready'],
  ['zk-ok --liveness', 'remove it; liveness is the default'],
  ['zk-backup restore zookeeper.tar', 'use zk-restore'],
  ['zk-backup --restore', 'use zk-restore'],
])('points from "%s" to the right flag or command', async (line, fix) => {
  const [name = '', ...args] = line.split(' ');
  expect(await run(name, args)).toMatchObject({ status: 64, stderr: expect.stringContaining(`fix: ${fix}`) });
});
