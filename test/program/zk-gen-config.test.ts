// Tests the built zk-gen-config command: the files that it writes, its output modes and its errors.
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { Problem } from '../../src/base/problem.ts';
import { withChecksum, withoutChecksum } from '../../src/config/conf-files.ts';
import { readSettings } from '../../src/server/load-settings.ts';
import { buildHost } from '../support/fixtures/settings.ts';
import { holdLock } from '../support/process/lock.ts';
import {
  launcherPath,
  printedIds,
  run,
  runUnprivileged,
  temporaryDirectory,
} from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

const longAgo = new Date('2001-01-01');
const generatedFiles = [
  'conf/java.env',
  'conf/java.security',
  'conf/logback.xml',
  'conf/zoo.cfg',
  'data/myid',
];

/** Creates a directory for one server's files, with helpers that run zk-gen-config and inspect the result. */
function createPod(overrides: Readonly<Record<string, string | undefined>> = {}) {
  const directory = temporaryDirectory();
  const environment = { ...serverEnvironment(directory.path), ZK_VERSION: '3.9.4', ...overrides };
  return {
    environment,
    path: (name: string) => join(directory.path, name),
    read: (name: string) => readFileSync(join(directory.path, name), 'utf8'),
    mode: (name: string) => statSync(join(directory.path, name)).mode & 0o777,
    /** Lists every file in the directory, recursively. */
    files: () =>
      globSync('**', { cwd: directory.path })
        .filter((name) => statSync(join(directory.path, name)).isFile())
        .sort(),
    generate: (
      args: readonly string[] = [],
      extraEnvironment: Readonly<Record<string, string | undefined>> = {},
    ) => run('zk-gen-config', args, { ...environment, ...extraEnvironment }),
    [Symbol.dispose]: directory[Symbol.dispose],
  };
}

const threeServers = { ZK_REPLICAS: '3', ZK_HOST_NAME: 'zk-1.zk.default.svc.cluster.local' };

it('--check ignores what java.env publishes about the last startup, but not the voters', async () => {
  using zk = createPod(threeServers);
  await zk.generate();
  const generated = withoutChecksum(zk.read('conf/java.env'));
  // java.env publishes `voters/IDS/STARTED_AS/MODE/IDENTITY` to peers. Only IDS follows from the settings.
  // `check` replaces the published text and returns the exit code of --check, which is 1 if a file is out of date.
  const check = async (published: string) => {
    writeFileSync(
      zk.path('conf/java.env'),
      withChecksum(generated.replace('voters/1,2,3/new', `voters/${published}`)),
    );
    return (await zk.generate(['--check'])).status;
  };
  expect(await check('1,2,3/same/static/8106eb932fa94e7b,created=1,epoch=9,after=a+b,fork=1f')).toBe(0);
  expect(await check('1,2/new')).toBe(1);
});

