// The command lines of zk-ok and zk-metrics as typed values. The numbers in them are read in numbers.ts.
import { readFlags } from '../settings/flags.ts';
import type { Program } from '../settings/program.ts';
import type { OptionRows, OptionValues } from './option-rows.ts';

export type ProbeLine<R extends OptionRows> =
  | { readonly answer: string }
  | { readonly values: OptionValues<R>; readonly port: string | undefined };

/** @throws {OperationalError} with every problem of the flags and the argument */
export async function readOptions<R extends OptionRows>(
  name: string,
  argv: readonly string[],
  rows: R,
  help: Pick<Program, 'usage' | 'examples' | 'epilogue'>,
): Promise<ProbeLine<R>> {
  const program = { ...help, name, options: rows, words: ['PORT'], takesSettings: false };
  const line = await readFlags(argv, program, []);
  if ('answer' in line) return line;
  const values = [...line.options].map(([flag, text]) => [flag, rows[flag]?.value === undefined || text]);
  // The rows say which flags have values, which the types of a map have lost.
  return { values: Object.fromEntries(values) as OptionValues<R>, port: line.words[0] };
}
