// Tests process and signal handling in a container: the server replaces the toolkit as PID 1, leaves no zombies and
// keeps its data across stops and crashes.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { create, read } from '../support/client/clients.ts';
import {
  type Container,
  type ContainerOptions,
  createVolume,
  runContainer,
  startContainer,
} from '../support/container/containers.ts';
import { buildImage } from '../support/container/images.ts';
import { until } from '../support/process/poll.ts';
import { requirePid } from '../support/process/processes.ts';
import { printedIds } from '../support/process/run.ts';

/** JVM flags for low memory use and fast startup. */
const flags = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';
const env = { ZK_REPLICAS: '1', ZK_HEAP_SIZE: '96m', ZK_JVM_FLAGS: flags };

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

function start(options: Omit<ContainerOptions, 'image'> = {}): Promise<Container> {
  return startContainer({ image, hostname: 'zk-0', env, ports: ['127.0.0.1::2181'], ...options });
}

/** Returns the published client address. The port changes with every restart. */
async function address(server: Container): Promise<string> {
  return `127.0.0.1:${await server.publishedPort(2181)}`;
}

describe('a running server container', () => {
  let server: Container;
  beforeAll(async () => {
    // Docker's health checks would appear in the process list.
    server = await start({ flags: ['--no-healthcheck'] });
    await server.untilReady();
  });
  afterAll(() => server[Symbol.asyncDispose]());

  /** Runs a script as the server's user, which may read the server's /proc entries, and returns its stdout. */
  const runScript = async (script: string) =>
    (await server.exec(['sh', '-c', script], { user: 'zookeeper' })).stdout;
  /** Lists all processes, including zombies, except for the shell that lists them. */
  const listProcesses = () =>
    runScript('for process in /proc/[0-9]*; do [ $process = /proc/$$ ] || cat $process/comm; done');

  it('runs the JVM as PID 1 and no other process', async () => {
    expect(await runScript('readlink /proc/1/exe')).toBe('/opt/java/openjdk/bin/java');
    expect(await listProcesses()).toBe('java');
  });

  it('has no toolkit file mapped or open except the volume lock and the guard', async () => {
    const mappedAndOpen = await runScript('cat /proc/1/maps && ls -l /proc/1/fd');
    expect(mappedAndOpen).toContain('libjvm.so');
    expect(mappedAndOpen).toMatch(/ -> .*\/zookeeper-3.*\.jar$/m);
    const toolkitLines = mappedAndOpen.split('\n').filter((line) => line.includes('zk-bootstrap'));
    expect(toolkitLines.filter((line) => !line.endsWith('/zk-bootstrap-guard.jar'))).toEqual([
      expect.stringMatching(/ 9 -> \/var\/lib\/zookeeper\/data\/zk-bootstrap\.lock$/),
    ]);
  });

  it('leaves no zombies after a thousand passing and failing health checks', async () => {
    // Run 240 rounds of four passing checks. Every tenth round adds two checks that must fail, because port 1 is closed.
    const checks = 'zk-ok && zk-ok --ready && zkOk.sh && zk-ok 2181';
    const failing = 'if [ $((round % 10)) = 0 ]; then ! zk-ok 1 && ! zk-ok --ready --timeout 100 1; fi';
    const rounds = `while [ $((round += 1)) -le 240 ]; do ${checks} && { ${failing}; } || exit 9; done`;
    expect((await server.exec(['sh', '-c', `{ round=0; ${rounds}; } >/dev/null`])).status).toBe(0);
    // Run more checks through `docker exec`, as a container runtime does.
    for (let round = 0; round < 10; round++) {
      const probes = [['zk-ok'], ['zk-ok', '--ready'], ['zkOk.sh'], ['zk-ok', '1'], ['sh', '-c', 'zk-ok']];
      const outcomes = await Promise.all(probes.map((probe) => server.exec(probe)));
      expect(outcomes.map(({ status }) => status)).toEqual([0, 0, 0, 1, 0]);
    }
    await expect.poll(listProcesses, { timeout: 20_000 }).toBe('java');
  });

  // On a probe timeout, the kubelet and Docker kill only the probe's top-level process. Its children are reparented to
  // PID 1.
  it('leaves no zombies after probes are killed on timeout', async () => {
    // This probe connects to the server, starts two children and kills itself.
    const probe = 'exec 3<>/dev/tcp/127.0.0.1/2181 &>/dev/null; sleep 1 & (exit 4) & kill -KILL $$';
    for (let round = 0; round < 10; round++)
      expect((await server.exec(['bash', '-c', probe])).status).toBe(137);
    const killed = ['timeout', '-s', 'KILL', '0.05', 'zk-ok', '--wait', '5', '1'];
    for (let round = 0; round < 10; round++) await server.exec(killed);
    await expect.poll(listProcesses, { timeout: 20_000 }).toBe('java');
  });
});

