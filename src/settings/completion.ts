// Shell completion, provided by yargs: the script itself and the candidates that it requests.
import yargs, { type FallbackCompletionFunction, type Options } from 'yargs';
import type { Program } from './program.ts';
import { flagOf } from './row.ts';
import { rows } from './table.ts';

export async function completionText(argv: readonly string[], program: Program): Promise<string> {
  const complete: FallbackCompletionFunction = (current, _parsed, completeFlags, done) =>
    completeFlags((_error, others = []) => {
      // Do not offer `completion` in place of a positional argument.
      const flags = program.words ? others.filter((word) => word.startsWith('-')) : others;
      done([...positionalCandidates(program, argv, current), ...flags]);
    });
  let output = '';
  await yargs()
    // One script completes a command and all its subcommands.
    .scriptName(program.name.replace(/ .*/, ''))
    .detectLocale(false)
    .parserConfiguration({ 'boolean-negation': false })
    .options(program.takesSettings ? settingOptions() : {})
    .options(await programOptions(program))
    .completion('completion', 'Print a bash or zsh completion script', complete)
    .exitProcess(false)
    .parseAsync([...argv], {}, (_error: unknown, _argv: unknown, text: string) => {
      output = text;
    });
  return `${output}\n`;
}

function positionalCandidates(program: Program, argv: readonly string[], current: string): readonly string[] {
  const previous = argv.at(-2)?.replace(/^--/, '') ?? '';
  const isValue = program.options[previous]?.value !== undefined;
  return isValue || current.startsWith('-') ? [] : (program.completeWords ?? []);
}

async function programOptions(program: Program): Promise<Record<string, Options>> {
  const options: Record<string, Options> = {};
  for (const [name, { about, complete }] of Object.entries(program.options))
    options[name] = { describe: about, ...(complete && { choices: await complete() }) };
  return options;
}

function settingOptions(): Record<string, Options> {
  const options: Record<string, Options> = { 'help-all': { describe: 'Show help with every setting' } };
  for (const [, row] of rows) {
    if (row.isSecret) continue;
    const { choices } = row.kind;
    options[flagOf(row)] = {
      alias: [...(row.flagAliases ?? [])],
      describe: row.about,
      ...(choices && { choices }),
    };
    if (row.lineFlag) options[row.lineFlag] = { describe: row.about };
  }
  return options;
}
