// Shows how real ensembles silently lose data without the toolkit, and verifies that the toolkit prevents each case.
// The marker is the file `initialize`. A server writes it on an empty volume to bootstrap a new ensemble, and an
// operator creates it on a volume with data to recover the ensemble from that volume.

import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { create, read, untilRead } from '../support/client/clients.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { run } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Environment, expectNotServing, type Pod, Pods } from '../support/server/pods.ts';

/** LONG=1 adds the slow variants. */
const isLong = process.env.LONG === '1';

/** Starts servers, creates /foo through the first, waits until all have persisted it, and stops them. */
async function seedFoo(pods: Pods, ids: readonly number[], start: (pod: Pod) => void): Promise<void> {
  const selected = pods.pods(...ids);
  for (const pod of selected) start(pod);
  await pods.untilAllServe(...ids);
  await create(pods.pod(1).address, '/foo', 'bar');
  await untilPersisted(selected, '/foo');
  await pods.stopAll();
}

async function expectFoo(pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) await untilRead(pod.address, '/foo', 'bar');
}

async function readFoo(pods: readonly Pod[]): Promise<readonly (string | undefined)[]> {
  return Promise.all(pods.map((pod) => read(pod.address, '/foo')));
}

/** Follows the documented recovery: creates the marker on the volume that has the data, and starts all servers. */
async function recover(pods: Pods, withData: Pod): Promise<void> {
  if (withData.isRunning) await withData.stop();
  withData.createMarker();
  withData.start();
  for (const pod of pods.all) if (!pod.isRunning) pod.start();
  await pods.untilAllServe();
  expect(withData.marker, 'the server removes the marker').toBeUndefined();
  await expectFoo(pods.all);
}

describe('without the toolkit', () => {
  it('loses the data when growing from one server to three if the empty servers start first', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1], (pod) => pod.startWithoutToolkit([pod]));
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    second.startWithoutToolkit(pods.all);
    third.startWithoutToolkit(pods.all);
    await pods.untilAllServe(2, 3);
    first.startWithoutToolkit(pods.all);
    await pods.untilAllServe();
    expect(await readFoo(pods.all)).toEqual([undefined, undefined, undefined]);
  });

  it('loses the data on the third volume when two of three volumes are lost', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1, 2, 3], (pod) => pod.startWithoutToolkit(pods.all));
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of [second, third]) {
      pod.loseVolume();
      pod.startWithoutToolkit(pods.all);
    }
    await pods.untilAllServe(2, 3);
    first.startWithoutToolkit(pods.all);
    await pods.untilAllServe();
    expect(await readFoo(pods.all)).toEqual([undefined, undefined, undefined]);
  });

  it('resyncs a single lost volume from the other servers', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1, 2, 3], (pod) => pod.startWithoutToolkit(pods.all));
    pods.pod(3).loseVolume();
    for (const pod of pods.all) pod.startWithoutToolkit(pods.all);
    await pods.untilAllServe();
    await expectFoo(pods.all);
  });
});

