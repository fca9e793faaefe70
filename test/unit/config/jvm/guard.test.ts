// Tests when a server runs with the server guard, a Java class that prevents data loss from inside ZooKeeper's JVM. The
// guard can also enable "log sync", in which a leader updates a lagging server from its logs instead of a snapshot.
import { describe, expect, it } from 'vitest';
import { resolveServer } from '../../../../src/server/server.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildHost, buildServer, renderFiles } from '../../../support/fixtures/settings.ts';

type Environment = Readonly<Record<string, string>>;
type Machine = Parameters<typeof buildServer>[2];

const pod = buildHost('zk-0.zk.default.svc.cluster.local');
const built = { version: '3.9.5', guardDirectory: '/opt/zk-bootstrap/dist/guard' };

/** Returns what the generated java.env enables, and the reason that is shown to the operator. */
function outcome(environment: Environment, machine: Machine) {
  const inputs = [{ ZK_REPLICAS: '3', ...environment }, pod, { ...built, ...machine }] as const;
  const javaEnv = renderFiles(...inputs).get('/opt/zookeeper/conf/java.env') ?? '';
  // java.env activates the guard by pointing JAVA_HOME to its directory.
  return {
    isOn: javaEnv.includes(`JAVA_HOME="${built.guardDirectory}"`),
    enablesLogSync: javaEnv.includes('-Dzkbootstrap.guard.logSync=true'),
    reason: buildPlan(buildServer(...inputs)).derived.guard?.from,
  };
}

describe('the server guard', () => {
  it.each(['3.6.0', '3.8.4', '3.9.2', '3.9.4', '3.10.1'])('enables log sync on ZooKeeper %s', (version) => {
    expect(outcome({}, { version })).toEqual({ isOn: true, enablesLogSync: true, reason: 'with log sync' });
  });

  it.each<[string, Environment, Machine]>([
    ['a standalone server', { ZK_REPLICAS: '1' }, {}],
    ['no log sync on ZooKeeper 3.9.3', {}, { version: '3.9.3' }],
    ['log sync follows snapshotSizeFactor', { ZK_EXTRA_CONFIG: 'snapshotSizeFactor=-1' }, {}],
    ['log sync follows snapshotSizeFactor', { ZK_JVM_FLAGS: '-Dzookeeper.snapshotSizeFactor=0.5' }, {}],
  ])('does not enable log sync, and explains: %s', (reason, environment, machine) => {
    expect(outcome(environment, machine)).toEqual({ isOn: true, enablesLogSync: false, reason });
  });

  it.each<[string | undefined, Environment, Machine]>([
    [undefined, { ZK_GUARD: 'off' }, {}],
    ['not tested with ZooKeeper 3.5.10', {}, { version: '3.5.10' }],
    ['not tested with ZooKeeper 3.11.0', {}, { version: '3.11.0' }],
    ['no ZooKeeper release found', {}, { version: undefined }],
    ['the toolkit was built without it', {}, { guardDirectory: undefined }],
  ])('stays off, with the reason: %s', (reason, environment, machine) => {
    expect(outcome(environment, machine)).toEqual({ isOn: false, enablesLogSync: false, reason });
  });

  it('enables log sync on a single voter that is not standalone', () => {
    expect(outcome({ ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: 'standaloneEnabled=false' }, {}).enablesLogSync).toBe(
      true,
    );
  });

  // `kept` is static membership on the stored list of a formerly dynamic ensemble. Neither mode is standalone.
  it.each(['dynamic', 'kept'] as const)('runs on a single server in %s mode', (mode) => {
    const server = resolveServer(buildServer({ ZK_REPLICAS: '1' }, pod, built), mode);
    expect(buildPlan(server).derived.guard?.from).toBe('with log sync');
  });
});
