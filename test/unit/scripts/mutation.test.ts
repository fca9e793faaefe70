import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { instrument } from '../../../scripts/mutation/instrument.ts';
import { mistakesIn } from '../../../scripts/mutation/mistakes.ts';
import { findNoticed } from '../../../scripts/mutation/search.ts';

/** The value of `result` as JSON, or that the source throws. */
function resultOf(source: string, made?: number): string {
  try {
    return runInNewContext(`${source}; JSON.stringify(result)`, {
      makesMistake: (id: number) => id === made,
    });
  } catch {
    return 'throws';
  }
}

it.each([
  'const result = [1, 2, 3].map((n) => (n > 1 && n <= 2) || !n ? n - 1 : Math.max(n, 2))',
  'const result = [undefined, " a "].map((text) => text?.trim().length ?? 0)',
  'const result = [...[1, 2].filter((n) => /^1$/.test(n))]; result.push({ ...{ isOn: true } })',
])('a mistake behind its switch does what it does in the text of %s', (source) => {
  const mistakes = mistakesIn(source).map((mistake, id) => ({ ...mistake, id }));
  const all = instrument(source, mistakes);
  const expected = mistakes.map(({ start, end, text }) =>
    resultOf(source.slice(0, start) + text + source.slice(end)),
  );
  expect(new Set(expected).size).toBeGreaterThan(1);
  expect(mistakes.map(({ id }) => resultOf(all, id))).toEqual(expected);
  expect(resultOf(all)).toBe(resultOf(source));
});

it('a mistake is noticed if it fails a test alone, also behind one that hides it', async () => {
  // 1 keeps the test from reaching 2; 3 and 4 fail it only together.
  const noticed = await findNoticed([1, 2, 3, 4, 5, 6], async (ids) => {
    const reached = new Set(ids.filter((id) => id !== 2 || !ids.includes(1)));
    return { reached, hasFailed: reached.has(2) || reached.has(6) || (reached.has(3) && reached.has(4)) };
  });
  expect(noticed.toSorted()).toEqual([2, 6]);
});
