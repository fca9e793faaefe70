// Parses durations on the command line, which may have a unit, as in 500ms, 5s or 2m.
import { matching, type Parser } from './parsers.ts';

const suffixMs: Readonly<Record<string, number>> = { ms: 1, s: 1e3, m: 60e3, h: 3600e3, d: 86_400e3 };
const unitMs = { ms: 1, milliseconds: 1, seconds: 1e3, hours: 3600e3, days: 86_400e3 };

type TimeUnit = keyof typeof unitMs;

export function isTimeUnit(unit: string | undefined): unit is TimeUnit {
  return unit !== undefined && unit in unitMs;
}

/** Converts a duration such as `5s` to `unit`. Returns undefined for any other text, including a bare number. */
export function convertDuration(text: string, unit: TimeUnit): number | undefined {
  const [, count, suffix = ''] = /^(\d{1,15}(?:\.\d+)?)(ms|[smhd])$/.exec(text) ?? [];
  const factor = suffixMs[suffix];
  return factor === undefined ? undefined : Math.round(Number(count) * factor) / unitMs[unit];
}

/** @param unit the unit of the limits, of the result, and of a bare number */
export function duration(min: number, max: number, unit: TimeUnit): Parser<number> {
  const expected = `${unit} from ${min} to ${max}, or that time with a unit (ms, s, m, h, d)`;
  return matching(expected, /^(\d{1,15})$|^.+$/, ([text, bareNumber]) => {
    const value = bareNumber === undefined ? convertDuration(text, unit) : Number(bareNumber);
    return value !== undefined && value >= min && value <= max ? value : undefined;
  });
}
