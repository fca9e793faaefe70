// Covers the scenarios in which real ensembles lose acknowledged writes or diverge unless the toolkit intervenes, mostly
// without any volume being lost.
//
// The marker is the file `initialize` in the transaction log directory, and `pod.marker` is its content. It has two uses:
// - A server writes a bootstrap marker on its empty volume once it has agreed to form a new ensemble.
// - An operator creates a manual marker (`createMarker()`) on a volume with data, to declare that this data is the
//   data to keep. It overrides the startup checks that would otherwise reject the volume or make the server wait.
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { renderBootstrapMarker } from '../../src/volume/records/marker.ts';
import { create, read, untilRead } from '../support/client/clients.ts';
import { holdLock } from '../support/process/lock.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { expectNotServing, type Pod, Pods } from '../support/server/pods.ts';

async function startWith(pods: Pods, ...ids: readonly number[]): Promise<readonly Pod[]> {
  const selected = pods.pods(...ids);
  for (const pod of selected) pod.start({ ZK_SERVERS: pods.serverList(...ids) });
  await pods.untilAllServe(...ids);
  return selected;
}

async function startAndWrite(pods: Pods, ids: readonly number[], path: string): Promise<readonly Pod[]> {
  const selected = await startWith(pods, ...ids);
  await write(selected, path);
  return selected;
}

/** Creates a znode, and waits until every pod has persisted it. */
async function write(pods: readonly Pod[], path: string): Promise<void> {
  const [first] = pods;
  if (first) await create(first.address, path, path);
  await untilPersisted(pods, path);
}

async function expectZnodes(pods: readonly Pod[], ...paths: readonly string[]): Promise<void> {
  for (const pod of pods) for (const path of paths) await untilRead(pod.address, path, path);
}

/** Starts the pod unless it is running, and expects it to refuse to start (exit code 78) with this problem ID. */
async function expectRefused(pod: Pod, id: string, overrides: Readonly<Record<string, string>> = {}) {
  if (!pod.isRunning) pod.start(overrides);
  expect(await pod.untilExited(), pod.output).toBe(78);
  expect(pod.output).toContain(`error[${id}]`);
}

describe('scaling from three servers to one and back', () => {
  it('rejects each unsafe step until an operator confirms it, and loses no data', async () => {
    await using pods = await Pods.create(3);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    await startAndWrite(pods, [1, 2, 3], '/three');
    await pods.stopAll();
    // Scale down to one server. The manual marker confirms that dropping two voters in one step is intended.
    const standalone = { ZK_SERVERS: pods.serverList(1) };
    await expectRefused(first, 'members-step-too-large', standalone);
    first.createMarker();
    first.start(standalone);
    await first.untilServing();
    await write([first], '/alone');
    // The removed servers still have their old data, which has diverged from the standalone server's.
    const three = { ZK_SERVERS: pods.serverList(1, 2, 3) };
    await expectRefused(second, 'peer-ran-alone', three);
    await first.stop();
    // Server 2 remembers the conflict even with no peer running. Server 3 learns of it from server 1.
    await expectRefused(second, 'peer-ran-alone', three);
    first.start(three);
    await first.untilAlive();
    await expectRefused(third, 'peer-ran-alone', three);
    expect(await first.untilExited()).toBe(78);
    expect(first.output).toContain('error[standalone-volume-in-ensemble]');
    // Discarding the stale data of servers 2 and 3 lets them sync from server 1.
    for (const pod of [second, third]) pod.moveDataAside();
    for (const pod of pods.all) pod.start(three);
    await pods.untilAllServe();
    await expectZnodes(pods.all, '/three', '/alone');
  });
});

describe('a member list that replaces a voter in one step', () => {
  it('holds back the new server while the old ensemble serves, and is rejected by an existing server', async () => {
    await using pods = await Pods.create(4);
    await startAndWrite(pods, [1, 2, 3], '/old');
    const replaced = { ZK_SERVERS: pods.serverList(2, 3, 4) };
    pods.pod(4).start(replaced);
    // The message ends with the number of voters in server 4's own list.
    await pods.pod(4).untilPrinted(/server 2 .*: serves with the voters 1, 2, 3, but this server lists 3/);
    await pods.pod(3).stop();
    await expectRefused(pods.pod(3), 'members-step-too-large', replaced);
    // The error suggests two safe steps instead: add server 4, then remove server 1.
    expect(pods.pod(3).output).toContain('1 2 3 4, then 2 3 4');
    await write(pods.pods(1, 2), '/later');
    await expectNotServing(pods.pod(4));
  });
});