describe.each<Environment>([{}, { ZK_ENSEMBLE_STATE: 'existing' }])('with the settings %j', (state) => {
  const isAuto = state.ZK_ENSEMBLE_STATE === undefined;

  it('serves nothing and preserves the data for recovery if two of three volumes are lost', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1, 2, 3], (pod) => pod.start());
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of [second, third]) {
      pod.loseVolume();
      pod.start(state);
      await pod.untilAlive();
    }
    first.start(state);
    await first.untilAlive();
    await expectNotServing(...pods.all);
    if (isAuto) {
      await second.untilPrinted('server 1 (127.0.0.1): has data and waits for other servers');
      expect(second.marker).toBeUndefined();
      await recover(pods, first);
    }
  });

  it('serves nothing and recovers the data if two of three volumes are lost and all servers start simultaneously', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1, 2, 3], (pod) => pod.start());
    for (const pod of pods.pods(1, 3)) pod.loseVolume();
    for (const pod of pods.all) pod.start(state);
    await expectNotServing(...pods.all);
    expect(pods.all.map((pod) => pod.marker)).toEqual([undefined, undefined, undefined]);
    await recover(pods, pods.pod(2));
  });

  it('resyncs a lost volume while the other servers are serving', async () => {
    await using pods = await Pods.create(3);
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    await create(pods.pod(1).address, '/foo', 'bar');
    await pods.pod(2).kill();
    pods.pod(2).loseVolume();
    pods.pod(2).start(state);
    await pods.pod(2).untilServing();
    await expectFoo(pods.all);
    if (isAuto)
      expect(pods.pod(2).output).toMatch(
        /server [13] \S+ serves as (leader|follower); joining the ensemble with an empty volume/,
      );
  });

  it('resyncs a lost volume when all servers start simultaneously', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1, 2, 3], (pod) => pod.start());
    pods.pod(3).loseVolume();
    for (const pod of pods.all) pod.start(state);
    await pods.untilAllServe();
    await expectFoo(pods.all);
  });

  it('keeps the data when growing from one server to three if the empty servers start first', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1], (pod) => pod.start({ ZK_SERVERS: pods.serverList(1) }));
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of [second, third]) {
      pod.start(state);
      await pod.untilAlive();
    }
    first.start(state);
    await pods.untilAllServe();
    await expectFoo(pods.all);
  });
});

describe('a manually created marker', () => {
  it('does not let an empty volume vote, but recovers the ensemble from the volume that has the data', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1, 2, 3], (pod) => pod.start());
    const [, second, third] = pods.all as [Pod, Pod, Pod];
    second.loseVolume();
    third.loseVolume();
    for (const pod of pods.all) pod.start();
    await third.untilPrinted('run zk-member recover on the server with the newest data');
    // The operator first picks the wrong volume, which is empty.
    second.createMarker();
    await second.stop();
    second.start();
    await expectNotServing(...pods.all);
    await recover(pods, pods.pod(1));
  });
});

describe('growing a standalone server', () => {
  it('replicates data that another image wrote', async () => {
    await using pods = await Pods.create(3);
    await seedFoo(pods, [1], (pod) => pod.startWithoutToolkit([pod]));
    for (const pod of pods.pods(2, 3)) {
      pod.start();
      await pod.untilAlive();
    }
    pods.pod(1).start();
    await pods.untilAllServe();
    await expectFoo(pods.all);
    // The origin records how each volume got its data: from another image, or by syncing from the ensemble.
    expect(pods.all.map(({ origin }) => origin)).toEqual(['adopted', 'joined', 'joined']);
  });

  it('makes the new servers wait and print the fix while the server is still standalone', async () => {
    await using pods = await Pods.create(3);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    await seedFoo(pods, [1], (pod) => pod.start({ ZK_SERVERS: pods.serverList(1) }));
    first.start({ ZK_SERVERS: pods.serverList(1) });
    await first.untilServing();
    for (const pod of [second, third]) pod.start();
    await second.untilPrinted('server 1 (127.0.0.1): is running as a standalone server');
    expect(second.output).toContain("restart that server with this server's member list");
    expect(await first.mode()).toBe('standalone');
    await first.stop();
    first.start();
    await pods.untilAllServe();
    await expectFoo(pods.all);
  });
});

