// Parses the flag values of zk-backup and zk-restore. Each function throws a usage error for an invalid value.
import { OperationalError, status } from '../problem.ts';
import { invalidValue } from '../settings/kind.ts';

export type Options = ReadonlyMap<string, string>;

export function invalidFlag(flag: string, expected: string, text: string, example: string): OperationalError {
  return new OperationalError(status.usage, invalidValue(flag, expected, text, `${flag}=${example}`));
}

export const zxidPattern = /^0x[0-9a-f]{1,16}$/i;

/** Requires the prefix, because file names and metrics print zxids without it, in different bases. */
export function parseZxid(flag: string, text: string): bigint {
  if (zxidPattern.test(text)) return BigInt(text);
  throw invalidFlag(flag, 'a hexadecimal zxid with the prefix 0x', text, '0x200000009');
}

/** Requires a zone, because the container's time zone is rarely the operator's. */
export function parseTime(flag: string, text: string): number {
  const day = /^(\d{4}-\d\d-\d\d)[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d)$/i.exec(text)?.[1];
  const timeMs = Date.parse(text);
  // Date.parse turns February 30 into a day in March.
  if (day && !Number.isNaN(timeMs) && new Date(day).toJSON()?.startsWith(day)) return timeMs;
  throw invalidFlag(flag, 'an RFC 3339 time with a zone (Z or an offset)', text, '2026-03-01T14:30:00Z');
}