describe('removed servers that return with stale data', () => {
  it('wait instead of forming a second ensemble', async () => {
    await using pods = await Pods.create(5);
    const five = { ZK_SERVERS: pods.serverList(1, 2, 3, 4, 5) };
    await startAndWrite(pods, [1, 2, 3, 4, 5], '/five');
    // Scale down to three servers, removing one at a time with a rolling restart.
    for (const ids of [
      [1, 2, 3, 4],
      [1, 2, 3],
    ]) {
      const removedId = ids.length + 1;
      await pods.pod(removedId).stop();
      for (const id of [...ids].reverse()) {
        await pods.pod(id).stop();
        pods.pod(id).start({ ZK_SERVERS: pods.serverList(...ids) });
      }
      await pods.untilAllServe(...ids);
    }
    await write(pods.pods(1, 2, 3), '/three');
    // The removed servers return with their old list of five voters, which is the "5" in the message.
    for (const pod of pods.pods(4, 5)) pod.start(five);
    await pods.pod(4).untilPrinted('serves with the voters 1, 2, 3, but this server lists 5');
    await write(pods.pods(1, 2, 3), '/later');
    await expectNotServing(...pods.pods(4, 5));
    // Restart all servers with the old list. Adding two voters with data in one step is unsafe, so all of them wait.
    await pods.stopAll();
    for (const pod of pods.all) pod.start(five);
    await pods.pod(1).untilPrinted('has data and waits for other servers');
    await expectNotServing(...pods.all);
  });
});

describe('a volume that receives a backup while its server is waiting', () => {
  it('is not bootstrapped as an empty volume', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/backup');
    await pods.stopAll();
    const backup = join(pods.pod(1).directory, 'backup');
    for (const directory of ['data', 'log'])
      cpSync(join(pods.pod(1).directory, directory, 'version-2'), join(backup, directory), {
        recursive: true,
      });
    // Two empty servers start and wait for the third. Meanwhile, the backup is copied onto the first volume.
    for (const pod of pods.all) pod.loseVolume();
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of [first, second]) {
      pod.start();
      await pod.untilPrinted('note[waiting-for-peers]: volume is empty');
    }
    for (const directory of ['data', 'log'])
      cpSync(join(backup, directory), join(first.directory, directory, 'version-2'), { recursive: true });
    third.start();
    expect(await first.untilExited()).toBe(78);
    expect(first.output).toContain('error[volume-changed-while-waiting]');
    expect(first.marker).toBeUndefined();
    // Simulate a peer that wrote its bootstrap marker just before the backup appeared.
    await second.stop();
    writeFileSync(join(second.dataLogDir, 'initialize'), 'bootstrap\n');
    second.start();
    // The manual marker makes the restored volume the recovery source, from which the other servers sync.
    first.createMarker();
    first.start();
    await pods.untilAllServe();
    await expectZnodes(pods.all, '/backup');
  });
});

describe('three former standalone servers', () => {
  it('serve only the data of the recovery source, and keep the other data on disk', async () => {
    await using pods = await Pods.create(3);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of pods.all) {
      pod.start({ ZK_SERVERS: pods.serverList(pod.id) });
      await pod.untilServing();
      await write([pod], `/by-${pod.id}`);
    }
    await pods.stopAll();
    for (const pod of [first, second]) pod.start();
    // Only one pod is sure to exit. The other may then find no peer and keep waiting.
    await Promise.race([first.untilExited(), second.untilExited()]);
    expect(first.output + second.output).toContain('error[peer-ran-alone]');
    await pods.killAll();
    // The manual marker selects server 2 as the recovery source. The others must set their own data aside.
    second.createMarker();
    second.start();
    for (const pod of [first, third]) {
      await expectRefused(pod, 'peer-ran-alone');
      pod.moveDataAside();
      pod.start();
    }
    await pods.untilAllServe();
    await expectZnodes(pods.all, '/by-2');
    expect(await read(third.address, '/by-3')).toBeUndefined();
    expect(readdirSync(third.dataDir).some((name) => name.startsWith('version-2-aside-'))).toBe(true);
  });
});

