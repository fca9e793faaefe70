// Cases that trigger the problems of loading a server: its installation, its account and its volume lock.
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolveOrdinal } from '../../../src/server/other-members.ts';
import { hasEnsemble } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { volumeInUse } from '../../../src/startup/inspect.ts';
import { verifyVolume } from '../../../src/startup/verify-volume.ts';
import { choosePorts } from '../../../src/tools/local/servers/ports.ts';
import { checkNotBootstrapped } from '../../../src/volume/changes/without-wait.ts';
import { lockReleasedOnExit, lockVolume } from '../../../src/volume/lock.ts';
import { noDynamicConfig } from '../../../src/volume/membership/directory.ts';
import { parseDynamicConfig } from '../../../src/volume/membership/format.ts';
import { secretExposed } from '../../../src/volume/membership/protect-secrets.ts';
import { notWritable } from '../../../src/volume/ownership.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

const threeServers = { ZK_REPLICAS: '3' };
const pod = buildHost('zk-0.zk.default.svc.cluster.local');
const installed = { zkServer: '/opt/zookeeper/bin/zkServer.sh', version: '3.9.4', javaHome: undefined };

const planProblems = (...args: Parameters<typeof buildServer>) => buildPlan(buildServer(...args)).problems;

const java = { path: '/usr/bin/java', release: 17, isOpenJ9: false };

const debian = {
  ...installed,
  java,
  packagedEnv: {
    path: '/usr/share/zookeeper/bin/zkEnv.sh',
    confDir: '/etc/zookeeper/conf',
    readsJavaEnv: false,
  },
};

export const serverProblems: readonly ProblemCase[] = [
  {
    id: 'loopback-address-not-bound',
    problems() {
      const ZK_SERVERS = 'zk-0:2888:3888;127.0.0.1:2181 zk-1:2888:3888 zk-2:2888:3888';
      const storedList = parseDynamicConfig('server.1=zk-0:2888:3888:participant;0.0.0.0:2181');
      return [noDynamicConfig, { ...noDynamicConfig, storedList }].flatMap((dynamicConfig) =>
        planProblems({ ZK_SERVERS, ZK_MEMBERSHIP: 'dynamic' }, pod, { dynamicConfig }),
      );
    },
  },
  {
    id: 'zookeeper-not-found',
    problems: () =>
      planProblems(threeServers, pod, { installation: { ...installed, zkServer: undefined, java } }),
  },
  {
    id: 'zookeeper-not-found',
    problems: () =>
      planProblems({ ...threeServers, ZK_HOME: '/opt/zk' }, pod, {
        installation: { ...installed, zkServer: undefined, java },
      }),
  },
  { id: 'configuration-ignored', problems: () => planProblems(threeServers, pod, { installation: debian }) },
  {
    id: 'java-env-ignored',
    problems: () =>
      planProblems({ ...threeServers, ZK_CONF_DIR: '/etc/zookeeper/conf' }, pod, { installation: debian }),
  },
  {
    id: 'java-not-found',
    problems: () => planProblems(threeServers, pod, { installation: { ...installed, java: undefined } }),
  },
  {
    id: 'java-not-found',
    problems: () =>
      planProblems(threeServers, pod, {
        installation: { ...installed, javaHome: '/opt/java', java: undefined },
      }),
  },
  {
    id: 'java-too-old',
    problems: () =>
      planProblems(threeServers, pod, {
        installation: { ...installed, java: { path: '/usr/bin/java', release: 7, isOpenJ9: false } },
      }),
  },
  {
    id: 'unknown-user',
    problems: () => planProblems({ ...threeServers, ZK_USER: 'kafka' }, pod, { uid: 0 }),
  },
  {
    id: 'no-such-member',
    problems: () =>
      problemsThrown(() =>
        resolveOrdinal(buildServer({ ZK_SERVERS: 'a:2888:3888 b:2888:3888', ZK_MY_ID: '1' }, pod), 2),
      ),
  },
  {
    id: 'volume-not-bootstrapped',
    problems: () => {
      const { settings } = buildServer(threeServers, pod);
      return checkNotBootstrapped('consult-peers', emptyVolume, settings);
    },
  },
  { id: 'volume-in-use', problems: () => problemsThrown(lockTwice) },
  {
    id: 'volume-not-locked',
    problems: () => {
      const lock = lockVolume('/proc/none');
      return 'problem' in lock ? [lock.problem] : [];
    },
  },
  {
    id: 'volume-file-not-writable',
    problems: () => [notWritable('/proc/version', 'EROFS', 'ZooKeeper will fail to start', [])],
  },
  { id: 'volume-not-diagnosed', problems: () => [volumeInUse('/var/lib/zookeeper/data')] },
  { id: 'lock-not-kept', problems: () => [lockReleasedOnExit('/var/lib/zookeeper/data/zk-bootstrap.lock')] },
  { id: 'volume-changed-while-waiting', problems: () => problemsThrown(changeVolumeWhileWaiting) },
  { id: 'secret-on-volume', problems: () => [secretExposed('/data/membership', 0o2775)] },
];

/** Simulates a volume that is empty when the wait for peers begins, and has data when it is read again. */
async function changeVolumeWhileWaiting(): Promise<void> {
  const [ports] = await choosePorts(1, { client: 0, server: 0, election: 0 });
  using directory = temporaryDirectory();
  const environment = {
    ZK_DATA_DIR: `${directory.path}/data`,
    ZK_DATA_LOG_DIR: `${directory.path}/data`,
    ZK_REPLICAS: '3',
    ZK_CLIENT_PORT: String(ports?.client),
    ZK_CLIENT_PORT_ADDRESS: '127.0.0.1',
  };
  const server = buildServer(environment, pod, { version: '3.9.4' });
  if (!hasEnsemble(server)) throw new Error('expected an ensemble');
  mkdirSync(`${directory.path}/data/version-2`, { recursive: true });
  writeFileSync(`${directory.path}/data/version-2/snapshot.0`, '');
  verifyVolume(server);
}

/** A flock belongs to the open file, so a second lock fails even within the same process. */
function lockTwice(): void {
  using directory = temporaryDirectory();
  lockVolume(directory.path);
  lockVolume(directory.path);
}
