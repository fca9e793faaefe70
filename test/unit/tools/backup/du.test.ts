import { expect, it } from 'vitest';
import { findDataWarnings } from '../../../../src/tools/backup/check.ts';
import { maxBufferedBytes } from '../../../../src/zookeeper/data/scanner.ts';
import { dataSetOf } from '../../../support/data-files/data-set.ts';
import { snapshotWith, type Znode } from '../../../support/data-files/snapshot.ts';
import { type Body, logOf, operations } from '../../../support/data-files/transaction-log.ts';
import { type Files, filesOf, measureFiles } from '../../../support/data-files/usage.ts';

const { create, createEphemeral, setData, delete: remove, multi } = operations;
/** The form before ZooKeeper 3.6, without paths. The session of every record is 0xabc. */
const closeSession: Body = { type: -11, fields: [] };

const a = { path: '/a', data: '1' };
const child = { path: '/a/b', data: '22' };

it.each<[string, readonly Znode[], readonly Body[], znodes: number, dataBytes: number]>([
  ['a create that the snapshot lacks', [a], [create('/a/b', '22')], 3, 3],
  ['a create that the snapshot has', [a, child], [create('/a/b', '22')], 3, 3],
  ['a delete that the snapshot lacks', [a, child], [remove('/a/b')], 2, 1],
  ['a delete that the snapshot has', [a], [setData('/a/b', '333'), remove('/a/b')], 2, 1],
  ['a new value', [a, child], [setData('/a', '4444')], 3, 6],
  ['a new value of the root', [], [setData('/', '4444')], 1, 4],
  ['a new value of a new znode', [], [create('/a'), setData('/a', '4444')], 2, 4],
  [
    'a recreated subtree',
    [a, child],
    [remove('/a/b'), remove('/a'), create('/a'), create('/a/c', '1')],
    3,
    1,
  ],
  ['a failed multi', [a], [multi(remove('/a'), operations.error())], 2, 1],
  [
    'a closed owner in the snapshot',
    [{ ...a, ephemeralOwner: 0xabcn }],
    [setData('/a', '1'), closeSession],
    1,
    0,
  ],
  ['an open owner in the snapshot', [{ ...a, ephemeralOwner: 0xdefn }], [closeSession], 2, 1],
  ['a closed owner in the log', [], [createEphemeral('/a'), create('/b'), closeSession], 2, 0],
  [
    'a path that is no longer ephemeral',
    [],
    [createEphemeral('/a'), remove('/a'), create('/a'), closeSession],
    2,
    0,
  ],
])('applies %s', (_title, snapshot, later, znodes, dataBytes) => {
  expect(measureFiles(filesOf(snapshot, later)).usage?.subtrees[0]).toMatchObject({
    path: '/',
    znodes,
    dataBytes,
  });
});

const tree = filesOf(
  [a, child, { path: '/a/b/é' }, { path: '/ab', data: '333' }],
  [create('/a/b/ü'), create('/ab/c')],
);

it('measures the selected subtree in bytes, and lists it to the depth', () => {
  expect(measureFiles(tree, { path: '/a', depth: 0 }).usage).toEqual({
    subtrees: [{ path: '/a', znodes: 4, dataBytes: 3, pathBytes: 20 }],
    omittedSubtrees: 0,
    largestValues: [
      { path: '/a/b', bytes: 2 },
      { path: '/a', bytes: 1 },
    ],
    largestChildLists: [
      { path: '/a/b', children: 2, bytes: 12 },
      { path: '/a', children: 1, bytes: 5 },
    ],
  });
});

it('keeps the largest subtrees, and counts the others', () => {
  expect(measureFiles(tree, { maxSubtrees: 2 }).usage).toMatchObject({
    subtrees: [{ path: '/' }, { path: '/a' }],
    omittedSubtrees: 2,
  });
});

it('finds a leaf, but not a missing znode', () => {
  expect(measureFiles(tree, { path: '/a/b/ü' }).usage?.subtrees).toMatchObject([{ znodes: 1 }]);
  expect(measureFiles(tree, { path: '/b' }).usage).toBeUndefined();
});

it('discards the znodes of an unfinished snapshot', () => {
  const unfinished = snapshotWith({ znodes: [{ path: '/other' }] }).subarray(0, -5);
  expect(measureFiles({ ...tree, 'snapshot.2': unfinished }).usage).toEqual(measureFiles(tree).usage);
});

it('starts from the built-in znodes without a snapshot', () => {
  const { usage } = measureFiles({ 'log.1': logOf({ zxid: 1n, ...create('/a') }) });
  expect(usage?.subtrees).toMatchObject([{ znodes: 4 }, { path: '/zookeeper', znodes: 2 }]);
});

it('reports a hole, unless the server has filled it since', () => {
  const withHole = { 'log.1': logOf(1n, 2n, 3n).fill(0, logOf(1n).length, logOf(1n, 2n).length) };
  expect(() => measureFiles(withHole)).toThrow();
  const { readLog } = dataSetOf({ 'log.1': logOf(1n, 2n, 3n) });
  expect(measureFiles(withHole, {}, { readLog }).state).toMatchObject({ damage: [], last: { zxid: 1n } });
});

const large = 'x'.repeat(maxBufferedBytes + 1);

it.each<[string, () => Files]>([
  ['a snapshot', () => filesOf([a, { path: '/large', data: large }, { path: '/z' }])],
  ['a transaction', () => filesOf([], [create('/large', large), create('/z')])],
  ['a multi', () => filesOf([], [multi(create('/a', '1'), create('/large', large))])],
])('measures and names a value in %s that is too large to buffer', (_title, files) => {
  const { usage, state } = measureFiles(files());
  expect(usage?.largestValues[0]).toEqual({ path: '/large', bytes: large.length });
  expect(findDataWarnings('backup', state, 0xfffff)).toMatchObject([
    { id: 'backup-large-record', message: expect.stringContaining('/large') },
  ]);
});