describe('an observer', () => {
  it('prevents empty voters from bootstrapping while it holds the last copy of the data', async () => {
    await using pods = await Pods.create(4);
    const list = {
      ZK_SERVERS: `${pods.serverList(1, 2, 3)} ${pods.serverList(4).replace(';', ':observer;')}`,
    };
    for (const pod of pods.all) pod.start(list);
    await pods.untilAllServe();
    await write(pods.all, '/foo');
    await pods.stopAll();
    for (const pod of pods.pods(1, 2, 3)) pod.loseVolume();
    for (const pod of pods.all) pod.start(list);
    await pods.pod(1).untilPrinted(/server 4 .*has data and waits for other servers/);
    await expectNotServing(...pods.all);
    // No voter has written a bootstrap marker.
    expect(pods.pods(1, 2, 3).map(({ marker }) => marker)).toEqual([undefined, undefined, undefined]);
  });
});

describe('a volume that is locked by a running server', () => {
  it('is rejected by a second server', async () => {
    await using pods = await Pods.create(1);
    const [pod] = pods.all as [Pod];
    mkdirSync(pod.dataDir);
    using _lock = await holdLock(join(pod.dataDir, 'zk-bootstrap.lock'));
    await expectRefused(pod, 'volume-in-use');
  });
});

describe('transaction logs', () => {
  it('are rejected if they belong to another pod', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/foo');
    await pods.stopAll();
    const [first, second] = pods.all as [Pod, Pod, Pod];
    renameSync(first.dataLogDir, `${first.dataLogDir}-own`);
    cpSync(second.dataLogDir, first.dataLogDir, { recursive: true });
    await expectRefused(first, 'folders-of-two-volumes');
  });

  it('are reported as missing if they were deleted on a majority, after the first run and after a later run', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/foo');
    for (const round of ['first', 'second']) {
      await pods.stopAll();
      const restorers = pods.pods(1, 2).map((pod) => {
        const directory = join(pod.dataLogDir, 'version-2');
        const aside = join(pod.directory, round);
        cpSync(directory, aside, { recursive: true, preserveTimestamps: true });
        for (const name of readdirSync(directory)) rmSync(join(directory, name));
        return () => cpSync(aside, directory, { recursive: true });
      });
      for (const pod of pods.pods(1, 2)) await expectRefused(pod, 'transaction-logs-older');
      for (const restore of restorers) restore();
      await startWith(pods, 1, 2, 3);
      await expectZnodes(pods.all, '/foo');
    }
  });
});

describe('a volume with the same server ID but different member host names', () => {
  it('is rejected until a manual marker on each volume confirms the rename', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/foo');
    await pods.stopAll();
    const renamed = { ZK_SERVERS: pods.serverList(1, 2, 3).replaceAll('127.0.0.1', 'localhost') };
    for (const pod of pods.all) await expectRefused(pod, 'volume-of-another-ensemble', renamed);
    for (const pod of pods.all) {
      pod.createMarker();
      pod.start(renamed);
    }
    await pods.untilAllServe();
    await expectZnodes(pods.all, '/foo');
  });
});

describe('ZK_ENSEMBLE_STATE', () => {
  it('does not let a lost volume vote if it is left at "new"', async () => {
    await using pods = await Pods.create(3, { ZK_ENSEMBLE_STATE: 'new' });
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    await pods.pod(1).stop();
    await write(pods.pods(2, 3), '/foo');
    await pods.stopAll();
    pods.pod(2).loseVolume();
    for (const pod of pods.pods(1, 2)) pod.start();
    await pods.pod(2).untilPrinted('warning[new-counts-as-auto]');
    await expectNotServing(...pods.pods(1, 2));
    pods.pod(3).start();
    await pods.untilAllServe();
    await expectZnodes(pods.all, '/foo');
  });
});

describe('a peer that reported an empty volume', () => {
  it('counts toward a bootstrap only while it is still running', async () => {
    await using pods = await Pods.create(3);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    for (const pod of [first, second]) {
      pod.start();
      await pod.untilPrinted('note[waiting-for-peers]');
    }
    await second.kill();
    // Until server 1 logs that server 2 is unreachable, it may still act on server 2's last status message (hello).
    const before = first.output.length;
    await until('server 1 to report server 2 as unreachable', () =>
      first.output.slice(before).includes('server 2 ('),
    );
    third.start();
    await third.untilPrinted('note[waiting-for-peers]');
    await expectNotServing(first, third);
    // Neither server has written a bootstrap marker.
    expect([first.marker, third.marker]).toEqual([undefined, undefined]);
    second.start();
    await pods.untilAllServe();
  });
});

