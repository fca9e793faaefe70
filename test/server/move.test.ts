// Moves an ensemble between two deployments on real servers, with restarts and kills in every phase. zk-0 to zk-2 are the
// source. The hosts from zk-3 are the new deployment, with the IDs from 11.

import { existsSync, mkdirSync, readFileSync, watch, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readTextIfExists } from '../../src/base/files.ts';
import { passwordPath } from '../../src/server/runtime-files.ts';
import { openSession } from '../../src/tools/member/reconfig-client.ts';
import { pendingListPath } from '../../src/volume/paths.ts';
import { parseMemberList } from '../../src/zookeeper/member-list.ts';
import { create, read, Writer } from '../support/client/clients.ts';
import { buildSettings } from '../support/fixtures/settings.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';
import type { NamespacedServer } from '../support/server/namespaced-servers.ts';
import type { Environment } from '../support/server/server-process.ts';
import { StatefulSet } from '../support/server/stateful-set.ts';
import { current } from '../support/server/zookeeper-jars.ts';

type Servers = readonly NamespacedServer[];

const isRoot = process.getuid?.() === 0;
const timeout = 400_000;
const clientAddress = ({ address }: NamespacedServer) => `${address}:2181`;
const serverLine = ({ id, host }: NamespacedServer) => `server.${id}=${host}:2888:3888`;

const pendingPath = ({ directory }: NamespacedServer) => pendingListPath(join(directory, 'data'));
const hasPendingCutOver = (server: NamespacedServer) =>
  readTextIfExists(pendingPath(server))?.includes('server.11=');

let set: StatefulSet;
let source: Servers;
let added: Servers;
let first: NamespacedServer;
let environment: Environment;

const newServerLines = () => added.map(({ host }, index) => `server.${11 + index}=${host}:2888:3888`);

async function createHosts(newServers: number): Promise<void> {
  set = await StatefulSet.create({ release: current, replicas: 3, maxReplicas: 3 + newServers });
  source = set.pods;
  added = set.ensemble.servers.slice(3);
  first = set.ensemble.server(4);
  environment = {
    ...set.environment,
    KUBERNETES_SERVICE_HOST: undefined,
    ZK_REPLICAS: String(newServers),
    ZK_ORDINAL_START: '3',
    ZK_ID_OFFSET: '8',
    ZK_JOIN_SERVERS: source.map(serverLine).join(' '),
  };
}

async function restart(servers: Servers, overrides: Environment = {}): Promise<void> {
  await Promise.all(servers.map((server) => server.kill()));
  for (const server of servers)
    server.start({ ...(source.includes(server) ? set.environment : environment), ...overrides });
}

async function untilVoters(ids: string, servers = set.ensemble.servers): Promise<void> {
  for (const server of servers)
    await until(
      () => `${server.host} to serve with the voters ${ids}; its output:\n${server.output.slice(-5000)}`,
      async () => (await set.queryState(server))?.ids.toSorted((a, b) => a - b).join() === ids,
      120_000,
    );
}

async function findLeaders(): Promise<Servers> {
  const states = await Promise.all(set.ensemble.servers.map((server) => set.queryState(server)));
  return set.ensemble.servers.filter((_, index) => states[index]?.mode === 'leader');
}

const runMember = (...args: readonly string[]) =>
  first.exec([launcherPath('zk-member'), ...args], environment, 150_000);

async function cutOver(...flags: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await runMember('cut-over', ...flags);
  expect(exitCode, stderr).toBe(0);
}

async function expectRefusal(reason: RegExp): Promise<void> {
  const { exitCode, stderr } = await runMember('cut-over', '--apply');
  expect(stderr).toMatch(reason);
  expect(exitCode).toBe(78);
}

