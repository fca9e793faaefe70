// Starts servers in simulated containers whose data or transaction logs would not be on their persistent volume.
import { describe, expect, it } from 'vitest';
import { bitnamiDirs, Deployment, officialDirs } from '../support/fixes/deployment.ts';
import { findFix } from '../support/fixes/printed-fix.ts';
import { printedIds } from '../support/process/run.ts';

const compatImage = {
  ZOO_CONF_DIR: '/conf',
  ZOO_LOG_DIR: '/logs',
  ZOO_DATA_DIR: '/data',
  ZOO_DATA_LOG_DIR: '/datalog',
};
const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', ZK_HOST_NAME: 'zk-0.zk' };
const strict = { ZK_STRICT: 'true', ZK_HEAP_SIZE: '256m' };

async function validate(server: Deployment, preparation = 'true') {
  const { status, stderr } = await server.run(`${preparation} && zk-gen-config --print`);
  return { status, ids: printedIds(stderr).filter((id) => /^(?:data|logs|transaction)-/.test(id)) };
}

// Only root can mount a volume.
describe.runIf(process.getuid?.() === 0)('in a container', () => {
  // Columns: title, variables, persistent volumes, tmpfs mounts, exit code under ZK_STRICT, problem IDs.
  it.each<
    readonly [string, Deployment['environment'], readonly string[], readonly string[], number, string[]]
  >([
    ['warns about logs on a tmpfs', { ZOO_MY_ID: '1' }, ['/data'], ['/datalog'], 0, ['logs-not-persistent']],
    [
      'warns about logs outside every volume',
      { ZOO_MY_ID: '1', ZOO_DATA_LOG_DIR: '/txn' },
      ['/data'],
      [],
      0,
      ['logs-not-persistent'],
    ],
    [
      'warns if only the logs are on a volume',
      { ZOO_MY_ID: '1' },
      ['/datalog'],
      [],
      0,
      ['data-not-on-volume'],
    ],
    ['accepts both directories on a tmpfs', { ZOO_MY_ID: '1' }, [], ['/data', '/datalog'], 0, []],
    [
      'warns about a data directory that a setting chooses',
      { ZK_REPLICAS: '1', ZK_DATA_DIR: '/zk' },
      ['/data'],
      [],
      0,
      ['data-not-on-volume'],
    ],
    [
      'warns about data on a tmpfs if a volume is unused',
      { ZOO_MY_ID: '1' },
      ['/bitnami'],
      ['/data'],
      0,
      ['data-not-on-volume'],
    ],
    [
      'accepts a chosen data directory next to an unused tmpfs',
      { ZK_REPLICAS: '1', ZK_DATA_DIR: '/zk' },
      [],
      ['/data'],
      0,
      [],
    ],
    [
      'fails ZK_STRICT for an inferred data directory',
      { ZK_REPLICAS: '1' },
      ['/data', '/bitnami'],
      [],
      78,
      ['data-not-on-volume'],
    ],
  ])('%s', async (_title, variables, volumes, tmpfs, status, ids) => {
    using server = new Deployment();
    server.environment = { ...variables, ...strict };
    server.mount(...volumes);
    server.mountTmpfs(...tmpfs);
    expect(await validate(server)).toEqual({ status, ids });
  });

  it.each<readonly [string, Deployment['environment'], 'mount' | 'mountTmpfs', readonly string[], string[]]>([
    [
      "warns about Bitnami's directory",
      { ALLOW_ANONYMOUS_LOGIN: 'yes' },
      'mount',
      [],
      ['data-not-on-volume'],
    ],
    ["accepts Bitnami's directory on a volume", { ALLOW_ANONYMOUS_LOGIN: 'yes' }, 'mount', ['/bitnami'], []],
    [
      "accepts Bitnami's directory on a tmpfs",
      { ALLOW_ANONYMOUS_LOGIN: 'yes' },
      'mountTmpfs',
      ['/bitnami'],
      [],
    ],
    ["accepts the official image's directory", { ZOO_MY_ID: '1' }, 'mount', [], []],
    ['accepts a chosen directory', { ZK_REPLICAS: '1', ZK_DATA_DIR: '/zk' }, 'mount', [], []],
  ])("%s alongside the image's anonymous volumes", async (_title, variables, mount, paths, ids) => {
    using server = new Deployment();
    server.environment = {
      ...compatImage,
      ...variables,
      ...strict,
      ZK_CONF_DIR: '/conf',
    };
    for (const path of ['/data', '/datalog']) server.mountAnonymous(path);
    server[mount](...paths);
    expect(await validate(server)).toEqual({ status: 0, ids });
  });

  it.each([
    [1, 'zk-restore'],
    [2, 'zk-restore'],
    [3, 'ZK_AUTO_RESYNC'],
  ])('advises moving the logs of %i voters off a tmpfs with %s', async (voters, remedy) => {
    using server = new Deployment();
    server.environment = {
      ZK_REPLICAS: String(voters),
      ZK_HOST_NAME: 'zk-0.zk',
      ZK_DATA_LOG_DIR: '/datalog',
    };
    server.mount('/var/lib/zookeeper');
    server.mountTmpfs('/datalog');
    const fix = findFix((await server.run('zk-gen-config --print')).stderr, 'logs-not-persistent');
    expect(fix.match(/zk-restore|ZK_AUTO_RESYNC/g)).toEqual([remedy]);
  });

  describe.each([
    ['logs-on-anonymous-volume', 'mountAnonymous'],
    ['logs-not-persistent', 'mountEmptyDir'],
  ] as const)('%s in a pod', (id, mountLogs) => {
    const steps =
      /stop the \w+|zk-backup verify|OnDelete|Recreate|ZK_\w+|one pod at a time|restore|docs\/logs-\S+\w/g;
    const link = 'docs/logs-without-a-volume.md#move-the-logs-in-a-pod';
    const backUp = ['stop the clients', 'zk-backup verify'];
    const restore = ['ZK_DATA_LOG_DIR', 'ZK_HOLD_ON_VOLUME_ERROR', 'restore', link];

    it.each([
      [1, [...backUp, 'Recreate', ...restore]],
      [2, [...backUp, 'OnDelete', ...restore]],
      [3, ['zk-backup verify', 'OnDelete', 'ZK_DATA_LOG_DIR', 'ZK_AUTO_RESYNC', 'one pod at a time', link]],
    ])('protects the logs of %i voters before it changes the pod template', async (voters, expected) => {
      using server = new Deployment();
      server.environment = { ...pod, ZK_REPLICAS: String(voters), ZK_DATA_LOG_DIR: '/datalog' };
      server.mount('/var/lib/zookeeper');
      server[mountLogs]('/datalog');
      const fix = findFix((await server.run('zk-gen-config --print')).stderr, id);
      expect(fix.match(steps)).toEqual(expected);
    });
  });

  it("protects the other pods' logs after one pod has lost its logs", async () => {
    using server = new Deployment();
    server.environment = { ...pod, ZK_REPLICAS: '3', ZK_DATA_DIR: '/data', ZK_DATA_LOG_DIR: '/datalog' };
    server.mount('/data');
    server.mountEmptyDir('/datalog');
    server.addVolume('served', officialDirs);
    server.mountEmptyDir('/datalog');
    const { stderr } = await server.start();
    expect(findFix(stderr, 'transaction-logs-missing')).toMatch(/OnDelete.*#move-the-logs-in-a-pod/);
    // That procedure ends with a rolling update of the other pods.
    expect(stderr).not.toContain('#repair-a-pod-before-an-update');
  });

  it('turns off rolling updates before it moves the data of a pod onto a volume', async () => {
    using server = new Deployment();
    server.environment = { ...pod, ZK_REPLICAS: '3', ZK_DATA_DIR: '/zk' };
    server.mount('/data');
    const fix = findFix((await server.run('zk-gen-config --print')).stderr, 'data-not-on-volume');
    expect(fix).toMatch(/zk-backup verify.*OnDelete.*mount separate volumes.*delete all pods.*zk-restore/);
  });

  it("protects the other pods' logs after one pod has lost a restore's logs", async () => {
    using server = new Deployment();
    server.environment = { ...pod, ZK_REPLICAS: '3', ZK_DATA_DIR: '/data', ZK_DATA_LOG_DIR: '/datalog' };
    server.mount('/data', '/backup');
    server.mountEmptyDir('/datalog');
    server.addForeignData({ dataDir: '/backup/a/b', dataLogDir: '/backup/a/b' });
    expect(await server.run('ZK_REPLICAS=1 zk-restore /backup/a/b')).toMatchObject({ status: 0 });
    server.mountEmptyDir('/datalog');
    const { stderr } = await server.start();
    expect(findFix(stderr, 'transaction-logs-missing')).toMatch(
      /#move-the-logs-in-a-pod.*restore the backup again/,
    );
    expect(stderr).not.toContain('#repair-a-pod-before-an-update');
  });

  it('warns about data on an emptyDir even if a volume has a second copy', async () => {
    using server = new Deployment();
    server.environment = { ZK_REPLICAS: '1' };
    server.mount('/data');
    server.addForeignData({ dataDir: '/data', dataLogDir: '/data' });
    server.mountEmptyDir('/var/lib/zookeeper');
    server.addVolume('start-failed');
    const { stderr } = await server.run('zk-gen-config --print');
    expect(printedIds(stderr)).toEqual(
      expect.arrayContaining(['unused-data-directory', 'data-not-on-volume']),
    );
  });

  it("warns that a user-supplied zoo.cfg's data directory is not on the volume", async () => {
    using server = new Deployment();
    server.environment = { ...compatImage, ALLOW_ANONYMOUS_LOGIN: 'yes', ZK_CONF_DIR: '/conf', ...strict };
    server.mount('/bitnami', '/conf');
    server.mountAnonymous('/data');
    const zooCfg = (dataDir: string) =>
      `clientPort=2181\nadmin.enableServer=false\nautopurge.purgeInterval=1\ndataDir=${dataDir}\n`;
    server.write('/conf/zoo.cfg', zooCfg('/data'));
    expect(await validate(server)).toEqual({ status: 0, ids: ['data-not-on-volume'] });
    server.write('/conf/zoo.cfg', zooCfg(bitnamiDirs.dataDir));
    expect(await validate(server)).toEqual({ status: 0, ids: [] });
  });

  it.each(['ZK_DATA_DIR', 'ZK_DATA_LOG_DIR'])(
    'follows a symbolic link from %s to the volume',
    async (name) => {
      using server = new Deployment();
      server.environment = {
        ZK_REPLICAS: '1',
        ZK_DATA_DIR: '/data',
        ZK_DATA_LOG_DIR: '/data',
        [name]: '/link/new',
      };
      server.mount('/data');
      expect(await validate(server, 'ln -s /data /link')).toEqual({ status: 0, ids: [] });
    },
  );

  it.each(['mountTmpfs', 'mountAnonymous'] as const)(
    'warns about the logs if the data directory links to the volume (%s)',
    async (mountLogs) => {
      using server = new Deployment();
      server.environment = { ZK_REPLICAS: '1', ZK_DATA_DIR: '/link', ZK_DATA_LOG_DIR: '/datalog', ...strict };
      server.mount('/data');
      server[mountLogs]('/datalog');
      expect(await validate(server, 'ln -s /data /link')).toEqual({
        status: 0,
        ids: ['logs-not-persistent'],
      });
    },
  );

  it("keeps a new Bitnami server's logs on its volume, despite a tmpfs at /datalog", async () => {
    using server = new Deployment();
    server.environment = { ...compatImage, ALLOW_ANONYMOUS_LOGIN: 'yes', ZK_CONF_DIR: '/opt/zookeeper/conf' };
    server.mount('/bitnami');
    server.mountTmpfs('/datalog');
    await server.startAndWrite();
    expect(await server.start()).toMatchObject({ status: 0, stdout: expect.stringContaining('"/last"') });
  });

  it("keeps an existing Bitnami server's logs on an emptyDir, and refuses to start once they are gone", async () => {
    using server = new Deployment();
    server.environment = { ...compatImage, ALLOW_ANONYMOUS_LOGIN: 'yes', ZK_CONF_DIR: '/opt/zookeeper/conf' };
    server.mount('/bitnami');
    server.mountEmptyDir('/datalog');
    server.addVolume('start-failed', { ...bitnamiDirs, dataLogDir: '/datalog' });
    const { status, stdout, stderr } = await server.start();
    expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: expect.stringContaining('"/last"') });
    expect(printedIds(stderr)).toContain('logs-not-persistent');

    server.mountEmptyDir('/datalog');
    expect(await server.start()).toMatchObject({
      status: 78,
      stderr: expect.stringContaining('error[transaction-'),
    });
  });
});
