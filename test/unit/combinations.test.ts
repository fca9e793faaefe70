// Tests the table generator of test/chaos/combinations.ts, and the limits that it cites.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { formatCommand } from '../chaos/combinations/life.ts';
import {
  defaultRow,
  exclusions,
  findExclusion,
  optionEntries,
  override,
  stepLimits,
} from '../chaos/combinations/options.ts';
import { generateTable, listPairs } from '../chaos/combinations/table.ts';

const allPairs = optionEntries.flatMap(([name, values], index) =>
  optionEntries
    .slice(index + 1)
    .flatMap(([otherName, otherValues]) =>
      values.flatMap((value) => otherValues.map((other) => `${name}=${value} ${otherName}=${other}`)),
    ),
);

it('covers every supported pair with a few valid rows that depend only on the seed', () => {
  const tables = [1, 2].map(generateTable);
  for (const table of tables) {
    const covered = new Set(table.flatMap(listPairs));
    expect(allPairs.filter((pair) => !covered.has(pair))).toEqual([
      'membership=dynamic shape=groups',
      'membership=dynamic source=zoo-cfg',
      'ids=from-zero source=confluent',
      'ids=gaps source=confluent',
    ]);
    expect(table.filter(findExclusion)).toEqual([]);
    expect(table.length).toBeLessThan(30);
  }
  expect(tables[0]).not.toEqual(tables[1]);
  expect(generateTable(1)).toEqual(tables[0]);
});

it.each([...exclusions, ...Object.values(stepLimits)])('finds $quote in $page', ({ page, quote }) => {
  expect(readFileSync(page, 'utf8').replace(/\s+/g, ' ')).toContain(quote);
});

it('prints a command that repeats a row, in which a later value overrides an option', () => {
  const row = override(defaultRow, ['tls=only', 'shape=one', 'tls=client']);
  expect(formatCommand(row, { steps: 'lose' })).toBe(
    'node test/chaos/combinations.ts --steps=lose tls=client shape=one',
  );
});

it.each(['tls=on', 'color=red', 'tls'])('rejects the option %s', (assignment) => {
  expect(() => override(defaultRow, [assignment])).toThrow('expected one of');
});
