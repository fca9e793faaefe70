// Tests data-not-on-volume where it has its own rules: in a pod, alongside an error, and in zk-restore.
import { describe, expect, it } from 'vitest';
import { Deployment, defaultDirs } from '../support/fixes/deployment.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { printedIds } from '../support/process/run.ts';

const id = 'data-not-on-volume';
const imageVolume = '/var/lib/zookeeper';
const isRoot = process.getuid?.() === 0;

type Arrange = (server: Deployment) => void;

function createServer(
  place: 'pod' | 'container',
  variables: Deployment['environment'] = { ZK_REPLICAS: '1' },
): Deployment {
  const server = new Deployment();
  server.environment = { ...variables };
  if (place === 'pod') server.usePod('zk-0');
  server.mountAnonymous(imageVolume);
  return server;
}

/** The container's shell is PID 1 but no session leader, so its grandchild does not count as the container's command. */
const underExec = (command: string) => `(${command}; exit); exit`;

async function previewStrictly(server: Deployment) {
  const { status, stderr } = await server.run('zk-gen-config --print --strict --heap=256m');
  expect(status, stderr).toBe(0);
  return [...stderr.matchAll(/warning\[(.*?)\]: (.*?);/g)].map(([, warning, text]) => `${warning}: ${text}`);
}

// Only root can mount a volume.
describe.runIf(isRoot)('startup', () => {
  const unmounted = [`${id}: ${defaultDirs.dataDir} is not on a mounted volume`];

  it.each<readonly [string, Arrange]>([
    ["only the image's anonymous volume", () => {}],
    ['no volume at all', (server) => server.remount(imageVolume)],
    ['its volume at another path', (server) => server.mount('/var/lib/kafka/data')],
    ["a volume that the image's anonymous volume hides", (server) => server.mount('/var/lib')],
  ])('warns only in a pod about %s', async (_title, arrange) => {
    using server = createServer('pod');
    arrange(server);
    expect(await previewStrictly(server)).toEqual(unmounted);
    server.environment.KUBERNETES_SERVICE_HOST = undefined;
    expect(await previewStrictly(server)).toEqual([]);
  });

  it("does not send a pod with Confluent's variables to look for earlier anonymous volumes", async () => {
    using server = createServer('pod', { ZOOKEEPER_CLIENT_PORT: '2181' });
    expect(await previewStrictly(server)).toEqual(unmounted);
    server.mount(imageVolume);
    expect(await previewStrictly(server)).toEqual([]);
  });

  it('offers subPaths to a pod, whose only PVC cannot serve as both directories', async () => {
    using server = createServer('pod');
    expect(findFix((await server.run('zk-gen-config --print')).stderr, id)).toContain(
      `mount separate volumes, or different subPaths of one volume, at ${defaultDirs.dataDir} and ${defaultDirs.dataLogDir}`,
    );
  });

  it.each([
    ['mount', '/zk', '/zk'],
    ['mount', '/zk/version-2', '/zk'],
    ['mountEmptyDir', '/zk', '/zk/data'],
    ['mountTmpfs', '/zk', '/zk/data'],
    ['mountEmptyDir', '/tmp', '/tmp/zk'],
    ['mount', '/var', '/var/zk'],
    ['mount', '/var/lib', '/var/lib/zk'],
  ] as const)('accepts %s at %s for %s in a pod', async (mount, path, directory) => {
    using server = createServer('pod', {
      ZK_REPLICAS: '1',
      ZK_DATA_DIR: directory,
      ZK_DATA_LOG_DIR: directory,
    });
    server[mount](path);
    expect(await previewStrictly(server)).toEqual([]);
  });

  it('accepts a version-2 that links to a volume in a pod', async () => {
    using server = createServer('pod', { ZK_REPLICAS: '1', ZK_DATA_DIR: '/zk', ZK_DATA_LOG_DIR: '/zk' });
    server.mount('/disk');
    const { status, stderr } = await server.run(
      'mkdir /zk && ln -s /disk /zk/version-2 && zk-gen-config --print',
    );
    expect({ status, ids: printedIds(stderr) }, stderr).toEqual({
      status: 0,
      ids: expect.not.arrayContaining([id]),
    });
  });

  it('names no mount point if the user has mounted nothing', async () => {
    using server = createServer('container', { ALLOW_ANONYMOUS_LOGIN: 'yes' });
    expect(await previewStrictly(server)).toEqual([
      `${id}: /bitnami/zookeeper/data is not on a mounted volume`,
    ]);
  });

  describe("with Bitnami's variables and the image's anonymous volume", () => {
    function createBitnamiServer(): Deployment {
      const server = createServer('container', { ALLOW_ANONYMOUS_LOGIN: 'yes' });
      server.mountAnonymous('/bitnami');
      return server;
    }

    it.each(['/opt/bitnami/zookeeper/data', '/tmp/bitnami/zookeeper', '/ZooKeeper-data'])(
      'warns about an unused volume at %s',
      async (path) => {
        using server = createBitnamiServer();
        server.mount(path);
        expect(await previewStrictly(server)).toEqual([
          `${id}: /bitnami/zookeeper/data is not on the volume mounted at ${path}`,
        ]);
      },
    );

    it.each<readonly [string, Arrange]>([
      ['no mount', () => {}],
      ['a volume at an unrelated path', (server) => server.mount('/cache')],
      ['a tmpfs', (server) => server.mountTmpfs('/zookeeper')],
      ['the configuration directory', (server) => server.mount('/opt/bitnami/zookeeper/conf')],
      ['the directory for log files', (server) => server.mount('/opt/bitnami/zookeeper/logs')],
      ['a second volume', (server) => server.mount('/bitnami/zookeeper', '/zookeeper')],
      [
        'a volume with other files',
        (server) => {
          server.mount('/zookeeper-certificates');
          server.write('/zookeeper-certificates/ca.crt', '');
        },
      ],
    ])('does not warn about %s', async (_title, arrange) => {
      using server = createBitnamiServer();
      arrange(server);
      expect(await previewStrictly(server)).toEqual([]);
    });

    it('does not warn about a mounted file', async () => {
      using server = createBitnamiServer();
      server.mount('/host');
      const { status, stderr } = await server.run(
        'touch /host/file /zookeeper.jaas && mount --bind /host/file /zookeeper.jaas && zk-gen-config --print',
      );
      expect({ status, ids: printedIds(stderr) }, stderr).toEqual({
        status: 0,
        ids: expect.not.arrayContaining([id]),
      });
    });
  });

  it.each([
    ['pod', '/old'],
    ['container', '/data'],
  ] as const)('leaves the steps to an error in a %s, until that is fixed', async (place, path) => {
    using server = createServer(place);
    server.mount(path);
    server.addForeignData({ dataDir: path, dataLogDir: path });
    const { stderr } = await server.start();
    expect(printedIds(stderr)).toEqual([id, 'data-in-other-folder']);
    expect(findFix(stderr, id)).toMatch(/^fix the errors first/);
    expect(stderr).not.toContain('zk-restore');

    await server.follow(extract(findFix(stderr, 'data-in-other-folder'), /to use the data, ([^;]*)/));
    const { stdout, stderr: log } = await server.start();
    expect(stdout, log).toContain('"/last"');
    expect(printedIds(log)).not.toContain(id);
  });

  it('warns once, although it runs zk-restore', async () => {
    using server = createServer('pod');
    await server.succeed(
      `mkdir ${defaultDirs.dataDir} && flock ${defaultDirs.dataDir}/zk-bootstrap.lock zk-restore ${server.addBackup()}`,
    );
    const { stdout, stderr } = await server.start();
    expect(stdout, stderr).toContain('"/last"');
    expect(printedIds(stderr)).toEqual([id]);
  });
});

