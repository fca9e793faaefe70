// Tests zk-ok --all against real ensembles in healthy, degraded and failed states.
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { create } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, run } from '../support/process/run.ts';
import { createCertificate, tlsConfiguration } from '../support/server/certificates.ts';
import { type JvmServers, startServers } from '../support/server/jvm-server.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';

/** Runs zk-ok --all against the members in server 1's zoo.cfg. */
const probeAll = ({ directory }: JvmServers, ...flags: readonly string[]) =>
  run('zk-ok', ['--all', ...flags], { ZK_CONF_DIR: join(directory, '1') });

interface Report {
  readonly condition: string;
  readonly leader: string | null;
  readonly servers: readonly {
    readonly id: number;
    readonly mode: string | null;
    readonly lag: number | null;
    readonly zxid: string | null;
  }[];
}

async function fetchReport(ensemble: JvmServers): Promise<Report> {
  return JSON.parse((await probeAll(ensemble, '--json')).stdout);
}

/** Waits until the output of zk-ok --all matches the pattern. */
async function untilReported(
  ensemble: JvmServers,
  pattern: RegExp,
  flags: readonly string[] = [],
): Promise<void> {
  let last = '';
  await until(
    () => `${pattern} in ${last}`,
    async () => {
      last = (await probeAll(ensemble, ...flags)).stdout;
      return pattern.test(last);
    },
    120_000,
  );
}

const indexOfMode = (report: Report, mode: string) =>
  report.servers.findIndex((server) => server.mode === mode);

// Before 3.6, mntr reports fewer fields.
describe.each(releaseMatrix('3.4'))('three voters and an observer of ZooKeeper %s', (release) => {
  it('are reported as ok, degraded and down as members are frozen, killed and restarted', {
    timeout: 300_000,
  }, async () => {
    await using ensemble = await startServers(release, [{}, {}, {}, {}], {
      observers: [4],
      distinctAddresses: true,
    });
    await untilReported(ensemble, /^ok: 3 of 3 voters serve, 127\.0\.0\.\d leads$/m);
    const healthy = await probeAll(ensemble, '--strict', '--wide');
    expect(healthy.status).toBe(0);
    // These servers run without the toolkit.
    expect(printedIds(healthy.stderr)).toEqual(['server-unprotected']);
    expect(healthy.stdout).toContain(release);
    expect((await probeAll(ensemble, '--synced')).stdout).toMatch(/^ok: 4 of 4 in sync$/m);

    const report = await fetchReport(ensemble);
    const [leader, follower, observer] = ['leader', 'follower', 'observer'].map((mode) => {
      const server = ensemble.servers[indexOfMode(report, mode)];
      if (!server) throw new Error(`expected a ${mode}`);
      return server;
    });
    if (!leader || !follower || !observer) throw new Error('expected three roles');
    expect(report.servers[indexOfMode(report, 'leader')]).toMatchObject({
      voter: true,
      syncedFollowers: 2,
      lag: 0,
      servingSince: isAtLeast(release, '3.6.0') ? expect.stringMatching(/^20\d\d-/) : null,
    });
    expect(report.servers[3]).toMatchObject({ voter: false, mode: 'observer' });

    // Write through the leader, so that every member has a zxid in the current epoch.
    const leaderHost = `127.0.0.${1 + indexOfMode(report, 'leader')}:${leader.port}`;
    for (const path of ['/one', '/two']) await create(leaderHost, path);
    await until('all members in the same epoch, with no lag', async () =>
      (await fetchReport(ensemble)).servers.every(({ lag }) => lag === 0),
    );

    await observer.kill();
    await untilReported(ensemble, /^ok: 3 of 3 voters serve, .*; 0 of 1 observers serve$/m);

    await follower.freeze();
    const frozen = ['--timeout', '5000'];
    // Run these concurrently, because each waits for the frozen server until its timeout.
    const [strict] = await Promise.all([
      probeAll(ensemble, '--strict', ...frozen),
      untilReported(ensemble, /^degraded: 2 of 3 voters serve: one more failure stops writes;/m, frozen),
      untilReported(ensemble, / timeout +did not reply to srvr in time/, frozen),
      untilReported(ensemble, /^not-synced: 2 of 4 in sync; /m, ['--synced', ...frozen]),
    ]);
    expect(strict.status).toBe(1);
    follower.thaw();
    await untilReported(ensemble, /^ok: 3 of 3 /m);

    await leader.kill();
    await untilReported(ensemble, /^degraded: 2 of 3 voters serve/m);
    const newLeader = (await fetchReport(ensemble)).leader;
    expect(newLeader).not.toBe(report.leader);
    await follower.kill();
    await untilReported(ensemble, /^down: no leader, a quorum needs 2 of 3/m);
    expect((await probeAll(ensemble)).status).toBe(1);

    for (const server of [leader, follower, observer]) server.start();
    await untilReported(ensemble, /^ok: 3 of 3 voters serve, 127\.0\.0\.\d leads$/m);
  });
});

