// Tests the reconstruction of deleted znodes from fuzzy snapshots, and from logs with gaps and uncommitted transactions.
import { mkdirSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { OperationalError } from '../../../../../src/base/problem.ts';
import { MemoryGuard } from '../../../../../src/tools/backup/undelete/memory.ts';
import { type Reconstruction, reconstruct } from '../../../../../src/tools/backup/undelete/reconstruct.ts';
import { ZnodeDataStore } from '../../../../../src/tools/backup/undelete/values.ts';
import { openDataSet } from '../../../../../src/zookeeper/data/files.ts';
import type { Files } from '../../../../support/data-files/data-set.ts';
import { snappyOf, snapshotWith, type Znode } from '../../../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../../../support/data-files/transaction-log.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const { create, setData, delete: remove, deleteContainer, multi } = operations;

function reconstructFrom(files: Files, first: bigint, last = first, path = '/'): Reconstruction {
  using directory = temporaryDirectory();
  mkdirSync(`${directory.path}/version-2`);
  for (const [name, bytes] of Object.entries(files))
    writeFileSync(`${directory.path}/version-2/${name}`, bytes);
  const workspace = { values: new ZnodeDataStore(), memory: new MemoryGuard(directory.path) };
  onTestFinished(() => workspace.values[Symbol.dispose]());
  // The files are deleted before their values are read, as autopurge can do.
  return reconstruct(
    '',
    openDataSet(directory.path, directory.path),
    { ranges: [{ first, last }], path },
    workspace,
  );
}

/** Returns the data of each znode except the root, or the ID of the problem. */
function summarize(...args: Parameters<typeof reconstructFrom>): Record<string, string> | string | undefined {
  try {
    const { paths, originals } = reconstructFrom(...args);
    const rows = Array.from({ length: paths.size - 1 }, (_, index) => index + 1);
    return Object.fromEntries(rows.map((row) => [paths.path(row), String(originals.values.read(row))]));
  } catch (error) {
    if (error instanceof OperationalError) return error.problems[0]?.id;
    throw error;
  }
}

const snapshotOfZnodes = (...znodes: readonly Znode[]): Buffer => snapshotWith({ znodes });
const app = { path: '/app', data: 'app', czxid: 1n };
const child = { path: '/app/child', data: 'old', czxid: 2n };
const before = { 'snapshot.2': snapshotOfZnodes(app, child, { path: '/other' }) };

describe('with an incident from zxid 4 to 6', () => {
  const log = {
    'log.3': logOf(
      { zxid: 3n, ...setData('/app/child', 'new') },
      { zxid: 4n, ...remove('/app/child') },
      { zxid: 5n, session: 2n, ...multi(setData('/app', 'changed meanwhile'), remove('/other')) },
      { zxid: 6n, ...remove('/app') },
      { zxid: 7n, ...multi(create('/app', 'replacement'), create('/app/child', 'replacement')) },
    ),
  };
  const expected = { '/app': 'changed meanwhile', '/app/child': 'new' };
  const replacements = [app, child].map(({ path }) => ({ path, data: 'replacement', czxid: 7n }));

  it("takes each znode from just before its own delete, and ignores other sessions' deletes", () => {
    expect(summarize({ ...before, ...log }, 4n, 6n)).toEqual(expected);
  });

  it.each<[string, Buffer]>([
    ['lacks a deleted znode', snapshotOfZnodes(app)],
    ['has the replacements', snapshotOfZnodes(...replacements)],
    ['is corrupt', snapshotOfZnodes(app, child).subarray(0, -5)],
  ])('uses an older snapshot if the newest %s, and fails without one', (_, newest) => {
    expect(summarize({ ...before, 'snapshot.3': newest, ...log }, 4n, 6n)).toEqual(expected);
    expect(summarize({ 'snapshot.3': newest, ...log }, 4n, 6n)).toBe('undelete-history-incomplete');
  });

  it('includes the deleted ancestors of a part of the incident', () => {
    expect(Object.keys(summarize({ ...before, ...log }, 4n, 6n, '/app/child') ?? {})).toEqual([
      '/app',
      '/app/child',
    ]);
  });

  it('rejects a selection without deletes', () => {
    expect(summarize({ ...before, ...log }, 4n, 6n, '/other')).toBe('undelete-incident-not-found');
  });
});

it('takes a parent from before the server deleted it during the incident', () => {
  const log = logOf(
    { zxid: 3n, ...remove('/app/child') },
    { zxid: 4n, session: 0n, ...deleteContainer('/app') },
    { zxid: 5n, ...remove('/other') },
  );
  expect(summarize({ ...before, 'log.3': log }, 3n, 5n)).toMatchObject({
    '/app': 'app',
    '/app/child': 'old',
  });
});

it('applies the earlier operations of the multi that deletes a znode, without any snapshot', () => {
  const log = logOf(
    { zxid: 1n, ...create('/a', 'first') },
    { zxid: 2n, ...multi(setData('/a', 'second'), remove('/a'), create('/a', 'third')) },
  );
  expect(summarize({ 'log.1': log }, 2n)).toEqual({ '/a': 'second' });
});

it('takes the last znode of a path that was deleted twice, and reports the earlier delete', () => {
  const log = logOf(
    { zxid: 3n, ...remove('/app/child') },
    { zxid: 4n, ...create('/app/child', 'default') },
    { zxid: 5n, ...remove('/app/child') },
  );
  const files = { ...before, 'log.3': log };
  expect(summarize(files, 3n, 5n)).toMatchObject({ '/app/child': 'default' });
  expect(reconstructFrom(files, 3n, 5n).firstRepeatedZxid).toBe(3n);
  expect(summarize(files, 3n, 4n)).toMatchObject({ '/app/child': 'old' });
});

it.each([
  ['snapshot.2', (bytes: Buffer) => bytes],
  ['snapshot.2.gz', gzipSync],
  ['snapshot.2.snappy', snappyOf],
])('reads values from far into %s and a log', (name, compress) => {
  const large = { path: '/app/large', data: '0123456789'.repeat(200_000), czxid: 2n };
  const log = logOf(
    { zxid: 3n, ...create('/other', large.data) },
    { zxid: 4n, ...multi(setData('/other', ''), setData('/app', 'new')) },
    { zxid: 5n, ...multi(remove(large.path), remove(child.path)) },
  );
  const files = { [name]: compress(snapshotOfZnodes(app, large, child)), 'log.3': log };
  expect(summarize(files, 5n)).toEqual({ '/app': 'new', [large.path]: large.data, [child.path]: 'old' });
});

it.each([
  ['without a gap', 4n, 'later'],
  ['in the next epoch', 0x1_0000_0001n, 'later'],
  ['after a gap', 5n, 'app'],
])('decides whether a parent gets a change that follows the incident %s', (_, zxid, expected) => {
  const log = logOf({ zxid: 3n, ...remove('/app/child') }, { zxid, ...setData('/app', 'later') });
  expect(summarize({ ...before, 'log.3': log }, 3n)).toMatchObject({ '/app': expected });
});

it('reads values from a log record that is too large to buffer', () => {
  const large = '0123456789'.repeat(500_000);
  const log = logOf(
    { zxid: 1n, ...multi(create('/other', large), create('/a', large), create('/b', 'small')) },
    { zxid: 2n, ...multi(remove('/a'), remove('/b')) },
  );
  expect(summarize({ 'log.1': log }, 2n)).toEqual({ '/a': large, '/b': 'small' });
});

it('takes the highest counter since the first delete', () => {
  const log = logOf(
    { zxid: 1n, ...multi(create('/q'), create('/q/a', '', 90), remove('/q/a'), remove('/q')) },
    { zxid: 2n, ...multi(create('/q'), create('/q/b', '', 40)) },
    { zxid: 3n, ...multi(remove('/q/b'), remove('/q'), create('/q'), create('/q/c', '', 1)) },
    { zxid: 4n, ...multi(remove('/q/c'), remove('/q')) },
  );
  const { paths, originals } = reconstructFrom({ 'log.1': log }, 3n, 4n);
  expect(originals.sequenceCounters.get(paths.add('/q'))).toBe(40);
});

describe('on a former leader that has synced from a snapshot', () => {
  const uncommitted = logOf(
    { zxid: 3n, ...setData('/app/child', 'never committed') },
    { zxid: 4n, ...remove('/app/child') },
  );
  const committed = logOf({ zxid: 0x1_0000_0003n, ...remove('/app/child') });
  const files = { ...before, 'log.3': uncommitted, 'log.100000003': committed };
  const synced = { 'snapshot.100000002': snapshotOfZnodes(app, child) };

  it('ignores the uncommitted write', () => {
    expect(summarize({ ...files, ...synced }, 0x1_0000_0003n)).toMatchObject({ '/app/child': 'old' });
  });

  it('rejects the uncommitted delete', () => {
    expect(summarize({ ...files, ...synced }, 4n)).toBe('undelete-not-committed');
  });

  it('rejects the uncommitted delete if the sync left no gap', () => {
    const withoutGap = {
      'snapshot.100000000': snapshotOfZnodes(app, child),
      'log.100000001': logOf(0x1_0000_0001n),
    };
    expect(summarize({ ...before, 'log.3': uncommitted, ...withoutGap }, 4n)).toBe('undelete-not-committed');
  });

  it('does not replay across the gap if that snapshot is lost', () => {
    const writeOnly = logOf({ zxid: 3n, ...setData('/app/child', 'never committed') });
    expect(summarize({ ...files, 'log.3': writeOnly }, 0x1_0000_0003n)).toBe('undelete-history-incomplete');
  });
});

it.each([
  ['ends', [], false],
  ['continues with the next epoch', [0x1_0000_0001n], true],
  ['continues after a gap', [0x1_0000_0005n], false],
])('reports whether a later leader adopted the delete if the log %s', (_, later, expected) => {
  const log = logOf({ zxid: 3n, ...remove('/app/child') }, ...later);
  expect(reconstructFrom({ ...before, 'log.3': log }, 3n).isAdoptedByLaterEpoch).toBe(expected);
});

it('takes each version from the snapshot or the last write, even if the snapshot includes that write', () => {
  const snapshot = snapshotOfZnodes({ ...app, version: 7 }, { ...child, version: 4 });
  const log = logOf(
    { zxid: 3n, ...multi(setData('/app/child', 'x', 4), setData('/app/child', 'y', 5)) },
    { zxid: 4n, ...multi(remove('/app/child'), remove('/app')) },
  );
  const { versions } = reconstructFrom({ 'snapshot.2': snapshot, 'log.3': log }, 4n).originals;
  expect([versions.get(1), versions.get(2)]).toEqual([7, 5]);
});
