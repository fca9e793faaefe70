// Cases for the fixes that change a server's ID or its member list.

import { writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { Deployment, defaultDirs, officialDirs } from './deployment.ts';
import type { FixCase } from './fix-case.ts';
import { alternative, extract } from './printed-fix.ts';

const named = 'server.1=zk1:2888:3888 server.2=zk2:2888:3888 server.3=zk3:2888:3888';

/** Sets up a member whose data another image wrote with the ID `myId`. */
function useForeignMember(server: Deployment, myId: number, environment: Deployment['environment']): void {
  server.mount('/var/lib/zookeeper');
  // The recorded ensemble's snapshots list the IDs 1 to 3.
  server.addForeignData(defaultDirs, myId, myId === 2 ? 'served' : 'start-failed');
  server.startCommand = Deployment.withoutPeers;
  Object.assign(server.environment, environment);
}

function useStatefulSet(server: Deployment, pod: string, myId: number, environment = {}): void {
  server.usePod(pod);
  useForeignMember(server, myId, { ZK_REPLICAS: '3', ZK_DOMAIN: 'zk.test', ...environment });
}

const setOwnId: FixCase['follow'] = (fix, server) =>
  server.follow(`${extract(fix, /^set (\w+) to this server's ID/)}=2`);

export const memberCases: readonly FixCase[] = [
  {
    id: 'myid-differs',
    title: "of another server's volume",
    arrange(server) {
      server.useMember();
      server.mount('/var/lib/zookeeper');
      server.addVolume('served', defaultDirs, 'zk-1');
    },
    follow(fix, server) {
      server.mount('/var/lib/zookeeper');
      server.addVolume(
        'served',
        defaultDirs,
        `zk-${Number(extract(fix, /^attach the volume of server (\d)/)) - 1}`,
      );
    },
  },
  {
    id: 'myid-differs',
    title: 'of volumes whose IDs start at 0',
    arrange: (server) => useStatefulSet(server, 'zk-0', 0),
    follow: (fix, server) => server.follow(alternative(fix, /if every pod reports this/)),
  },
  {
    id: 'myid-differs',
    title: 'of a volume whose myid is empty',
    arrange(server) {
      server.useMember();
      writeFileSync(server.hostPath(`${defaultDirs.dataDir}/myid`), '');
    },
    follow: (fix, server) => server.follow(alternative(fix, /^if /)),
  },
  {
    id: 'id-differs-from-volume',
    title: 'of a server whose variable had no effect',
    arrange(server) {
      server.environment = { ZOO_MY_ID: '2' };
      server.mount('/data', '/datalog');
      server.addForeignData(officialDirs, 3);
    },
    follow: (fix, server) => server.follow(alternative(fix, /if this server ran with the volume/)),
  },
  {
    id: 'id-differs-from-volume',
    title: 'of a new server whose ID was corrected',
    arrange(server) {
      server.environment = { ZOO_MY_ID: '2' };
      server.mount('/data', '/datalog');
      server.write('/data/myid', '1\n');
    },
    async follow(fix, server) {
      await server.succeed(extract(fix, /for a new server, .*: (rm .*)/));
      await server.startAndWrite();
      expect(server.read('/data/myid')).toBe('2\n');
    },
  },
  {
    id: 'id-differs-from-ordinal',
    title: 'and the ID of an existing server',
    arrange: (server) => useStatefulSet(server, 'zk-1', 11, { ZK_MY_ID: '11' }),
    follow: (fix, server) => server.follow(alternative(fix, /to keep the ID/)),
  },
  {
    id: 'id-differs-from-ordinal',
    title: 'of a volume that has the derived ID',
    arrange: (server) => useStatefulSet(server, 'zk-1', 2, { ZK_MY_ID: '11' }),
  },
  {
    id: 'id-differs-from-list',
    title: 'of a volume that has the listed ID',
    arrange: (server) =>
      useForeignMember(server, 2, { ZK_SERVERS: named, ZK_HOST_NAME: 'zk2', ZK_MY_ID: '3' }),
  },
  {
    id: 'id-not-in-list',
    title: 'of a listed server',
    arrange: (server) => useForeignMember(server, 2, { ZK_SERVERS: named, ZK_MY_ID: '8' }),
    follow: (fix, server) => server.follow(`${extract(fix, /^correct (\w+),/)}=2`),
  },
  ...(['error', 'warning'] as const).map(
    (severity): FixCase => ({
      id: 'id-not-in-list',
      title: `of a sole member, after ${severity === 'error' ? 'an error' : 'a warning that ZK_STRICT accepts'}`,
      async arrange(server) {
        server.environment = {
          ZOO_MY_ID: '1',
          ZOO_STANDALONE_ENABLED: 'false',
          ZOO_SERVERS: 'server.2=0.0.0.0:2888:3888;2181',
          ZK_CONF_DIR: '/opt/zookeeper/conf',
          ZK_STRICT: 'true',
        };
        server.mount('/data', '/datalog');
        if (severity === 'error') server.addForeignData(officialDirs);
        else server.addVolume('start-failed', officialDirs);
        const { status, stderr } = await server.start();
        expect(status, stderr).toBe(severity === 'error' ? 78 : 0);
      },
      follow(fix, server) {
        server.environment.ZOO_SERVERS = extract(fix, /change the line in ZOO_SERVERS to (\S+)$/);
      },
    }),
  ),
  {
    id: 'own-member-missing',
    title: 'of a server with another host name',
    arrange: (server) => useForeignMember(server, 2, { ZK_SERVERS: named }),
    follow: setOwnId,
  },
  {
    id: 'own-member-ambiguous',
    title: 'of a server that shares its host',
    arrange: (server) =>
      useForeignMember(server, 2, { ZK_SERVERS: 'box:2888:3888,box:2889:3889,box:2890:3890' }),
    follow: setOwnId,
  },
  {
    id: 'ordinal-outside-replicas',
    title: 'of the last pod',
    arrange: (server) => useStatefulSet(server, 'zk-4', 5),
    follow: (fix, server) =>
      server.follow(`${extract(fix, /; or set (\w+) to the StatefulSet's spec.replicas/)}=5`),
  },
  {
    id: 'replicas-differ-from-list',
    title: 'of a listed member',
    arrange(server) {
      server.useMember();
      server.environment.ZK_REPLICAS = '5';
    },
  },
  {
    id: 'observers-with-list',
    title: 'of a listed member',
    arrange(server) {
      server.useMember();
      server.environment.ZK_OBSERVERS = '1';
      server.startCommand = Deployment.withoutPeers;
    },
    async follow(fix, server) {
      await server.follow(alternative(fix).replace('unset it', 'unset ZK_OBSERVERS'));
      server.environment.ZK_SERVERS += extract(fix, /add (:\w+) to the members/);
    },
  },
  {
    id: 'first-start-may-have-data',
    title: 'that the other voters may have',
    arrange(server) {
      const lines = server.useMember();
      server.mount('/var/lib/zookeeper');
      server.addVolume('start-failed', defaultDirs, 'zk-1');
      Object.assign(server.environment, { ZK_SERVERS: lines[1], ZK_MY_ID: '2' });
      server.startCommand = Deployment.withoutPeers;
    },
    async follow(fix, server) {
      const ids = extract(fix, /^start with the voters ([\d ]+)/).split(' ');
      const { members } = JSON.parse(server.read(`${defaultDirs.dataDir}/zk-bootstrap.json`)).started;
      server.environment.ZK_SERVERS = ids.map((id) => members[Number(id) - 1]).join(' ');
      await server.startAndWrite();
    },
  },
  {
    id: 'members-step-too-large',
    title: 'of a member that continues as a single server',
    arrange(server) {
      server.environment.ZK_SERVERS = server.useMember()[0];
    },
    follow: (fix, server) => server.succeed(extract(fix, /^[^;]* run (zk-member \w+) on the volume to keep/)),
  },
  {
    id: 'volume-of-another-ensemble',
    title: 'of a renamed ensemble',
    arrange(server) {
      server.useMember();
      server.environment.ZK_SERVERS = named;
      server.startCommand = Deployment.withoutPeers;
    },
    follow: (fix, server) => server.follow(alternative(fix, /renamed or copied/)),
  },
  {
    id: 'kept-members-differ',
    title: 'of an ensemble that grew with dynamic membership',
    arrange(server) {
      server.mount('/var/lib/zookeeper');
      server.addVolume('dynamic');
      const host = extract(
        server.read(`${defaultDirs.dataDir}/membership/zoo.cfg.dynamic`),
        /^server\.1=([^:]+)/,
      );
      server.environment = {
        ZK_MEMBERSHIP: 'static',
        ZK_REPLICAS: '1',
        ZK_HOST_NAME: host,
        ZK_WAIT_FOR_QUORUM: 'false',
      };
    },
    follow: (fix, server) => server.follow(`${extract(fix, /^set (\w+) to those members/)}=3`),
  },
];
