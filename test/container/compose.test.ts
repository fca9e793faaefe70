// Tests the Compose files end to end: startup, replication, server loss, restarts, restore and scaling.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { create, read, untilRead, Writer } from '../support/client/clients.ts';
import { openProject, type Project } from '../support/container/compose.ts';
import { docker } from '../support/container/docker.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';

const fiveServers = { ZK_REPLICAS: '5', COMPOSE_PROFILES: 'five' };

describe('docker compose config', () => {
  const ensemble = '--file docker/compose.yaml';
  const metrics = `${ensemble} --file docker/compose.metrics.yaml`;
  const tls = `${ensemble} --file docker/compose.tls.yaml`;
  const single = '--file docker/compose.single.yaml';
  it.each([
    { files: ensemble, env: {}, services: 'zk-0 zk-1 zk-2' },
    { files: metrics, env: {}, services: 'zk-0 zk-1 zk-2' },
    { files: ensemble, env: fiveServers, services: 'zk-0 zk-1 zk-2 zk-3 zk-4' },
    { files: metrics, env: fiveServers, services: 'zk-0 zk-1 zk-2 zk-3 zk-4' },
    { files: tls, env: {}, services: 'certificates zk-0 zk-1 zk-2' },
    { files: tls, env: fiveServers, services: 'certificates zk-0 zk-1 zk-2 zk-3 zk-4' },
    { files: single, env: {}, services: 'zk-0' },
  ])('accepts $files with $env', async ({ files, env, services }) => {
    const config = ['compose', ...files.split(' '), 'config'];
    expect(await docker([...config, '--quiet'], { env })).toBe('');
    expect((await docker([...config, '--services'], { env })).split('\n').sort().join(' ')).toBe(services);
  });
});

