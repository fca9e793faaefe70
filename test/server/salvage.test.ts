// Follows the documented ways out for servers that have lost writes, with real servers. volume-damage.test.ts salvages every
// kind of damage.
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { removeGuardRecord } from '../../src/volume/records/guard-record.ts';
import { listDataFiles } from '../../src/zookeeper/data/files.ts';
import { children, create } from '../support/client/clients.ts';
import { flipped } from '../support/data-files/data-set.ts';
import { freePort } from '../support/process/free-port.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

/** Returns a directory with a certificate for servers on loopback. */
function createTlsDirectory(parent: string): string {
  const authority = createAuthority('zk', valid);
  const identity = authority.issue({ commonName: 'zk', names: ['localhost', '127.0.0.1'], validity: valid });
  const path = join(parent, 'tls');
  projectSecret(path, secretFiles(identity, [authority]));
  return path;
}

/** Kills the server, and cuts its newest log inside the record that creates /lost. */
async function loseLastWrite(pod: Pod): Promise<void> {
  await pod.kill();
  const log = listDataFiles(pod.dataLogDir, 'log').at(-1);
  if (!log) throw new Error('expected a log');
  truncateSync(log.path, readFileSync(log.path).indexOf('/lost'));
}

/** Flips a bit in the record that creates the znode. Without the guard record, the next startup verifies every CRC. */
function corruptRecord(pod: Pod, znode: string): void {
  removeGuardRecord(pod.dataLogDir);
  for (const { path } of listDataFiles(pod.dataLogDir, 'log')) {
    const bytes = readFileSync(path);
    if (bytes.includes(znode)) writeFileSync(path, flipped(bytes, bytes.indexOf(znode)));
  }
}

async function restart(pod: Pod): Promise<readonly string[]> {
  if (pod.isRunning) await pod.stop();
  pod.start();
  await pod.untilServing();
  expect(printedIds(pod.output).filter((id) => id.startsWith('transaction'))).toEqual([]);
  return (await children(pod.address, '/')).toSorted();
}

it.for(
  variantsInRun([
    ['dynamic', 'plaintext'],
    ['dynamic', 'TLS'],
    ['static', 'TLS'],
  ]),
)(
  'holds a guarded single server with a cut log until it is salvaged or restored (%s membership, %s)',
  async ([membership, transport]) => {
    using directory = temporaryDirectory();
    const tls = transport === 'TLS' && {
      ZK_TLS_DIR: createTlsDirectory(directory.path),
      ZK_SECURE_CLIENT_PORT: String(await freePort()),
    };
    await using pods = await Pods.create(
      1,
      { ZK_MEMBERSHIP: membership, ZK_HOLD_ON_VOLUME_ERROR: 'true', ...tls },
      current,
    );
    const pod = pods.pod(1);
    const restore = (...args: string[]) => run('zk-restore', args, pod.environment());
    await restart(pod);
    await create(pod.address, '/kept');
    const backup = join(pods.directory, 'backup.tar');
    await run('zk-backup', [`--output=${backup}`], pod.environment());
    expect(printedIds((await restore('--salvage')).stderr)).toEqual(['salvage-while-running']);

    await create(pod.address, '/lost');
    await loseLastWrite(pod);
    pod.start();
    await pod.untilPrinted(/error\[transactions-missing\].*zk-restore --salvage.*on hold/s);
    await pod.untilAlive();
    expect(await restore('--salvage')).toMatchObject({ status: 0 });
    await pod.untilServing();
    expect(await restart(pod)).toEqual(['kept', 'zookeeper']);

    await create(pod.address, '/after-salvage');
    expect(await restart(pod)).toEqual(['after-salvage', 'kept', 'zookeeper']);
    await create(pod.address, '/lost');
    await loseLastWrite(pod);
    const flag = /--replace=\w+/.exec((await restore(backup)).stderr)?.[0] ?? '';
    expect(await restore(flag, backup)).toMatchObject({ status: 0 });
    expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
    expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
  },
);

it('warns about the cut log of an unguarded server, which has no record, and salvages it', async () => {
  await using pods = await Pods.create(1, { ZK_GUARD: 'off' }, current);
  const pod = pods.pod(1);
  await restart(pod);
  for (const path of ['/kept', '/lost']) await create(pod.address, path);
  await loseLastWrite(pod);
  pod.start();
  await pod.untilServing();
  expect(printedIds(pod.output)).toContain('transactions-may-be-lost');
  await pod.stop();
  expect(await run('zk-restore', ['--salvage'], pod.environment())).toMatchObject({ status: 0 });
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
  expect(await restart(pod)).toEqual(['kept', 'zookeeper']);
});

it.for(
  variantsInRun([
    ['static', 'plaintext'],
    ['dynamic', 'plaintext'],
    ['dynamic', 'TLS'],
  ]),
)(
  'replaces an ensemble whose logs are all corrupt with the salvage of one member (%s membership, %s)',
  async ([membership, transport]) => {
    using directory = temporaryDirectory();
    const tls = transport === 'TLS' && { ZK_QUORUM_TLS_DIR: createTlsDirectory(directory.path) };
    await using pods = await Pods.create(
      3,
      { ZK_MEMBERSHIP: membership, ZK_AUTO_RESYNC: 'true', ZK_HOLD_ON_VOLUME_ERROR: 'true', ...tls },
      current,
    );
    const source = pods.pod(1);
    const others = pods.pods(2, 3);
    for (const pod of pods.all) pod.start();
    await pods.untilAllServe();
    for (const path of ['/kept', '/lost', '/later']) await create(source.address, path);
    await untilPersisted(pods.all, '/later');
    await pods.killAll();
    for (const pod of pods.all) {
      corruptRecord(pod, pod === source ? '/lost' : '/kept');
      pod.start();
    }
    for (const pod of pods.all)
      await pod.untilPrinted(/error\[transaction-log-corrupt\].*Accept a loss.*on hold/s);

    const remainingZxid = async (pod: Pod) => {
      const { stderr } = await run('zk-restore', ['--salvage', '--dry-run'], pod.environment());
      return BigInt(/: salvageable: .* up to zxid (\w+)/.exec(stderr)?.[1] ?? -1);
    };
    for (const pod of others) expect(await remainingZxid(pod)).toBeLessThan(await remainingZxid(source));
    const status = await run('zk-member', ['status'], source.environment());
    const ensembleId = /^ensemble ID: (\w+)/.exec(status.stdout)?.[1];
    expect(
      await run('zk-restore', ['--salvage', `--replace-ensemble=${ensembleId}`], source.environment()),
    ).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(
        /next: run zk-member resync --force .* on hold: servers 2 \(\S+\), 3 \(\S+\); restart this server.* that was not on hold/,
      ),
    });
    for (const pod of others)
      expect(await run('zk-member', ['resync', '--force'], pod.environment())).toMatchObject({ status: 0 });
    await pods.untilAllServe();
    for (const pod of pods.all)
      expect((await children(pod.address, '/')).toSorted()).toEqual(['kept', 'zookeeper']);
  },
);
