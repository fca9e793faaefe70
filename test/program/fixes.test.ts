// Tests that the settings in a fix work when pasted, however the server is configured. The server is a script that only
// prints the directories in its zoo.cfg.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { printedIds, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

type Variables = Record<string, string | undefined>;

/** A single server with its directories in `root`, configured in one of several ways. */
const configurations = {
  'ZK_ variables': (root: string) => ({ ZK_REPLICAS: '1', ...nativeDirectories(root) }),
  'no member settings': nativeDirectories,
  "the official image's variables": (root: string) => ({ ZOO_MY_ID: '1', ...officialDirectories(root) }),
  'variables that ZK_ variables override': (root: string) => ({
    ZOO_MY_ID: '1',
    ...officialDirectories(`${root}/unused`),
    ...nativeDirectories(root),
  }),
  'a user-supplied zoo.cfg': (root: string) => {
    mkdirSync(`${root}/conf`);
    const lines = [`dataDir=${root}/data`, `dataLogDir=${root}/log`, 'clientPort=2181'];
    writeFileSync(`${root}/conf/zoo.cfg`, `${lines.join('\n')}\n`);
    return {};
  },
};

function nativeDirectories(root: string): Variables {
  return { ZK_DATA_DIR: `${root}/data`, ZK_DATA_LOG_DIR: `${root}/log` };
}

function officialDirectories(root: string): Variables {
  return { ZOO_DATA_DIR: `${root}/data`, ZOO_DATA_LOG_DIR: `${root}/log` };
}

/** @param mounts directories in `root` to mount on themselves, in a new mount namespace; this requires root */
function createServer(configure: (root: string) => Variables, mounts: readonly string[] = []) {
  const directory = temporaryDirectory();
  const root = directory.path;
  const { ZK_CONF_DIR, ZK_LOG_DIR, ZK_USER } = serverEnvironment(root);
  const ZK_HOME = createFakeHome(root, `#!/bin/sh\ngrep '^data' "$ZOOCFGDIR/zoo.cfg"\n`);
  const environment: Variables = { ZK_CONF_DIR, ZK_LOG_DIR, ZK_USER, ZK_HOME, ...configure(root) };
  const script = `${mounts.map((name) => `mount --bind ${root}/${name} ${root}/${name} && `).join('')}exec "$0" "$@"`;
  // A machine with a name such as build-7 would be taken for a member, and ZK_HOST_NAME counts as a member setting.
  const setHostName = "data:text/javascript,process.getBuiltinModule('os').hostname=()=>'localhost'";
  const entrypoint = withNodeFlags('zk-entrypoint', '--import', setHostName);
  const command: [string, ...string[]] =
    mounts.length > 0 ? ['unshare', '--mount', 'sh', '-c', script, ...entrypoint] : [...entrypoint];
  const start = () => run('zk-entrypoint', [], environment, command);

  /** Expects startup to fail, and applies the assignments in the matching clause of the fix. */
  async function pasteFix(id: string, clause: RegExp): Promise<void> {
    const { stderr } = await start();
    const fix = new RegExp(`error\\[${id}\\].*\\n  fix: (.*)`).exec(stderr)?.[1];
    const text = fix?.split('; ').find((part) => clause.test(part)) ?? '';
    const assignments = [...text.matchAll(/(\w+)=([^\s,]+)(?: in (\S+zoo\.cfg))?/g)];
    expect(assignments, stderr).not.toEqual([]);
    for (const [, name = '', value, file] of assignments) {
      if (file === undefined) environment[name] = value;
      else
        writeFileSync(
          file,
          readFileSync(file, 'utf8').replace(new RegExp(`^${name}=.*`, 'm'), `${name}=${value}`),
        );
    }
  }

  /** Expects startup to succeed, and returns the directories relative to `root`. */
  async function startedDirectories(): Promise<readonly string[]> {
    const { status, stdout, stderr } = await start();
    expect(status, stderr).toBe(0);
    return stdout.split('\n').map((line) => line.replace(`${root}/`, ''));
  }
  return {
    root,
    environment,
    start,
    pasteFix,
    startedDirectories,
    [Symbol.dispose]: directory[Symbol.dispose],
  };
}

describe.each(Object.entries(configurations))('a server with %s', (_name, configure) => {
  it('uses the data in another directory after one fix', async () => {
    using server = createServer(configure);
    writeData({ dataDir: `${server.root}/data/data`, dataLogDir: `${server.root}/data/data` });
    await server.pasteFix('data-in-other-folder', /to use the data/);
    expect(await server.startedDirectories()).toEqual(['dataDir=data/data', 'dataLogDir=data/data']);
  });

  it('ignores the data in another directory', async () => {
    using server = createServer(configure);
    writeData({ dataDir: `${server.root}/data/data`, dataLogDir: `${server.root}/data/data` });
    await server.pasteFix('data-in-other-folder', /to ignore/);
    expect(await server.startedDirectories()).toEqual(['dataDir=data', 'dataLogDir=log']);
  });

  it('finds the logs in the data directory', async () => {
    using server = createServer(configure);
    writeData({ dataDir: `${server.root}/data`, dataLogDir: `${server.root}/data` });
    await server.pasteFix('files-in-wrong-folder', /both in one directory/);
    expect(await server.startedDirectories()).toEqual(['dataDir=data', 'dataLogDir=data']);
  });
});

