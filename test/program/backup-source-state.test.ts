// Tests what zk-backup and zk-restore claim about a backup, depending on whether its server was serving.
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { emptyFingerprint } from '../../src/volume/volume.ts';
import { parseMemberList } from '../../src/zookeeper/member-list.ts';
import { settingsOf, writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { answering, fakeServer } from '../support/fakes/fake-server.ts';
import { backupPath } from '../support/last-release/volumes.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';

const id = 'backup-source-stale';
const notServing = 'This ZooKeeper instance is not currently serving requests\n';
const status = (mode: string, zxid = '0x200000009'): string =>
  `Zookeeper version: 3.9.3-c26634f, built on 2024-10-17 23:21 UTC\nLatency min/avg/max: 0/0.0/0\nReceived: 1\nSent: 0\nConnections: 1\nOutstanding: 0\nZxid: ${zxid}\nMode: ${mode}\nNode count: 5\n`;

/** Backs up server 1, whose data ends at zxid 0x200000009. Its client port replies with `reply`. */
async function backUp(reply: string, otherRole = 'participant') {
  await using server = await fakeServer(answering(reply));
  const directory = temporaryDirectory();
  const dirsAt = (name: string) => ({
    dataDir: join(directory.path, name),
    dataLogDir: join(directory.path, name),
  });
  const members = parseMemberList([
    `server.1=127.0.0.1:2888:3888;${server.port}`,
    `server.2=127.0.0.1:2889:3889:${otherRole}`,
  ]);
  writeData(dirsAt('data'));
  writeHistory(dirsAt('data'), {
    started: { id: 1, zookeeper: null, toolkit: '0', time: '', members, before: emptyFingerprint },
  });
  const file = join(directory.path, 'backup.tar');
  const result = await run('zk-backup', [`--output=${file}`, '--json'], settingsOf(dirsAt('data')));
  expect(result.status, result.stderr).toBe(0);
  return {
    file,
    manifest: JSON.parse(result.stdout),
    ids: printedIds(result.stderr),
    restore: (...flags: readonly string[]) => run('zk-restore', [...flags, file], settingsOf(dirsAt('new'))),
    [Symbol.dispose]: () => directory[Symbol.dispose](),
  };
}

it.each([
  ['a follower', status('follower'), 'participant', 'serving'],
  ['a member that does not reply', '', 'participant', 'unconfirmed'],
  ['a member without a quorum', notServing, 'participant', 'unconfirmed'],
  ['a read-only member', status('read-only'), 'participant', 'unconfirmed'],
  [
    'a volume that is behind the server at its address',
    status('leader', '0x20000000a'),
    'participant',
    'unconfirmed',
  ],
  ['the only voter, although it does not reply', '', 'observer', 'single'],
])('records the state of %s', async (_, reply, otherRole, sourceState) => {
  using backup = await backUp(reply, otherRole);
  expect(backup.manifest).toMatchObject({ sourceState });
  const expectedIds = sourceState === 'unconfirmed' ? [id] : [];
  expect(backup.ids).toEqual(expectedIds);
  const restored = await backup.restore('--dry-run', `--to-time=${backup.manifest.time}`);
  expect([restored.status, ...printedIds(restored.stderr)]).toEqual([0, ...expectedIds]);
  expect(restored.stderr).toContain(sourceState === 'unconfirmed' ? ': intact: ' : ': whole: ');
});

describe('the backup of a member that was not serving', () => {
  it('is verified and restored with a warning', async () => {
    using backup = await backUp(notServing);
    for (const result of [await run('zk-backup', ['verify', backup.file], {}), await backup.restore()]) {
      expect(result.status).toBe(0);
      expect(result.stderr).toMatch(/backup-source-stale.*can lack any write after zxid 0x200000009/);
    }
  });

  it('is whole up to its last transaction', async () => {
    using backup = await backUp(notServing);
    const beforeLastWrite = new Date(Date.parse(backup.manifest.last.time) - 1).toISOString();
    for (const target of ['--to-zxid=0x200000009', `--to-time=${beforeLastWrite}`]) {
      const { stderr } = await backup.restore('--dry-run', target);
      expect(stderr).toContain(': whole: ');
      expect(printedIds(stderr)).toEqual([]);
    }
  });
});

it.each([
  ['7f9e93b8', undefined],
  ['a652d043', 'serving'],
])('verifies a backup that commit %s wrote, with the source state %s', async (commit, sourceState) => {
  const { status, stdout, stderr } = await run('zk-backup', ['verify', '--json', backupPath(commit)], {});
  expect([status, ...printedIds(stderr)]).toEqual([0]);
  expect(JSON.parse(stdout).sourceState).toBe(sourceState);
});