describe('writing files', () => {
  it('writes only the configuration and myid, and logs each file', async () => {
    using zk = createPod(threeServers);
    const { status, stdout, stderr } = await zk.generate();
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
    expect(zk.files()).toEqual(generatedFiles);
    for (const name of generatedFiles) expect(stderr).toContain(`${zk.path(name)}: written`);
    expect(zk.read('data/myid')).toBe('2\n');
    expect(zk.read('conf/zoo.cfg')).toContain('server.3=zk-2.zk.default.svc.cluster.local:2888:3888\n');
  });

  it('writes no marker or history, and warns that the volume is not bootstrapped', async () => {
    using zk = createPod(threeServers);
    const { stderr } = await zk.generate();
    expect(printedIds(stderr)).toEqual(['volume-not-bootstrapped']);
    expect(existsSync(zk.path('log/initialize'))).toBe(false);
  });

  it('also bootstraps the volume with --wait', async () => {
    using zk = createPod({ ZK_REPLICAS: '1', ZK_HOST_NAME: 'zk-0' });
    const { status, stderr } = await zk.generate(['--wait']);
    expect(status, stderr).toBe(0);
    expect(zk.files()).toEqual([
      ...generatedFiles,
      'data/zk-bootstrap.json',
      'data/zk-bootstrap.lock',
      'log/initialize',
      'log/zk-bootstrap-volume',
    ]);
    expect(zk.read('log/initialize')).toBe('new\n');
    expect(printedIds(stderr)).toEqual(['lock-not-kept']);
  });

  it('implies --wait when run as zkGenConfig.sh without arguments', async () => {
    using zk = createPod({ ZK_REPLICAS: '1', ZK_HOST_NAME: 'zk-0' });
    symlinkSync(launcherPath('zk-gen-config'), zk.path('zkGenConfig.sh'));
    const { exitCode, stderr } = await execa(zk.path('zkGenConfig.sh'), [], {
      env: { PATH: process.env.PATH, ...zk.environment },
      extendEnv: false,
      reject: false,
    });
    expect(exitCode, stderr).toBe(0);
    expect(zk.files()).toContain('log/initialize');
  });

  it('writes nothing while another process holds the volume lock', async () => {
    using zk = createPod({ ZK_REPLICAS: '1', ZK_HOST_NAME: 'zk-0' });
    mkdirSync(zk.path('data'));
    using _lock = await holdLock(zk.path('data/zk-bootstrap.lock'));
    const { status, stderr } = await zk.generate(['--wait']);
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['volume-in-use'] });
    expect(zk.files()).toEqual(['data/zk-bootstrap.lock']);
  });

  it('rewrites nothing on a second run', async () => {
    using zk = createPod(threeServers);
    await zk.generate();
    for (const name of generatedFiles) utimesSync(zk.path(name), longAgo, longAgo);
    const { status, stderr } = await zk.generate();
    expect(status).toBe(0);
    for (const name of generatedFiles) {
      expect(stderr).toContain(`${zk.path(name)}: unchanged`);
      expect(statSync(zk.path(name)).mtime).toEqual(longAgo);
    }
  });

  it('rewrites only the files that changed', async () => {
    using zk = createPod(threeServers);
    await zk.generate();
    for (const name of generatedFiles) utimesSync(zk.path(name), longAgo, longAgo);
    const { stderr } = await zk.generate(['--tick-time=1000']);
    expect(stderr).toContain(`${zk.path('conf/zoo.cfg')}: written`);
    expect(generatedFiles.filter((name) => statSync(zk.path(name)).mtime > longAgo)).toEqual([
      'conf/zoo.cfg',
    ]);
  });

  it('overwrites manual edits', async () => {
    using zk = createPod(threeServers);
    await zk.generate();
    const generated = zk.read('conf/zoo.cfg');
    writeFileSync(zk.path('conf/zoo.cfg'), generated.replace(/tickTime=.*/, 'tickTime=1'));
    await zk.generate();
    expect(zk.read('conf/zoo.cfg')).toBe(generated);
  });

  it('creates the configuration, data, transaction log and log directories', async () => {
    using zk = createPod(threeServers);
    await zk.generate();
    for (const name of ['conf', 'data', 'log', 'logs'])
      expect(statSync(zk.path(name)).isDirectory()).toBe(true);
  });

  it.skipIf(process.getuid?.() !== 0)('makes ZK_USER the owner of everything when run as root', async () => {
    using zk = createPod({ ...threeServers, ZK_USER: '12345:12346' });
    // The server user must be able to reach its directories.
    chmodSync(zk.path('.'), 0o755);
    const { stderr } = await zk.generate();
    expect(stderr).toContain('myid: written');
    for (const name of ['conf', 'data', 'log', 'logs', ...generatedFiles])
      expect(statSync(zk.path(name)), name).toMatchObject({ uid: 12_345, gid: 12_346 });
  });
});