describe('an error that ends the container', () => {
  const configure = (root: string) => ({
    ...nativeDirectories(root),
    ZK_REPLICAS: '1',
    ZK_HOST_NAME: 'zk-0',
  });

  it('says how to keep it running if the fix is a command', async () => {
    using server = createServer(configure);
    writeData({ dataDir: `${server.root}/data`, dataLogDir: `${server.root}/log` });
    writeFileSync(`${server.root}/data/zk-bootstrap.json`, 'invalid');
    expect((await server.start()).stderr).toMatch(/fix: .*: mv .*\n.*set ZK_HOLD_ON_VOLUME_ERROR=true$/m);
  });

  it('does not offer the hold for a setting, and says in a pod to delete it', async () => {
    using server = createServer((root) => ({ ...configure(root), ZK_TICK_TIME: 'fast' }));
    expect((await server.start()).stderr).not.toMatch(/ZK_HOLD_ON_VOLUME_ERROR|OnDelete/);
    server.environment.KUBERNETES_SERVICE_HOST = '127.0.0.1';
    expect((await server.start()).stderr).toMatch(/fix: correct ZK_TICK_TIME.*\n.*OnDelete.*delete that pod/);
  });

  it('warns a pod that setting the hold must not start a rolling update', async () => {
    using server = createServer((root) => ({ ...configure(root), KUBERNETES_SERVICE_HOST: '127.0.0.1' }));
    writeData({ dataDir: `${server.root}/data`, dataLogDir: `${server.root}/log` });
    writeFileSync(`${server.root}/data/zk-bootstrap.json`, 'invalid');
    expect((await server.start()).stderr).toMatch(/ERROR=true\n.*#repair-a-pod-before-an-update/);
  });

  it('names only the scaling procedure in a pod that a static ensemble lacks', async () => {
    using server = createServer((root) => ({
      ...configure(root),
      ZK_REPLICAS: '3',
      ZK_HOST_NAME: 'zk-3.zk-headless',
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
    }));
    const { stderr } = await server.start();
    expect(stderr).toMatch(/fix: .*scale back to 3; .*#scale-a-static-ensemble-up/);
    expect(stderr).not.toContain('OnDelete');
  });

  it.each([
    ['names', 'in a pod', '127.0.0.1'],
    ['omits', 'elsewhere', ''],
  ])('%s the StatefulSet in JSON logs and reports %s', async (verb, _place, apiHost) => {
    const args = ['--print', '--replicas=3', '--host-name=zk-3.zk-headless'];
    const environment = { KUBERNETES_SERVICE_HOST: apiHost, ZK_LOG_FORMAT: 'json' };
    const { stderr: log } = await run('zk-gen-config', args, environment);
    const { stdout: report } = await run('zk-gen-config', [...args, '--json'], environment);
    for (const text of [log, report]) {
      expect(text).toContain('ordinal-outside-replicas');
      expect(text.includes('StatefulSet')).toBe(verb === 'names');
      expect(text).not.toContain('inPod');
    }
  });
});

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0)('a pod', () => {
  const configure = (root: string) => ({
    ...nativeDirectories(root),
    ZK_REPLICAS: '1',
    ZK_HOST_NAME: 'zk-0',
    KUBERNETES_SERVICE_HOST: '127.0.0.1',
  });

  it('uses the snapshots and logs of two volumes at unknown paths after one fix', async () => {
    using server = createServer(configure, ['old', 'old-log']);
    writeData({ dataDir: `${server.root}/old/data`, dataLogDir: `${server.root}/old-log` });
    await server.pasteFix('data-in-other-folder', /to use the data/);
    expect(await server.startedDirectories()).toEqual(['dataDir=old/data', 'dataLogDir=old-log']);
  });

  it('does not search the mounts if its volume has a history', async () => {
    using server = createServer(configure, ['old', 'data', 'log']);
    writeData({ dataDir: `${server.root}/old`, dataLogDir: `${server.root}/old` });
    for (const name of ['data', 'log']) mkdirSync(`${server.root}/${name}`);
    writeHistory({ dataDir: `${server.root}/data`, dataLogDir: `${server.root}/log` }, {});
    expect(printedIds((await server.start()).stderr)).toEqual(['data-missing']);
  });

  it('keeps its logs on the volume after the fix for logs that the previous pod lost', async () => {
    using server = createServer(configure, ['data']);
    writeData({ dataDir: `${server.root}/data`, dataLogDir: `${server.root}/log` });
    rmSync(join(server.root, 'log'), { recursive: true });
    await server.pasteFix('transaction-logs-missing', /previous container/);
    for (const _pod of ['first', 'next'])
      expect(await server.startedDirectories()).toEqual(['dataDir=data', 'dataLogDir=data']);
    expect(existsSync(join(server.root, 'log'))).toBe(false);
  });
});
