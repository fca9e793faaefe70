// Tests zk-backup and zk-restore against an S3 server that misbehaves, with prepared data directories.
import { readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { renderHeader } from '../../src/tools/backup/archive/tar-header.ts';
import type { History } from '../../src/volume/records/history.ts';
import { emptyFingerprint } from '../../src/volume/volume.ts';
import { parseMemberList } from '../../src/zookeeper/member-list.ts';
import { settingsOf, writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { writeLargeData } from '../support/data-files/large-data.ts';
import { logOf } from '../support/data-files/transaction-log.ts';
import { FakeS3, type Intercept, type S3Request, s3Error } from '../support/fakes/fake-s3.ts';
import { fakeServer } from '../support/fakes/fake-server.ts';
import {
  printedIds,
  type RunResult,
  run,
  runUnprivileged,
  temporaryDirectory,
} from '../support/process/run.ts';
import { createCertificate } from '../support/server/certificates.ts';

const url = 's3://backups/zk';
const outcomeOf = ({ status, stderr }: RunResult) => [status, ...printedIds(stderr)];
const isDownload = ({ operation, headers }: S3Request): boolean =>
  operation === 'get' && !/-\d/.test(headers.range ?? '');

/** Starts a store, and creates a volume of the ensemble aaaa with sample data or about `mebibytes` of data. */
async function setUp({ mebibytes = 0, tls = undefined as Parameters<typeof FakeS3.start>[0] } = {}) {
  const s3 = await FakeS3.start(tls);
  const directory = temporaryDirectory();
  const dirs = { dataDir: join(directory.path, 'data'), dataLogDir: join(directory.path, 'data') };
  if (mebibytes) writeLargeData(dirs.dataDir, mebibytes);
  else writeData(dirs);
  writeHistory(dirs, { ensemble: 'aaaa,created=1,epoch=0' });
  const zkBackup = (args: readonly string[], overrides = {}) =>
    run('zk-backup', args, { ...settingsOf(dirs), ...s3.environment, ...overrides });
  const empty = settingsOf({ dataDir: join(directory.path, 'new'), dataLogDir: join(directory.path, 'new') });
  return {
    s3,
    dirs,
    zkBackup,
    backUp: (keep = '1', overrides = {}) => zkBackup([`--output=${url}`, `--keep=${keep}`], overrides),
    /** Stores a backup with the name of the year, and returns its key. */
    async store(
      id: string,
      year: number,
      history: Partial<History> = { ensemble: `${id},created=1,epoch=0` },
    ) {
      writeHistory(dirs, history);
      const key = `zk/${id}/zookeeper-${year}0101T000000Z.tar`;
      expect(await zkBackup([`--output=s3://backups/${key}`])).toMatchObject({ status: 0 });
      return key;
    },
    restoreAtStartup: (path: string, ...flags: readonly string[]) =>
      run('zk-restore', ['--dry-run', '--for-startup', ...flags, url + path], {
        ...empty,
        ...s3.environment,
      }),
    async [Symbol.asyncDispose]() {
      await s3[Symbol.asyncDispose]();
      directory[Symbol.dispose]();
    },
  };
}

/** Applies `fault` to the first `count` requests that match. */
function failing(count: number, matches: (request: S3Request) => boolean, fault: Intercept): Intercept {
  let remaining = count;
  return (request, serve) => (matches(request) && remaining-- > 0 ? fault(request, serve) : serve());
}

describe('selection', () => {
  it('restores the highest zxid, although a stale backup is later', async () => {
    await using test = await setUp();
    const current = await test.store('aaaa', 2001);
    truncateSync(join(test.dirs.dataDir, 'version-2/log.200000005'), 200);
    await test.store('aaaa', 2002);
    expect((await test.restoreAtStartup('/aaaa')).stderr).toContain(`${current}: whole`);
  });

  it('rejects a fork, and names both sides', async () => {
    await using test = await setUp();
    writeFileSync(join(test.dirs.dataDir, 'version-2/log.300000001'), logOf(0x300000001n));
    const copy = await test.store('aaaa', 2001);
    rmSync(join(test.dirs.dataDir, 'version-2/log.300000001'));
    const original = await test.store('aaaa', 2002);
    const result = await test.restoreAtStartup('');
    expect(outcomeOf(result)).toEqual([78, 'backup-history-forked']);
    expect(result.stderr).toMatch(new RegExp(`${copy} .* and .*${original} `));
  });

  it('follows a line of descent from a destination, but not to a target time or from an ancestor', async () => {
    await using test = await setUp();
    const first = await test.store('aaaa', 2001);
    const latest = await test.store('bbbb', 2002, {
      ensemble: `bbbb,created=${Date.now()},epoch=0,from=aaaa`,
    });
    const { stderr } = await test.restoreAtStartup('');
    expect(stderr).toContain('line of descent aaaa -> bbbb');
    expect(stderr).toContain(`${latest}: whole`);
    expect(outcomeOf(await test.restoreAtStartup('', '--to-time=1s'))).toEqual([64, 'backup-ambiguous']);
    for (const path of ['/aaaa/', first.replace('zk', '')])
      expect(outcomeOf(await test.restoreAtStartup(path))).toEqual([78, 'restore-backup-superseded']);

    await test.store('aaaa', 2003);
    expect((await test.restoreAtStartup('')).stderr).toMatch(/backup-ambiguous.*zk\/bbbb\/.*zk\/aaaa\//);
  });

  it.each([
    ['refuses', 'zk-0', [64, 'backup-ambiguous']],
    ['restores', 'other', [0]],
  ])("%s a volume's prefix, and names a higher prefix with the member %s", async (_, otherHost, outcome) => {
    await using test = await setUp();
    const storeVolume = (volumeId: string, host: string) => {
      const members = parseMemberList([`server.1=${host}:2888:3888`]);
      const started = { id: 1, zookeeper: null, toolkit: '0', time: '', members, before: emptyFingerprint };
      return test.store(volumeId, 2001, { volumeId, started });
    };
    await storeVolume('bbbb', otherHost);
    writeFileSync(join(test.dirs.dataDir, 'version-2/log.200000005'), logOf(0x200000005n, 0x200000006n));
    const outdated = await storeVolume('aaaa', 'zk-0');
    const result = await test.restoreAtStartup('/aaaa');
    expect(outcomeOf(result)).toEqual(outcome);
    expect(result.stderr).toContain(`${url}/bbbb/`);
    for (const path of ['/bbbb', outdated.replace('zk', '')])
      expect(outcomeOf(await test.restoreAtStartup(path))).toEqual([0]);
  });

  it('skips an earlier archived backup, and reports the reason for a later one', async () => {
    await using test = await setUp();
    await test.store('aaaa', 2002);
    const archived = await test.store('bbbb', 2001);
    const isArchived = ({ key }: S3Request): boolean => key.includes('bbbb');
    test.s3.intercept = failing(Infinity, isArchived, () => s3Error(403, 'InvalidObjectState'));
    expect(outcomeOf(await test.restoreAtStartup('/aaaa'))).toEqual([0, 'backup-skipped']);
    test.s3.objects.set(archived.replace('2001', '2003'), Buffer.alloc(1));
    expect(outcomeOf(await test.restoreAtStartup('/aaaa'))).toEqual([78, 'backup-archived']);
  });

  it('needs access to the other prefixes only at startup', async () => {
    await using test = await setUp();
    await test.store('aaaa', 2001);
    const listsDestination = ({ query }: S3Request): boolean => query.get('prefix') === 'zk/';
    test.s3.intercept = failing(Infinity, listsDestination, () => s3Error(403, 'AccessDenied'));
    expect(outcomeOf(await test.zkBackup(['verify', `${url}/aaaa`]))).toEqual([0]);
    expect(outcomeOf(await test.restoreAtStartup('/aaaa'))).toEqual([78, 'backup-store-denied']);
  });
});

it('needs a stored backup for --if-empty only if the volume is empty', async () => {
  await using test = await setUp();
  const restore = () =>
    run('zk-restore', ['--if-empty', url], { ...settingsOf(test.dirs), ...test.s3.environment });
  expect(outcomeOf(await restore())).toEqual([0]);
  rmSync(test.dirs.dataDir, { recursive: true });
  expect(outcomeOf(await restore())).toEqual([74, 'backup-not-found']);
});

it('measures the tree of a stored backup', async () => {
  await using test = await setUp();
  await test.store('aaaa', 2001);
  expect(await test.zkBackup(['du', url])).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('/node'),
  });
});

describe('retention', () => {
  it('keeps a backup that cannot be read after one 503, and deletes it once a retry reads it', async () => {
    await using test = await setUp();
    const old = await test.store('aaaa', 2001);
    const failOnce = () =>
      failing(
        1,
        ({ key }) => key === old,
        () => s3Error(503, 'SlowDown'),
      );
    test.s3.intercept = failOnce();
    expect(outcomeOf(await test.backUp('1', { AWS_MAX_ATTEMPTS: '1' }))).toContain('backup-not-rotated');
    expect(test.s3.objects.has(old)).toBe(true);
    test.s3.intercept = failOnce();
    await test.backUp();
    expect(test.s3.objects.has(old)).toBe(false);
  });

  it.each([
    [2999, 0],
    [2002, 74],
  ])('deletes nothing if the new backup vanishes, and one from %i appears', async (year, status) => {
    await using test = await setUp();
    await test.store('aaaa', 2001);
    const { objects } = test.s3;
    test.s3.intercept = failing(1, isDownload, ({ key }, serve) => {
      objects.set(key.replace(/-\d{4}/, `-${year}`), objects.get(key) ?? Buffer.alloc(0)).delete(key);
      return serve();
    });
    expect(await test.backUp()).toMatchObject({ status });
    expect(objects.size).toBe(2);
  });

  it('verifies the backup and deletes nothing with --keep=all', async () => {
    await using test = await setUp();
    await test.store('aaaa', 2001);
    expect(await test.backUp('all')).toMatchObject({ status: 0 });
    expect(test.s3.requests.some(isDownload)).toBe(true);
    expect(test.s3.objects.size).toBe(2);
  });

  it.each<[string, Intercept]>([
    [
      'backup-limit-exceeded',
      () => ({ status: 200, body: renderHeader({ path: 'a', bytes: 2 ** 41, modifiedMs: 0 }) }),
    ],
    ['backup-store-unreachable', (_, serve) => ({ ...serve(), breakAfter: 0 })],
  ])('deletes no backup if reading the new one back fails with %s', async (id, fault) => {
    await using test = await setUp();
    await test.store('aaaa', 2001);
    test.s3.intercept = failing(Infinity, isDownload, fault);
    expect(outcomeOf(await test.backUp('1', { AWS_MAX_ATTEMPTS: '2' })).at(-1)).toBe(id);
    expect(test.s3.objects.size).toBe(2);
  });
});

describe('an upload', () => {
  const isCompletion = ({ operation }: S3Request): boolean => operation === 'complete';

  it('takes another name if a concurrent job has started with the same name', async () => {
    await using test = await setUp();
    test.s3.intercept = failing(
      1,
      ({ operation }) => operation === 'start',
      (_, serve) => serve() && serve(),
    );
    await test.backUp();
    const [taken, free] = test.s3.requests
      .filter(({ operation }) => operation === 'start')
      .map(({ key }) => key);
    expect([...test.s3.objects.keys()]).toEqual([free]);
    expect(free).not.toBe(taken);
  });

  it.each([
    ['start', 0],
    ['complete', 74],
  ])('does not replace an object that appears at its %s request', async (appearsAt, status) => {
    await using test = await setUp();
    const other = Buffer.from('another job');
    test.s3.intercept = failing(
      1,
      ({ operation }) => operation === appearsAt,
      ({ key }, serve) => {
        test.s3.objects.set(key, other);
        return serve();
      },
    );
    expect(await test.backUp('all')).toMatchObject({ status });
    expect([...test.s3.objects.values()]).toContain(other);
  });

  it.each<[string, Intercept]>([
    [
      'loses the reply to the completion',
      failing(1, isCompletion, (_, serve) => ({ ...serve(), breakAfter: 0 })),
    ],
    [
      'has no conditional writes',
      (request, serve) => (request.headers['if-none-match'] ? s3Error(501, 'NotImplemented') : serve()),
    ],
    [
      'denies the list of uploads',
      failing(
        1,
        ({ operation }) => operation === 'list-uploads',
        () => s3Error(403, 'AccessDenied'),
      ),
    ],
    [
      'is busy for five parts',
      failing(
        5,
        ({ operation }) => operation === 'part',
        () => s3Error(503, 'SlowDown'),
      ),
    ],
  ])('succeeds if the store %s', async (_, intercept) => {
    await using test = await setUp();
    test.s3.intercept = intercept;
    expect(await test.backUp()).toMatchObject({ status: 0 });
    expect(test.s3.objects.size).toBe(1);
  });

  it('is redirected to the region of the bucket only once', async () => {
    await using test = await setUp();
    const hasWrongRegion = ({ headers }: S3Request): boolean =>
      !headers.authorization?.includes('/eu-west-1/');
    const redirect = s3Error(301, 'PermanentRedirect', { 'x-amz-bucket-region': 'eu-west-1' });
    test.s3.intercept = failing(Infinity, hasWrongRegion, () => redirect);
    expect(await test.backUp()).toMatchObject({ status: 0 });
    expect(test.s3.requests.filter(hasWrongRegion)).toHaveLength(1);
  });
});

describe('a bucket that requires encryption', () => {
  const header = 'x-amz-server-side-encryption';
  const denyUnencrypted: Intercept = ({ operation, headers }, serve) =>
    operation === 'start' && !headers[header]
      ? {
          status: 403,
          body: '<Error><Code>AccessDenied</Code><Message>explicit deny for TESTACCESSKEY&#10;by policy</Message></Error>',
        }
      : serve();

  it("shows the store's reason on one line and without the access key", async () => {
    await using test = await setUp();
    test.s3.intercept = denyUnencrypted;
    const { stderr } = await test.backUp();
    expect(stderr).toContain('(AccessDenied: explicit deny for [hidden]\\u000aby policy)');
    expect(stderr).toMatch(/fix: .*AWS_S3_SSE=AES256/);
  });

  it.each([
    [{ AWS_S3_SSE: 'AES256' }, ['AES256', undefined]],
    [{ AWS_S3_SSE_KMS_KEY_ID: 'alias/zk' }, ['aws:kms', 'alias/zk']],
    [{ AWS_S3_SSE: 'aws:kms:dsse', AWS_S3_SSE_KMS_KEY_ID: 'alias/zk' }, ['aws:kms:dsse', 'alias/zk']],
  ])('accepts a backup with %j', async (variables, expected) => {
    await using test = await setUp();
    test.s3.intercept = denyUnencrypted;
    expect(await test.backUp('1', variables)).toMatchObject({ status: 0 });
    const { headers } = test.s3.requests.find(({ operation }) => operation === 'start') ?? {};
    expect([headers?.[header], headers?.[`${header}-aws-kms-key-id`]]).toEqual(expected);
  });
});

describe('a broken download', () => {
  const breakAfter = 300_000;

  it.each<[string, () => Intercept]>([
    [
      'resumes',
      () =>
        failing(Infinity, isDownload, (_, serve) => {
          const reply = serve();
          return (reply.body?.length ?? 0) > breakAfter ? { ...reply, breakAfter } : reply;
        }),
    ],
    [
      'is repeated if the store ignores ranges',
      () => {
        const breakOnce = failing(1, isDownload, (_, serve) => ({ ...serve(), breakAfter }));
        return (request, serve) => breakOnce(request, () => serve({ ...request, headers: {} }));
      },
    ],
  ])('%s', async (_, createIntercept) => {
    await using test = await setUp({ mebibytes: 2 });
    await test.store('aaaa', 2001);
    test.s3.intercept = createIntercept();
    expect(await test.zkBackup(['verify', url])).toMatchObject({ status: 0 });
    expect(test.s3.requests.filter(isDownload).length).toBeGreaterThan(1);
  });

  it('fails if the object was replaced', async () => {
    await using test = await setUp();
    const key = await test.store('aaaa', 2001);
    test.s3.intercept = failing(1, isDownload, (_, serve) => {
      const reply = serve();
      test.s3.objects.set(key, Buffer.alloc(10_000));
      return { ...reply, breakAfter: 1000 };
    });
    expect(outcomeOf(await test.zkBackup(['verify', url]))).toEqual([74, 'backup-store-failed']);
  });
});

describe('the variables of the AWS CLI', () => {
  it.runIf(process.getuid?.() === 0)('need no HOME for a user without a passwd entry', async () => {
    await using test = await setUp();
    const key = await test.store('aaaa', 2001);
    const { stdout } = await runUnprivileged('zk-backup', ['list', url], test.s3.environment, 1_234_500_001);
    expect(stdout).toContain(key);
  });

  it('may be capitalized, or end with a newline', async () => {
    await using test = await setUp();
    const variables = Object.entries({
      ...test.s3.environment,
      AWS_S3_FORCE_PATH_STYLE: 'True',
      AWS_USE_FIPS_ENDPOINT: 'False',
    });
    const overrides = Object.fromEntries(variables.map(([name, value]) => [name, `${value}\n`]));
    expect(await test.backUp('1', overrides)).toMatchObject({ status: 0 });
  });

  it.each([
    ['AWS_ENDPOINT_URL', '127.0.0.1:9000'],
    ['AWS_ENDPOINT_URL_S3', 'localhost:9000'],
    ['AWS_DEFAULT_REGION', '"eu-west-1"'],
    ['https_proxy', 'socks5://127.0.0.1:1080'],
  ])('are named in the fix if %s is %s', async (name, value) => {
    await using test = await setUp();
    const { stderr } = await test.zkBackup(['list', url], { AWS_REGION: '', [name]: value });
    expect(stderr).toContain(`fix: set ${name}`);
  });

  it.each([
    ['endpoint_url', (endpoint: string) => `endpoint_url = ${endpoint}`],
    ['services', (endpoint: string) => `services = own\n[services own]\ns3 =\n  endpoint_url = ${endpoint}`],
  ])("may leave the endpoint to the profile's %s", async (_, render) => {
    await using test = await setUp();
    using directory = temporaryDirectory();
    const host = `localhost:${test.s3.port}`;
    const overrides = { AWS_ENDPOINT_URL: '', AWS_CONFIG_FILE: join(directory.path, 'config') };
    writeFileSync(overrides.AWS_CONFIG_FILE, `[default]\n${render(`http://${host}`)}\n`);
    expect(await test.backUp('1', overrides)).toMatchObject({ status: 0 });
    expect(test.s3.requests[0]?.headers.host).toBe(host);
    test.s3.intercept = () => s3Error(404, 'NoSuchBucket');
    expect((await test.backUp('1', overrides)).stderr).toMatch(
      /exist at http:..localhost.*profile's endpoint_url/s,
    );
  });

  it('select a CA and a proxy', async () => {
    using directory = temporaryDirectory();
    const { pem, certificate } = await createCertificate(directory.path, 'IP:127.0.0.1');
    await using test = await setUp({ tls: { key: readFileSync(pem), cert: readFileSync(pem) } });
    await using proxy = await fakeServer((client) =>
      client.once('data', () => {
        client.write('HTTP/1.1 200 OK\r\n\r\n');
        client.pipe(connect(test.s3.port, '127.0.0.1').on('error', () => client.destroy())).pipe(client);
      }),
    );
    expect(outcomeOf(await test.backUp()).at(-1)).toBe('backup-store-unreachable');
    const variables = { AWS_CA_BUNDLE: certificate, HTTPS_PROXY: `127.0.0.1:${proxy.port}` };
    expect(await test.backUp('1', { ...variables, NO_PROXY: 'a.example, 127.0.0.1' })).toMatchObject({
      status: 0,
    });
    expect(proxy.connections()).toBe(0);
    expect(await test.backUp('1', variables)).toMatchObject({ status: 0 });
    expect(proxy.received()).toContain(`CONNECT 127.0.0.1:${test.s3.port}`);
  });
});
