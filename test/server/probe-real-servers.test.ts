// Tests zk-ok and zk-metrics against real servers in healthy, failed and misconfigured states.

import { copyFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sealRoot } from '../support/client/clients.ts';
import { freePorts } from '../support/process/free-port.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { runWithSteppingClock } from '../support/process/stepping-clock.ts';
import { sampleSize } from '../support/rotation.ts';
import { createCertificate, tlsConfiguration } from '../support/server/certificates.ts';
import { type JvmServers, startServers, untilProbePrints } from '../support/server/jvm-server.ts';
import { current, releases } from '../support/server/zookeeper-jars.ts';

// The number of probes under load. A tenth as many run during elections. Use PROBES=20000 for a long run.
const probes = sampleSize('PROBES', 1000);

/** Returns the client ports as command-line arguments. */
const clientPorts = ({ servers }: JvmServers) => servers.map(({ port }) => String(port));

describe.each(releases)('a standalone server of ZooKeeper %s', (release) => {
  it('passes every check and reports metrics', async () => {
    await using ensemble = await startServers(release, [{}]);
    const [port = ''] = clientPorts(ensemble);
    await untilProbePrints(['--ready', port], /^ok: /);
    expect(await run('zk-ok', [port])).toMatchObject({ status: 0, stdout: `ok: 127.0.0.1:${port} is alive` });
    expect((await run('zk-ok', ['--ready', port])).stdout).toMatch(/ is ready, standalone$/);
    expect((await run('zk-ok', ['--synced', port])).stdout).toMatch(/ is synced, standalone$/);
    const session = await run('zk-ok', ['--session', '--write', '--json', port]);
    expect(JSON.parse(session.stdout)).toMatchObject({ healthy: true, version: release, mode: 'standalone' });
    expect(await runWithSteppingClock('zk-ok', ['--session', port])).toMatchObject({ status: 0 });
    const metrics = await run('zk-metrics', [port]);
    expect(metrics).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('zk_server_state\tstandalone'),
    });
    const exposition = await run('zk-metrics', ['--prometheus', port]);
    expect(exposition.stdout).toMatch(/^# HELP zk_up .*\n# TYPE zk_up gauge\nzk_up 1\n/);
    expect(exposition.stdout).toMatch(/^zk_znode_count \d+$/m);
  });
});

it('probes the plaintext port if a ZooKeeper 3.10 member line has both client ports', async () => {
  using directory = temporaryDirectory();
  const certificate = await createCertificate(directory.path, 'IP:127.0.0.1');
  const [primary, spare] = await freePorts(2);
  const line = `127.0.0.1:${primary?.server}:${primary?.election};127.0.0.1:${primary?.client};127.0.0.1:${spare?.client}`;
  const release = releases.find((candidate) => candidate.startsWith('3.10.')) ?? '';
  await using ensemble = await startServers(release, [
    {
      ...tlsConfiguration('', certificate),
      secureClientPortAddress: '',
      standaloneEnabled: 'false',
      'server.1': line,
    },
  ]);
  await untilProbePrints(['--ready', String(primary?.client)], /^ok: /);
  // --timeout bypasses the launcher's fast path, which would first try port 2181, where another test may listen.
  const result = await run('zk-ok', ['--ready', '--timeout=4000'], {
    ZK_CONF_DIR: join(ensemble.directory, '1'),
  });
  expect(result.stdout).toBe(`ok: 127.0.0.1:${primary?.client} is ready, leader`);
});

