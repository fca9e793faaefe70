// Generates a short table of valid rows that covers every supported pair of option values.
import { Random } from '../random.ts';
import { buildRow, findExclusion, listAssignments, options, override, type Row } from './options.ts';

/** Enough random rows to contain every supported pair, which the unit test verifies. */
const sampleSize = 600;
const movesPerRow = 500;

/** Returns pairs such as `tls=only shape=one`. */
export function listPairs(row: Row): readonly string[] {
  const assignments = listAssignments(row);
  return assignments.flatMap((first, index) =>
    assignments.slice(index + 1).map((second) => `${first} ${second}`),
  );
}

/** Repeatedly moves a missing pair into the row where it displaces the fewest others, and adds a row if that does not suffice. */
export function generateTable(seed: number): readonly Row[] {
  const random = new Random(seed);
  const counts = new Map(
    Array.from({ length: sampleSize }, () => drawRow(random))
      .flatMap(listPairs)
      .map((pair) => [pair, 0]),
  );
  const count = (row: Row, change: number) => {
    for (const pair of listPairs(row)) counts.set(pair, (counts.get(pair) ?? 0) + change);
  };
  const countPairsWith = (row: Row, uses: number) =>
    listPairs(row).filter((pair) => counts.get(pair) === uses).length;
  const measureGain = (row: Row, changed: Row) => {
    count(row, -1);
    const gain = countPairsWith(changed, 0) - countPairsWith(row, 0);
    count(row, 1);
    return gain;
  };

  // The two options with the most values need a row for each of their pairs.
  const rows = options.address.flatMap((address) =>
    options.source.map((source) => drawRow(random, { address, source })),
  );
  for (const row of rows) count(row, 1);
  let lastChanged: Row | undefined;
  for (let move = 1; ; move += 1) {
    const missing = [...counts.keys()].filter((pair) => counts.get(pair) === 0);
    if (missing.length === 0) return rows;
    if (move % movesPerRow === 0) {
      const row = drawRow(random);
      rows.push(row);
      count(row, 1);
    }
    const pair = missing[random.below(missing.length)]?.split(' ') ?? [];
    const [best] = random
      .shuffled(rows)
      // The best move would often undo the previous move.
      .filter(
        (row) => row !== lastChanged && listAssignments(row).some((assignment) => pair.includes(assignment)),
      )
      .map((row) => ({ row, changed: override(row, pair) }))
      .filter(({ changed }) => !findExclusion(changed))
      .map(({ row, changed }) => ({ row, changed, gain: measureGain(row, changed) }))
      .sort((a, b) => b.gain - a.gain);
    if (!best) continue;
    count(best.row, -1);
    count(best.changed, 1);
    rows[rows.indexOf(best.row)] = best.changed;
    lastChanged = best.changed;
  }
}

function drawRow(random: Random, fixed: Partial<Row> = {}): Row {
  const row = { ...buildRow((values) => random.pick(values)), ...fixed };
  return findExclusion(row) ? drawRow(random, fixed) : row;
}
