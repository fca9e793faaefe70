// Tests scaling with dynamic membership, and switching the membership mode, on real servers.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { zooCfgPath } from '../../src/volume/paths.ts';
import { create, read } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { shortTicks } from '../support/server/ticks.ts';

const dynamic = { ZK_MEMBERSHIP: 'dynamic', ...shortTicks };

async function queryVoterIds(pod: Pod): Promise<readonly number[]> {
  const text = (await pod.query('conf')) ?? '';
  return [...text.matchAll(/^server\.(\d+)=(?!.*observer)/gm)].map(([, id]) => Number(id));
}

async function untilMembers(pods: readonly Pod[]): Promise<void> {
  const ids = pods.map(({ id }) => id);
  for (const pod of pods) {
    let actualIds: readonly number[] = [];
    await until(
      () => `${pod.name} to have the members ${ids}, got ${actualIds}; its output:\n${pod.output}`,
      async () => {
        actualIds = await queryVoterIds(pod);
        return actualIds.join() === ids.join();
      },
      240_000,
    );
  }
}

it('grows from one to three and shrinks to one', { timeout: 300_000 }, async () => {
  await using pods = await Pods.create(3, dynamic);
  const [one, two, three] = pods.all as [Pod, Pod, Pod];
  one.start({ ZK_SERVERS: pods.serverList(1) });
  await one.untilServing();
  await create(one.address, '/before', '1');
  two.start();
  three.start();
  await untilMembers(pods.all);
  expect(await read(three.address, '/before')).toBe('1');
  // ZooKeeper has rewritten zoo.cfg since startup, which --check must not report as a difference.
  const environment = one.environment({ ZK_SERVERS: pods.serverList(1) });
  const checked = await run('zk-gen-config', ['--check'], environment);
  expect(checked, checked.stdout).toMatchObject({ status: 0 });
  const printed = await run('zk-gen-config', ['--print'], environment);
  const [dynamicConfigLine = ''] =
    readFileSync(zooCfgPath(one.dataDir), 'utf8').match(/^dynamicConfigFile=.*$/m) ?? [];
  expect(printed.stdout).toContain(`\n${dynamicConfigLine}\n`);
  for (const pod of [two, three]) {
    const left = await run('zk-member', ['leave'], pod.environment());
    expect(left, left.stderr).toMatchObject({ status: 0 });
    // A restarted server runs join. It must not re-add the server that left, which is still running and listed.
    const joined = await run('zk-member', ['join'], one.environment());
    expect(joined, joined.stderr).toMatchObject({ status: 0 });
    expect(await queryVoterIds(one)).not.toContain(pod.id);
    await pod.stop();
  }
  await untilMembers([one]);
  expect(await read(one.address, '/before')).toBe('1');
});

it('switches from static to dynamic membership, and back only with the current member list', {
  timeout: 300_000,
}, async () => {
  await using pods = await Pods.create(2, shortTicks);
  const [one, two] = pods.all as [Pod, Pod];
  one.start({ ZK_SERVERS: pods.serverList(1) });
  await one.untilServing();
  await create(one.address, '/before', '1');
  await one.stop();

  one.start({ ...dynamic, ZK_SERVERS: pods.serverList(1) });
  await untilMembers([one]);
  expect(await read(one.address, '/before')).toBe('1');
  two.start(dynamic);
  await untilMembers([one, two]);
  await pods.stopAll();

  // Back to static membership: the original one-server list is rejected, and the current list is accepted.
  one.start({ ZK_SERVERS: pods.serverList(1) });
  expect(await one.untilExited()).toBe(78);
  expect(one.output).toContain('error[kept-members-differ]');
  for (const pod of pods.all) pod.start();
  await untilMembers([one, two]);
  expect(await read(two.address, '/before')).toBe('1');
});

it("promotes the observers of a single voter, and rejects a server with a running member's ID", {
  timeout: 300_000,
}, async () => {
  await using pods = await Pods.create(4, dynamic);
  const members = pods.pods(1, 2, 3);
  const withObservers = {
    ZK_SERVERS: `${pods.serverList(1)} ${pods.serverList(2, 3).replaceAll(';', ':observer;')}`,
  };
  const voters = pods.serverList(1, 2, 3);
  for (const pod of members) pod.start(withObservers);
  expect(await pods.untilAllServe(1, 2, 3)).toEqual(['leader', 'observer', 'observer']);
  // Each server's own zk-member join must have finished, because it still wants the observers.
  for (const pod of members) await run('zk-member', ['settle'], pod.environment(withObservers));
  const settled = await run('zk-member', ['settle'], pods.pod(1).environment({ ZK_SERVERS: voters }));
  expect(settled, settled.stderr).toMatchObject({ status: 0 });
  await untilMembers(members);

  const twin = pods.pod(4);
  twin.start({ ZK_MY_ID: '3', ZK_SERVERS: pods.serverList(1, 2, 4).replace('server.4', 'server.3') });
  expect(await twin.untilExited()).toBe(78);
  expect(twin.output).toContain('error[member-id-taken]');
});