describe('setting sources', () => {
  it.each([
    ['prefers a flag to a variable', ['--tick-time', '1000'], { ZK_TICK_TIME: '1500' }, 'tickTime=1000'],
    ['accepts the legacy flag spelling with underscores', ['--tick_time=1000'], {}, 'tickTime=1000'],
    ['reads a variable', [], { ZK_TICK_TIME: '1500' }, 'tickTime=1500'],
    ['uses the default if the variable is empty', [], { ZK_TICK_TIME: '' }, 'tickTime=2000'],
    [
      'accepts an uppercase host name with a trailing dot',
      [],
      { ZK_HOST_NAME: 'ZK-1.ZK.LAN.' },
      'server.1=zk-0.zk.lan:2888:3888',
    ],
    [
      'appends ZK_DOMAIN to the host names',
      [],
      { ZK_HOST_NAME: 'zk-1', ZK_DOMAIN: 'zk.lan' },
      'server.1=zk-0.zk.lan:2888:3888',
    ],
    [
      'accepts an explicit member list',
      ['--my-id=1'],
      { ZK_REPLICAS: undefined, ZK_SERVERS: 'a:1:2 b:3:4' },
      'server.2=b:3:4',
    ],
    ['needs no domain outside a pod', [], { ZK_HOST_NAME: 'zk-1' }, 'server.1=zk-0:2888:3888'],
  ])('%s', async (_label, args, environment, line) => {
    using zk = createPod({ ...threeServers, ...environment });
    const { stdout, stderr } = await zk.generate(['--print', ...args]);
    expect(stdout.split('\n'), stderr).toContain(line);
  });

  it('reads a value from the file that a _FILE variable names', async () => {
    using zk = createPod(threeServers);
    writeFileSync(zk.path('tick'), '1700\n');
    const { stdout } = await zk.generate(['--print'], { ZK_TICK_TIME_FILE: zk.path('tick') });
    expect(stdout).toContain('tickTime=1700\n');
  });

  it('prefers a variable to its _FILE variant, and rejects the combination with --strict', async () => {
    using zk = createPod(threeServers);
    writeFileSync(zk.path('tick'), '1700\n');
    const both = { ZK_TICK_TIME: '1500', ZK_TICK_TIME_FILE: zk.path('tick') };
    const strict = await zk.generate(['--strict'], both);
    expect(strict.status).toBe(78);
    expect(strict.stderr).toContain('warning[setting-given-twice]: ZK_TICK_TIME and ZK_TICK_TIME_FILE');
    expect(zk.files()).toEqual(['tick']);
    expect(await zk.generate([], both)).toMatchObject({ status: 0 });
    expect(zk.read('conf/zoo.cfg')).toContain('tickTime=1500\n');
  });

  it('exits with code 74 and writes nothing if a _FILE path is unreadable', async () => {
    using zk = createPod(threeServers);
    const fileVariables = { ZK_TICK_TIME_FILE: zk.path('none'), ZK_SYNC_LIMIT_FILE: zk.path('conf') };
    mkdirSync(zk.path('conf'));
    const { status, stderr } = await zk.generate([], fileVariables);
    expect(status).toBe(74);
    expect(printedIds(stderr)).toEqual(['file-unreadable', 'file-unreadable']);
    expect(stderr).toMatch(/ZK_TICK_TIME_FILE.*ENOENT/);
    expect(stderr).toMatch(/ZK_SYNC_LIMIT_FILE.*EISDIR/);
    expect(zk.files()).toEqual([]);
  });
});

