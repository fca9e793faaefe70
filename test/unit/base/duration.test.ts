// Tests durations with and without a unit.
import { expect, it } from 'vitest';
import { duration } from '../../../src/base/duration.ts';
import { resolveSettings } from '../../../src/settings/resolve.ts';

it.each([
  ['5', 'milliseconds', 5],
  ['5', 'seconds', 5],
  ['5s', 'milliseconds', 5000],
  ['1.1s', 'milliseconds', 1100],
  ['1500ms', 'seconds', 1.5],
  ['2m', 'seconds', 120],
  ['48h', 'days', 2],
] as const)('converts %s to %s', (text, unit, value) => {
  expect(duration(1, 10_000, unit).parse(text)).toEqual({ ok: true, value });
});

it.each(['0s', '1d', '1.5', '-5s', '5x', 's'])('rejects %s as 1 to 60 seconds', (text) => {
  expect(duration(1, 60, 'seconds').parse(text).ok).toBe(false);
});

it('converts a setting flag to the unit of the setting, but never rounds it', () => {
  const flags = new Map(
    Object.entries({ 'tick-time': ['3s'], 'purge-interval': ['30m'], 'init-limit': ['5s'] }),
  );
  const { values, invalid } = resolveSettings({ flags, environment: {}, files: new Map() });
  expect(values.tickTime).toBe(3000);
  expect([...invalid]).toEqual(['initLimit', 'purgeInterval']);
});
