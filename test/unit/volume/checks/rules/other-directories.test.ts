// Tests the rule that stops a server from starting empty while ZooKeeper data exists in another well-known directory.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Mount } from '../../../../../src/base/mounts.ts';
import type { Server } from '../../../../../src/server/server.ts';
import { buildPlan } from '../../../../../src/server/validate.ts';
import { findOtherData } from '../../../../../src/volume/checks/other-data.ts';
import {
  checkOtherDirectories,
  listOtherDirectories,
  listSearchRoots,
} from '../../../../../src/volume/checks/rules/other-directories.ts';
import { readVolume } from '../../../../../src/volume/read.ts';
import { emptyVolume } from '../../../../../src/volume/volume.ts';
import { buildCustomConfigServer, buildImageServer } from '../../../../support/fixtures/dialects.ts';
import { buildHost, buildServer, buildSettings } from '../../../../support/fixtures/settings.ts';
import { data, dataDir, logDir } from '../../../../support/fixtures/volume.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const unused = { dataDir, dataLogDir: logDir };

describe('listOtherDirectories', () => {
  it.each([
    [
      {},
      [
        '/data',
        '/bitnami/zookeeper/data',
        '/stackable/data',
        '/var/lib/zookeeper/data/data',
        '/var/lib/zookeeper',
      ],
    ],
    [
      { ZK_DATA_DIR: '/data', ZK_DATA_LOG_DIR: '/bitnami/zookeeper/data' },
      ['/var/lib/zookeeper/data', '/stackable/data', '/data/data', '/var/lib/zookeeper/log'],
    ],
  ])(
    "lists other images' directories, the parent of dataDir and dataDir/data for %j",
    (environment, directories) => {
      // The second argument supplies the toolkit's default directories, which are candidates too unless they are in use.
      expect(listOtherDirectories(buildSettings(environment), buildSettings({}))).toEqual(directories);
    },
  );
});

describe('listSearchRoots', () => {
  const mounts: readonly Mount[] = [
    { path: '/srv', kind: 'explicit' },
    { path: '/old', kind: 'anonymous' },
    { path: '/read-only', kind: 'none' },
    { path: '/dev/shm', kind: 'explicit', scratch: 'tmpfs' },
  ];
  it.each([
    ['lists the writable volumes', {}, {}, ['/srv', '/old', dataDir, logDir]],
    ['omits the restore source', {}, { ZK_RESTORE_FROM: '/old/backups/zk.tar' }, ['/srv', dataDir, logDir]],
    ['lists nothing for a volume with data', data, {}, []],
    ['lists nothing for a volume with a history', { history: '{}' }, {}, []],
  ])('%s', (_name, volume, environment, directories) => {
    expect(listSearchRoots({ ...emptyVolume, ...volume }, mounts, buildSettings(environment))).toEqual(
      directories,
    );
  });
});

it('reports an unreadable directory at a known path, but ignores it at any other mount', () => {
  using directory = temporaryDirectory();
  // Even root cannot read a link to itself.
  symlinkSync('version-2', `${directory.path}/version-2`);
  expect(findOtherData([directory.path], [], unused)).toEqual([{ path: directory.path, code: 'ELOOP' }]);
  expect(findOtherData([], [directory.path], unused)).toEqual([]);
});

