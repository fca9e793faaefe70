// Tests zk-backup du, and how the backup commands find jute.maxbuffer, on prepared data directories.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { settingsOf, writeData } from '../support/data-files/data-directories.ts';
import { logOf, operations } from '../support/data-files/transaction-log.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';

const directory = temporaryDirectory();
const archive = `${directory.path}/backup.tar`;
const dirsOf = (name: string) => ({
  dataDir: `${directory.path}/${name}`,
  dataLogDir: `${directory.path}/${name}`,
});
const server = { ...settingsOf(dirsOf('data')), ZK_CONF_DIR: `${directory.path}/conf` };

beforeAll(async () => {
  writeData(dirsOf('data'));
  const create = operations.create('/node/large\n', 'secret'.repeat(350_000));
  writeFileSync(`${directory.path}/data/version-2/log.20000000a`, logOf({ zxid: 0x20000000an, ...create }));
  mkdirSync(server.ZK_CONF_DIR);
  writeFileSync(`${server.ZK_CONF_DIR}/java.env`, 'SERVER_JVMFLAGS="-Djute.maxbuffer=4194304"\n');
  const { status, stderr } = await run('zk-backup', [`--output=${archive}`], server);
  expect(status, stderr).toBe(0);
  expect(printedIds(stderr)).not.toContain('backup-large-record');
});

afterAll(() => directory[Symbol.dispose]());

it("prints the same for a volume and its backup, with the server's limit", async () => {
  const { stdout, stderr } = await run('zk-backup', ['du'], server);
  expect(stderr).toBe('');
  expect(stdout).toMatchInlineSnapshot(`
    "As of zxid 0x20000000a (1970-01-01T00:00:01.010Z). The limit (jute.maxbuffer) is 4194304 bytes.

    ZNODES  DATA     PATHS     SUBTREE
    3       2.0 MiB  17 bytes  /
    2       2.0 MiB  17 bytes  /node

    VALUE    OF LIMIT  ZNODE
    2.0 MiB  50%       /node/large\\u000a
    3 bytes  0%        /node

    CHILD LIST  OF LIMIT  CHILDREN  ZNODE
    10 bytes    0%        1         /node
    8 bytes     0%        1         /"
  `);
  expect(await run('zk-backup', ['du', archive])).toMatchObject({ stdout, stderr });
});

it('compares with the limit on the command line', async () => {
  const { stdout } = await run('zk-backup', ['du', '--json', '--max-buffer=8M'], server);
  expect(JSON.parse(stdout).largestValues[0]).toEqual({
    path: '/node/large\n',
    bytes: 2_100_000,
    shareOfLimit: expect.closeTo(0.25),
  });
});

it('counts the logged znodes in verify, and warns only where the limit is too low', async () => {
  const verified = await run('zk-backup', ['verify', '--json', archive]);
  expect(verified.stderr).toBe('');
  expect(JSON.parse(verified.stdout)).toMatchObject({ znodes: 3, snapshotZnodes: 2 });
  const restore = (...flags: string[]) =>
    run('zk-restore', ['--dry-run', ...flags, archive], settingsOf(dirsOf('new')));
  expect((await restore()).stderr).toMatch(/backup-large-record.*\/node\/large.*\n.*ZK_MAX_BUFFER=3M/);
  expect(printedIds((await restore('--max-buffer=3M')).stderr)).not.toContain('backup-large-record');
});

it('rejects a corrupt archive as verify does', async () => {
  const corrupt = `${directory.path}/corrupt.tar`;
  writeFileSync(corrupt, readFileSync(archive).fill(0, 100_000, 100_001));
  const { stderr } = await run('zk-backup', ['verify', corrupt]);
  expect(await run('zk-backup', ['du', corrupt])).toMatchObject({ status: 74, stdout: '', stderr });
});

it('rejects a volume with a gap', async () => {
  writeData(dirsOf('gap'));
  writeFileSync(`${directory.path}/gap/version-2/log.200000020`, logOf(0x200000020n));
  const { status, stdout, stderr } = await run('zk-backup', ['du'], settingsOf(dirsOf('gap')));
  expect([status, stdout, ...printedIds(stderr)]).toEqual([78, '', 'backup-of-damaged-data']);
});

it.each([
  [['du', '--path=/missing'], 78, 'znode-not-found'],
  [['du', '--max-buffer=4'], 78, 'invalid-value'],
  [['usage'], 64, 'unknown-subcommand'],
])('rejects %j', async (args, expectedStatus, id) => {
  const { status, stderr } = await run('zk-backup', args, server);
  expect([status, ...printedIds(stderr)]).toEqual([expectedStatus, id]);
});

it.each([
  ['"$0" du < "$1"', true],
  ['"$0" deletes < "$1"', true],
  ['cat "$1" | "$0" du', true],
  ['"$0" du - < "$1"', false],
  ['"$0" du < /dev/null', false],
])('names the volume only if it ignores standard input: %s', async (line, isNamed) => {
  const { status, stderr } = await run('', [launcherPath('zk-backup'), archive], server, ['sh', '-c', line]);
  expect([status, stderr.includes(`reading the local volume, ${directory.path}/data`)]).toEqual([0, isNamed]);
});