describe('three servers', () => {
  it('stay alive and report readiness correctly while they lose and regain the quorum', {
    timeout: 120_000 + probes * 50,
  }, async () => {
    await using ensemble = await startServers(current, [{}, {}, {}]);
    const [one, two, three] = ensemble.servers;
    if (!one || !two || !three) throw new Error('expected three servers');
    const ports = clientPorts(ensemble);
    const hosts = ['--host', ports.map((port) => `127.0.0.1:${port}`).join(',')];
    for (const port of ports)
      await untilProbePrints(['--ready', port], /^ok: .* is ready, (leader|follower)$/);
    for (const port of ports)
      await untilProbePrints(['--synced', port], /^ok: .* is synced, (leader|follower)$/);
    expect(await run('zk-ok', hosts)).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^ok: 3 of 3/m),
    });

    const port = String(one.port);
    const probing = probeUntilStopped(port);
    for (let round = 0; round < 2 || probing.alive.length < probes / 10; round += 1) {
      await Promise.all([two.kill(), three.kill()]);
      await untilProbePrints(['--ready', port], /^not-serving: /);
      expect(await run('zk-ok', ['--synced', port])).toMatchObject({ status: 1 });
      expect((await run('zk-ok', [port])).stdout).toBe(`ok: 127.0.0.1:${port} is alive`);
      expect(await run('zk-ok', hosts)).toMatchObject({
        status: 1,
        stdout: expect.stringMatching(/^down: no leader, a quorum needs 2 of 3$/m),
      });
      two.start();
      three.start();
      await untilProbePrints(['--ready', port], /^ok: /);
    }
    await probing.stop();
    const { alive, ready } = probing;
    expect(new Set(alive)).toEqual(new Set([`ok: 127.0.0.1:${port} is alive`]));
    // Reduce each readiness line to its status word, plus the role if the status is ok.
    const kinds = ready.map((line) => line.replace(/^ok: .*, /, 'ok ').replace(/:.*/, ''));
    for (const kind of kinds) expect(['ok leader', 'ok follower', 'not-serving', 'silent']).toContain(kind);
    expect(kinds).toContain('not-serving');

    // The quorum can form without this server. Once it listens, the kernel accepts connections even for a frozen JVM.
    await untilProbePrints([String(two.port)], /^ok: /);
    await two.freeze();
    try {
      for (const flags of [[], ['--ready'], ['--session']])
        expect(await run('zk-ok', [...flags, String(two.port), '--timeout', '700'])).toMatchObject({
          status: 1,
          stdout: expect.stringMatching(/^timeout: \S+ did not reply/),
        });
      expect((await run('zk-ok', [String(two.port)])).stdout).toMatch(/^timeout: /);
    } finally {
      two.thaw();
    }
    await untilProbePrints([String(two.port)], /^ok: /);
  });

  it('report an observer as ready without counting it as a voter', async () => {
    await using ensemble = await startServers(current, [{}, {}, {}], { observers: [3] });
    const ports = clientPorts(ensemble);
    await untilProbePrints(['--ready', ports[2] ?? ''], /^ok: .* is ready, observer$/);
    await untilProbePrints(['--synced', ports[2] ?? ''], /^ok: .* is synced, observer$/);
    const hosts = ports.map((port) => `127.0.0.1:${port}`).join(',');
    // The observer can start serving before the follower does.
    await untilProbePrints(['--host', hosts], /^ok: 2 of 2 voters serve/m);
  });

  it('report a read-only survivor as ready only with --allow-read-only', async () => {
    await using ensemble = await startServers(current, [{}, {}, {}], {
      jvmFlags: ['-Dreadonlymode.enabled=true'],
    });
    const [one, two, three] = ensemble.servers;
    const port = String(one?.port);
    await untilProbePrints(['--ready', port], /^ok: /);
    await Promise.all([two?.kill(), three?.kill()]);
    await untilProbePrints(['--ready', port], /^read-only: /);
    expect((await run('zk-ok', ['--ready', '--allow-read-only', port])).stdout).toMatch(
      / is ready, read-only$/,
    );
    expect((await run('zk-ok', [port])).status).toBe(0);
    expect((await run('zk-ok', ['--synced', port])).stdout).toMatch(/^read-only: /);
  });
});

