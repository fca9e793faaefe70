// Converts the options on a command line to typed values, using each option's parser and default.
import { findIntendedValue } from '../../base/intended-value.ts';
import { invalidValue, type Parser } from '../../base/parsers.ts';
import { exitCodes, OperationalError, type Problem } from '../../base/problem.ts';
import type { CommandOption, CommandOptions } from './command.ts';

/** The options as the user typed them. An enabled switch has the value `true`, and a disabled switch is absent. */
export type RawOptions = ReadonlyMap<string, string>;

/** The parser's result type, a string for an option without a parser, or a boolean for a switch. */
type OptionValue<Option> = Option extends { readonly parser: Parser<infer Value> }
  ? Value | (Option extends { readonly default: string } ? never : undefined)
  : Option extends { readonly value: string }
    ? string | undefined
    : boolean;

export type OptionValues<Options> = { readonly [Name in keyof Options]: OptionValue<Options[Name]> };

/** @throws {OperationalError} for the first invalid value, in the order of `options` */
export function parseOptionValues<Options extends CommandOptions>(
  options: Options,
  raw: RawOptions,
): OptionValues<Options> {
  const entries = Object.entries(options).map(([name, option]) => [
    name,
    parseOption(name, option, raw.get(name)),
  ]);
  // Object.fromEntries loses the type of each key.
  return Object.fromEntries(entries) as OptionValues<Options>;
}

/** @throws {OperationalError} if the value is invalid */
export function parseOption<Option extends CommandOption>(
  name: string,
  option: Option,
  text: string | undefined,
): OptionValue<Option> {
  const result = validateOption(name, option, text);
  if ('problem' in result) throw new OperationalError(exitCodes.usage, result.problem);
  return result.value;
}

/** Like `parseOption`, but returns the problem, so that the caller can report several problems together. */
export function validateOption<Option extends CommandOption>(
  name: string,
  option: Option,
  specified: string | undefined,
): { readonly value: OptionValue<Option> } | { readonly problem: Problem } {
  const accept = (value: unknown) => ({ value: value as OptionValue<Option> });
  const text = specified ?? option.default;
  const isSwitch = option.value === undefined;
  if (isSwitch) return accept(text !== undefined);
  if (text === undefined || option.parser === undefined) return accept(text);
  const result = option.parser.parse(text);
  if (result.ok) return accept(result.value);
  const intended = result.suggestion ?? findIntendedValue(text, option.parser);
  const form = option.example ?? `--${name}=${option.value}`;
  const fix = intended === undefined ? `correct the value, in the form ${form}` : `--${name}=${intended}`;
  return { problem: invalidValue(`--${name}`, result.expected, text, fix) };
}
