// Tests zk-backup and zk-restore against a real S3-compatible server, with prepared data directories. A backup is stored
// as PREFIX/ID/zookeeper-TIME.tar, where ID is the ensemble ID (such as aaaa) or, without one, the volume ID. The server
// keeps each object as a file under `s3.directory`, so the tests can inspect and corrupt the objects directly.

import { existsSync, globSync, linkSync, mkdirSync, readdirSync, readFileSync, truncateSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { exitCodes } from '../../src/base/problem.ts';
import type { History } from '../../src/volume/records/history.ts';
import { parseHistory } from '../../src/volume/records/history-json.ts';
import { settingsOf, writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { writeLargeData } from '../support/data-files/large-data.ts';
import { closedPort, fakeServer } from '../support/fakes/fake-server.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { type ObjectStore, startObjectStore } from '../support/server/object-store.ts';

let s3: ObjectStore;
beforeAll(async () => {
  s3 = await startObjectStore();
});
afterAll(() => s3[Symbol.asyncDispose]());

/** Backups are uploaded in parts of 8 MiB, so this size needs more than three parts. */
const multipartMebibytes = 26;

/**
 * Returns an ensemble identity as a volume stores it. `lineage` can contain:
 * - `,from=A`: the data was restored from a backup of A.
 * - `,after=A+B`: this ensemble replaced A, which had replaced B. `none` is an ensemble without an identity.
 * - `,fork=ZXID`: a recovery kept the replaced ensemble's writes up to ZXID.
 */
const identity = (id: string, lineage = '') => `${id},created=1,epoch=0${lineage}`;
const objectsUnder = (prefix: string) => globSync('**/*.tar', { cwd: join(s3.directory, prefix) }).sort();
const zkBackup = (...args: readonly string[]) => run('zk-backup', args, s3.environment);

/** Creates a volume with sample data that ends at zxid 0x200000009, or with about `mebibytes` of data. */
function createVolume(history: Partial<History>, mebibytes?: number) {
  const directory = temporaryDirectory();
  const dirs = { dataDir: directory.path, dataLogDir: directory.path };
  if (mebibytes) writeLargeData(directory.path, mebibytes);
  else writeData(dirs);
  writeHistory(dirs, history);
  const environment = { ...settingsOf(dirs), ...s3.environment };
  const backUp = (prefix: string, keep = 7, overrides = {}) =>
    run('zk-backup', [`--output=${s3.url}/${prefix}`, `--keep=${keep}`], { ...environment, ...overrides });
  return { ...directory, dirs, environment, backUp };
}

async function backUpOnce(prefix: string, history: Partial<History>, keep?: number): Promise<void> {
  using volume = createVolume(history);
  expect(await volume.backUp(prefix, keep)).toMatchObject({ status: 0 });
}

/** Starts a proxy for the S3 server. `forward` passes a client's chunk on, or does something else with it. */
async function startProxy(forward: (chunk: Buffer, server: Socket) => void) {
  const proxy = await fakeServer((client) => {
    const server = connect(Number(new URL(s3.environment.AWS_ENDPOINT_URL).port), '127.0.0.1');
    server
      .on('error', () => client.destroy())
      .on('close', () => client.destroy())
      .pipe(client);
    client.on('data', (chunk: Buffer) => forward(chunk, server)).on('close', () => server.destroy());
  });
  return { ...proxy, environment: { AWS_ENDPOINT_URL: `http://127.0.0.1:${proxy.port}` } };
}

describe('reading', () => {
  it('lists, verifies, prints and restores a backup that was uploaded in several parts', async () => {
    using volume = createVolume({ ensemble: identity('aaaa') }, multipartMebibytes);
    expect(await volume.backUp('parts')).toMatchObject({ status: 0 });
    const [key = ''] = objectsUnder('parts');
    expect(key).toMatch(/^aaaa\/zookeeper-\d{8}T\d{6}Z\.tar$/);
    const url = `${s3.url}/parts/${key}`;
    // The last columns are SIZE, ENSEMBLE, DESCENDS FROM and LOCATION. `verify` calls an intact backup "whole".
    expect((await zkBackup('list', `${s3.url}/parts`)).stdout).toMatch(new RegExp(`MiB +aaaa +- +${url}$`));
    for (const location of [url, `${s3.url}/parts/aaaa`, `${s3.url}/parts/`])
      expect((await zkBackup('verify', location)).stdout).toContain(`${url}: whole`);
    // The large sample data has the znodes /znode-0 to /znode-999, in snapshot.1 and log.2.
    expect((await zkBackup('log', '--path=/znode-999', url)).stdout).toContain('/znode-999');

    using target = temporaryDirectory();
    const settings = settingsOf({ dataDir: target.path, dataLogDir: target.path });
    expect(await run('zk-restore', [url], { ...settings, ...s3.environment })).toMatchObject({ status: 0 });
    const read = (directory: string, file: string) => readFileSync(join(directory, file));
    for (const file of ['version-2/snapshot.1', 'version-2/log.2'])
      expect(read(target.path, file).equals(read(volume.path, file))).toBe(true);
    expect(parseHistory(read(target.path, 'zk-bootstrap.json').toString())?.restoredFrom).toEqual(['aaaa']);
  });

  it('finds the descendants of an ensemble, and does not choose among several ensembles', async () => {
    // Each descends from the previous: first, restored-single (a standalone server), restored, recovered.
    await backUpOnce('family', { ensemble: identity('first') });
    await backUpOnce('family', { volumeId: 'restored-single', restoredFrom: ['first'] });
    await backUpOnce('family', { ensemble: identity('restored', ',from=restored-single') });
    await backUpOnce('family', { ensemble: identity('recovered', ',after=restored+none,fork=1') });
    await backUpOnce('family', { ensemble: identity('unrelated', ',after=none') });
    using target = temporaryDirectory();
    const environment = {
      ...settingsOf({ dataDir: target.path, dataLogDir: target.path }),
      ...s3.environment,
    };
    const restore = (id: string) =>
      run('zk-restore', ['--dry-run', '--for-startup', `${s3.url}/family/${id}`], environment);
    expect(printedIds((await restore('first')).stderr)).toEqual(['restore-backup-superseded']);
    expect(await restore('recovered')).toMatchObject({ status: 0 });
    expect(printedIds((await zkBackup('verify', `${s3.url}/family`)).stderr)).toEqual(['backup-ambiguous']);
  });
});

describe('retention', () => {
  it('keeps one set of backups per ensemble, or per volume if it has no ensemble', async () => {
    // With --keep=1, the second backup of aaaa replaces the first, although it comes from another volume. The
    // volumes `one` and `two` without an ensemble, and the ensemble bbbb, each keep their own backup.
    for (const volumeId of ['one', 'two']) {
      await backUpOnce('volumes', { volumeId, ensemble: identity('aaaa') }, 1);
      await backUpOnce('volumes', { volumeId }, 1);
    }
    await backUpOnce('volumes', { volumeId: 'two', ensemble: identity('bbbb') }, 1);
    expect(objectsUnder('volumes').map((key) => key.split('/')[0])).toEqual(['aaaa', 'bbbb', 'one', 'two']);
  });

  it('keeps a backup with a higher zxid', async () => {
    using volume = createVolume({ ensemble: identity('aaaa') });
    await volume.backUp('zxid', 1);
    // This log has the last five transactions. 200 bytes hold only some of them, so the second backup ends at a lower zxid.
    truncateSync(join(volume.path, 'version-2/log.200000005'), 200);
    expect(printedIds((await volume.backUp('zxid', 1)).stderr)).toContain('backup-not-rotated');
    expect(objectsUnder('zxid')).toHaveLength(2);
  });

  it('lists and rotates more than 1,000 objects, and leaves other objects alone', async () => {
    using volume = createVolume({ ensemble: identity('aaaa') });
    // Without a cache, the store would read the whole directory for every request.
    await using cachingStore = await startObjectStore({ cacheSeconds: 600 });
    const directory = join(cachingStore.directory, 'many/aaaa');
    mkdirSync(directory, { recursive: true });
    const sample = join(directory, 'other.tar');
    await run('zk-backup', [`--output=${sample}`], volume.environment);
    // S3 lists 1,000 objects per page. This creates 1,020 backups, dated one per year, which all end at zxid 0x200000009.
    for (let year = 1000; year < 2020; year += 1)
      linkSync(sample, join(directory, `zookeeper-${year}0101T000000Z.tar`));
    const { stdout } = await run('zk-backup', ['list', `${cachingStore.url}/many`], cachingStore.environment);
    expect(stdout.match(/ 0x200000009 /g)).toHaveLength(1020);
    expect(await volume.backUp('many', 2, cachingStore.environment)).toMatchObject({ status: 0 });
    // With --keep=2, the newest old backup and the new backup remain.
    expect(readdirSync(directory).sort()).toEqual([
      'other.tar',
      'zookeeper-20190101T000000Z.tar',
      expect.any(String),
    ]);
  });

  it('removes a new backup that reads back corrupt, and keeps the older backups', async () => {
    using volume = createVolume({ ensemble: identity('aaaa') });
    await volume.backUp('corrupt');
    const objectsBefore = objectsUnder('corrupt');
    await using proxy = await startProxy((chunk, server) => {
      // When zk-backup reads the new object back from the bucket `backups`, truncate it first.
      const [, key] = /^GET \/backups\/([^\s?]+\.tar)/.exec(chunk.toString('latin1')) ?? [];
      if (key) truncateSync(join(s3.directory, key), 3000);
      server.write(chunk);
    });
    const { status, stderr } = await volume.backUp('corrupt', 1, proxy.environment);
    expect([status, printedIds(stderr)]).toEqual([exitCodes.files, ['backup-damaged']]);
    expect(objectsUnder('corrupt')).toEqual(objectsBefore);
  });
});

describe('failures', () => {
  const isThirdPart = (chunk: Buffer) => chunk.includes('partNumber=3');

  it('leaves no backup if the process is killed during the upload', async () => {
    using volume = createVolume({ ensemble: identity('aaaa') }, multipartMebibytes);
    let isStalled = false;
    await using proxy = await startProxy((chunk, server) => {
      isStalled ||= isThirdPart(chunk);
      if (!isStalled) server.write(chunk);
    });
    const env = { ...volume.environment, ...proxy.environment };
    const upload = execa(launcherPath('zk-backup'), [`--output=${s3.url}/killed`], { env, reject: false });
    await until('the third part', () => isStalled);
    upload.kill('SIGKILL');
    expect(await upload).toMatchObject({ signal: 'SIGKILL' });
    expect(printedIds((await zkBackup('list', `${s3.url}/killed`)).stderr)).toEqual(['backup-not-found']);
    // This run also shows that a region is optional.
    expect(await volume.backUp('killed', 7, { AWS_REGION: undefined })).toMatchObject({ status: 0 });
    expect(objectsUnder('killed')).toHaveLength(1);
  });

  it('retries a part after its connection breaks, and aborts the upload if it keeps breaking', async () => {
    using volume = createVolume({ ensemble: identity('aaaa') }, multipartMebibytes);
    let breaksLeft = 1;
    await using proxy = await startProxy((chunk, server) => {
      if (isThirdPart(chunk) && breaksLeft-- > 0) server.destroy();
      else server.write(chunk);
    });
    expect(await volume.backUp('retried', 1, proxy.environment)).toMatchObject({ status: 0 });
    const objectsBefore = objectsUnder('retried');
    breaksLeft = Number.POSITIVE_INFINITY;
    const { status, stderr } = await volume.backUp('retried', 1, {
      ...proxy.environment,
      AWS_MAX_ATTEMPTS: '3',
    });
    expect([status, printedIds(stderr)]).toEqual([exitCodes.unavailable, ['backup-store-unreachable']]);
    expect(proxy.received().includes('x-id=AbortMultipartUpload')).toBe(true);
    expect(objectsUnder('retried')).toEqual(objectsBefore);
  });

  it('names each kind of failure without printing credentials', async () => {
    using volume = createVolume({});
    const unreachable = `http://127.0.0.1:${await closedPort()}`;
    // Each case has a URL, environment overrides, the exit code and the problem ID. The last URL embeds the real credentials.
    const cases = [
      [s3.url, { AWS_SECRET_ACCESS_KEY: 'wrong-secret-key' }, exitCodes.configuration, 'backup-store-denied'],
      [s3.url, { AWS_ACCESS_KEY_ID: 'WRONGACCESSKEY' }, exitCodes.configuration, 'backup-store-denied'],
      ['s3://missing', {}, exitCodes.configuration, 'backup-bucket-missing'],
      [s3.url, { AWS_ENDPOINT_URL: unreachable }, exitCodes.unavailable, 'backup-store-unreachable'],
      ['s3://TESTACCESSKEY:test-secret-key@backups', {}, exitCodes.usage, 'invalid-value'],
    ] as const;
    for (const [url, overrides, ...expected] of cases)
      for (const args of [[`--output=${url}/zk`], ['verify', `${url}/zk/a.tar`]]) {
        const { status, stdout, stderr } = await run('zk-backup', args, {
          ...volume.environment,
          ...overrides,
        });
        expect([status, ...printedIds(stderr)], stderr).toEqual(expected);
        expect(stdout + stderr).not.toMatch(/secret-key|ACCESSKEY/);
      }
    // The store keeps each bucket in a directory. The upload to s3://missing must not have created that bucket.
    expect(existsSync(join(s3.directory, '../missing'))).toBe(false);
    for (const key of ['absent', 'absent/a.tar'])
      expect(printedIds((await zkBackup('verify', `${s3.url}/${key}`)).stderr)).toEqual(['backup-not-found']);
  });
});
