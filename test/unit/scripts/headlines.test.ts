// Checks that the README states the lowest and highest median of the throughput table, and not a favorable case.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const table =
  /<!-- throughput -->(.*?)<!-- end -->/s.exec(readFileSync('bench/README.md', 'utf8'))?.[1] ?? '';
const [headers = [], ...rows] = (table.match(/^\|.*/gm) ?? []).map((line) => line.split(/\s*\|\s*/));

/** The ratio of a measure is in the next column. */
function formatRange(phase: string, measure: string): string {
  const percentages = rows
    .filter((row) => row.includes(phase) && row.includes('toolkit'))
    .map((row) => Math.round(100 * Number.parseFloat(row[headers.indexOf(measure) + 1] ?? '')));
  return `${Math.min(...percentages)} to ${Math.max(...percentages)}%`;
}

it('states the warm throughput range of bench/README.md in the README', () => {
  const headline = /#throughput\).*(?:\n .*)*/.exec(readFileSync('README.md', 'utf8'))?.[0] ?? '';
  expect(headline.replace(/\s+/g, ' ').match(/\d+ to \d+%/g)).toEqual([formatRange('Warm', 'Requests/s')]);
});
