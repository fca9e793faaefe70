// Runs the procedures in docs/operations.md, docs/recovery.md and docs/scaling.md exactly as they are written.
import { cpSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import { create, read, untilRead, Writer } from '../support/client/clients.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { FakeKubectl } from '../support/server/fake-kubectl.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';

/** Returns the code blocks under a heading. Checks their number, so that a new block cannot go untested. */
function blocks(heading: string, count: number, document = 'operations'): readonly string[] {
  const codeBlocks = readSectionCode(`docs/${document}.md`, heading);
  expect(codeBlocks, heading).toHaveLength(count);
  return codeBlocks;
}

async function startStatefulSet(pods: Pods, replicas: number): Promise<FakeKubectl> {
  const set = await FakeKubectl.create(pods, replicas);
  await set.untilReady();
  await create(pods.pod(1).address, '/foo', 'bar');
  return set;
}

async function expectFoo(pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) await untilRead(pod.address, '/foo', 'bar');
}

/** Waits until all members vote, and returns the ensemble ID that they all publish. */
async function ensembleId(pods: Pods): Promise<string> {
  await pods.untilAllVote();
  const hosts = pods.all.map(({ address }) => address).join();
  const { stdout } = await run('zk-ok', ['--host', hosts, '--json', '--wait', '60', '--strict']);
  const ids = new Set<string>(
    JSON.parse(stdout).servers.map(({ ensemble }: { ensemble: string }) => ensemble),
  );
  expect([...ids]).toEqual([expect.stringMatching(/^[0-9a-f]{16}$/)]);
  return [...ids].join();
}

const membershipModes = variantsInRun(['static', 'dynamic']);

describe.each(membershipModes)('with %s membership', { timeout: 300_000 }, (membership) => {
  const settings = { ZK_MEMBERSHIP: membership, ZK_HOLD_ON_VOLUME_ERROR: 'true' };

  it('replaces a volume, recovers from a lost majority, and reuses a volume from before the recovery', async () => {
    await using pods = await Pods.create(3, settings);
    await using set = await startStatefulSet(pods, 3);
    const [first, second, third] = pods.all as [Pod, Pod, Pod];
    const original = await ensembleId(pods);
    await set.run(blocks('Replace a volume', 1).join());
    await untilPersisted(pods.all, '/foo');
    await expectFoo(pods.all);
    expect(await ensembleId(pods)).toBe(original);

    // Write /lost while zk-0 is down, keep a copy of zk-2's volume, and lose both volumes that have the write.
    const retained = `${pods.directory}/retained`;
    await set.whileStopped(first, async () => {
      // zk-0 may have been the leader. Retry with throwaway paths until the other two servers accept writes.
      await until('a write without zk-0', () =>
        create(third.address, `/lost-${Date.now()}`).then(
          () => true,
          () => false,
        ),
      );
      await create(third.address, '/lost', 'lost');
      await set.whileStopped(third, () =>
        set.whileStopped(second, () => {
          // The copy gets new timestamps, as it would if an operator ran cp -r.
          cpSync(third.directory, retained, { recursive: true, verbatimSymlinks: true });
          for (const pod of [second, third]) pod.loseVolume();
        }),
      );
    });
    await until('zk-1 to report that zk-0 is waiting', () => second.output.includes('has data and waits'));
    await set.run(blocks('Recover from a lost majority', 2, 'recovery').join(''));
    await set.untilReady();
    await expectFoo(pods.all);
    const recovered = await ensembleId(pods);
    expect(recovered).not.toBe(original);

    // Give zk-2 its volume from before the recovery, which still has the original ensemble ID.
    await set.whileStopped(third, () => {
      third.loseVolume();
      for (const name of ['data', 'log'])
        cpSync(`${retained}/${name}`, `${third.directory}/${name}`, { recursive: true });
    });
    await until('zk-2 to be refused', () => third.output.includes('error[ensemble-identity-mismatch]'));
    const status = await run('zk-member', ['status', '--json'], third.environment());
    expect([status.status, JSON.parse(status.stdout)]).toMatchObject([
      1,
      { ensemble: original, otherEnsembles: [recovered] },
    ]);
    await set.run(
      `ENSEMBLE=${recovered}\n${blocks('Reuse a volume from another ensemble', 1, 'recovery').join()}`,
    );
    await set.untilReady();
    await expectFoo(pods.all);
    expect(await read(third.address, '/lost')).toBeUndefined();
    expect(await ensembleId(pods)).toBe(recovered);
  });

  it('combines standalone servers, then renames the ensemble', async () => {
    await using pods = await Pods.create(3, settings);
    for (const pod of pods.all) {
      pod.start({ ZK_SERVERS: pods.serverList(pod.id), ZK_MEMBERSHIP: 'static' });
      await pod.untilServing();
      await create(pod.address, '/foo', pod.id === 1 ? 'bar' : 'other');
      await pod.stop();
    }
    await using set = await FakeKubectl.create(pods, 3);
    await until('a refusal', () => pods.all.some(({ output }) => output.includes('error[peer-ran-alone]')));
    await set.run(blocks('Combine standalone servers', 1, 'recovery').join());
    await set.untilReady();
    await expectFoo(pods.all);
    const original = await ensembleId(pods);

    // Rename the ensemble by changing every host name.
    await set.run('kubectl scale statefulset zk --replicas=0');
    set.setEnvironment({ ZK_SERVERS: pods.serverList(1, 2, 3).replaceAll('127.0.0.1', 'localhost') });
    await set.run('kubectl scale statefulset zk --replicas=3');
    await until('all to be refused', () =>
      pods.all.every(({ output }) => output.includes('error[volume-of-another-ensemble]')),
    );
    await set.run(blocks('Rename or copy an ensemble', 1).join());
    await set.untilReady();
    await expectFoo(pods.all);
    expect(await ensembleId(pods)).not.toBe(original);
    for (const pod of pods.all) expect(await pod.query('conf')).not.toMatch(/^server\.\d=127/m);
  });
});