describe('a volume whose data was deleted', () => {
  it('does not take part in a bootstrap if its history or epoch files show earlier use', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/foo');
    await pods.stopAll();
    for (const pod of pods.all)
      for (const directory of [pod.dataDir, pod.dataLogDir]) removeDataFiles(directory);
    for (const pod of pods.all) pod.start();
    await pods.pod(1).untilPrinted('volume has lost its data; waiting for');
    await expectNotServing(...pods.all);
    // Without the history file, the epoch files alone show that the volume was in use.
    await pods.pod(2).stop();
    rmSync(join(pods.pod(2).dataDir, 'zk-bootstrap.json'));
    mkdirSync(join(pods.pod(2).dataDir, 'version-2'), { recursive: true });
    for (const name of ['acceptedEpoch', 'currentEpoch'])
      writeFileSync(join(pods.pod(2).dataDir, 'version-2', name), '1');
    pods.pod(2).start();
    await pods.pod(2).untilPrinted('volume has lost its data; waiting for');
  });
});

function removeDataFiles(directory: string): void {
  rmSync(join(directory, 'version-2'), { recursive: true });
}

describe('a voter that wrote its bootstrap marker but never started', () => {
  it('restores the quorum after another voter has lost its volume', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/foo');
    await pods.stopAll();
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    second.loseVolume();
    third.loseVolume();
    mkdirSync(third.dataLogDir, { recursive: true });
    writeFileSync(
      join(third.dataLogDir, 'initialize'),
      renderBootstrapMarker({ voters: [1, 2, 3], preparedVoters: [] }),
    );
    for (const pod of [first, second, third]) pod.start();
    await pods.untilAllServe();
    await expectZnodes(pods.all, '/foo');
  });
});

describe('running zk-gen-config by hand', () => {
  it('neither breaks the next startup nor hides a changed member list', async () => {
    await using pods = await Pods.create(3);
    await startAndWrite(pods, [1, 2, 3], '/foo');
    const [first] = pods.all as [Pod, Pod, Pod];
    await first.stop();
    const environment = first.environment({ ZK_SERVERS: pods.serverList(1, 2, 3) });
    expect((await run('zk-gen-config', [], environment)).status).toBe(0);
    first.start();
    await first.untilServing();
    await first.stop();
    for (const _ of ['once', 'twice'])
      await expectRefused(first, 'members-step-too-large', { ZK_SERVERS: pods.serverList(1) });
  });
});

// A hello is the status message that starting servers exchange, using the toolkit's four-letter word `zkbf`.
describe('a waiting server that receives forged hellos and idle connections', () => {
  it('does not bootstrap or exit, and still answers probes', async () => {
    await using pods = await Pods.create(3);
    const [pod] = pods.all as [Pod, Pod, Pod];
    pod.start();
    await pod.untilAlive();
    const members = pods.all.map(({ id, peerAddress }) => `server.${id}=${peerAddress}`);
    const send = (id: number) =>
      pod.query(`zkbf${JSON.stringify({ id, volume: 'empty', stage: 'decided', members })}\n`);
    // Claim that both peers are empty and ready to bootstrap, then send hellos from an ID that is not a member.
    for (const id of [2, 3, 2, 3]) await send(id);
    for (const _ of ['once', 'twice']) expect(await send(77)).toBeUndefined();
    const idle = Array.from({ length: 300 }, () =>
      connect(pod.ports.client, '127.0.0.1').on('error', () => {}),
    );
    try {
      await until(
        () => 'the idle connections to open',
        () => idle.every((socket) => !socket.connecting),
      );
      expect((await run('zk-ok', [String(pod.ports.client)])).status).toBe(0);
    } finally {
      for (const socket of idle) socket.destroy();
    }
    await pod.untilPrinted('note[waiting-for-peers]');
    expect(pod.marker).toBeUndefined();
    expect(pod.isRunning).toBe(true);
    expect(pod.output.match(/note\[unknown-peer\]: server 77/g)).toHaveLength(1);
  });
});
