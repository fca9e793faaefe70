// Tests zk-local with unusual users, directories and variables. Scripts stand in for Java, mvn and zk-entrypoint, which
// prints its settings and exits.
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { copyToolkitForAllUsers, printedIds, run } from '../support/process/run.ts';

const scripts = {
  'bin/zk-entrypoint':
    'echo "user=$ZK_USER home=$ZK_HOME heap=$ZK_HEAP_SIZE version=$ZK_VERSION$ZK_VERSION_FILE;"',
  'bin/mvn': 'echo "[ERROR] $MAVEN_OPTS"; exit 1',
  'bin/java': '',
  'release/bin/zkServer.sh': '',
  'my release/bin/zkServer.sh': '',
};

function createMachine(uid?: number) {
  const toolkit = copyToolkitForAllUsers();
  const { path } = toolkit;
  chmodSync(path, 0o777);
  for (const [name, script] of Object.entries(scripts)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), `#!/bin/sh\n${script}\n`);
    for (let entry = name; entry !== '.'; entry = dirname(entry)) chmodSync(join(path, entry), 0o755);
  }
  const switchUser = uid ? `process.setgroups([]);process.setgid(${uid});process.setuid(${uid})` : '';
  const prelude = `data:text/javascript,process.chdir(${JSON.stringify(path)});${switchUser}`;
  const defaults = { PATH: `${path}/bin:${process.env.PATH}`, TMPDIR: path, ZK_HOME: `${path}/release` };
  const zkLocal = (args: readonly string[], variables: NodeJS.ProcessEnv = {}) =>
    run('zk-local', args, { ...defaults, ...variables }, [
      process.execPath,
      '--import',
      prelude,
      join(path, 'dist/zk-local.cjs'),
    ]);
  return {
    ...toolkit,
    zkLocal,
    start: (flags: readonly string[], variables?: NodeJS.ProcessEnv) =>
      zkLocal(['--json', '--servers=1', ...flags], variables),
  };
}

const download = ['--zookeeper=3.9'];

describe.skipIf(process.getuid?.() !== 0)('a UID without a passwd entry', () => {
  const uid = 3_000_000_001;

  it('launches a server without HOME', async () => {
    using machine = createMachine(uid);
    expect((await machine.start([])).stderr).toContain(`user=${uid}:${uid} `);
  });

  it.each([{}, { HOME: '' }, { HOME: '/proc' }, { XDG_CACHE_HOME: '.' }])(
    'asks for a writable cache with %j',
    async (variables) => {
      using machine = createMachine(uid);
      mkdirSync(join(machine.path, 'zk-bootstrap'), 0o755);
      const { status, stderr } = await machine.start(download, variables);
      expect([status, stderr]).toEqual([74, expect.stringContaining('fix: set XDG_CACHE_HOME')]);
    },
  );

  it('passes HOME to mvn', async () => {
    using machine = createMachine(uid);
    const { stderr } = await machine.start(download, { HOME: machine.path, MAVEN_OPTS: '-Xmx1g' });
    expect(stderr).toContain(`-Duser.home=${machine.path} -Xmx1g`);
  });

  it.each([undefined, '/proc'])('passes a temporary home to mvn if HOME is %s', async (HOME) => {
    using machine = createMachine(uid);
    const { stderr } = await machine.start(download, { HOME, XDG_CACHE_HOME: machine.path });
    expect(printedIds(stderr)).toEqual(['download-failed']);
    expect(stderr).toContain(`-Duser.home=${machine.path}/zk-bootstrap/`);
  });
});

it('names a TMPDIR that does not exist', async () => {
  using machine = createMachine();
  const { status, stderr } = await machine.start([], { TMPDIR: `${machine.path}/none` });
  expect([status, stderr]).toEqual([74, expect.stringContaining('fix: set TMPDIR')]);
});

it.each(['', '{}', '["alice"]'])('rejects a --data-dir whose members.json is %j', async (content) => {
  using machine = createMachine();
  writeFileSync(join(machine.path, 'members.json'), content);
  expect(printedIds((await machine.start(['--data-dir=.'])).stderr)).toEqual(['file-unreadable']);
});

it('resolves a relative ZK_HOME and TMPDIR', async () => {
  using machine = createMachine();
  expect((await machine.start([], { ZK_HOME: 'release', TMPDIR: '.' })).stderr).toMatch(
    /home=\/\S+\/release /,
  );
});

it.each([
  ['--zookeeper', ['--zookeeper=my release']],
  ['XDG_CACHE_HOME', download],
])('names %s if the installation path contains a space', async (subject, flags) => {
  using machine = createMachine();
  const { status, stderr } = await machine.start(flags, { HOME: `${machine.path}/my home` });
  expect([status, stderr]).toEqual([69, expect.stringContaining(`fix: set ${subject}`)]);
});

it('uses the small default heap if ZK_HEAP_SIZE is empty', async () => {
  using machine = createMachine();
  expect((await machine.start([], { ZK_HEAP_SIZE: '' })).stderr).toContain('heap=256m');
});

it('saves the ports for ZK_MEMBERSHIP=Dynamic', async () => {
  using machine = createMachine();
  await machine.start(['--data-dir=.'], { ZK_MEMBERSHIP: 'Dynamic' });
  expect(existsSync(join(machine.path, 'members.json'))).toBe(true);
});

it.each(['ZK_SASL_USERS', 'ZK_SASL_USERS_FILE'])('warns that %s conflicts with --sasl', async (variable) => {
  using machine = createMachine();
  expect((await machine.start(['--sasl'], { [variable]: 'a:b' })).stderr).toContain(
    `fix: unset ${variable},`,
  );
});

it.each([
  ['ensemble', { ZK_LOCAL_DIR: '/proc/none' }, 'ensemble-not-running'],
  ['standalone', {}, 'argument-missing'],
])('distinguishes a directory from a member in "stop %s"', async (target, variables, id) => {
  using machine = createMachine();
  await machine.start(['--data-dir=ensemble']);
  expect(printedIds((await machine.zkLocal(['stop', target], variables)).stderr)).toEqual([id]);
});

it('queries a Java without a release file, and keeps the installed ZooKeeper', async () => {
  using machine = createMachine();
  writeFileSync(join(machine.path, 'bin/java'), `#!/bin/sh\necho 'openjdk version "11.0.30"' >&2\n`);
  const { stderr } = await machine.start(['--zookeeper=3.10'], { HOME: machine.path });
  expect(printedIds(stderr)).toEqual(['java-too-old']);
  expect((await machine.start([])).stderr).toContain(`home=${machine.path}/release `);
});

it.each([
  ['zookeeper-3.9.7.jar', { ZK_VERSION: '3.4.14' }, ''],
  ['zookeeper-3.9.7.jar', { ZK_VERSION_FILE: '/version' }, ''],
  ['zookeeper-3.9.7.jar', { ZK_VERSION: '3.9.7' }, '3.9.7'],
  ['zookeeper.jar', { ZK_VERSION: '3.4.14' }, '3.4.14'],
])('passes on only a version that %s does not contradict: %j', async (jar, variables, passed) => {
  using machine = createMachine();
  writeFileSync(join(machine.path, 'release', jar), '');
  const { stderr } = await machine.start([], variables);
  expect(stderr).toContain(`version=${passed};`);
  expect(printedIds(stderr).includes('setting-ignored')).toBe(passed === '');
});