it('restores volume snapshots, then puts set-aside data back into service', {
  timeout: 300_000,
}, async () => {
  await using pods = await Pods.create(3, { ZK_MEMBERSHIP: 'dynamic', ZK_HOLD_ON_VOLUME_ERROR: 'true' });
  await using set = await startStatefulSet(pods, 3);
  const [first, second, third] = pods.all as [Pod, Pod, Pod];
  const original = await ensembleId(pods);
  await untilPersisted([first], '/foo');
  const snapshot = `${pods.directory}/snapshot`;
  first.copyVolumeTo(snapshot);
  await create(first.address, '/after-snapshot');

  const [deleteVolumes = '', recover = ''] = blocks('Restore volume snapshots', 2, 'recovery');
  await set.run(deleteVolumes);
  first.replaceVolumeWith(snapshot);
  await set.run(recover);
  await set.untilReady();
  await expectFoo(pods.all);
  expect(await read(second.address, '/after-snapshot')).toBeUndefined();
  const recovered = await ensembleId(pods);
  expect(recovered).not.toBe(original);

  // A resync sets zk-2's data aside. The ensemble then takes a write that the copy does not have.
  await set.run('kubectl exec zk-2 -- zk-member resync && kubectl delete pod zk-2');
  await set.untilReady();
  await create(third.address, '/after-resync');
  const { setAside } = JSON.parse((await run('zk-member', ['status', '--json'], third.environment())).stdout);
  // The first block is a dry run, which exits with code 78.
  const [, ...restore] = readSectionCode('docs/restore.md', 'Restore over a serving ensemble');
  const [archive = ''] = blocks('Put set-aside data back into service', 1, 'recovery');
  const runWithCopy = (commands: string) =>
    set.run(`cd ${pods.directory}; COPY=${basename(setAside[0])}\n${commands}`);
  const [, file = ''] = /archived in (.*)/.exec(await runWithCopy(archive)) ?? [];
  // A truncated repetition fails, and leaves the first archive intact.
  await expect(runWithCopy(archive.replace('> "$file"', '| head -c -1 > "$file"'))).rejects.toThrow(
    'unexpected end of file',
  );
  await runWithCopy(restore.join('\n').replace('3f9c2a7b5d1e4c08', recovered).replace('zookeeper.tar', file));
  await expectFoo(pods.all);
  expect(await read(second.address, '/after-resync')).toBeUndefined();
  expect(await ensembleId(pods)).not.toBe(recovered);

  const [list = '', remove = ''] = blocks('Delete set-aside data', 2, 'repair');
  const listCopies = async () =>
    (await set.run(list)).split('\n').filter((path) => path.startsWith(third.directory));
  expect(await listCopies()).toEqual(expect.arrayContaining(setAside));
  for (const path of await listCopies()) await set.run(`COPY_PATH=${path}\n${remove}`);
  expect(await listCopies()).toEqual([]);
});

describe('docs/scaling.md', () => {
  it('switches to dynamic membership and back, then replaces a volume, without losing writes', {
    timeout: 300_000,
  }, async () => {
    const [change = ''] = blocks('Change the membership mode', 1, 'scaling');
    await using pods = await Pods.create(3);
    await using set = await startStatefulSet(pods, 3);
    const writer = new Writer(
      pods.all.map(({ address }) => address),
      '/written',
    );
    writer.start();
    for (const block of [change, change.replace('dynamic', 'static'), ...blocks('Replace a volume', 1)]) {
      await set.run(block);
      await writer.untilWritten(20);
    }
    await writer.stop();
    for (const pod of pods.all) expect(await writer.missingOn(pod.address)).toEqual([]);
  });

  it('scales from three to five and back without losing writes', async () => {
    // Skip the second block, which edits a Kustomize overlay.
    const [grow = ''] = blocks('Scale a static ensemble up', 2, 'scaling');
    const shrink = blocks('Scale a static ensemble down', 2, 'scaling').join('');
    await using pods = await Pods.create(5);
    await using set = await startStatefulSet(pods, 3);
    const writer = new Writer(
      pods.all.map(({ address }) => address),
      '/written',
    );
    writer.start();
    await writer.untilWritten(20);
    await set.run(grow);
    await set.untilReady();
    await writer.untilWritten(20);
    await set.run(shrink);
    await writer.untilWritten(20);
    await writer.stop();
    for (const pod of pods.pods(1, 2, 3)) expect(await writer.missingOn(pod.address)).toEqual([]);
  });

  it('scales from one server to three', async () => {
    const [grow = ''] = blocks('Scale a static ensemble up', 2, 'scaling');
    await using pods = await Pods.create(3);
    await using set = await startStatefulSet(pods, 1);
    await set.run(grow.replaceAll('=5', '=3').replace(' zk-3 zk-4', ''));
    await set.untilReady();
    await expectFoo(pods.all);
  });
});
