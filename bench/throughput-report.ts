// Summarizes the rounds of the throughput benchmark in its table.
import { formatRange } from './compare.ts';
import { median } from './median.ts';
import type { LoadResult } from './turns.ts';

export interface Sample extends LoadResult {
  /** Identifies the round. A ratio compares samples of the same round. */
  readonly round: string;
  readonly servers: string;
  readonly phase: string;
  readonly variant: string;
}

type Measure = keyof LoadResult;

const measures: readonly Measure[] = ['requestsPerSecond', 'cpuMicros', 'p99Ms'];
export const baseline = 'official';
export const headers: readonly string[] = [
  'Servers',
  'Phase',
  'Variant',
  'Rounds',
  'Requests/s',
  'Ratio',
  'CPU, µs',
  'Ratio',
  'p99, ms',
  'Ratio',
];

export function formatRows(samples: readonly Sample[]): readonly (readonly string[])[] {
  return groupByCase(samples).flatMap((group) =>
    [...Map.groupBy(group, ({ variant }) => variant)].map(([variant, own]) => [
      own[0]?.servers ?? '',
      own[0]?.phase ?? '',
      variant,
      String(own.length),
      ...measures.flatMap((measure) => {
        const ratios = variant === baseline ? [] : findRatios(group, variant, measure);
        const value = median(own.map((sample) => sample[measure])).toFixed(measure === 'p99Ms' ? 1 : 0);
        return [value, ratios.length > 0 ? formatRange(ratios, 2) : ''];
      }),
    ]),
  );
}

function groupByCase(samples: readonly Sample[]): readonly (readonly Sample[])[] {
  return [...Map.groupBy(samples, ({ servers, phase }) => `${servers} ${phase}`).values()];
}

function findRatios(group: readonly Sample[], variant: string, measure: Measure): readonly number[] {
  return [...Map.groupBy(group, ({ round }) => round).values()].flatMap((round) => {
    const [own, base] = [variant, baseline].map((name) => round.find((sample) => sample.variant === name));
    return own && base ? [own[measure] / base[measure]] : [];
  });
}
