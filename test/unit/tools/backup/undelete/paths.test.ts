// Tests the compact index of paths.
import { expect, it } from 'vitest';
import { PathIndex } from '../../../../../src/tools/backup/undelete/paths.ts';

it('finds every path and its parent while the table and the name pages grow', () => {
  const names = Array.from(
    { length: 20_000 },
    (_, number) => `/app/${number % 7}/é${'x'.repeat(number % 50)}${number}`,
  );
  const paths = ['/', `/${'long'.repeat(100_000)}`, ...names];
  const index = new PathIndex();
  const rows = paths.map((path) => index.add(path));
  expect(index.size).toBe(paths.length + 8);
  expect(paths.map((path) => index.find(path))).toEqual(rows);
  expect(rows.map((row) => index.path(row))).toEqual(paths);
  expect(index.path(index.parent(index.add('/app/3/new')))).toBe('/app/3');
  expect(index.find('/app/7')).toBeUndefined();
});

it('distinguishes two paths with the same hash', () => {
  const index = new PathIndex();
  index.add('/n1030321');
  expect(index.find('/n1041723')).toBeUndefined();
});

it('adds and rebuilds a path that is deeper than the call stack', () => {
  const index = new PathIndex();
  const path = '/a'.repeat(20_000);
  const row = index.add(path);
  expect(index.path(index.add('/b/c'))).toBe('/b/c');
  expect(index.path(row)).toBe(path);
});