describe('--print', () => {
  it('shows every file on stdout and writes nothing', async () => {
    using zk = createPod(threeServers);
    const { status, stdout } = await zk.generate(['--print']);
    expect(status).toBe(0);
    expect(zk.files()).toEqual([]);
    expect(existsSync(zk.path('conf'))).toBe(false);
    await zk.generate();
    const printOrder = [
      'conf/zoo.cfg',
      'conf/logback.xml',
      'conf/java.env',
      'conf/java.security',
      'data/myid',
    ];
    const text = printOrder
      .map((name) => `==> ${zk.path(name)} <==\n${withoutChecksum(zk.read(name))}`)
      .join('\n');
    expect(stdout.slice(0, text.length)).toBe(text);
  });

  it('shows the volume files for each possible bootstrap outcome', async () => {
    using zk = createPod({ ...threeServers, ZK_ENSEMBLE_STATE: 'auto' });
    const { stdout } = await zk.generate(['--print']);
    // A "###" heading introduces each outcome: first a bootstrap, then joining an existing ensemble.
    const [, bootstrapped = '', joined = ''] = stdout.split(/^### .*$/m);
    expect(bootstrapped).toContain(`==> ${zk.path('log/initialize')} <==\nbootstrap of 1 2 3\n`);
    expect(bootstrapped).toContain('"origin": "bootstrapped"');
    expect(joined).not.toContain('initialize');
    expect(joined).toContain('"origin": "joined"');
  });

  it('includes the files, bootstrap outcomes and problems in JSON output', async () => {
    using zk = createPod({ ...threeServers, ZK_ENSEMBLE_STATE: 'auto', ZK_PURGE_INTERVAL: '0' });
    const printed = JSON.parse((await zk.generate(['--print', '--json'])).stdout);
    expect(printed).toMatchObject({ id: 2, version: '3.9.4' });
    expect([printed.files.length, printed.volume.length]).toEqual([5, 2]);
    expect(printed.problems).toContainEqual({
      id: 'purging-disabled',
      severity: 'warning',
      subject: 'ZK_PURGE_INTERVAL',
      message: expect.any(String),
      fix: expect.any(String),
    });
  });

  it('includes the problems in JSON output when validation fails', async () => {
    using zk = createPod({ ...threeServers, ZK_TICK_TIME: 'fast' });
    const { status, stdout, stderr } = await zk.generate(['--print', '--json']);
    expect(status).toBe(78);
    const printed = JSON.parse(stdout);
    expect(printed).toMatchObject({ id: null, files: [] });
    expect(printed.problems.map(({ id }: Problem) => id)).toContain('invalid-value');
    expect(printedIds(stderr)).toEqual(['invalid-value']);
  });
});

describe('a secret', () => {
  const secrets = {
    ...threeServers,
    ZK_EXTRA_CONFIG: 'DigestAuthenticationProvider.superDigest=two hunter2',
    ZK_JVM_FLAGS: '-Dapp.token=hunter2 -Xss1m',
  };

  it('is written to the files but never printed', async () => {
    using zk = createPod(secrets);
    const printed = await zk.generate(['--print']);
    const written = await zk.generate();
    expect(zk.read('conf/zoo.cfg')).toContain('superDigest=two hunter2\n');
    expect(zk.read('conf/java.env')).toContain('token=hunter2 -Xss1m');
    expect(zk.mode('conf/zoo.cfg')).toBe(0o600);
    expect(printed.stdout).toMatch(/superDigest=\[hidden\]/);
    for (const { stdout, stderr } of [printed, written]) expect(stdout + stderr).not.toContain('hunter2');
  });

  it.each([
    ['ZK_JVM_FLAGS', '-Dzookeeper.ssl.trustStore.password=hunter2 oops'],
    ['ZK_EXTRA_CONFIG', 'ssl.keyStore.password=hunter2\noops'],
    ['ZK_EXTRA_CONFIG', '"ssl.keyStore.password=hunter2"'],
    ['ZK_JVM_FLAGS', '-Dssl.password="a hunter2"'],
    ['ZK_RESTORE_FROM', 's3://KEY:hunter2@bucket/zk'],
  ])('is not printed when the rest of %s is invalid', async (env, text) => {
    using zk = createPod({ ...threeServers, [env]: text });
    const { status, stderr } = await zk.generate();
    expect(status).toBe(78);
    expect(stderr).toContain(env);
    expect(stderr).not.toContain('hunter2');
  });
});

describe('invalid settings', () => {
  it.each([
    ['a missing replica count', { ZK_REPLICAS: undefined }, 'replicas-missing'],
    ['a non-numeric replica count', { ZK_REPLICAS: 'abc' }, 'invalid-value'],
    ['zero replicas', { ZK_REPLICAS: '0' }, 'invalid-value'],
    ['two replica counts', { ZK_REPLICAS: '3 4' }, 'invalid-value'],
    ['a host name without an ordinal', { ZK_HOST_NAME: 'zk.lan' }, 'ordinal-missing'],
    ['an ordinal outside the ensemble', { ZK_HOST_NAME: 'zk-3.lan' }, 'ordinal-outside-replicas'],
    ['a host name of 64 characters', { ZK_HOST_NAME: `${'a'.repeat(62)}-0` }, 'invalid-value'],
    ['a non-numeric tick time', { ZK_TICK_TIME: 'two' }, 'invalid-value'],
    ['a port out of range', { ZK_CLIENT_PORT: '999999' }, 'invalid-value'],
    ['a relative directory', { ZK_LOG_DIR: 'var/log' }, 'invalid-value'],
    ['an invalid version', { ZK_VERSION: 'latest' }, 'invalid-value'],
    [
      'a setting that is newer than the server',
      { ZK_VERSION: '3.5.10', ZK_METRICS_PORT: '7000' },
      'setting-needs-newer-zookeeper',
    ],
    ['no domain in a pod', { ZK_HOST_NAME: 'zk-1', KUBERNETES_SERVICE_HOST: '10.96.0.1' }, 'domain-missing'],
  ])('rejects %s with exit code 78 and writes nothing', async (_label, environment, id) => {
    using zk = createPod({ ...threeServers, ...environment });
    const { status, stdout, stderr } = await zk.generate();
    expect(printedIds(stderr)).toContain(id);
    expect(stderr).toMatch(/^ {2}fix: \S/m);
    expect({ status, stdout, files: zk.files() }).toEqual({ status: 78, stdout: '', files: [] });
  });

  it('reports all errors in one run, each with the name that the user typed and a fix', async () => {
    using zk = createPod({
      ZK_REPLICAS: 'many',
      ZK_CLIENT_PORT: '0',
      ZK_TICK_TIME: '-1',
      ZK_HEAP_SIZE: '2GB',
    });
    const { status, stderr } = await zk.generate(['--init-limit=0x10']);
    expect(status).toBe(78);
    const subjects = stderr
      .split('\n')
      .flatMap((line) => /^zk-gen-config: error\[invalid-value\]: (\S+): expected/.exec(line)?.[1] ?? []);
    expect(subjects.sort()).toEqual([
      '--init-limit',
      'ZK_CLIENT_PORT',
      'ZK_HEAP_SIZE',
      'ZK_REPLICAS',
      'ZK_TICK_TIME',
    ]);
    expect(stderr.match(/^ {2}fix: \S/gm)).toHaveLength(5);
    expect(zk.files()).toEqual([]);
  });

  it.skipIf(process.getuid?.() !== 0)('rejects an unknown ZK_USER when run as root', async () => {
    using zk = createPod({ ...threeServers, ZK_USER: 'stranger-of-this-system' });
    const { status, stderr } = await zk.generate();
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['unknown-user'] });
    expect(stderr).toContain('ZK_USER=stranger-of-this-system');
    expect(printedIds((await zk.generate(['--check'])).stderr)).toEqual(['unknown-user']);
    expect(zk.files()).toEqual([]);
  });
});