describe('a three-server Compose ensemble', () => {
  const services = ['zk-0', 'zk-1', 'zk-2'] as const;
  let project: Project;
  let addresses: readonly string[];
  /** Polls the health status, because `up --wait` fails on a server that is unhealthy while it waits for a quorum. */
  const untilHealthy = async () => {
    await project.compose(['up', '--detach']);
    for (const service of services) {
      const server = await project.container(service);
      const isHealthy = async () => (await server.inspect()).Health?.Status === 'healthy';
      await until(`${service} to be healthy`, isHealthy, 120_000);
      // A server that has lost its quorum stays healthy until three checks have failed.
      await server.untilReady();
    }
  };
  beforeAll(async () => {
    project = await openProject({ files: ['compose.yaml'], servers: 5 });
    addresses = services.map((_, ordinal) => project.address(ordinal));
    await project.compose(['up', '--build', '--wait']);
  }, 900_000);
  afterAll(() => project[Symbol.asyncDispose]());

  it('becomes healthy and forms a quorum', async () => {
    for (const service of services)
      expect((await (await project.container(service)).inspect()).Health?.Status).toBe('healthy');
    expect((await probeAll(addresses)).stdout).toContain('ok: 3 of 3 serve');
  });

  it('logs no warnings', async () => {
    expect(await project.compose(['logs', '--no-color'])).not.toMatch(/warning/);
  });

  it('rotates the logs with a driver that Podman has too', async () => {
    const { id } = await project.container('zk-0');
    expect(JSON.parse(await docker(['inspect', '--format', '{{json .HostConfig.LogConfig}}', id]))).toEqual({
      Type: 'json-file',
      Config: { 'max-size': '20m', 'max-file': '5' },
    });
  });

  it('sizes the heap from the memory limit and disables swap', async () => {
    const { stdout } = await (await project.container('zk-0')).exec(['cat', '/opt/zookeeper/conf/java.env']);
    expect(stdout).toContain('-Xmx614m');
    const format = '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}';
    const { id } = await project.container('zk-0');
    expect(await docker(['inspect', '--format', format, id])).toBe(`${1024 ** 3} ${1024 ** 3}`);
  });

  it('replicates a write to every server', async () => {
    await create(project.address(0), '/written', 'once');
    for (const address of addresses) await untilRead(address, '/written', 'once');
  });

  it('tolerates one killed server, fails health checks without a quorum, and recovers with its data', async () => {
    await create(project.address(0), '/before', 'the loss');
    await project.compose(['kill', 'zk-1']);
    await create(project.address(0), '/during', 'the loss');
    await project.compose(['kill', 'zk-2']);
    const { id } = await project.container('zk-0');
    const checks = ['inspect', '--format', '{{json .State.Health.Log}}', id];
    const lastCheck = async () => (JSON.parse(await docker(checks)) as { Output: string }[]).at(-1)?.Output;
    await expect.poll(lastCheck, { timeout: 60_000, interval: 200 }).toMatch(/^not-serving:/);
    await untilHealthy();
    for (const address of addresses) {
      await untilRead(address, '/before', 'the loss');
      await untilRead(address, '/during', 'the loss');
    }
    for (const service of services)
      expect(await (await project.container(service)).logs()).not.toContain('with an empty volume');
  });

  it('restarts a server that exits', async () => {
    const server = await project.container('zk-2');
    await server.exec(['sh', '-c', 'kill 1']);
    await expect
      .poll(async () => (await server.inspect()).RestartCount, { timeout: 60_000, interval: 200 })
      .toBe(1);
    await untilHealthy();
    expect((await probeAll(addresses)).stdout).toContain('ok: 3 of 3 serve');
  });

  it('keeps every acknowledged write during a rolling restart, with at most one election', async () => {
    const modes = new Map<string, string>();
    for (const service of services) {
      const { stdout } = await (await project.container(service)).exec(['zk-ok', '--ready']);
      modes.set(service, stdout.replace(/^.*, /s, ''));
    }
    const leader = services.filter((service) => modes.get(service) === 'leader');
    const followers = services.filter((service) => modes.get(service) === 'follower');
    expect([leader.length, followers.length]).toEqual([1, 2]);

    const writer = new Writer(addresses, '/writer');
    writer.start();
    const restart = async (service: string) => {
      await writer.untilWritten(50);
      const summaries = await probeDuring(addresses, async () => {
        await project.compose(['restart', service]);
        await untilHealthy();
      });
      expect(summaries.length).toBeGreaterThan(1);
      return summaries;
    };
    try {
      for (const service of followers)
        expect((await restart(service)).filter((summary) => !hasQuorum(summary))).toEqual([]);
      // Restarting the leader causes one election. The old leader must not cause a second outage when it rejoins.
      expect(countOutages(await restart(leader[0] ?? ''))).toBeLessThanOrEqual(1);
      await writer.untilWritten(50);
    } finally {
      await writer.stop();
    }
    for (const address of addresses) expect(await writer.missingOn(address)).toEqual([]);
  });

  it('keeps its data across `down` and `up`, using the commands in docs/images.md', async () => {
    const [upAndDown = '', restart = ''] = readSectionCode('docs/images.md', 'Three servers with Compose');
    await project.runDocumented(restart);
    await project.runDocumented(upAndDown);
    await untilHealthy();
    for (const address of addresses) await untilRead(address, '/foo', 'bar');
  });

  const [, drill = ''] = readSectionCode('docs/backup.md', 'Test a backup');
  const [, restore = ''] = readSectionCode('docs/restore.md', 'Restore onto empty volumes');
  const expectFailure = (commands: string, error: string) =>
    expect(project.runDocumented(commands)).rejects.toMatchObject({ stderr: expect.stringContaining(error) });

  it('passes the drill in docs/backup.md only with /app, and keeps its containers and data', async () => {
    const containers = await project.compose(['ps', '--quiet']);
    await expectFailure(drill, 'Node does not exist: /app');
    await create(project.address(0), '/app', 'drilled');
    const output = await project.runDocumented(`exec 2>&1\n${drill}`);
    expect(output).toMatch(/^drilled$/m);
    expect(output.match(/(?<=warning\[)[\w-]+/g)).toEqual(['data-not-on-volume']);
    await expectFailure(drill.replace('zk-backup |', 'zk-backup | head -c 4096 |'), 'zk-restore: error[');
    expect(await project.compose(['ps', '--quiet'])).toBe(containers);
    for (const address of addresses) await untilRead(address, '/app', 'drilled');
  });

  it('restores a backup only after losing all volumes, using the commands in docs/restore.md', async () => {
    await create(project.address(0), '/restored', 'kept');
    await project.runDocumented('docker compose exec -T zk-0 zk-backup > zookeeper.tar');
    await project.compose(['down']);
    await expectFailure(restore, 'error[restore-over-data]');
    await project.compose(['down', '--volumes']);
    await expectFailure(
      `head -c 4096 zookeeper.tar > cut.tar\n${restore.replace('zookeeper.tar', 'cut.tar')}`,
      'zk-restore: error[',
    );
    expect(await project.compose(['ps', '--quiet'])).toBe('');
    await project.runDocumented(restore);
    for (const address of addresses) await untilRead(address, '/restored', 'kept');
  });

  it('scales to five servers and keeps its data', async () => {
    await create(project.address(0), '/three', 'became five');
    await project.compose(['up', '--wait'], fiveServers);
    const allAddresses = [0, 1, 2, 3, 4].map((ordinal) => project.address(ordinal));
    expect((await probeAll(allAddresses)).stdout).toContain('ok: 5 of 5 serve');
    for (const address of allAddresses) await untilRead(address, '/three', 'became five');
  });
});

it('scales from three servers to five and back, using the commands in docs/scaling.md', async () => {
  await using project = await openProject({ files: ['compose.yaml'], servers: 5 });
  await project.runDocumented(readSectionCode('docs/scaling.md', 'Scale a dynamic ensemble').at(-1) ?? '');
  const remaining = [0, 1, 2].map((ordinal) => project.address(ordinal));
  expect((await probeAll(remaining)).stdout).toContain('ok: 3 of 3 serve');
});

it('runs a single server that keeps its data across `down` and `up`', async () => {
  await using project = await openProject({ files: ['compose.single.yaml'], servers: 1 });
  await project.compose(['up', '--build', '--wait']);
  await create(project.address(0), '/foo', 'bar');
  await project.compose(['down']);
  await project.compose(['up', '--wait']);
  expect(await read(project.address(0), '/foo')).toBe('bar');
});

it('runs five servers that export metrics', async () => {
  const files = ['compose.yaml', 'compose.metrics.yaml'];
  await using project = await openProject({ files, servers: 5, env: fiveServers });
  await project.compose(['up', '--build', '--wait']);
  const ordinals = [0, 1, 2, 3, 4];
  const allAddresses = ordinals.map((ordinal) => project.address(ordinal));
  expect((await probeAll(allAddresses)).stdout).toContain('ok: 5 of 5 serve');
  for (const ordinal of ordinals) {
    const response = await fetch(`http://${project.metricsAddress(ordinal)}/metrics`);
    expect(await response.text()).toMatch(/^quorum_size 5\.0$/m);
  }
});

function probeAll(addresses: readonly string[]) {
  return run('zk-ok', ['--host', addresses.join(',')]);
}

/** Runs zk-ok against all servers repeatedly during `action`, and returns the summary line from each run. */
async function probeDuring(
  addresses: readonly string[],
  action: () => Promise<void>,
): Promise<readonly string[]> {
  const summaries: string[] = [];
  let isDone = false;
  const polling = (async () => {
    while (!isDone) summaries.push((await probeAll(addresses)).stdout.split('\n').at(-1) ?? '');
  })();
  try {
    await action();
  } finally {
    isDone = true;
    await polling;
  }
  return summaries;
}

/** True if a zk-ok summary line reports a quorum. */
function hasQuorum(summary: string): boolean {
  return /^(?:ok|degraded):/.test(summary);
}

/** Counts how often the ensemble lost its quorum. */
function countOutages(summaries: readonly string[]): number {
  return summaries.filter((summary, index) => !hasQuorum(summary) && hasQuorum(summaries[index - 1] ?? ''))
    .length;
}
