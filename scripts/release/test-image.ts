// Starts a server from a built image, and checks what a successful build does not prove.
import { execa } from 'execa';
import { ReleaseError } from './error.ts';
import type { Image } from './images.ts';
import type { Plan } from './plan.ts';
import { read } from './workspace.ts';

/** What a running server shows. */
export interface Observation {
  readonly log: string;
  /** The server's /proc/PID/maps. */
  readonly mappings: string;
  readonly metrics: string;
  readonly toolkitVersion: string;
}

export function findDefects(seen: Observation, { version }: Plan, { zookeeper }: Image): readonly string[] {
  const running = /^zk_version\s+([\d.]+)/m.exec(seen.metrics)?.[1];
  const conditions: readonly (readonly [boolean, string])[] = [
    [seen.log.includes('The server guard is active'), 'runs without the server guard'],
    [/\/class-archive\/classes\.(?:aot|jsa)$/m.test(seen.mappings), 'runs without its class archive'],
    [running === zookeeper, `runs ZooKeeper ${running} instead of ${zookeeper}`],
    [
      seen.toolkitVersion.split(/\s+/).includes(version),
      `reports "${seen.toolkitVersion}" instead of ${version}`,
    ],
  ];
  return conditions.flatMap(([holds, defect]) => (holds ? [] : defect));
}

export async function testImage(reference: string, plan: Plan, image: Image): Promise<void> {
  // With dynamic membership, one server runs as a quorum peer, which the guard requires.
  const settings = ['ZK_REPLICAS=1', 'ZK_MEMBERSHIP=dynamic', 'ZK_HEAP_SIZE=128m'].map(
    (setting) => `--env=${setting}`,
  );
  const container = await read('docker', ['create', '--hostname=zk-0', ...settings, reference]);
  const exec = (...command: readonly string[]) =>
    read('docker', ['exec', '--user=zookeeper', container, ...command]);
  const readLog = async () => (await execa('docker', ['logs', container], { all: true })).all;
  try {
    await read('docker', ['start', container]);
    await exec('zk-ok', '--ready', '--wait', '120');
    await exec('zkCli.sh', 'create', '/release', plan.version);
    const seen = {
      log: await readLog(),
      mappings: await exec('cat', '/proc/1/maps'),
      metrics: await exec('zk-metrics'),
      toolkitVersion: await exec('zk-gen-config', '--version'),
    };
    const fix = 'see the server log above, correct the image, and tag the new commit';
    const problems = findDefects(seen, plan, image).map((defect) => ({
      message: `${reference} ${defect}`,
      fix,
    }));
    if (problems.length > 0) throw new ReleaseError(...problems);
  } catch (error) {
    console.error(await readLog());
    throw error;
  } finally {
    await read('docker', ['rm', '--force', '--volumes', container]);
  }
}

/** The toolkit image has no operating system, so it is tested in place of a server image's own toolkit. */
export async function testToolkit(toolkit: string, server: string, plan: Plan, image: Image): Promise<void> {
  const input = `FROM ${server}
RUN rm -r /opt/zk-bootstrap
COPY --from=${toolkit} /opt/zk-bootstrap /opt/zk-bootstrap`;
  const reference = `${toolkit}-test`;
  await read('docker', ['build', '--tag', reference, '-'], { input });
  try {
    await testImage(reference, plan, image);
  } finally {
    await read('docker', ['image', 'rm', reference]);
  }
}