it('lets a member ignore other data without a warning, which ZK_STRICT would make fatal', () => {
  const environment = { ZK_REPLICAS: '3', ZK_ENSEMBLE_STATE: 'new' };
  const server = buildServer(environment, buildHost('zk-0.zk'), {
    otherDirectoriesWithData: [{ path: '/data' }],
  });
  expect(buildPlan(server).problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
});

describe('startup with data in the directory of another image', () => {
  const directories = ['/data', '/bitnami/zookeeper/data', '/var/lib/zookeeper/data'];
  const customZooCfg = 'dataDir=/srv/zookeeper\nclientPort=2181\n';
  const configurations: readonly (readonly [name: string, server: Server])[] = [
    ['toolkit settings', buildServer({ ZK_REPLICAS: '1' }, buildHost('zk-0'))],
    ['the official image', buildImageServer({ ZOO_MY_ID: '1' })],
    ["Bitnami's image", buildImageServer({ ZOO_SERVER_ID: '1' })],
    ["Confluent's image", buildImageServer({ ZOOKEEPER_CLIENT_PORT: '2181' })],
    ['a user-supplied zoo.cfg', buildCustomConfigServer({}, customZooCfg)],
    [
      'a user-supplied zoo.cfg and image variables',
      buildCustomConfigServer({ ZOO_MY_ID: '1' }, customZooCfg),
    ],
  ];
  it.each(configurations)(
    'refuses to start with an empty data directory under %s, and names both directories',
    (_name, server) => {
      const { dataDir } = server.settings.values;
      // Put data in each unused directory in turn. `buildSettings({})` supplies the toolkit's default directories.
      const others = listOtherDirectories(server.settings, buildSettings({}));
      expect(others).toEqual(
        expect.arrayContaining(directories.filter((directory) => directory !== dataDir)),
      );
      for (const path of others) {
        const { plan, problems } = buildPlan({ ...server, otherDirectoriesWithData: [{ path }] });
        expect(plan).toBeUndefined();
        const problem = problems.find(({ id }) => id === 'data-in-other-folder');
        expect(problem?.message).toContain(`${path} contains ZooKeeper data, but ${dataDir}`);
      }
    },
  );
});

describe('checkOtherDirectories', () => {
  const withData = [{ path: '/data' }];
  it.each([
    ['rejects data elsewhere if the data directory is empty', emptyVolume, {}, ['data-in-other-folder']],
    [
      'ignores data elsewhere if the data directory has data',
      { ...emptyVolume, hasValidSnapshot: true },
      {},
      [],
    ],
    ['ignores data elsewhere with ZK_ENSEMBLE_STATE=new', emptyVolume, { ZK_ENSEMBLE_STATE: 'new' }, []],
  ])('%s', (_name, volume, environment, ids) => {
    const problems = checkOtherDirectories(volume, withData, buildSettings(environment));
    expect(problems.map(({ id }) => id)).toEqual(ids);
    for (const { message } of problems) expect(message).toMatch(/\/data .*\/var\/lib\/zookeeper\/data/);
  });
});

describe('the search of a mount, for server 1 with the data directory `own`', () => {
  const snapshot = (directory: string) => ({ [`${directory}/version-2/snapshot.5`]: '' });
  const log = (directory: string) => ({ [`${directory}/version-2/log.6`]: '' });
  it.each<[string, Record<string, string>, string[]]>([
    ['finds any first-level directory', snapshot('zookeeper'), ['zookeeper']],
    ['finds data below the data directory', snapshot('own/zk'), ['own/zk']],
    ['finds both directories of this server', { ...snapshot('a'), ...log('b'), 'a/myid': '1' }, ['a', 'b']],
    ['skips both directories of another server', { ...snapshot('a'), ...log('b'), 'a/myid': '2' }, []],
    ['reports a usual place with any ID', { ...snapshot('data'), 'data/myid': '2' }, ['data']],
    ['skips a staged restore', snapshot('own/zk-restore'), []],
    ['finds the missing snapshots', { ...log('own'), ...snapshot('own/data') }, ['own/data']],
    ['finds the missing logs', { ...snapshot('own'), ...log('txlog') }, ['txlog']],
    [
      'does not complete the data from a separate copy',
      { ...snapshot('own'), ...snapshot('a'), ...log('a') },
      [],
    ],
  ])('%s', (_name, files, expected) => {
    using mount = temporaryDirectory();
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(`${mount.path}/${name}`), { recursive: true });
      writeFileSync(`${mount.path}/${name}`, text);
    }
    const own = `${mount.path}/own`;
    const settings = buildSettings({ ZK_DATA_DIR: own, ZK_DATA_LOG_DIR: own });
    const { volume } = readVolume(own, own, 'names');
    const roots = listSearchRoots(volume, [{ path: mount.path, kind: 'explicit' }], settings);
    const problems = checkOtherDirectories(volume, findOtherData([], roots, settings.values), settings, 1);
    expect(problems.map(({ subject }) => subject)).toEqual(expected.map((name) => `${mount.path}/${name}`));
  });
});
