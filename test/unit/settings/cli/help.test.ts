// Tests the help text and the shell completion that are generated from a command's specification.
import { expect, it } from 'vitest';
import { type CommandSpec, completionFlag } from '../../../../src/settings/cli/command.ts';
import { readCommandLine } from '../../../../src/settings/cli/command-line.ts';

const program: CommandSpec = {
  name: 'zk-example',
  usage: 'zk-example [flags]',
  options: { color: { about: 'A word', value: 'COLOR', complete: async () => ['blue'] } },
  takesSettings: false,
  epilogue: '',
};

async function outputOf(argv: readonly string[], changes: Partial<CommandSpec> = {}): Promise<string> {
  const line = await readCommandLine(argv, { ...program, ...changes });
  return 'output' in line ? line.output : '';
}

it('lists units, defaults and aliases in the help, but no flag for a secret', async () => {
  const help = (await outputOf(['--help-all'], { takesSettings: true })).replace(/\s+/g, ' ');
  for (const part of ['(ms) [ZK_TICK_TIME, default 2000]', '[ZK_DOMAIN]', '--servers', '--set KEY=VALUE'])
    expect(help).toContain(part);
  expect(help).not.toMatch(/--quorum-password|undefined|choices/);
});

it('the help lists no settings for a command that takes none', async () => {
  expect(await outputOf(['--help-all'])).not.toContain('--tick-time');
});

it('the help shows the usage, options, examples and only the main settings, in that order', async () => {
  const command = `zk-example --color ${'blue '.repeat(30)}`;
  const help = await outputOf(['--help'], {
    takesSettings: true,
    mainSettings: ['dataDir'],
    examples: [{ about: 'Paint', command }],
  });
  expect(help).toMatch(/^Usage:\nzk-example .*--color COLOR.*--help-all.*# Paint.*--data-dir/s);
  expect(help.replace(/\\\n +/, '')).toContain(command);
  expect(help).not.toContain('--tick-time');
});

// Columns: typed arguments (the last is being completed), changes to the command, expected candidates.
it.each<[readonly string[], Partial<CommandSpec>, readonly string[]]>([
  [[''], { positionals: ['WORD'], positionalChoices: ['stop'] }, ['stop']],
  [['--color', ''], { positionalChoices: ['stop'] }, ['blue']],
  [['--color', 'blue', ''], { positionals: ['WORD'] }, []],
  [['--c'], { positionals: ['WORD'], positionalChoices: ['stop'] }, []],
  [['--log-format', ''], { takesSettings: true }, ['text', 'json']],
])('completes %j for %j with the non-flag candidates %j', async (args, changes, offered) => {
  const output = await outputOf([completionFlag, program.name, ...args], changes);
  expect(output.match(/^\w+/gm) ?? []).toEqual(offered);
});

it('completes a line that contains --help instead of printing the help', async () => {
  expect(await outputOf([completionFlag, program.name, '--help', '--c'])).toMatch(/^--color/m);
});