describe.skipIf(!isRoot)('a move from a StatefulSet (needs root)', { timeout }, () => {
  /** One writer for each side. If the sides ever served separately, each would lack writes of the other. */
  let writers: readonly Writer[] = [];

  async function expectOneEnsemble(servers = set.ensemble.servers): Promise<void> {
    for (const writer of writers) {
      await writer.untilWritten(2);
      for (const server of servers) expect(await writer.missingOn(clientAddress(server))).toEqual([]);
    }
    expect(await findLeaders()).toHaveLength(1);
  }

  beforeAll(() => createHosts(3), timeout);
  afterAll(async () => {
    await Promise.all(writers.map((writer) => writer.stop()));
    await set[Symbol.asyncDispose]();
  }, timeout);

  it('never bootstraps, even if the setting is removed before the first sync', async () => {
    await restart(added);
    for (const server of added) await server.untilPrinted(/waiting for server 1 .*connection refused/);
    await restart(added, { ZK_JOIN_SERVERS: undefined });
    await first.untilPrinted(/server 12 \S+ has lost its data.*server 13 \S+ has lost its data/);
  });

  it('attaches without changing the members, and previews the cut-over', async () => {
    await restart([...source, ...added]);
    await untilVoters('1,2,3');
    writers = [source, added].map(
      (side, index) => new Writer(side.map(clientAddress), `/side-${index}`, 200),
    );
    for (const writer of writers) writer.start();
    expect((await runMember('settle')).exitCode).toBe(0);
    await cutOver();
    const status = JSON.parse((await runMember('status', '--json')).stdout);
    expect(status).toMatchObject({ version: '100000000', hasOnlyForeignVoters: true, otherEnsembles: [] });
    await expectOneEnsemble();
  });

  it('keeps foreign voters until the StatefulSet is told to remove them', async () => {
    const ZK_SERVERS = [...source.map(serverLine), ...newServerLines()].join(' ');
    const listingBothSides = {
      ...environment,
      ZK_SERVERS,
      ZK_REPLICAS: undefined,
      ZK_JOIN_SERVERS: undefined,
    };
    await first.exec([launcherPath('zk-member'), 'settle'], listingBothSides);
    expect((await set.runMember(set.ensemble.server(1), ['settle'])).exitCode).toBe(0);
    await untilVoters('1,2,3,11,12,13');
    await set.runMember(set.ensemble.server(1), ['settle', '--remove=11,12,13']);
    await untilVoters('1,2,3');
  });

  it('restarts both sides while attached, and gains no vote without the setting', async () => {
    await Promise.all(source.map((server) => server.kill()));
    await restart(added, { ZK_JOIN_SERVERS: undefined });
    for (const server of added) await server.untilPrinted(/waiting for server 1 .*connection refused/);
    await restart(source.slice(1));
    await untilVoters('1,2,3', set.ensemble.servers.slice(1));
    await expectRefusal(/server 1 \S+ is not serving/);
    await restart(source.slice(0, 1));
    await untilVoters('1,2,3');
    await expectOneEnsemble();
  });

  it.each(['the command', 'the old leader', 'a new server'])(
    'completes and reverses a cut-over during which %s is killed',
    async (victim) => {
      const [leader = first] = await findLeaders();
      const killed = { 'the old leader': leader, 'a new server': set.ensemble.server(6) }[victim];
      // The leader writes the pending list just before it sends the proposal.
      let hasKilled = false;
      const watcher = watch(dirname(pendingPath(leader)), () => {
        if (hasKilled || !hasPendingCutOver(leader)) return;
        killed?.signal('SIGKILL');
        hasKilled = killed !== undefined || first.killMatching('cut-over') > 0;
      });
      const { stderr } = await runMember('cut-over', '--apply', '--timeout=2').finally(() => watcher.close());
      expect(hasKilled, stderr).toBe(true);
      if (killed) await restart([killed]);
      // The change may have reached only the new servers, which then need the restart that the manual prescribes.
      await until('a leader', async () => (await findLeaders()).length > 0, 120_000);
      for (const server of added) if (!(await set.queryState(server))) await restart([server]);
      await set.ensemble.untilAllReady();

      await cutOver('--apply');
      await untilVoters('11,12,13');
      await expectOneEnsemble();
      await cutOver('--reverse', '--apply');
      await untilVoters('1,2,3');
    },
  );

  it('abandons a cut-over that only the new servers have logged', async () => {
    const leaders = await findLeaders();
    const followers = source.filter((server) => !leaders.includes(server));
    const settings = buildSettings({ ZK_CONF_DIR: join(first.directory, 'conf') });
    const password = readFileSync(passwordPath(settings), 'utf8').trim();
    const session = await openSession({ host: first.address, port: 2181, password, timeoutMs: 20_000 });
    await Promise.all(followers.map((server) => server.freeze()));
    const { servers } = parseMemberList(newServerLines());
    const request = session.reconfigure({ servers, from: -1n }).catch(() => undefined);
    await until('the new servers to log the change', () => added.every(hasPendingCutOver));
    await Promise.all([...source.map((server) => server.kill()), request]);

    await restart(followers);
    await untilVoters('1,2,3', followers);
    await restart([...added, ...leaders]);
    await untilVoters('1,2,3');
    await expectOneEnsemble();
  });

  it('restarts both sides after the cut-over, and leaves the source without a vote', async () => {
    await cutOver('--apply');
    await Promise.all(added.map((server) => server.kill()));
    await restart(source);
    for (const server of source) await server.untilPrinted(/waiting for server 11 .*connection refused/);
    await restart(added);
    await untilVoters('11,12,13');
    expect((await set.runMember(set.ensemble.server(1), ['settle'])).exitCode).toBe(0);
    await untilVoters('11,12,13');
    await expectOneEnsemble();
  });

  it("replaces a volume after the source is gone, and keeps the source's ensemble ID", async () => {
    const { ensemble } = JSON.parse(
      (await set.runMember(set.ensemble.server(1), ['status', '--json'])).stdout,
    );
    for (const writer of writers) writer.moveTo(added.map(clientAddress));
    await Promise.all([...source, first].map((server) => server.kill()));
    set.loseVolume(first);
    await restart([first]);
    await untilVoters('11,12,13', added);
    expect(ensemble).toMatch(/^\w{16}$/);
    expect(JSON.parse((await runMember('status', '--json')).stdout)).toMatchObject({
      ensemble,
      isSettled: true,
    });
    await expectOneEnsemble(added);
  });
});