it('treats two of three groups as a quorum in a hierarchical ensemble', { timeout: 300_000 }, async () => {
  const groups = { 'group.1': '1:2:3', 'group.2': '4:5:6', 'group.3': '7:8:9' };
  const members = Array.from({ length: 9 }, () => groups);
  await using ensemble = await startServers(current, members, { distinctAddresses: true });
  await untilReported(ensemble, /^ok: 9 of 9 serve/m);
  // Kill a group without the leader, because this test covers the quorum calculation and not failover.
  const { servers } = await fetchReport(ensemble);
  const group = [0, 3, 6].find((first) =>
    servers.slice(first, first + 3).every(({ mode }) => mode === 'follower'),
  );
  if (group === undefined) throw new Error('expected a group without the leader');
  const killed = ensemble.servers.slice(group, group + 3);
  for (const server of killed) await server.kill();
  await untilReported(ensemble, /^degraded: 6 of 9 serve: 2 more failures stop writes$/m);
  expect(JSON.parse((await probeAll(ensemble, '--json')).stdout)).toMatchObject({
    needed: 2,
    neededOf: 'groups',
  });
});

it('reports independent standalone servers as down', async () => {
  await using first = await startServers(current, [{}]);
  await using second = await startServers(current, [{}]);
  const hosts = [first, second].map(({ servers }) => `127.0.0.1:${servers[0]?.port}`).join(',');
  for (const { servers } of [first, second])
    await until(
      'the standalone server to serve',
      async () => (await run('zk-ok', ['--ready', String(servers[0]?.port)])).status === 0,
    );
  const { status, stdout } = await run('zk-ok', ['--host', hosts]);
  expect(status).toBe(1);
  expect(stdout).toMatch(/^down: \S+, \S+ are standalone and share no data with the other servers$/m);
});

it('prints a note for each member without mntr on its whitelist, and still reports ok', async () => {
  const whitelist = { '4lw.commands.whitelist': 'ruok, srvr' };
  await using ensemble = await startServers(current, [whitelist, whitelist, whitelist], {
    distinctAddresses: true,
  });
  await untilReported(ensemble, /^ok: 3 of 3 serve/m);
  const { status, stderr } = await probeAll(ensemble, '--wide');
  expect(status).toBe(0);
  expect(stderr.match(/^zk-ok: note\[metrics-missing\]: 127\.0\.0\.\d /gm)).toHaveLength(3);
});

it('checks TLS-only members against the names in their certificate', async () => {
  // The plaintext server only provides a free port and a temporary directory.
  await using plain = await startServers(current, [{}]);
  const certificate = await createCertificate(plain.directory, 'IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.3');
  const port = plain.servers[0]?.port ?? 0;
  await plain.servers[0]?.kill();
  const secure = (index: number) => ({
    ...tlsConfiguration(port, certificate),
    secureClientPortAddress: `127.0.0.${index}`,
  });
  await using ensemble = await startServers(current, [1, 2, 3].map(secure), { distinctAddresses: true });
  await untilReported(ensemble, /^ok: 3 of 3 serve/m);
});

it('shows a killed leader and its successor with --watch', async () => {
  await using ensemble = await startServers(current, [{}, {}, {}], { distinctAddresses: true });
  await untilReported(ensemble, /^ok: 3 of 3 serve/m);
  const { leader, servers } = await fetchReport(ensemble);
  const index = servers.findIndex(({ mode }) => mode === 'leader');
  const watch = execa(launcherPath('zk-ok'), ['--all', '--watch'], {
    env: { ZK_CONF_DIR: join(ensemble.directory, '1') },
    reject: false,
    timeout: 120_000,
  });
  let output = '';
  watch.stdout.on('data', (chunk) => {
    output += chunk;
  });
  const untilOutput = (pattern: RegExp) =>
    until(
      () => `${pattern} in ${output}`,
      () => pattern.test(output),
    );
  await untilOutput(/ writes\/s$/m);
  await ensemble.servers[index]?.kill();
  // Each event line starts with a timestamp that ends in Z.
  await untilOutput(new RegExp(`Z ${leader} refused: .*[\\s\\S]*Z degraded: 2 of 3 serve`));
  expect(output).toMatch(/Z 127\.0\.0\.\d leader$/m);
  ensemble.servers[index]?.start();
  await untilOutput(/degraded[\s\S]*Z ok: 3 of 3 serve/);
  watch.kill('SIGINT');
  expect((await watch).exitCode).toBe(0);
});