describe('zk-ok against a restrictive server', () => {
  it('reports alive and suggests the fix if ruok is not on the whitelist', async () => {
    await using ensemble = await startServers(current, [{ '4lw.commands.whitelist': 'srvr' }]);
    const [port = ''] = clientPorts(ensemble);
    await untilProbePrints(
      [port],
      /^ok: .*ruok is not on its whitelist: add ruok to 4lw\.commands\.whitelist/,
    );
    // The server responds before it is serving.
    await untilProbePrints(['--ready', port], /^ok: /);
    expect((await run('zk-ok', [port])).status).toBe(0);
    expect(await run('zk-ok', ['--synced', port])).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/^unexpected: .*mntr.*whitelist/),
    });
    expect((await run('zk-metrics', [port])).status).toBe(1);
  });

  it('passes the read check and names the failed step if the root znode is read-only', async () => {
    await using ensemble = await startServers(current, [{}]);
    const [port = ''] = clientPorts(ensemble);
    await untilProbePrints(
      ['--session', '--write', port],
      /^ok: .* is ready, session, read and write, standalone$/,
    );
    await sealRoot(`127.0.0.1:${port}`);
    expect((await run('zk-ok', ['--session', port])).status).toBe(0);
    expect(await run('zk-ok', ['--session', '--write', port])).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/^unexpected: \S+ failed to create a node \(.*NO_AUTH/),
    });
  });

  it('names maxClientCnxns if the connection limit is reached', async () => {
    await using ensemble = await startServers(current, [{ maxClientCnxns: 1 }]);
    const [port = ''] = clientPorts(ensemble);
    await untilProbePrints([port], /^ok: /);
    const release = holdConnection(Number(port));
    try {
      await untilProbePrints([port], /^silent: .*maxClientCnxns/);
      expect((await run('zk-ok', ['--ready', port])).status).toBe(1);
    } finally {
      release();
    }
    await untilProbePrints([port], /^ok: /);
  });

  it('probes a TLS-only server with certificates from flags or zoo.cfg, and verifies its host name', async () => {
    await using ensemble = await startServers(current, [{}]);
    const { directory } = ensemble;
    const certificate = await createCertificate(directory, 'DNS:zk-0.example');
    const { pem } = certificate;
    const p12 = join(directory, 'both.p12');
    const passphrase = join(directory, 'passphrase');
    writeFileSync(passphrase, 'changeit\n');
    const files = ['-in', pem, '-out', p12, '-passout', `file:${passphrase}`];
    await execa('openssl', ['pkcs12', '-export', ...files]);
    const [plainPort = ''] = clientPorts(ensemble);
    await ensemble.servers[0]?.kill();
    // No session expires during this test, so only a session that the probe closes disappears.
    const longSessions = { minSessionTimeout: 600_000, maxSessionTimeout: 600_000 };
    await using secure = await startServers(current, [
      { ...tlsConfiguration(plainPort, certificate), ...longSessions },
    ]);
    // Valid credentials, from flags or from the server's zoo.cfg.
    const configuration = { ZK_CONF_DIR: join(secure.directory, '1') };
    const tls = ['--tls', plainPort];
    const ca = ['--ca', join(directory, 'cert.pem'), '--cert', pem];
    await untilProbePrints(
      ['--ready', ...tls, ...ca, '--server-name', 'zk-0.example'],
      /^ok: .* is ready, standalone$/,
    );
    for (const args of [
      ['--server-name', 'zk-0.example'],
      ['--ready', '--skip-name-check'],
    ])
      expect((await run('zk-ok', args, configuration)).stdout).toMatch(/^ok: /);
    for (const [args, environment] of [
      [[...tls, ...ca, '--server-name', 'zk-0.example'], {}],
      [['--skip-name-check'], configuration],
    ] as const) {
      expect(await run('zk-ok', ['--session', '--write', ...args], environment)).toMatchObject({
        status: 0,
        stdout: expect.stringMatching(/ is ready, session, read and write, standalone$/),
      });
      // The session is closed, not left to expire.
      const closed = ['zk_num_alive_connections\t1', 'zk_global_sessions\t0', 'zk_ephemerals_count\t0'];
      await expect
        .poll(async () => (await run('zk-metrics', args, environment)).stdout.split('\n'), {
          timeout: 60_000,
        })
        .toEqual(expect.arrayContaining(closed));
    }
    // Failures: no server name, a wrong server name, no CA, and no client certificate.
    expect((await run('zk-ok', [...tls, ...ca])).stdout).toMatch(/^unexpected: .*--server-name/);
    expect((await run('zk-ok', [...tls, ...ca, '--server-name', 'zk-1.example'])).status).toBe(1);
    expect((await run('zk-ok', [...tls, '--cert', pem, '--skip-name-check'])).stdout).toMatch(
      /^unexpected: .*--ca$/,
    );
    expect(
      (await run('zk-ok', [...tls, '--ca', join(directory, 'cert.pem'), '--skip-name-check'])).status,
    ).toBe(1);
    // PKCS12 key stores, from flags and from zoo.cfg.
    const store = ['--pkcs12', p12, '--passphrase-file', passphrase, '--ca', join(directory, 'cert.pem')];
    expect((await run('zk-ok', [...tls, ...store, '--server-name', 'zk-0.example'])).stdout).toMatch(/^ok: /);
    // Current keytool versions write PKCS12 regardless of the file extension.
    const jks = join(directory, 'both.jks');
    copyFileSync(p12, jks);
    const stores = { location: jks, passwordPath: passphrase };
    const lines = Object.entries(stores).map(([key, path]) => `ssl.keyStore.${key}=${path}\n`);
    writeFileSync(
      join(directory, 'zoo.cfg'),
      `secureClientPort=${plainPort}\nssl.trustStore.location=${pem}\n${lines.join('')}`,
    );
    const named = await run('zk-ok', ['--server-name', 'zk-0.example'], { ZK_CONF_DIR: directory });
    expect(named.stdout).toMatch(/^ok: /);
    expect((await run('zk-ok', [plainPort])).stdout).toMatch(/^(?:silent|unexpected|timeout): .*--tls/);
  });
});

