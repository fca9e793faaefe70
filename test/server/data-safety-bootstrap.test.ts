// Tests the bootstrap of real ensembles in different startup orders, and with pods killed at each step. Each pod writes
// a bootstrap marker file once it has seen that all voters are empty, and later logs "launching zkServer.sh" as it
// starts ZooKeeper.

import { describe, expect, it } from 'vitest';
import { listen } from '../../src/startup/peers/listener.ts';
import { loopback } from '../../src/tools/local/servers/ports.ts';
import { lockPath } from '../../src/volume/paths.ts';
import { create, untilRead } from '../support/client/clients.ts';
import { helloFrom } from '../support/fixtures/hello.ts';
import { untilUnlocked } from '../support/process/lock.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { type Pod, Pods } from '../support/server/pods.ts';

const isLong = process.env.LONG === '1';

const orders = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1],
];

/** Checks that all pods serve under a single leader and replicate a write. */
async function expectOneEnsemble(pods: Pods): Promise<void> {
  const modes = await pods.untilAllServe();
  expect(modes.filter((mode) => mode === 'leader')).toHaveLength(pods.all.length > 1 ? 1 : 0);
  await create(pods.pod(1).address, '/foo', 'bar');
  for (const pod of pods.all) await untilRead(pod.address, '/foo', 'bar');
}

/** Uses a short-lived fake server 3 to make servers 1 and 2 write their bootstrap markers and then keep waiting. */
async function untilTwoHaveMarkers(pods: Pods): Promise<readonly [Pod, Pod, Pod]> {
  const [first, second, third] = pods.all as [Pod, Pod, Pod];
  const members = pods.all.map((pod) => `server.${pod.id}=${pod.peerAddress}`);
  // The status message with which server 3 reports an empty volume to its peers.
  const hello = helloFrom(3, { members });
  const fake = await listen(third.ports.client, loopback, () => JSON.stringify(hello));
  for (const pod of [first, second]) pod.start();
  await until(
    () => 'both servers to write their bootstrap markers',
    () => first.marker !== undefined && second.marker !== undefined,
  );
  await fake.close();
  return [first, second, third];
}

describe('bootstrap', () => {
  it.each(isLong ? [1, 2, 3, 5, 7] : [1, 3, 5])(
    'forms an ensemble of %i servers that start simultaneously',
    async (count) => {
      await using pods = await Pods.create(count);
      for (const pod of pods.all) pod.start();
      await expectOneEnsemble(pods);
      for (const pod of pods.all) expect(pod.marker, 'the server removes the marker').toBeUndefined();
    },
  );

  it.each(isLong ? orders : [[3, 1, 2]])(
    'forms an ensemble when the servers start one by one in the order %i, %i, %i',
    async (...order) => {
      await using pods = await Pods.create(3);
      for (const id of order) {
        pods.pod(id).start();
        await pods.pod(id).untilAlive();
      }
      await expectOneEnsemble(pods);
    },
  );

  it('starts ZooKeeper on every waiting pod once the last pod arrives', async () => {
    await using pods = await Pods.create(3);
    const [first, second, last] = pods.all as [Pod, Pod, Pod];
    for (const pod of [first, second]) {
      pod.start();
      await pod.untilAlive();
    }
    await first.untilPrinted('note[waiting-for-peers]: volume is empty; waiting for');
    last.start();
    await last.untilAlive();
    for (const pod of pods.all) await pod.untilPrinted('launching zkServer.sh');
    await expectOneEnsemble(pods);
  });
});

describe('a pod that is waiting for its peers', () => {
  it('answers probes like a server without a quorum, and exits with code 143 on SIGTERM', async () => {
    await using pods = await Pods.create(3);
    const pod = pods.pod(1);
    pod.start();
    await pod.untilPrinted('note[waiting-for-peers]: volume is empty; waiting for');
    const port = String(pod.ports.client);
    expect((await run('zk-ok', [port])).status).toBe(0);
    const ready = await run('zk-ok', ['--ready', port]);
    expect(ready).toMatchObject({ status: 1, stdout: expect.stringContaining('not-serving') });
    expect(await pod.query('isro')).toBe('null');
    expect(await pod.stop()).toBe(143);
  });

  it('completes the bootstrap after it is killed and restarted', async () => {
    await using pods = await Pods.create(3);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of [first, second]) {
      pod.start();
      await pod.untilAlive();
    }
    await first.kill();
    third.start();
    await third.untilAlive();
    first.start();
    await expectOneEnsemble(pods);
  });
});

describe('a pod that is killed after writing its bootstrap marker', () => {
  it('bootstraps with the others after a restart', async () => {
    await using pods = await Pods.create(3);
    const [first, , third] = await untilTwoHaveMarkers(pods);
    await first.kill();
    expect(first.marker).toMatch(/^bootstrap/);
    third.start();
    await third.untilAlive();
    first.start();
    await expectOneEnsemble(pods);
  });

  it('bootstraps after a restart even if a second pod was also killed', async () => {
    await using pods = await Pods.create(3);
    const [first, second, third] = await untilTwoHaveMarkers(pods);
    await Promise.all([first.kill(), second.kill()]);
    for (const pod of [third, second, first]) pod.start();
    await expectOneEnsemble(pods);
  });
});

describe('pods that are killed right after they start zkServer.sh', () => {
  it.each([[[1]], [[1, 2]], [[1, 2, 3]]])('form an ensemble after a restart of servers %j', async (ids) => {
    await using pods = await Pods.create(3);
    for (const pod of pods.all) pod.start();
    for (const pod of pods.pods(...ids)) await pod.untilPrinted('launching zkServer.sh');
    await Promise.all(pods.pods(...ids).map((pod) => pod.kill()));
    for (const pod of pods.pods(...ids)) {
      // Without a container, the children of zkServer.sh outlive it, and they have inherited the volume lock.
      await untilUnlocked(lockPath(pod.dataDir));
      pod.start();
    }
    await expectOneEnsemble(pods);
  });
});

describe('voters with different member lists', () => {
  it('both refuse to start and report the difference', async () => {
    await using pods = await Pods.create(3);
    const [first, second] = pods.all as [Pod, Pod, Pod];
    first.start();
    await first.untilAlive();
    second.start({ ZK_SERVERS: pods.serverList(1, 2) });
    expect(await Promise.all([first.untilExited(), second.untilExited()])).toEqual([78, 78]);
    expect(first.output).toContain(
      'error[peer-members-differ]: server 2 (127.0.0.1) has a different member list than this server; here: voters 1 2 3, there: voters 1 2',
    );
    expect(second.output).toContain(
      'error[peer-members-differ]: server 1 (127.0.0.1) has a different member list than this server; here: voters 1 2, there: voters 1 2 3',
    );
  });
});