describe.runIf(isRoot)('zk-restore', () => {
  const warnings = (stderr: string) => stderr.match(/warning\[data-not-on-volume\].*/g) ?? [];

  it.each<readonly [string, 'pod' | 'container', string, Arrange, number]>([
    ['a pod without a volume', 'pod', '', () => {}, 1],
    ['a pod with a volume', 'pod', '', (server) => server.mount(imageVolume), 0],
    ["a container with the image's anonymous volume", 'container', '', () => {}, 0],
    [
      'flags that miss the volume',
      'container',
      '--data-dir=/zk --data-log-dir=/zk',
      (server) => server.mount(imageVolume),
      1,
    ],
    [
      'flags that select the volume',
      'container',
      '--data-dir=/data --data-log-dir=/data',
      (server) => server.mount('/data'),
      0,
    ],
    ['a default directory that misses a tmpfs', 'container', '', (server) => server.mountTmpfs('/data'), 1],
  ])('warns as startup does about %s', async (_title, place, flags, arrange, count) => {
    using server = createServer(place);
    arrange(server);
    const backup = server.addBackup();
    const expected = warnings((await server.run(`zk-gen-config --print ${flags}`)).stderr);
    expect(expected).toHaveLength(count);
    for (const command of ['zk-restore --dry-run', 'zk-restore']) {
      const { status, stderr } = await server.run(underExec(`${command} ${flags} ${backup}`));
      expect({ status, warnings: warnings(stderr) }, stderr).toEqual({ status: 0, warnings: expected });
    }
  });

  it('accepts the directories that the server got as flags, although the defaults are on no volume', async () => {
    using server = createServer('pod');
    server.mount('/opt/zookeeper/conf', '/zk');
    await server.succeed('zk-gen-config --data-dir=/zk --data-log-dir=/zk');
    const { status, stderr } = await server.run(`zk-restore ${server.addBackup()}`);
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 0, ids: [] });
  });

  describe("as a container's command", () => {
    const atZk = '--data-dir=/zk --data-log-dir=/zk';
    const viaShell = 'sh -c "cat | zk-restore -"; exit';

    it.each([
      ['PID 1', 'exec zk-restore BACKUP', 1],
      ['the child of an init', 'zk-restore BACKUP; exit', 1],
      ['a descendant of an init', `exec setsid sh -c '${viaShell}' <BACKUP`, 1],
      [
        'a descendant of an init, in a new session',
        `exec setsid sh -c 'setsid --wait ${viaShell}' <BACKUP`,
        1,
      ],
      ["a descendant of a sandbox's agent", `exec <BACKUP; ${viaShell}`, 0],
      ['a dry run', 'exec zk-restore --dry-run BACKUP', 0],
    ])('warns about an unused anonymous volume as %s: %s', async (_title, command, count) => {
      using server = createServer('container');
      const { status, stderr } = await server.run(command.replace('BACKUP', server.addBackup()));
      expect(status, stderr).toBe(0);
      expect(warnings(stderr)).toHaveLength(count);
    });

    it.each<readonly [string, string, Arrange]>([
      ['a named volume', '', (server) => server.mount(imageVolume)],
      ['a tmpfs', atZk, (server) => server.mountTmpfs('/zk')],
      ['an emptyDir', atZk, (server) => server.mountEmptyDir('/zk')],
      ['a volume at /tmp', '--data-dir=/tmp/zk --data-log-dir=/tmp/zk', (server) => server.mount('/tmp')],
      [
        'an anonymous volume with a history',
        '',
        (server) => server.write(`${defaultDirs.dataDir}/zk-bootstrap.json`, '{}'),
      ],
      ["an anonymous volume with another image's data", '', (server) => server.addForeignData(defaultDirs)],
    ])('does not warn about %s', async (_title, flags, arrange) => {
      using server = createServer('container');
      arrange(server);
      const { stderr } = await server.run(`exec zk-restore ${flags} ${server.addBackup()}`);
      expect(stderr).toMatch(/: staged: |restore-over-data/);
      expect(warnings(stderr)).toEqual([]);
    });

    it('does not warn outside a container, where PID 1 is a service manager', async () => {
      using server = createServer('container');
      // Without a mount table, nothing identifies a container.
      const { status, stderr } = await server.run(
        `(read pid _ </proc/self/stat; mount --bind /dev/null /proc/$pid/mountinfo; exec zk-restore ${server.addBackup()}); exit`,
      );
      expect({ status, warnings: warnings(stderr) }, stderr).toEqual({ status: 0, warnings: [] });
    });

    it('follows a link to a volume', async () => {
      using server = createServer('container');
      server.mount('/volume');
      const { status, stderr } = await server.run(
        `ln -s /volume /zk; exec zk-restore ${atZk} ${server.addBackup()}`,
      );
      expect({ status, warnings: warnings(stderr) }, stderr).toEqual({ status: 0, warnings: [] });
    });

    it('accepts --volumes-from only for a directory that the option shares', async () => {
      using server = createServer('container');
      const backup = server.addBackup();
      const findExemption = async (flags: string) =>
        extract(
          findFix((await server.run(`exec zk-restore ${flags} ${backup}`)).stderr, id),
          /^(none needed.*?);/,
        );
      expect(await findExemption('')).toContain('--volumes-from');
      expect(await findExemption(atZk)).not.toContain('--volumes-from');
    });
  });

  it('warns about a salvage, but not about a cancellation', async () => {
    using server = createServer('pod');
    server.addVolume('start-failed');
    expect(warnings((await server.run('zk-restore --salvage --dry-run')).stderr)).toHaveLength(1);
    expect(warnings((await server.run('zk-restore --cancel')).stderr)).toEqual([]);
  });

  it("warns before an earlier server's zoo.cfg redirects it in a temporary container, and its fix restores the volume", async () => {
    using server = createServer('container');
    server.mount('/opt/zookeeper/conf', imageVolume);
    await server.succeed('zk-gen-config --data-dir=/old --data-log-dir=/old');
    const backup = server.addBackup();
    const { stderr } = await server.run(`zk-restore ${backup}`);
    expect(stderr).toMatch(/^zk-restore: warning\[data-not-on-volume\]: \/old is not on.*: staged: /s);
    expect(findFix(stderr, id)).toMatch(/^in a temporary container, repeat .*--data-dir and --data-log-dir/);

    await server.succeed(
      `zk-restore --data-dir=${defaultDirs.dataDir} --data-log-dir=${defaultDirs.dataLogDir} ${backup}`,
    );
    expect((await server.start()).stdout).toContain('"/last"');
  });

  it.each(['pod', 'container'] as const)("repeats startup's fix for the server's own %s", async (place) => {
    using server = createServer(place, { ALLOW_ANONYMOUS_LOGIN: 'yes' });
    const usualFix = findFix((await server.run('zk-gen-config --print')).stderr, id);
    const fix = findFix((await server.run(`zk-restore ${server.addBackup()}`)).stderr, id);
    expect(extract(fix, /in the server's own container, (.*)/)).toBe(usualFix);
  });
});