describe('the Prometheus metrics provider, whose mntr keys contain spaces', () => {
  const provider = {
    'metricsProvider.className': 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpPort': 0,
  };
  // G1's collector names contain spaces.
  const jvmFlags = ['-XX:+UseG1GC'];

  it.each(['3.6.4', current] as const)(
    'passes the sync check and yields valid exposition text on ZooKeeper %s',
    async (release) => {
      await using ensemble = await startServers(release, [provider], { jvmFlags });
      const [port = ''] = clientPorts(ensemble);
      await untilProbePrints(['--ready', port], /^ok: /);
      expect((await run('zk-ok', ['--synced', port])).stdout).toMatch(/ is synced, standalone$/);
      const all = await run('zk-ok', ['--all', '--json'], { ZK_CONF_DIR: join(ensemble.directory, '1') });
      expect(JSON.parse(all.stdout).servers).toMatchObject([
        { watches: 0, dataBytes: expect.any(Number), servingSince: expect.any(String) },
      ]);
      const metrics = await run('zk-metrics', [port]);
      expect(metrics.status).toBe(0);
      expect(metrics.stdout).toMatch(/^zk_jvm_gc_collection_seconds_count\{gc="G1 Young Generation"\}\t/m);
      const exposition = await run('zk-metrics', ['--prometheus', port]);
      expect(exposition.status).toBe(0);
      expect(exposition.stdout).toMatch(/^zk_up 1$/m);
      expect(exposition.stdout).toMatch(
        /^zk_jvm_gc_collection_seconds_count\{gc="G1 Young Generation"\} \d/m,
      );
      expectValidExposition(exposition.stdout);
    },
  );

  it('passes the sync check on the leader and the followers', async () => {
    await using ensemble = await startServers(current, [provider, provider, provider], { jvmFlags });
    const ports = clientPorts(ensemble);
    for (const port of ports)
      await untilProbePrints(['--synced', port], /^ok: .* is synced, (leader|follower)$/);
    const roles = await Promise.all(
      ports.map(async (port) => (await run('zk-ok', ['--synced', port])).stdout),
    );
    expect(roles.filter((line) => line.endsWith('leader'))).toHaveLength(1);
  });
});

it(`reports the correct state in all ${probes} probes of a server under load`, {
  timeout: 120_000 + probes * 50,
}, async () => {
  await using ensemble = await startServers(current, [{ maxClientCnxns: 0 }]);
  const [port = ''] = clientPorts(ensemble);
  await untilProbePrints(['--ready', port], /^ok: /);
  let isStopped = false;
  const load = [1, 2].map(async () => {
    while (!isStopped) await run('zk-ok', ['--session', '--write', port]);
  });
  const wrong: string[] = [];
  try {
    const probeRepeatedly = async (flags: readonly string[], state: string) => {
      for (let count = 0; count < probes / 2; count += 1) {
        const { status, stdout } = await run('zk-ok', [...flags, port]);
        if (status !== 0 || stdout !== `ok: 127.0.0.1:${port} is ${state}`) wrong.push(`${status} ${stdout}`);
      }
    };
    await Promise.all([probeRepeatedly([], 'alive'), probeRepeatedly(['--ready'], 'ready, standalone')]);
  } finally {
    isStopped = true;
    await Promise.all(load);
  }
  expect(wrong).toEqual([]);
});

/** Every line is a HELP, a TYPE or a sample; every family has one TYPE, and its samples follow it. */
function expectValidExposition(text: string): void {
  const types = new Set<string>();
  let family = '';
  for (const line of text.trimEnd().split('\n')) {
    const [, type] = /^# TYPE (zk_\w+) (?:gauge|counter)$/.exec(line) ?? [];
    if (type !== undefined) {
      expect(types).not.toContain(type);
      types.add(type);
      family = type;
    } else if (!/^# HELP zk_\w+ \S.*$/.test(line)) {
      const labels = String.raw`(?:\{(?:[a-zA-Z_]\w*="[^"\\]*",?)+\})?`;
      expect(line).toMatch(new RegExp(`^${family}${labels} -?\\d+(?:\\.\\d+)?(?:E-?\\d+)?$`));
    }
  }
}

/** Alternates liveness and readiness probes without pausing, and collects their output. */
function probeUntilStopped(port: string) {
  let isStopped = false;
  const alive: string[] = [];
  const ready: string[] = [];
  const work = (async () => {
    while (!isStopped) {
      alive.push((await run('zk-ok', [port])).stdout);
      ready.push((await run('zk-ok', ['--ready', port])).stdout);
    }
  })();
  return {
    alive,
    ready,
    async stop() {
      isStopped = true;
      await work;
    },
  };
}

/**
 * Holds a connection open until the returned function is called. Reconnects if the server closes it, which happens while
 * the previous probe's connection still counts toward the limit.
 */
function holdConnection(port: number): () => void {
  let isStopped = false;
  let socket: Socket;
  const open = () => {
    socket = connect(port, '127.0.0.1');
    socket.on('error', () => {});
    socket.on('close', () => isStopped || open());
  };
  open();
  return () => {
    isStopped = true;
    socket.destroy();
  };
}
