// Finds the value that an operator meant by invalid input, such as 1000000 for Helm's 1e+06. A fix proposes only such a value.
// It never proposes a sample value, because operators paste fixes, and a sample can harm the server or select other data.

import type { ParseResult, Parser } from './parsers.ts';
import { hasSecret } from './problem.ts';
import { closestMatch } from './suggest.ts';

/** The factors that convert other units to the unit of a setting. */
const conversions: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  ms: { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000 },
  seconds: { s: 1, m: 60, min: 60, h: 3600 },
  hours: { h: 1, d: 24 },
  MiB: { m: 1, mb: 1, mi: 1, mib: 1, g: 1024, gb: 1024, gi: 1024, gib: 1024 },
};

/**
 * Returns another spelling of the input that the parser accepts, or undefined if there is none.
 * @param unit the unit of a number, such as `ms`
 */
export function findIntendedValue(
  input: string,
  parser: Pick<Parser<unknown>, 'parse' | 'choices'>,
  unit = '',
): string | undefined {
  // A fix must not repeat a secret.
  if (hasSecret(input)) return undefined;
  // Neither zoo.cfg nor an env file has trailing comments or quotes, so both become part of the value.
  const text = input.replace(/\s+[#!;].*$/, '').replace(/^(["'])(.*)\1$/, '$2');
  const spellings = [
    text,
    ...spellNumber(text, unit),
    ...spellSwitch(text, parser.parse('off')),
    closestMatch(text, parser.choices ?? []),
  ];
  return spellings.find((spelling) => spelling && parser.parse(spelling).ok);
}

/** Returns plain spellings of a number: 1,000 and 1e3 become 1000, 2s becomes 2000 if `unit` is ms, and 2GiB becomes 2g. */
function spellNumber(text: string, unit: string): readonly string[] {
  if (/^0x[\da-f]{1,12}$/i.test(text)) return [String(Number(text))];
  const ungrouped = /^\d{1,3}(?:[,_ ]\d{3})+$/.test(text) ? text.replace(/\D/g, '') : text;
  const [, digits, suffix = ''] =
    /^(\d+(?:\.\d+)?(?:e[+-]?\d+)?) ?([a-z]*)$/.exec(ungrouped.toLowerCase()) ?? [];
  // 10.000 is ambiguous, because the dot may group thousands or start a fraction.
  if (digits === undefined || /^\d{1,3}\.\d{3}$/.test(digits)) return [];
  if (suffix === '') return [String(Number(digits))];
  const converted = convert(digits, suffix, unit);
  return [...(converted === undefined ? [] : [converted]), ...spellJvmSize(digits, suffix)];
}

/** Spells 2GiB as 2g and 2048m. The second form helps with a fraction, which the JVM rejects: 1.5g becomes 1536m. */
function spellJvmSize(digits: string, suffix: string): readonly string[] {
  if (!/^[kmgt]i?b?$/.test(suffix)) return [];
  const inSameUnit = `${digits}${suffix[0]}`;
  const mebibytes = convert(digits, suffix, 'MiB');
  return mebibytes === undefined ? [inSameUnit] : [inSameUnit, `${mebibytes}m`];
}

/** Returns undefined if there is no conversion between the units, or if the result overflows. */
function convert(digits: string, fromUnit: string, toUnit: string): string | undefined {
  const factor = conversions[toUnit]?.[fromUnit];
  if (factor === undefined) return undefined;
  const converted = Number(digits) * factor;
  return Number.isFinite(converted) ? String(converted) : undefined;
}

/** @param off the parser's result for `off`. If that is a keyword, `false` is only its alias. */
function spellSwitch(text: string, off: ParseResult<unknown>): readonly string[] {
  if (/^(?:true|y|yes|on|1|enabled?)$/i.test(text)) return ['true', 'yes'];
  if (!/^(?:false|n|no|off|0|disabled?)$/i.test(text)) return [];
  return off.ok && /^off$/i.test(String(off.value)) ? ['off'] : ['false', 'no', 'off'];
}
