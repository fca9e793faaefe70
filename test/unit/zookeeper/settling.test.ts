// Tests how long a new pod settles.
import { expect, it } from 'vitest';
import { remainingSettlingSeconds, settlingSeconds } from '../../../src/zookeeper/settling.ts';

it.each([
  [undefined, 38],
  [0, 13],
  [5, 13],
  [10, 18],
  [30, 38],
  [3600, 38],
])('settles for a TTL of %s seconds for %i seconds', (ttlSeconds, expected) => {
  expect(settlingSeconds(ttlSeconds)).toBe(expected);
});

it.each([
  ['that has published no time', undefined, 0],
  ['whose time has passed', 1000, 0],
  ['whose time is a fraction of a second away', 1001, 1],
  ['whose clock is a little ahead', 1045, 45],
  ['whose clock is far ahead', 4600, 0],
])('finds the remaining time of a pod %s', (_title, readyAtSeconds, expected) => {
  expect(remainingSettlingSeconds(readyAtSeconds, 1_000_500)).toBe(expected);
});
