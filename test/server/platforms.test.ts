// Runs the commands on the most limited supported platforms: the oldest Node, and a system without util-linux.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { findExecutable } from '../../src/base/exec.ts';
import { lockFile } from '../../src/base/lock.ts';
import { findServersWithPs } from '../../src/tools/local/clean.ts';
import { cachePath, fillOnce } from '../support/cache.ts';
import { printedIds } from '../support/process/run.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';

const { engines, bin } = JSON.parse(readFileSync('package.json', 'utf8'));
const oldestNode = `${engines.node.replace('>=', '')}.0.0`.split('.', 3).join('.');

async function installNode(version: string): Promise<string> {
  const name = `node-${process.platform}-${process.arch}`;
  const prefix = await fillOnce(cachePath(`node-${version}`), (staging) =>
    execa('npm', ['install', '--ignore-scripts', '--prefix', staging, `${name}@${version}`]),
  );
  return join(prefix, 'node_modules', name);
}

/** A shell script that runs inside zk-local and uses each command once. It ends by printing the Node version. */
const everyCommand = `
for command in ${Object.keys(bin).join(' ')}; do $command --help; done >/dev/null
pod=$ZK_LOCAL_DIR/zk-0
zk-local scale 2
zk-local certificates --renew
zk-ok --host "$ZK_CONNECT" --session --write
zk-metrics --host "$ZK_CONNECT" --prometheus >/dev/null
zk-backup --data-dir "$pod/data" --data-log-dir "$pod/log" --output backup.tar
zk-backup verify backup.tar
zk-local scale 1 # runs zk-member leave
export ZK_USER=$(id -u):$(id -g) ZK_DATA_DIR=$PWD/data ZK_DATA_LOG_DIR=$PWD/log ZK_CONF_DIR=$PWD/conf ZK_LOG_DIR=$PWD/logs
zk-gen-config --replicas 1 --host-name zk-0
zk-gen-config --replicas 1 --host-name zk-0 --check
zk-restore backup.tar
node --eval 'require("./dist/index.cjs").openEnsemble().describe().then(() => console.log(process.version))'
`;

it(`runs every command on Node ${oldestNode}`, { timeout: 400_000 }, async () => {
  await using sandbox = createSandbox();
  for (const name of ['bin', 'dist']) cpSync(name, join(sandbox.path, name), { recursive: true });
  symlinkSync(await installNode(oldestNode), join(sandbox.path, 'node'));
  const PATH = `${sandbox.path}/bin:${sandbox.path}/node/bin:${process.env.PATH}`;
  const flags = ['--servers', '1', '--membership', 'dynamic', '--tls'];
  const { exitCode, stdout, all } = await execa('zk-local', [...flags, '--', 'bash', '-exc', everyCommand], {
    cwd: sandbox.path,
    env: sandbox.environment({ PATH, ZK_LOG_FORMAT: 'json' }),
    extendEnv: false,
    stdin: 'ignore',
    reject: false,
    all: true,
  });
  expect(exitCode, all).toBe(0);
  expect(stdout.split('\n').at(-1)).toBe(`v${oldestNode}`);
});

it('holds locks and cleans up only abandoned ensembles without flock and setpriv', async () => {
  await using sandbox = createSandbox();
  const pathWithout = (...missing: readonly string[]) => {
    const PATH = join(sandbox.path, missing.join('-'));
    mkdirSync(PATH);
    const commands = new Map(readdirSync('/usr/bin').map((name) => [name, `/usr/bin/${name}`]));
    commands.set('node', process.execPath).set('java', findExecutable('java', process.env.PATH) ?? '');
    for (const [name, path] of commands) if (!missing.includes(name)) symlinkSync(path, join(PATH, name));
    return { PATH };
  };
  const macOs = pathWithout('flock', 'setpriv');
  const local = sandbox.start(['--servers', '1', '--json'], macOs);
  const { folder: directory, servers } = await local.untilReady();

  // Without flock, locks are taken with perl. With neither, clean must still leave the running ensemble alone.
  for (const system of [macOs, pathWithout('flock', 'perl')]) {
    expect(await sandbox.run(['clean'], system)).toMatchObject({ status: 0 });
    expect(existsSync(directory)).toBe(true);
  }
  const second = await sandbox.run(['--servers', '1', '--data-dir', directory, '--', 'true'], macOs);
  expect(printedIds(second.stderr)).toEqual(['folder-in-use']);
  expect(lockFile(join(directory, 'zk-0/data/zk-bootstrap.lock')).kind).toBe('busy');

  // Without setpriv, the servers outlive a killed zk-local until clean stops them.
  local.kill('SIGKILL');
  await local.ended();
  expect(findServersWithPs(directory)).toEqual(servers.map(({ pid }) => pid));
  await sandbox.run(['clean'], macOs);
  expect(existsSync(directory)).toBe(false);
});
