// Cases for the fixes that change a server's directories.

import { rmSync, symlinkSync } from 'node:fs';
import { expect } from 'vitest';
import { bitnamiDirs, Deployment, defaultDirs, officialDirs } from './deployment.ts';
import { confirmRestore } from './files.ts';
import type { FixCase } from './fix-case.ts';
import { alternative, extract } from './printed-fix.ts';

const awkwardPath = "/mnt/Bob's old volume";
const inOneDirectory = (path: string) => ({ dataDir: path, dataLogDir: path });

/** The second pod of a StatefulSet that was written for the official image. */
function useOfficialStatefulSet(server: Deployment, ...claims: readonly string[]): void {
  server.usePod('zk-1');
  server.environment.ZK_DOMAIN = 'zk.test';
  server.mount(...claims);
  server.mountAnonymous('/var/lib/zookeeper');
  server.startCommand = Deployment.withoutPeers;
}

async function setReplicas(fix: string, server: Deployment): Promise<void> {
  await server.follow(alternative(fix).replace(/ to the StatefulSet's replica count \(.*?\)/, '=3'));
}

async function chooseOfficialDirectories(fix: string, server: Deployment): Promise<void> {
  const [data, logs] = extract(fix, /^set (\w+ and \w+) to the directories with the current data/).split(
    ' and ',
  );
  await server.follow(`${data}=/data ${logs}=/datalog`);
}

function addStaleCopy(server: Deployment): void {
  server.mount('/data', '/datalog', '/bitnami');
  server.addForeignData(bitnamiDirs);
  rmSync(server.hostPath(`${bitnamiDirs.dataDir}/version-2/log.1`));
}

/** The server has snapshots, and a directory that no setting accepts has logs. */
function addDistantLogs(server: Deployment): void {
  server.environment = { ZK_REPLICAS: '1' };
  server.mount('/var/lib/zookeeper', awkwardPath);
  server.addForeignData({ ...defaultDirs, dataLogDir: awkwardPath });
}

/** Adds the anonymous volumes of the confluent target. */
function hideDirectories(server: Deployment): void {
  for (const path of Object.values(defaultDirs)) server.mountAnonymous(path);
}

export const directoryCases: readonly FixCase[] = [
  ...[['/data', '/datalog'], ['/data'], ['/bitnami/zookeeper'], ['/data', '/bitnami']].map(
    (claims): FixCase => ({
      id: 'replicas-missing',
      title: `of a new server with volumes at ${claims.join(' and ')}`,
      arrange: (server) => useOfficialStatefulSet(server, ...claims),
      async follow(fix, server) {
        await setReplicas(fix, server);
        await server.startAndWrite();
      },
    }),
  ),
  {
    id: 'replicas-missing',
    title: 'that the official image wrote',
    arrange(server) {
      useOfficialStatefulSet(server, '/data', '/datalog');
      server.addForeignData(officialDirs, 2, 'served');
    },
    follow: setReplicas,
  },
  {
    id: 'single-server-assumed',
    title: 'on the default volume',
    arrange(server) {
      server.useStandalone();
      server.environment = {};
    },
  },
  {
    id: 'foreign-variables-not-read',
    title: "although the image's default directory differs",
    arrange(server) {
      server.useStandalone();
      server.environment.ZOO_TICK_TIME = '3000';
    },
    follow: (fix, server) => server.follow(extract(fix, /set (ZK_DIALECT to \w+)/).replace(' to ', '=')),
  },
  {
    id: 'dialect-ambiguous',
    title: 'of the first image',
    arrange(server) {
      server.environment = { ZOO_MY_ID: '2', ZOOKEEPER_SERVERS: 'a:2888:3888;b:2888:3888' };
      server.mount('/data', '/datalog');
      server.addForeignData(officialDirs, 2);
    },
    follow: (fix, server) => server.follow(extract(fix, /^set (\S+)/)),
  },
  {
    id: 'data-directory-ambiguous',
    title: 'of the current copy',
    arrange(server) {
      addStaleCopy(server);
      server.addForeignData(officialDirs);
    },
    follow: chooseOfficialDirectories,
  },
  {
    id: 'unused-data-directory',
    title: 'of the current copy',
    arrange(server) {
      addStaleCopy(server);
      server.addVolume('start-failed', officialDirs);
    },
    follow: chooseOfficialDirectories,
  },
  {
    id: 'data-not-on-volume',
    title: 'of an anonymous volume',
    arrange(server) {
      server.environment = { ZK_REPLICAS: '1' };
      server.mount('/data', '/backups');
      server.mountAnonymous('/var/lib/zookeeper');
      server.addVolume('start-failed');
    },
    async follow(fix, server) {
      await server.succeed(saveAndVerify(fix));
      server.mount(...extract(fix, /mount separate volumes, .* at (.*), then/).split(' and '));
      await server.succeed(`${extract(fix, /then run (\S+)$/)} /backups/saved.tar`);
    },
  },
  {
    id: 'logs-not-persistent',
    title: 'of a single server',
    arrange(server) {
      server.environment = { ZOO_MY_ID: '1', ZK_CONF_DIR: '/opt/zookeeper/conf' };
      server.mount('/data', '/backups');
      server.mountEmptyDir('/datalog');
      server.addVolume('start-failed', officialDirs);
    },
    async follow(fix, server) {
      await server.succeed(saveAndVerify(fix));
      server.mountEmptyDir('/datalog');
      await server.follow(extract(fix, /stop the server, (set \S+),/));
      await confirmRestore(server, `${extract(fix, /: run (\S+) FILE/)} /backups/saved.tar`);
    },
  },
  {
    id: 'link-target-missing',
    title: 'of the second disk',
    arrange(server) {
      server.environment = { ZK_REPLICAS: '1' };
      server.mount('/var/lib/zookeeper');
      symlinkSync('/disk/data', server.hostPath(defaultDirs.dataDir));
      symlinkSync('/disk/log', server.hostPath(defaultDirs.dataLogDir));
    },
    follow(fix, server) {
      server.mount(extract(fix, /^mount the disk that holds (\S+)\/\w+;/));
      server.addVolume('start-failed', { dataDir: '/disk/data', dataLogDir: '/disk/log' });
    },
  },
  {
    id: 'zoo-cfg-changes-data',
    title: 'that was served while the file was overwritten',
    arrange(server) {
      server.environment = { ZOO_MY_ID: '1', ZOO_DATA_DIR: '/srv/a/data', ZOO_DATA_LOG_DIR: '/srv/a/log' };
      server.mount('/conf', '/srv');
      server.addVolume('start-failed', { dataDir: '/srv/a/data', dataLogDir: '/srv/a/log' });
      server.write('/conf/zoo.cfg', '# This file was autogenerated\nclientPort=2181\ndataDir=/srv/b\n');
    },
    follow(fix, server) {
      const lines = extract(fix, /^set (.*?) in /).replace(' and ', '\n');
      server.write('/conf/zoo.cfg', server.read('/conf/zoo.cfg').replace('dataDir=/srv/b', lines));
    },
  },
  ...(['confluent-volumes-not-attached', 'volume-hidden'] as const).flatMap((id): readonly FixCase[] => {
    const arrange = (server: Deployment): void => {
      server.environment = { ZOOKEEPER_CLIENT_PORT: '2181' };
      server.mount('/var/lib/zookeeper');
      if (id === 'volume-hidden') hideDirectories(server);
    };
    const findPaths = (fix: string) => extract(fix, /mount them at (.*?),/).split(' and ');
    return [
      {
        id,
        title: "in Confluent's detached volumes",
        arrange,
        async follow(fix, server) {
          const steps = alternative(fix, /^for a service that has data .* target confluent:/);
          for (const path of findPaths(steps)) server.mountAnonymous(path);
          server.addForeignData(defaultDirs);
          server.mount('/backups');
          await server.succeed(`${extract(steps, /named volumes with (zk-backup)/)} > /backups/saved.tar`);
          server.mount(...findPaths(steps));
          await server.succeed(`${extract(steps, /and (zk-restore)/)} /backups/saved.tar`);
        },
      },
      {
        id,
        title: 'of a new service with the compat target',
        arrange,
        async follow(fix, server) {
          alternative(fix, /^for a new service.* use the build target compat/);
          if (id === 'volume-hidden') for (const path of Object.values(defaultDirs)) server.remount(path);
          await server.startAndWrite();
        },
      },
      {
        id,
        title: 'of a new service with ZK_STRICT',
        arrange,
        async follow(fix, server) {
          alternative(fix, /^with ZK_STRICT, a new service needs separate volumes/);
          server.mount(...findPaths(fix));
          server.environment.ZK_STRICT = 'true';
          await server.startAndWrite();
        },
      },
    ];
  }),
  {
    id: 'volume-hidden',
    title: 'that the compat target has written',
    arrange(server) {
      server.environment = { ZOOKEEPER_CLIENT_PORT: '2181' };
      server.mount('/var/lib/zookeeper');
      server.addVolume('start-failed');
      hideDirectories(server);
    },
    follow(fix, server) {
      alternative(fix, /has only run compat, use the build target compat/);
      for (const path of Object.values(defaultDirs)) server.remount(path);
    },
  },
  ...[bitnamiDirs, officialDirs].map(
    (dirs): FixCase => ({
      id: 'data-in-other-folder',
      title: `in ${dirs.dataDir}`,
      arrange(server) {
        server.environment = { ZK_REPLICAS: '1' };
        server.mount(dirs.dataDir, dirs.dataLogDir);
        server.addForeignData(dirs);
      },
    }),
  ),
  {
    id: 'data-in-other-folder',
    title: 'at a path that no setting accepts',
    arrange: addDistantLogs,
    follow: (fix, server) =>
      server.remount(awkwardPath, extract(fix, /^mount the volume so that its version-2 is in ([^\s;]+)/)),
  },
  {
    id: 'data-in-other-folder',
    title: 'of an unrelated directory, and of its earlier copy',
    arrange(server) {
      addDistantLogs(server);
      server.write(`${awkwardPath}/version-2.unused/log.1`, 'earlier copy');
      server.environment.ZK_DATA_LOG_DIR = defaultDirs.dataDir;
    },
    async follow(fix, server) {
      await server.follow(alternative(fix, /unrelated/));
      expect(server.read(`${awkwardPath}/version-2.unused/log.1`)).toMatch(/^ZKLG/);
      expect(server.read(`${awkwardPath}/version-2.unused.~1~/log.1`)).toBe('earlier copy');
    },
    givesUp: ['/first', '/last'],
  },
  ...Object.values(defaultDirs).map(
    (path): FixCase => ({
      id: 'files-in-wrong-folder',
      title: `that is all in ${path}`,
      arrange(server) {
        server.environment = { ZK_REPLICAS: '1', ZK_DATA_LOG_DIR: defaultDirs.dataLogDir };
        server.mount('/var/lib/zookeeper');
        server.addForeignData(inOneDirectory(path));
      },
    }),
  ),
  {
    id: 'files-in-wrong-folder',
    title: 'of reversed mounts',
    arrange(server) {
      server.environment = { ZK_REPLICAS: '1' };
      server.mount(...Object.values(defaultDirs));
      server.addVolume('start-failed', { dataDir: defaultDirs.dataLogDir, dataLogDir: defaultDirs.dataDir });
    },
    follow(fix, server) {
      alternative(fix, /swap the two mounts/);
      server.remount(defaultDirs.dataDir, '/swap');
      server.remount(defaultDirs.dataLogDir, defaultDirs.dataDir);
      server.remount('/swap', defaultDirs.dataLogDir);
    },
  },
  ...(['another image', 'an earlier release'] as const).map(
    (writer): FixCase => ({
      id: 'logs-on-anonymous-volume',
      title: `that ${writer} wrote`,
      arrange(server) {
        server.environment = { ZOO_MY_ID: '1' };
        server.mount('/data');
        server.mountAnonymous('/datalog');
        if (writer === 'another image') server.addForeignData(officialDirs);
        else server.addVolume('start-failed', officialDirs);
      },
    }),
  ),
  {
    id: 'data-folder-shared',
    title: 'that is next to the log files',
    arrange(server) {
      server.environment = {
        ZK_REPLICAS: '1',
        ZK_DATA_DIR: '/zk',
        ZK_DATA_LOG_DIR: '/zk',
        ZK_LOG_DIR: '/zk',
      };
      server.mount('/zk');
      server.addForeignData(inOneDirectory('/zk'));
    },
    follow: (fix, server) => server.follow(fix.replace(' to another directory', '=/other')),
  },
  {
    id: 'zoo-cfg-incomplete',
    title: 'of a new server on the default volume',
    arrange(server) {
      server.mount('/var/lib/zookeeper', '/opt/zookeeper/conf');
      server.write('/opt/zookeeper/conf/zoo.cfg', 'tickTime=2000\n');
    },
    async follow(fix, server) {
      const path = extract(fix, / to (\S+)$/);
      server.write(path, `${server.read(path)}${extract(fix, /^add (.*) to /).replaceAll(', ', '\n')}\n`);
      await server.startAndWrite();
    },
  },
  {
    id: 'existing-zoo-cfg',
    title: 'of the Confluent image',
    arrange(server) {
      server.environment = { ZOOKEEPER_CLIENT_PORT: '2181' };
      server.mount(...Object.values(defaultDirs), '/opt/zookeeper/conf');
      server.addForeignData(defaultDirs);
      server.write('/opt/zookeeper/conf/zoo.cfg', 'dataDir=/tmp/zookeeper\nclientPort=2181\n');
    },
    follow: (fix, server) => rmSync(server.hostPath(extract(fix, /remove (\S+)$/))),
  },
  {
    id: 'existing-zoo-cfg',
    title: 'of the official image, which ignored a Confluent variable',
    arrange(server) {
      server.environment = { ZOOKEEPER_SERVERS: 'box' };
      server.mount('/data', '/opt/zookeeper/conf');
      server.addForeignData({ dataDir: '/data', dataLogDir: '/data' });
      server.write('/opt/zookeeper/conf/zoo.cfg', 'dataDir=/data\nclientPort=2181\n');
    },
    follow(fix, server) {
      extract(fix, /^[^;]*(unset the Confluent variables)/);
      server.environment = {};
    },
  },
];

function saveAndVerify(fix: string): string {
  const backup = extract(fix, /stop the clients, save \w+ data outside the container with ([\w-]+)/);
  return `${backup} > /backups/saved.tar && ${extract(fix, /only if (.*) accepts/)} /backups/saved.tar`;
}