describe('an existing myid', () => {
  it.each([
    ['belongs to another server', '7\n'],
    ['is empty', ''],
  ])('is rejected and left unchanged if it %s and the volume has data', async (_label, myid) => {
    using zk = createPod(threeServers);
    for (const name of ['data', 'log']) mkdirSync(zk.path(`${name}/version-2`), { recursive: true });
    writeFileSync(zk.path('data/version-2/snapshot.0'), 'data');
    writeFileSync(zk.path('data/myid'), myid);
    const { status, stderr } = await zk.generate();
    expect(status).toBe(78);
    expect(printedIds(stderr)).toEqual(['myid-differs']);
    expect(zk.files()).toEqual(['data/myid', 'data/version-2/snapshot.0']);
    expect(zk.read('data/myid')).toBe(myid);
  });

  it('is kept if it matches the server ID', async () => {
    using zk = createPod(threeServers);
    mkdirSync(zk.path('data'));
    writeFileSync(zk.path('data/myid'), '2\n');
    const { status, stderr } = await zk.generate();
    expect({ status, stderr }).toMatchObject({
      status: 0,
      stderr: expect.stringContaining('myid: unchanged'),
    });
  });
});

describe('an invalid command line', () => {
  it.each([
    ['an unknown flag', ['--tick-tiem=2000'], 'unknown-flag'],
    ['a duplicate flag', ['--tick-time=1', '--tick_time=2'], 'flag-given-twice'],
    ['a positional argument', ['print'], 'unexpected-argument'],
    ['one hyphen instead of two', ['-print'], 'unknown-flag'],
    ['a flag without a value', ['--for-ordinal'], 'flag-needs-value'],
    ['--print with --check', ['--print', '--check'], 'conflicting-flags'],
    ['--print with --wait', ['--print', '--wait'], 'conflicting-flags'],
    ['--all with --check', ['--check', '--all'], 'conflicting-flags'],
    ['--all with --for-ordinal', ['--all', '--for-ordinal=1'], 'conflicting-flags'],
    ['--json without an output mode', ['--json'], 'flag-needs-flag'],
    ['a non-numeric ordinal', ['--for-ordinal=one'], 'invalid-value'],
    ['an unknown problem', ['--explain-problem=heap'], 'invalid-value'],
  ])('rejects %s with exit code 64 and writes nothing', async (_label, args, id) => {
    using zk = createPod(threeServers);
    const { status, stderr } = await zk.generate(args);
    expect(printedIds(stderr)).toEqual([id]);
    expect({ status, files: zk.files() }).toEqual({ status: 64, files: [] });
  });
});