// docs/java.md, "Zombie processes"
describe.each(['ZK_ADMIN_PORT', 'ZK_METRICS_PORT'])('a server with %s', (variable) => {
  /** Kills a probe, lets its child exit, and returns a function that reads the child's state. */
  async function orphanChild(server: Container): Promise<() => Promise<string>> {
    const probe = 'mkfifo /tmp/pipe; cat /tmp/pipe &>/dev/null & echo $!; kill -KILL $$';
    const { stdout: pid } = await server.exec(['bash', '-c', probe]);
    await server.exec(['sh', '-c', ': >/tmp/pipe']);
    return async () =>
      (await server.exec(['sh', '-c', `grep -s ^State /proc/${pid}/status || echo reaped`])).stdout;
  }

  it.each([
    ['leaves the child of a killed probe as a zombie', [], 'zombie'],
    ['reaps the child of a killed probe with --init', ['--init'], 'reaped'],
  ])('%s', async (_, initFlags, state) => {
    await using server = await start({
      env: { ...env, [variable]: '8080' },
      flags: ['--no-healthcheck', ...initFlags],
    });
    await server.untilReady();
    await expect.poll(await orphanChild(server), { timeout: 20_000 }).toContain(state);
    await server.stop(30);
    expect((await server.inspect()).ExitCode).toBe(143);
  });
});

describe('SIGTERM', () => {
  it('stops a server within the ten-second grace period and keeps its last write', async () => {
    await using server = await start();
    await server.untilReady();
    await create(await address(server), '/last', 'written');
    await server.stop(10);
    // A SIGKILL after the grace period would result in exit code 137.
    expect((await server.inspect()).ExitCode).toBe(143);
    await server.start();
    await server.untilReady();
    expect(await read(await address(server), '/last')).toBe('written');
  });

  it('immediately stops a server that is waiting for its peers', async () => {
    await using server = await start({ env: { ...env, ZK_REPLICAS: '3' } });
    await server.untilSucceeds(['zk-ok']);
    await server.stop(10);
    expect((await server.inspect()).ExitCode).toBe(143);
    expect(await server.logs()).not.toContain('launching zkServer.sh');
  });

  it('aborts configuration generation without starting the server', async () => {
    // This flock wrapper blocks on a pipe, which pauses startup until the signal has been sent.
    const flock = '#!/bin/sh\nread line </tmp/pipe\nexec /usr/bin/flock "$@"\n';
    const prepare = `mkdir /tmp/bin && printf '${flock}' >/tmp/bin/flock && chmod 755 /tmp/bin/flock && mkfifo -m 666 /tmp/pipe`;
    const command = ['sh', '-c', `${prepare} && PATH=/tmp/bin:$PATH exec zk-entrypoint`];
    await using server = await start({ command });
    await server.untilSucceeds(['test', '-p', '/tmp/pipe']);
    // Opening the pipe blocks until the wrapper reads it. Then send the signal and let the wrapper continue.
    const script = 'exec 3>/tmp/pipe; kill -TERM 1; echo >&3';
    // The exit code is 137 if the container exits before the script does.
    expect([0, 137]).toContain((await server.exec(['sh', '-c', script])).status);
    expect(await server.untilExited()).toBe(143);
    expect(await server.logs()).not.toContain('QuorumPeerMain');
  });
});

describe('two containers on one volume', () => {
  it('rejects the second container with exit code 78 and no changes until the first stops', async () => {
    await using volume = await createVolume();
    const volumes = [`${volume.name}:/var/lib/zookeeper`];
    await using first = await start({ volumes });
    await first.untilReady();
    await create(await address(first), '/first', 'written');
    const sums = 'cd /var/lib/zookeeper && find . -type f ! -name "log.*" | sort | xargs sha256sum';
    const readChecksums = async () => (await first.exec(['sh', '-c', sums])).stdout;
    const before = await readChecksums();
    const { status, stderr } = await runContainer({
      image,
      hostname: 'zk-0',
      env: { ...env, ZK_TICK_TIME: '1000' },
      volumes,
    });
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['volume-in-use'] });
    expect(stderr).toContain(
      '/var/lib/zookeeper/data/zk-bootstrap.lock is locked by zk-0, process 1, since ',
    );
    expect(await readChecksums()).toBe(before);
    expect(await read(await address(first), '/first')).toBe('written');
    await first.stop();
    await using second = await start({ volumes });
    await second.untilReady();
    expect(await read(await address(second), '/first')).toBe('written');
  });
});

describe('a container with a restart policy', () => {
  /** Kills the server from the host PID namespace. Docker treats `docker kill` as a manual stop and would not restart. */
  const crash = async (server: Container) => {
    const command = ['sh', '-c', `kill -KILL ${requirePid((await server.inspect()).Pid)}`];
    await runContainer({ image, command, flags: ['--pid', 'host'] });
  };
  /** Triggers the OOM killer: makes the server its preferred victim, then exhausts the container's memory. */
  const exhaustMemory = async (server: Container) => {
    const script = 'echo 1000 >/proc/1/oom_score_adj; text=x; while :; do text+=$text; done';
    await server.exec(['bash', '-c', script]);
  };

  it.each([
    { cause: 'a crash', end: crash, event: 'die' },
    { cause: 'an OOM kill', end: exhaustMemory, event: 'oom' },
  ])('restarts with its data after $cause', async ({ end: terminate, event }) => {
    await using volume = await createVolume();
    const volumes = [`${volume.name}:/var/lib/zookeeper`];
    await using server = await start({ restart: 'on-failure:3', memory: '256m', volumes });
    using events = server.watchEvents(event);
    await server.untilReady();
    await create(await address(server), '/last', 'written');
    await terminate(server);
    const hasRestarted = async () => {
      const { RestartCount, Status } = await server.inspect();
      return RestartCount === 1 && Status === 'running';
    };
    await until('the server to be restarted', hasRestarted);
    await server.untilReady();
    expect(await read(await address(server), '/last')).toBe('written');
    expect((await server.inspect()).RestartCount).toBe(1);
    await until(`the engine to report the event "${event}"`, () => events.hasOccurred);
  });
});
