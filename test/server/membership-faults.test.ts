// Tests dynamic membership under faults, on a simulated StatefulSet. After each fault, either the membership is unchanged
// and the reason is reported, or an operator can complete the change.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/tools/member/reconfig-client.ts';
import { pendingListPath } from '../../src/volume/paths.ts';
import { indexById, parseListedServer } from '../../src/zookeeper/member-list.ts';
import { create, read } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import type { NamespacedServer } from '../support/server/namespaced-servers.ts';
import { apiFaults, StatefulSet } from '../support/server/stateful-set.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const isRoot = process.getuid?.() === 0;
const timeout = 300_000;
/** Six seconds, so that a server that is briefly short of CPU time stays in the quorum. */
const environment = { ZK_SYNC_LIMIT: '12' };

const dataDirOf = ({ directory }: NamespacedServer) => join(directory, 'data');

/** Mounts a file system with few inodes. Once it is filled, existing files are writable but new files cannot be created. */
function mountVolumeWithFewInodes(directory: string) {
  mkdirSync(directory);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'nr_inodes=100', 'none', directory]);
  const ballast: string[] = [];
  const fill = () => {
    for (;;) {
      const path = join(directory, `ballast-${ballast.length}`);
      writeFileSync(path, '');
      ballast.push(path);
    }
  };
  return {
    fill: () => expect(fill).toThrow('ENOSPC'),
    empty: () => {
      for (const path of ballast) rmSync(path);
    },
    [Symbol.dispose]: () => void execFileSync('umount', ['--lazy', directory]),
  };
}

async function startConverged(replicas: number, maxReplicas: number): Promise<StatefulSet> {
  const set = await StatefulSet.create({ release: current, maxReplicas, replicas, environment });
  set.startAll();
  await set.untilConverged();
  // A background join would hold the reconfiguration lock, or change the members during the test.
  await until('every zk-member join to exit', () =>
    set.pods.every((pod) => pod.findProcesses('zk-member').length === 0),
  );
  return set;
}

