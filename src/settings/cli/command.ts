// Describes a command's options, positional arguments and help text.
import type { Parser } from '../../base/parsers.ts';
import type { SettingName } from '../table.ts';

/** A flag that belongs to one command and is not a setting. */
export interface CommandOption {
  readonly about: string;
  /** The placeholder for the value in `--help`, such as `DIR`. An option without a placeholder is a switch. */
  readonly value?: string;
  /** Validates and converts the value. Without a parser, the value stays a string. */
  readonly parser?: Parser<unknown>;
  /**
   * The text that is parsed if the option is omitted. `--help` shows it. To make an option mandatory, give it an empty
   * default that its parser rejects.
   */
  readonly default?: string;
  /** A valid use for error messages, such as `--path=/app`. Omit it for a number, because an operator might copy the sample. */
  readonly example?: string;
  /** The heading in `--help`. Defaults to `Options`. */
  readonly group?: string;
  /** The options that this option cannot be combined with, without dashes. */
  readonly excludes?: readonly string[];
  /** The options of which at least one must accompany this option, without dashes. */
  readonly needs?: readonly string[];
  /** True if using it can discard data or remove members. A similar spelling is then no reason to suggest it. */
  readonly isDestructive?: boolean;
  /** Returns the values that shell completion offers. */
  readonly complete?: () => Promise<readonly string[]>;
}

/** Options by flag name, without dashes. */
export type CommandOptions = Readonly<Record<string, CommandOption>>;

interface Example {
  /** An imperative phrase, printed as a comment above the command. */
  readonly about: string;
  readonly command: string;
}

export interface CommandSpec extends Pick<CommandOption, 'isDestructive'> {
  readonly name: string;
  readonly usage: string;
  readonly options: CommandOptions;
  /** The names of the positional arguments, such as `MEMBER`, in order. */
  readonly positionals?: readonly string[];
  /** The positional arguments that shell completion offers, such as subcommand names. */
  readonly positionalChoices?: readonly string[];
  /** Returns the fix for an unknown flag or an extra argument that is a common mistake with this command. */
  readonly unknownArgumentFix?: (arg: string) => string | undefined;
  /** True if the command also accepts a flag for each setting. */
  readonly takesSettings: boolean;
  /** The settings that the command reads; by default, all. Help, completion and hints offer no others. */
  readonly usedSettings?: readonly SettingName[];
  /** The settings that `--help` lists. `--help-all` lists every used setting. */
  readonly mainSettings?: readonly SettingName[];
  readonly examples?: readonly Example[] | undefined;
  readonly epilogue: string;
}

export function usesSetting({ takesSettings, usedSettings }: CommandSpec, name: SettingName): boolean {
  return takesSettings && (usedSettings?.includes(name) ?? true);
}

/** The flag with which a yargs completion script calls the command. */
export const completionFlag = '--get-yargs-completions';