it.skipIf(!isRoot)(
  'recovers from an attached server if the source is lost (needs root)',
  { timeout },
  async () => {
    await createHosts(1);
    await using _ = set;
    source = source.slice(0, 1);
    set.replicas = 1;
    await restart(source, { ZK_REPLICAS: '1' });
    await restart(added);
    await untilVoters('1', added);
    await create(clientAddress(first), '/before', '1');
    await set.ensemble.server(1).kill();
    await restart(added);
    await first.untilPrinted('waiting for server 1');
    const { exitCode, stderr } = await runMember('recover', '--lost=1');
    expect(exitCode, stderr).toBe(0);
    await untilVoters('11', added);
    expect(await read(clientAddress(first), '/before')).toBe('1');
  },
);

describe.skipIf(!isRoot)('a move from plain servers to a single server (needs root)', { timeout }, () => {
  /** Changes keys in a zoo.cfg that ZooKeeper may have rewritten. */
  async function restartPlain(
    server: NamespacedServer,
    keys: Readonly<Record<string, boolean>> = {},
  ): Promise<void> {
    await server.kill();
    const directory = join(server.directory, 'plain');
    const path = join(directory, 'zoo.cfg');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'myid'), `${server.id}\n`);
    writeFileSync(join(directory, 'logback.xml'), '<configuration><root level="OFF"/></configuration>\n');
    const lines = existsSync(path)
      ? readFileSync(path, 'utf8').split('\n')
      : [
          ...[
            'tickTime=500',
            'initLimit=40',
            'syncLimit=20',
            `dataDir=${directory}`,
            'admin.enableServer=false',
          ],
          '4lw.commands.whitelist=srvr,conf',
          ...source.map((member) => `${serverLine(member)};2181`),
        ];
    const kept = lines.filter((line) => !((line.split('=')[0] ?? '') in keys));
    writeFileSync(path, [...Object.entries(keys).map((entry) => entry.join('=')), ...kept].join('\n'));
    server.startPlain(directory);
  }

  async function followersFirst(): Promise<Servers> {
    const leaders = await findLeaders();
    return [...source.filter((server) => !leaders.includes(server)), ...leaders];
  }

  async function rollOut(servers: Servers, keys: Readonly<Record<string, boolean>>): Promise<void> {
    for (const server of servers) {
      await restartPlain(server, keys);
      await untilVoters('1,2,3');
    }
  }

  beforeAll(async () => {
    await createHosts(1);
    await Promise.all(source.map((server) => restartPlain(server)));
    await untilVoters('1,2,3', source);
    await create(source.map(clientAddress).join(), '/before', '1');
  }, timeout);
  afterAll(() => set[Symbol.asyncDispose](), timeout);

  it('explains a blocked election port, and attaches once it is open', async () => {
    const rule = ['OUTPUT', '-p', 'tcp', '--dport', '3888', '-j', 'REJECT'];
    expect((await first.exec(['iptables', '-A', ...rule])).exitCode).toBe(0);
    await restart([first]);
    await first.untilPrinted('waiting for this server to start serving');
    expect((await runMember('status')).stdout).toMatch(/server 1 is serving, but \S+:3888 is blocked/);
    await first.exec(['iptables', '-D', ...rule]);
    await restart([first]);
    await untilVoters('1,2,3');
    expect(await read(clientAddress(first), '/before')).toBe('1');
  });

  it('refuses until reconfiguration is enabled, and standalone mode is disabled', async () => {
    await expectRefusal(/server 1 \S+ reports version=0/);
    await rollOut(await followersFirst(), { reconfigEnabled: true });
    await expectRefusal(/needs standaloneEnabled=false/);
  });

  it('refuses while a voter with a versioned list has reconfiguration disabled', async () => {
    await rollOut((await followersFirst()).slice(0, 1), { reconfigEnabled: false });
    await expectRefusal(/did not apply a trial reconfiguration/);
  });

  it('moves the votes, and serves without the source', async () => {
    await rollOut(await followersFirst(), { reconfigEnabled: true, standaloneEnabled: false });
    await cutOver('--apply');
    await untilVoters('11');
    await cutOver('--reverse', '--apply');
    await untilVoters('1,2,3');
    await cutOver('--apply');
    await Promise.all(source.map((server) => server.kill()));
    await restart([first]);
    await untilVoters('11', added);
    expect(await read(clientAddress(first), '/before')).toBe('1');
  });
});