describe.skipIf(!isRoot)('dynamic membership in a StatefulSet (needs root)', () => {
  it('removes a member only if the API server reports a valid, lower replica count', {
    timeout,
  }, async () => {
    await using set = await startConverged(2, 2);
    const [first, last] = set.pods as [NamespacedServer, NamespacedServer];
    for (const name of Object.keys(apiFaults) as (keyof typeof apiFaults)[]) {
      set.apiFault = () => name;
      const leaveResult = await set.runMember(last, ['leave', '--timeout=1']);
      expect(leaveResult, name).toMatchObject({
        exitCode: 0,
        stderr: expect.stringContaining('stays a member'),
      });
      const settleResult = await set.runMember(first, ['settle', '--timeout=1']);
      expect(settleResult, name).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('waiting: ') });
      expect((await set.queryState(first))?.ids, name).toEqual([1, 2]);
    }
    // A pod that only restarts completes a scale-down first, while its vote is still available.
    set.apiFault = () => undefined;
    set.replicas = 1;
    expect(await set.runMember(first, ['leave'])).toMatchObject({ exitCode: 0 });
    expect((await set.queryState(first))?.ids).toEqual([1]);
  });

  it('removes a pod that was killed before it could leave when zk-member settle is run', {
    timeout,
  }, async () => {
    await using set = await startConverged(3, 3);
    const [first, , third] = set.pods as [NamespacedServer, NamespacedServer, NamespacedServer];
    // A pod that is no longer running has no preStop hook that could run zk-member leave.
    await third.kill();
    await set.scale(2);
    // The leader may have been the one that was killed.
    await until('server 1 to serve and have three members', async () => {
      const { stdout } = await set.runMember(first, ['status']);
      return stdout.includes('the next change is to remove 3: zk-member settle');
    });
    expect(await set.runMember(first, ['settle'])).toMatchObject({ exitCode: 0 });
    await set.untilConverged();
    const rejected = await set.runMember(first, ['settle', '--remove=2']);
    expect(rejected).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining('removed-member-wanted'),
    });
  });

  it('converges after a scale-up that is immediately reverted', { timeout }, async () => {
    await using set = await startConverged(1, 3);
    await set.scale(3);
    const [, ...added] = set.pods;
    set.replicas = 1;
    // The preStop hook does not wait for servers that had not finished joining.
    const leaveResult = await Promise.all(added.map((pod) => set.runMember(pod, ['leave', '--timeout=30'])));
    for (const { exitCode, stderr } of leaveResult) expect(exitCode, stderr).toBe(0);
    await Promise.all(added.map((pod) => pod.stop()));
    await set.untilConverged();
  });

  it('reports the missing majority and loses no data when scaled from three to zero to one', {
    timeout,
  }, async () => {
    await using set = await startConverged(3, 3);
    const [first] = set.pods as [NamespacedServer];
    const address = `${first.address}:2181`;
    await create(address, '/before', '1');
    await set.scale(0);
    await set.scale(1);
    const reason = 'a majority of the members 1, 2, 3 must be running';
    await first.untilPrinted('scale the StatefulSet up to its previous size');
    expect((await set.runMember(first, ['status'])).stdout).toContain(`no change is possible now: ${reason}`);
    await set.scale(3);
    await set.untilConverged();
    await set.scale(1);
    await set.untilConverged();
    expect(await read(address, '/before')).toBe('1');
  });

  it('loses no writes if the only server cannot create files while other servers join', {
    timeout,
  }, async () => {
    await using set = await StatefulSet.create({
      release: current,
      maxReplicas: 3,
      replicas: 1,
      environment,
    });
    const [first] = set.pods as [NamespacedServer];
    using volume = mountVolumeWithFewInodes(dataDirOf(first));
    set.startAll();
    await set.untilConverged();
    volume.fill();
    await set.scale(3);
    await set.untilConverged();
    const [, ...others] = set.pods as [NamespacedServer, NamespacedServer, NamespacedServer];
    await first.kill();
    await until('the other servers to elect a leader', async () =>
      (await Promise.all(others.map((pod) => set.queryState(pod)))).some((state) => state?.mode === 'leader'),
    );
    await create(others.map(({ address }) => `${address}:2181`).join(), '/later', '1');
    await Promise.all(others.map((pod) => pod.kill()));

    // The first server's files still list it as the only member, so it would serve without the last write.
    volume.empty();
    set.start(first);
    // ZooKeeper logs this line while it searches for a leader without success.
    await first.untilPrinted(/Notification time out/);
    expect(await set.queryState(first)).toBeUndefined();
    set.startAll();
    await set.untilConverged();
    expect(await read(`${first.address}:2181`, '/later')).toBe('1');
  });

  it('recovers with zk-member forget if the new volumes are lost during a scale-up from one server', {
    timeout,
  }, async () => {
    await using set = await startConverged(1, 3);
    const [first] = set.pods as [NamespacedServer];
    const address = `${first.address}:2181`;
    await create(address, '/before', '1');
    // There is no pending membership change to forget yet.
    const early = await set.runMember(first, ['forget']);
    expect(early).toMatchObject({ exitCode: 78, stderr: expect.stringContaining('change-not-forgotten') });

    // The new pods sync the data, but are not added as voters while the replica count is unknown.
    set.apiFault = () => 'refuses';
    await set.scale(3);
    const [, ...added] = set.pods;
    for (const pod of added)
      await until(
        `${pod.host} to have copied the data`,
        async () => (await set.queryState(pod)) !== undefined,
      );
    const password = readFileSync(join(first.directory, 'conf/zk-member/password'), 'utf8').trim();
    const session = await openSession({ host: first.address, port: 2181, password, timeoutMs: 30_000 });
    const servers = indexById(
      set.pods.map(({ id, host }) => parseListedServer(id, `${host}:2888:3888:participant`)),
    );
    // Propose all three as voters while the new pods are frozen, so that the change is recorded but never committed.
    await Promise.all(added.map((pod) => pod.freeze()));
    const change = session.reconfigure({ servers, from: -1n });
    // The leader steps down after the sync limit, which closes the connection.
    await expect(change).rejects.toMatchObject({ code: 'ConnectionLoss' });
    expect(readFileSync(pendingListPath(dataDirOf(first)), 'utf8')).toContain('server.3=');
    await Promise.all(set.pods.map((pod) => pod.kill()));
    for (const pod of added) set.loseVolume(pod);
    set.apiFault = () => undefined;
    set.replicas = 1;

    // Restart twice, because ZooKeeper itself forgets the pending change at the second startup.
    for (const _start of [1, 2]) {
      await first.kill();
      set.start(first);
      await first.untilPrinted(/Notification time out/);
    }
    expect((await set.runMember(first, ['status'])).stdout).toContain('this server is not serving');
    expect(await set.runMember(first, ['forget'])).toMatchObject({ exitCode: 0 });
    await first.kill();
    set.start(first);
    await set.untilConverged();
    expect(await read(address, '/before')).toBe('1');
    await set.scale(3);
    await set.untilConverged();
  });

  it('applies server flags to zk-member, but keeps the stored member address', {
    timeout,
  }, async () => {
    await using set = await StatefulSet.create({ release: current, maxReplicas: 1, replicas: 1 });
    const [first] = set.pods as [NamespacedServer];
    const untilServing = () =>
      until('zk-member to reach its server, which keeps its original address', async () => {
        const { stdout } = await set.runMember(first, ['status', '--json']);
        return stdout.includes('"from": "server"') && stdout.includes(':2888:3888:participant');
      });
    set.start(first, ['--client-port=2182']);
    await untilServing();
    await first.stop();
    set.start(first, ['--client-port=2182', '--server-port=2889']);
    await untilServing();
    expect(first.output).toContain('warning[member-address-differs]');
  });
});