describe('a separate volume for the transaction logs', () => {
  it('silently loses acknowledged writes without the toolkit if the volume is lost', async () => {
    await using pods = await Pods.create(1);
    await seedFoo(pods, [1], (pod) => pod.startWithoutToolkit([pod]));
    const [pod] = pods.all as [Pod];
    rmSync(pod.dataLogDir, { recursive: true });
    pod.startWithoutToolkit([pod]);
    await pod.untilServing();
    expect(await readFoo([pod])).toEqual([undefined]);
  });

  it('prevents startup until an operator intervenes if the volume is lost', async () => {
    await using pods = await Pods.create(1);
    await seedFoo(pods, [1], (pod) => pod.start());
    const [pod] = pods.all as [Pod];
    const elsewhere = `${pod.dataLogDir}-elsewhere`;
    renameSync(pod.dataLogDir, elsewhere);
    pod.start();
    expect(await pod.untilExited()).toBe(78);
    expect(pod.output).toContain(`error[transaction-logs-missing]: ${pod.dataLogDir}/version-2`);
    // Pointing the server at the moved logs fixes the error.
    pod.start({ ZK_DATA_LOG_DIR: elsewhere });
    await pod.untilServing();
    await expectFoo([pod]);
    await pod.stop();
    // An empty replacement directory is still rejected.
    mkdirSync(join(pod.dataLogDir, 'version-2'), { recursive: true });
    pod.start();
    expect(await pod.untilExited()).toBe(78);
    expect(pod.output).toContain(`error[transaction-logs-older]: ${pod.dataLogDir}/version-2`);
    // The server last ran with another log directory, so the salvage asks which volume is meant.
    const { stderr } = await run('zk-restore', ['--salvage'], pod.environment());
    const flags = extract(findFix(stderr, 'flag-needs-flag'), /since it last ran: (.*)/).split(' ');
    expect(await run('zk-restore', ['--salvage', ...flags], pod.environment())).toMatchObject({ status: 0 });
    pod.start();
    await pod.untilServing();
    await expectFoo([pod]);
  });

  it('is rejected with a fix if the existing logs are in the snapshot directory', async () => {
    await using pods = await Pods.create(1);
    const [pod] = pods.all as [Pod];
    const together = { ZK_DATA_LOG_DIR: pod.dataDir };
    pod.start(together);
    await pod.untilServing();
    // A standalone server logs a write before it acknowledges it.
    await create(pod.address, '/foo', 'bar');
    await pod.stop();
    pod.startWithoutToolkit([pod]);
    expect(await pod.untilExited()).not.toBe(0);
    pod.start();
    expect(await pod.untilExited()).toBe(78);
    expect(pod.output).toContain(`error[files-in-wrong-folder]: ${pod.dataDir}/version-2`);
    expect(pod.output).toContain(`fix: set ZK_DATA_LOG_DIR=${pod.dataDir} if`);
    pod.start(together);
    await pod.untilServing();
    await expectFoo([pod]);
  });
});

it('starts a working standalone server with zk-gen-config followed by zkServer.sh', async () => {
  await using pods = await Pods.create(1);
  const pod = pods.pod(1);
  expect(await run('zk-gen-config', [], pod.environment())).toMatchObject({ status: 0 });
  pod.startGenerated();
  await pod.untilServing();
  await create(pod.address, '/foo', 'bar');
  const { status, stdout } = await run('zk-member', ['status', '--json'], pod.environment());
  expect([status, JSON.parse(stdout)]).toMatchObject([
    0,
    { from: 'server', members: [{ isMember: true, mode: 'standalone' }] },
  ]);
});

describe('ZK_ENSEMBLE_STATE', () => {
  it('rejects "existing" on an empty standalone server, which has no leader to sync from', async () => {
    await using pods = await Pods.create(1, { ZK_ENSEMBLE_STATE: 'existing' });
    pods.pod(1).start();
    expect(await pods.pod(1).untilExited()).toBe(78);
    expect(pods.pod(1).output).toContain('error[existing-standalone-empty]: ZK_ENSEMBLE_STATE');
  });
});

if (isLong) {
  describe('an ensemble of five servers', () => {
    it.each([1, 2, 3, 4, 5])('resyncs the lost volume of server %i', async (id) => {
      await using pods = await Pods.create(5);
      await seedFoo(pods, [1, 2, 3, 4, 5], (pod) => pod.start());
      pods.pod(id).loseVolume();
      for (const pod of pods.all) pod.start();
      await pods.untilAllServe();
      await expectFoo(pods.all);
    });
  });
}