describe('file system errors', () => {
  it.each([
    ['the data directory is a file', 'ZK_DATA_DIR', 'file'],
    ['the configuration directory is a file', 'ZK_CONF_DIR', 'file'],
    ['the parent of the transaction log directory is a file', 'ZK_DATA_LOG_DIR', 'file/log'],
  ])('exits with code 74 when %s', async (_label, env, name) => {
    using zk = createPod(threeServers);
    writeFileSync(zk.path('file'), 'mine');
    const { status, stderr } = await zk.generate([], { [env]: zk.path(name) });
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 74, ids: ['folder-not-writable'] });
    expect(stderr).toMatch(/(?:EEXIST|ENOTDIR).*\n {2}fix: /);
    expect(zk.read('file')).toBe('mine');
  });

  it('exits with code 74 when zoo.cfg is a directory', async () => {
    using zk = createPod(threeServers);
    mkdirSync(zk.path('conf/zoo.cfg'), { recursive: true });
    const { status, stderr } = await zk.generate();
    expect(status).toBe(74);
    expect(printedIds(stderr)).toContain('file-not-writable');
    expect(stderr).toMatch(/zoo\.cfg .*EISDIR/);
  });

  it('exits with code 74 when myid cannot be read', async () => {
    using zk = createPod(threeServers);
    mkdirSync(zk.path('data/myid'), { recursive: true });
    const { status, stderr } = await zk.generate();
    expect(status).toBe(74);
    expect(printedIds(stderr)).toEqual(['volume-unreadable']);
    expect(stderr).toMatch(/data\/myid .*EISDIR/);
  });

  it.skipIf(process.getuid?.() !== 0)(
    'reports an inaccessible data directory as a single problem',
    async () => {
      using zk = createPod(threeServers);
      chmodSync(zk.path('.'), 0o755);
      mkdirSync(zk.path('data'), { mode: 0o700 });
      const { stderr } = await runUnprivileged('zk-gen-config', [], zk.environment);
      expect(printedIds(stderr), stderr).toEqual(['volume-unreadable']);
      expect(stderr).toContain(`${zk.path('data')} cannot be read (EACCES)`);
      for (const preview of ['--print', '--explain'])
        expect(await runUnprivileged('zk-gen-config', [preview], zk.environment)).toMatchObject({
          status: 0,
        });
    },
  );
});

it.each(['--print', '--explain', '--all', '--for-ordinal=2'])('%s needs no server account', async (flag) => {
  using zk = createPod({ ...threeServers, ZK_USER: 'no-such-user' });
  const { status, stdout, stderr } = await zk.generate([flag]);
  expect(status, stderr).toBe(0);
  expect(stdout).toContain('zoo.cfg');
  expect(zk.files()).toEqual([]);
});

it.each([
  ['a blank line', '\r\n', 0],
  ['a comment', '# ZooKeeper\r\n', 0],
  ['a key', '', 78],
])('checks a zoo.cfg with a byte-order mark before %s', async (_label, firstLine, expected) => {
  using zk = createPod({ ZK_REPLICAS: undefined, ZK_CLIENT_PORT_ADDRESS: undefined });
  mkdirSync(zk.path('conf'));
  const entries = `clientPort=2181\r\ndataDir=${zk.path('data')}\r\ndataLogDir=${zk.path('log')}\r\n`;
  writeFileSync(zk.path('conf/zoo.cfg'), `\ufeff${firstLine}${entries}`);
  const { status, stderr } = await zk.generate(['--print']);
  expect(status, stderr).toBe(expected);
});

