// Tests zk-backup du on a tree that is deeper than a recursive walk could follow.
import { expect, it } from 'vitest';
import { operations } from '../support/data-files/transaction-log.ts';
import { filesOf, measureFiles } from '../support/data-files/usage.ts';

const { create, setData } = operations;

it.each(['snapshot', 'log'])('counts a chain of 7,000 znodes in the %s', { timeout: 300_000 }, (place) => {
  const chain = Array.from({ length: 7000 }, (_, depth) => '/a'.repeat(depth + 1));
  const update = setData(chain.at(-1) ?? '', '4444');
  const files =
    place === 'log'
      ? filesOf([], [...chain.map((path) => create(path, '')), update])
      : filesOf(
          chain.map((path) => ({ path, data: '' })),
          [update],
        );
  const { usage } = measureFiles(files, { path: '/a', depth: 0 });
  expect(usage?.subtrees).toMatchObject([{ znodes: 7000, dataBytes: 4 }]);
  expect(usage?.largestValues).toEqual([{ path: chain.at(-1), bytes: 4 }]);
});
