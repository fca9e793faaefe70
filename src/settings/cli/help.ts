// Renders --help, --help-all and shell completion with yargs. This file is bundled separately, so that startup does not
// load yargs.
import yargs, { type Argv, type FallbackCompletionFunction, type Options } from 'yargs';
import { describeDefault } from '../defaults.ts';
import { flagName, flagNames, type SettingDefinition } from '../definition.ts';
import { settingEntries } from '../table.ts';
import { type CommandOption, type CommandSpec, usesSetting } from './command.ts';

/** A line in the help. The label is the flag as it is displayed, without the leading dashes. */
type HelpEntry = readonly [label: string, options: Options];

interface HelpFormat {
  /** True for --help-all. */
  readonly listAllSettings: boolean;
  readonly width: number;
}

/** Renders the usage, options, examples, settings and epilogue, in that order. */
export async function renderHelp(command: CommandSpec, format: HelpFormat): Promise<string> {
  // yargs prints examples after all flags, so the parts before and after them are laid out separately.
  const layout = (entries: readonly HelpEntry[]): Argv =>
    yargs()
      .detectLocale(false)
      .help(false)
      .version(false)
      .wrap(format.width)
      .options(Object.fromEntries(entries));
  const parts = [
    await layout(optionHelpEntries(command)).usage(`Usage:\n${command.usage}`).getHelp(),
    renderExamples(command, format.width),
    await layout(settingHelpEntries(command, format)).epilogue(renderEpilogue(command, format)).getHelp(),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function optionHelpEntries({ options, takesSettings }: CommandSpec): readonly HelpEntry[] {
  const allOptions: CommandSpec['options'] = {
    ...options,
    'help, -h': { about: 'Show this help' },
    ...(takesSettings && { 'help-all': { about: 'Show this help with every setting' } }),
    version: { about: 'Show the toolkit version' },
  };
  return Object.entries(allOptions).map(([name, option]) => [
    option.value === undefined ? name : `${name} ${option.value}`,
    { describe: describeOption(option), group: `${option.group ?? 'Options'}:` },
  ]);
}

function describeOption(option: CommandOption): string {
  return option.default ? `${option.about} [default ${option.default}]` : option.about;
}

/** A long command continues after a backslash, so that it can still be copied. */
function renderExamples({ examples = [] }: CommandSpec, width: number): string {
  const wrap = (line: string): string => {
    const end = line.length > width ? line.lastIndexOf(' --', width - 2) : -1;
    return line.slice(0, Math.max(end, 0)).trim()
      ? `${line.slice(0, end)} \\\n${wrap(`   ${line.slice(end)}`)}`
      : line;
  };
  const texts = examples.map((example) => `  # ${example.about}\n${wrap(`  ${example.command}`)}`);
  return texts.length === 0 ? '' : `Examples:\n${texts.join('\n\n')}`;
}

function listUsedSettings(command: CommandSpec): typeof settingEntries {
  return settingEntries.filter(([name]) => usesSetting(command, name));
}

function settingHelpEntries(command: CommandSpec, { listAllSettings }: HelpFormat): readonly HelpEntry[] {
  return listUsedSettings(command)
    .filter(
      ([name, setting]) => !setting.isSecret && (listAllSettings || command.mainSettings?.includes(name)),
    )
    .flatMap(([, setting]) => {
      const group = `${listAllSettings ? setting.group : 'Settings'}:`;
      const entries: HelpEntry[] = [
        [flagNames(setting).join(', --'), { group, describe: describeSetting(setting) }],
      ];
      if (setting.lineFlag)
        entries.push([
          `${setting.lineFlag} KEY=VALUE`,
          { group, describe: `Add a line to ${setting.env}; repeatable` },
        ]);
      return entries;
    });
}

function describeSetting(setting: SettingDefinition): string {
  const details = [setting.env, describeDefault(setting)].filter((detail) => detail !== undefined);
  const unit = setting.unit ? ` (${setting.unit})` : '';
  return `${setting.description}${unit} [${details.join(', default ')}]`;
}

function renderEpilogue(command: CommandSpec, { listAllSettings }: HelpFormat): string {
  const secrets = listUsedSettings(command)
    .filter(([, setting]) => setting.isSecret)
    .map(([, setting]) => setting.env);
  const isSubcommand = command.name.includes(' ');
  const paragraphs = [command.epilogue];
  if (listAllSettings && secrets.length > 0)
    paragraphs.unshift(`Secret settings have no flag: ${secrets.join(', ')}.`);
  if (!isSubcommand) paragraphs.push(`Shell completion (bash, zsh): source <(${command.name} completion)`);
  return paragraphs.join('\n\n');
}

/** Renders the completion script, or the candidates that the script requests. */
export async function renderCompletion(argv: readonly string[], command: CommandSpec): Promise<string> {
  // yargs completes only flags. This hook takes its candidates and adds the positional arguments.
  const complete: FallbackCompletionFunction = (current, _parsed, completeFlags, done) =>
    completeFlags((_error, candidates = []) => {
      // Do not offer `completion` in place of a positional argument.
      const flags = command.positionals
        ? candidates.filter((candidate) => candidate.startsWith('-'))
        : candidates;
      done([...positionalCandidates(command, argv, current), ...flags]);
    });
  let output = '';
  await yargs()
    // One script completes a command and all its subcommands.
    .scriptName(command.name.replace(/ .*/, ''))
    .detectLocale(false)
    .parserConfiguration({ 'boolean-negation': false })
    .options(command.takesSettings ? completeSettings(command) : {})
    .options(await completeOptions(command))
    .completion('completion', 'Print a bash or zsh completion script', complete)
    .exitProcess(false)
    .parseAsync([...argv], {}, (_error: unknown, _argv: unknown, text: string) => {
      output = text;
    });
  return `${output}\n`;
}

/** Returns the positional arguments to offer, or none while the user is typing a flag or its value. */
function positionalCandidates(
  command: CommandSpec,
  argv: readonly string[],
  current: string,
): readonly string[] {
  const previous = argv.at(-2)?.replace(/^--/, '') ?? '';
  const isValue = command.options[previous]?.value !== undefined;
  return isValue || current.startsWith('-') ? [] : (command.positionalChoices ?? []);
}

async function completeOptions(command: CommandSpec): Promise<Record<string, Options>> {
  const options: Record<string, Options> = {};
  for (const [name, option] of Object.entries(command.options))
    options[name] = {
      describe: describeOption(option),
      ...(option.complete && { choices: await option.complete() }),
    };
  return options;
}

function completeSettings(command: CommandSpec): Record<string, Options> {
  const options: Record<string, Options> = { 'help-all': { describe: 'Show help with every setting' } };
  for (const [, setting] of listUsedSettings(command)) {
    if (setting.isSecret) continue;
    const { choices } = setting.parser;
    options[flagName(setting)] = {
      alias: [...(setting.flagAliases ?? [])],
      describe: setting.description,
      ...(choices && { choices }),
    };
    if (setting.lineFlag) options[setting.lineFlag] = { describe: setting.description };
  }
  return options;
}