it('hides a password that starts on a continuation line of zoo.cfg', async () => {
  using zk = createPod({ ZK_REPLICAS: undefined, ZK_CLIENT_PORT_ADDRESS: undefined });
  mkdirSync(zk.path('conf'));
  const entries = `clientPort=2181\ndataDir=${zk.path('data')}\ndataLogDir=${zk.path('log')}\n`;
  writeFileSync(zk.path('conf/zoo.cfg'), `ssl.keyStore.password=\\\n  hunter2\n${entries}`);
  const { stdout, stderr } = await zk.generate(['--print']);
  expect(stdout, stderr).toContain(`ssl.keyStore.password=[hidden]\n${entries}`);
});

it.each(['--tls-dir', '--quorum-tls-dir'])('rejects a renewal from an invalid %s', async (flag) => {
  using zk = createPod(threeServers);
  mkdirSync(zk.path('conf'));
  const { status, stderr } = await zk.generate(['--renew-certificates', `${flag}=./certs`]);
  expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['invalid-value'] });
});

it('points a single server to its user-supplied zoo.cfg, with which ZK_REPLICAS conflicts', () => {
  using zk = createPod();
  mkdirSync(zk.path('conf'));
  writeFileSync(zk.path('conf/zoo.cfg'), `clientPort=2181\ndataDir=${zk.path('data')}\n`);
  const { settings } = readSettings(
    new Map(),
    { ZK_CONF_DIR: zk.path('conf') },
    buildHost('zookeeper', false),
  );
  expect(settings.problems).toMatchObject([
    { id: 'single-server-assumed', fix: expect.stringContaining(zk.path('conf/zoo.cfg')) },
  ]);
});

describe('informational output', () => {
  it.each([
    ['--help', /--replicas, --servers.*ZK_REPLICAS/s],
    ['--version', /^\d+\.\d+\.\d+$/],
    ['completion', /complet/],
    [
      '--explain-problem=heap-exceeds-limit',
      /^error\[heap-exceeds-limit\]: .*\n\nIf this went undetected, .*\n\nFix: /,
    ],
  ])('prints the output of %s to stdout', async (flag, pattern) => {
    const { status, stdout, stderr } = await run('zk-gen-config', [flag]);
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(stdout).toMatch(pattern);
  });

  it.each([
    ['a flag', ['--ti'], '--tick-time'],
    ['a problem ID', ['--explain-problem', ''], 'heap-exceeds-limit'],
  ])('completes %s', async (_label, args, completed) => {
    const { stdout } = await run('zk-gen-config', ['--get-yargs-completions', 'zk-gen-config', ...args]);
    expect(stdout.split('\n')).toContain(completed);
  });
});

describe('--strict', () => {
  const withWarning = { ...threeServers, ZK_PURGE_INTERVAL: '0' };

  it('turns a warning into exit code 78 and writes nothing', async () => {
    using zk = createPod(withWarning);
    const { status, stderr } = await zk.generate(['--strict']);
    expect({ status, ids: printedIds(stderr), files: zk.files() }).toEqual({
      status: 78,
      ids: ['purging-disabled', 'warnings-refused'],
      files: [],
    });
  });

  it('rejects a misspelled variable when ZK_STRICT is set', async () => {
    using zk = createPod({ ...threeServers, ZK_TICKTIME: '3000', ZK_STRICT: 'true' });
    const { status, stderr } = await zk.generate();
    expect({ status, ids: printedIds(stderr), files: zk.files() }).toEqual({
      status: 78,
      ids: ['unknown-variable', 'warnings-refused'],
      files: [],
    });
  });

  it('is off by default, so a warning does not prevent writing', async () => {
    using zk = createPod(withWarning);
    const { status, stderr } = await zk.generate();
    expect({ status, ids: printedIds(stderr) }).toEqual({
      status: 0,
      ids: ['purging-disabled', 'volume-not-bootstrapped'],
    });
  });

  it('does not fail on a note', async () => {
    using zk = createPod(threeServers);
    expect((await zk.generate(['--strict'])).status).toBe(0);
  });
});
