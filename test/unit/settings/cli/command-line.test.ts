// Tests the command line parser with an example command. A "setting flag" such as --tick-time configures the server, an
// "option" belongs to the command itself, and a "switch" is a boolean of either kind.
import { describe, expect, it } from 'vitest';
import { OperationalError, type Problem } from '../../../../src/base/problem.ts';
import type { CommandSpec } from '../../../../src/settings/cli/command.ts';
import { readCommandLine } from '../../../../src/settings/cli/command-line.ts';
import { flagName } from '../../../../src/settings/definition.ts';
import { groups, settingEntries } from '../../../../src/settings/table.ts';

const command: CommandSpec = {
  name: 'zk-example',
  usage: 'zk-example [flags]',
  options: {
    print: { about: 'A switch' },
    check: { about: 'Another switch', excludes: ['print'] },
    json: { about: 'A switch for others', needs: ['print', 'check'] },
    dir: { about: 'A value', value: 'DIR' },
    color: { about: 'A word', value: 'COLOR', complete: async () => ['blue', 'green'] },
  },
  takesSettings: true,
  epilogue: 'The end.',
};

/** Returns the parsed flags and options, or, as `answer`, the text that a request such as --help prints. */
async function read(...argv: readonly string[]) {
  const line = await readCommandLine(argv, command);
  if ('output' in line) return { answer: line.output };
  return { flags: Object.fromEntries(line.flags), options: Object.fromEntries(line.options) };
}

/** Returns the problems of an invalid command line, and checks for the usage exit code, 64. */
async function problemsOf(...argv: readonly string[]): Promise<readonly Problem[]> {
  const error = await readCommandLine(argv, command).catch((thrown: unknown) => thrown);
  if (!(error instanceof OperationalError))
    throw new Error(`expected a usage error, got ${JSON.stringify(error)}`);
  expect(error.status).toBe(64);
  return error.problems;
}

describe('readCommandLine with setting flags', () => {
  it.each<[title: string, argv: readonly string[], flags: Record<string, readonly string[]>]>([
    ['parses a value after =', ['--tick-time=1000'], { 'tick-time': ['1000'] }],
    ['parses a value in the next argument', ['--tick-time', '1000'], { 'tick-time': ['1000'] }],
    ['accepts underscores in the flag name', ['--tick_time=1000'], { 'tick-time': ['1000'] }],
    ['keeps underscores in the value', ['--data_dir=/my_data'], { 'data-dir': ['/my_data'] }],
    ['accepts the start-zookeeper alias --servers', ['--servers=3'], { servers: ['3'] }],
    ['accepts the start-zookeeper alias --heap', ['--heap=2G'], { heap: ['2G'] }],
    ['accepts the flag derived from the variable name', ['--replicas=3'], { replicas: ['3'] }],
    ['keeps = in the value', ['--jvm-flags=-Da=b'], { 'jvm-flags': ['-Da=b'] }],
    ['keeps a hexadecimal value as text', ['--tick-time=0x10'], { 'tick-time': ['0x10'] }],
    ['keeps leading zeros', ['--tick-time=010'], { 'tick-time': ['010'] }],
    ['accepts an empty value after =', ['--tick-time='], { 'tick-time': [''] }],
    [
      'enables a switch without a value',
      ['--quorum-listen-on-all-ips'],
      { 'quorum-listen-on-all-ips': ['true'] },
    ],
    [
      'parses a switch value after =',
      ['--quorum-listen-on-all-ips=false'],
      { 'quorum-listen-on-all-ips': ['false'] },
    ],
    [
      'parses a switch value in the next argument',
      ['--quorum-listen-on-all-ips', 'false'],
      { 'quorum-listen-on-all-ips': ['false'] },
    ],
    ['collects the values of a repeatable flag', ['--set', 'a=1', '--set=b=2'], { set: ['a=1', 'b=2'] }],
    ['accepts an empty value in the next argument', ['--tick-time', ''], { 'tick-time': [''] }],
    ['does not treat --help in a value as a request for help', ['--domain=--help'], { domain: ['--help'] }],
  ])('%s', async (_title, argv, flags) => {
    expect(await read(...argv)).toEqual({ flags, options: {} });
  });

  it('accepts every flag of the start-zookeeper script', async () => {
    const argv =
      '--servers=3 --data_dir=/d --data_log_dir=/l --log_dir=/g --conf_dir=/c --client_port=2181 --election_port=3888 --server_port=2888 --tick_time=2000 --init_limit=10 --sync_limit=5 --heap=512M --max_client_cnxns=60 --snap_retain_count=3 --purge_interval=12 --max_session_timeout=40000 --min_session_timeout=4000 --log_level=INFO'.split(
        ' ',
      );
    expect(Object.keys((await read(...argv)).flags ?? {})).toHaveLength(argv.length);
  });
});

describe('readCommandLine with command options', () => {
  it.each<[title: string, argv: readonly string[], options: Record<string, string>]>([
    ['enables a switch', ['--print'], { print: 'true' }],
    ['accepts a repeated switch', ['--print', '--print'], { print: 'true' }],
    ['parses a switch before another flag', ['--print', '--dir', '/a'], { print: 'true', dir: '/a' }],
    ['parses a value', ['--dir=/a'], { dir: '/a' }],
    ['parses a switch value after =', ['--print=yes'], { print: 'true' }],
    ['parses a switch value in the next argument', ['--print', 'true'], { print: 'true' }],
    ['omits a disabled switch', ['--print=false', '--check'], { check: 'true' }],
    [
      'accepts an option together with an option that it needs',
      ['--json', '--check'],
      { json: 'true', check: 'true' },
    ],
  ])('%s', async (_title, argv, options) => {
    expect(await read(...argv)).toEqual({ flags: {}, options });
  });
});

describe('readCommandLine with an invalid command line', () => {
  it.each<[title: string, argv: readonly string[], id: string, subject: string, fix: RegExp]>([
    ['an unknown flag', ['--zzzzzzzzzz=1'], 'unknown-flag', '--zzzzzzzzzz', /--help/],
    ['a misspelled setting flag', ['--tick-tiem=1'], 'unknown-flag', '--tick-tiem', /use --tick-time$/],
    ['a misspelled option', ['--prin'], 'unknown-flag', '--prin', /use --print$/],
    ['a misspelled --help', ['--hel'], 'unknown-flag', '--hel', /use --help$/],
    ['a negated switch', ['--no-print'], 'unknown-flag', '--no-print', /--help/],
    ['a short flag', ['-x'], 'unknown-flag', '-x', /--help/],
    ['one hyphen before a flag', ['-tick-time=1'], 'unknown-flag', '-tick-time', /use --tick-time$/],
    ['one hyphen before a switch', ['-print'], 'unknown-flag', '-print', /use --print$/],
    ['a bare --', ['--'], 'unknown-flag', '--', /--help/],
    ['a flag without a name', ['--=1'], 'unknown-flag', '--', /--help/],
    ['a positional argument', ['word'], 'unexpected-argument', 'word', /--help/],
    ['a flag name without hyphens', ['print'], 'unexpected-argument', 'print', /use --print$/],
    [
      'an argument that contains a flag',
      ['a--tick-time=1'],
      'unexpected-argument',
      'a--tick-time=1',
      /--help|use/,
    ],
    ['the last word of one flag', ['--level=1'], 'unknown-flag', '--level', /^use --log-level$/],
    ['the last word of several flags', ['--port=1'], 'unknown-flag', '--port', /--help/],
    ['an empty argument', [''], 'unexpected-argument', '', /--help/],
    [
      'a setting flag without a value',
      ['--tick-time'],
      'flag-needs-value',
      '--tick-time',
      /^--tick-time=VALUE$/,
    ],
    ['an option without a value', ['--dir'], 'flag-needs-value', '--dir', /^--dir=DIR$/],
    ['an option with an empty value', ['--dir='], 'flag-needs-value', '--dir', /^--dir=DIR$/],
    ['a flag as the value', ['--dir', '--print'], 'flag-needs-value', '--dir', /^--dir=DIR$/],
    [
      'a value that starts with a hyphen',
      ['--jvm-flags', '-Xss1m'],
      'flag-needs-value',
      '--jvm-flags',
      /^--jvm-flags=-Xss1m$/,
    ],
    ['a repeated flag', ['--tick-time=1', '--tick-time=2'], 'flag-given-twice', '--tick-time', /only one/],
    ['a flag in two spellings', ['--tick-time=1', '--tick_time=2'], 'flag-given-twice', '--tick-time', /one/],
    ['a flag and its alias', ['--replicas=1', '--servers=2'], 'flag-given-twice', '--replicas', /one/],
    ['an alias and its flag', ['--servers=2', '--replicas=1'], 'flag-given-twice', '--servers', /one/],
    [
      'a repeated flag with the same value',
      ['--replicas=1', '--replicas=1'],
      'flag-given-twice',
      '--replicas',
      /one/,
    ],
    ['a repeated option', ['--dir=/a', '--dir=/b'], 'flag-given-twice', '--dir', /one/],
    [
      'a switch that is both enabled and disabled',
      ['--print', '--print=no'],
      'flag-given-twice',
      '--print',
      /one/,
    ],
    [
      'an invalid switch value',
      ['--print=maybe'],
      'invalid-value',
      '--print',
      /^use --print without a value/,
    ],
    ['mutually exclusive options', ['--print', '--check'], 'conflicting-flags', '--check', /--print/],
    ['an option without the option that it needs', ['--json'], 'flag-needs-flag', '--json', /--print/],
    [
      'an option whose prerequisite is disabled',
      ['--json', '--print=no'],
      'flag-needs-flag',
      '--json',
      /--print/,
    ],
  ])('rejects %s', async (_title, argv, id, subject, fix) => {
    expect(await problemsOf(...argv)).toEqual([
      {
        id,
        severity: 'error',
        subject,
        message: expect.stringContaining(subject),
        fix: expect.stringMatching(fix),
      },
    ]);
  });

  it('rejects setting flags if the command takes no settings', async () => {
    const bare = { ...command, takesSettings: false };
    await expect(readCommandLine(['--tick-time=1'], bare)).rejects.toMatchObject({
      problems: [{ id: 'unknown-flag', subject: '--tick-time' }],
    });
  });

  it('redacts secrets in error messages', async () => {
    const secret = '-Dssl.trustStore.password=hunter2';
    const problems = [
      ...(await problemsOf('--jvm-flags', secret)),
      ...(await problemsOf(`--jvm-flags=${secret}`, `--jvm-flags=${secret}`)),
      ...(await problemsOf('ssl.keyStore.password=hunter2')),
    ];
    expect(problems).toHaveLength(3);
    expect(JSON.stringify(problems)).not.toContain('hunter2');
  });

  it('reports both an empty value and the argument after it', async () => {
    const problems = await problemsOf('--dir', '', 'word');
    expect(problems.map(({ id, subject }) => [id, subject])).toEqual([
      ['flag-needs-value', '--dir'],
      ['unexpected-argument', 'word'],
    ]);
  });

  it('reports all problems together', async () => {
    const problems = await problemsOf('--one-thing', 'word', '--dir=a', '--dir=b');
    expect(problems.map(({ subject }) => subject)).toEqual(['--one-thing', '[hidden]', '--dir']);
  });
});

describe('readCommandLine with help and completion', () => {
  it('lists every group, flag and variable, and the epilogue, in --help-all', async () => {
    const { answer = '' } = await read('--help-all');
    for (const group of groups) expect(answer).toContain(`${group}:`);
    for (const [, setting] of settingEntries) {
      if (setting.isSecret) continue;
      expect(answer).toContain(`--${flagName(setting)}`);
      expect(answer.replace(/\s+/g, ' ')).toContain(`[${setting.env}`);
    }
    expect(answer).toContain('The end.');
    expect(answer).not.toContain('[string]');
  });

  it('has no flags for secrets, because any user can read a command line', async () => {
    const { answer = '' } = await read('--help-all');
    for (const [, setting] of settingEntries)
      if (setting.isSecret) expect(answer).not.toContain(`--${flagName(setting)}`);
    expect((await problemsOf('--quorum-password=hunter2')).map(({ id }) => id)).toEqual(['unknown-flag']);
  });

  it('prints the toolkit version for --version', async () => {
    expect(await read('--version')).toEqual({ answer: '1.2.3\n' });
  });

  it('wraps the help to the terminal width', async () => {
    const lengths = async (width?: number) => {
      const line = await readCommandLine(['--help-all'], command, width);
      return 'output' in line ? line.output.split('\n').map((text) => text.length) : [];
    };
    expect(Math.max(...(await lengths(70)))).toBeLessThanOrEqual(70);
    expect(Math.max(...(await lengths(400)))).toBeLessThanOrEqual(110);
    expect(Math.max(...(await lengths()))).toBeGreaterThan(70);
  });

  it('prints the help even if other flags are invalid', async () => {
    expect(await read('--help', '--zzzz')).toMatchObject({ answer: expect.stringContaining('--print') });
  });

  it('prints a completion script', async () => {
    const { answer } = await read('completion');
    expect(answer).toMatch(/zk-example.*completion/s);
  });

  it.each([
    ['options', ['--pri'], /^(?:.*\n)*--print(?:\n|:)/],
    ['setting flags', ['--tick'], /^(?:.*\n)*--tick-time(?:\n|:)/],
    ['option values', ['--color', ''], /^blue\ngreen\n$/],
  ])('completes %s', async (_title, args, completions) => {
    const { answer } = await read('--get-yargs-completions', 'zk-example', ...args);
    expect(answer).toMatch(completions);
  });
});

it('readCommandLine treats a blank value as missing', async () => {
  expect(await problemsOf('--dir', ' ')).toMatchObject([{ subject: '--dir' }]);
});

it('readCommandLine rejects -- if the command takes no positional arguments', async () => {
  expect(await problemsOf('--')).toMatchObject([{ subject: '--' }]);
});

it('readCommandLine treats - as a positional argument, and rejects extra arguments after --', async () => {
  const withPositional = { ...command, positionals: ['FILE'] };
  expect(await readCommandLine(['-'], withPositional)).toMatchObject({ args: ['-'] });
  await expect(readCommandLine(['a', '--', 'b'], withPositional)).rejects.toMatchObject({
    problems: [{ subject: 'b' }],
  });
});

it('readCommandLine keeps one value for a repeated switch', async () => {
  expect((await read('--strict', '--strict')).flags).toEqual({ strict: ['true'] });
});

it('does not suggest the opposite of a negated flag', async () => {
  expect(await problemsOf('--no-quorum-listen-on-all-ips')).toMatchObject([
    { fix: 'remove it; to disable a switch, use the form --NAME=false' },
  ]);
});

it('explains that a subcommand precedes the flags', async () => {
  const parent = { ...command, positionalChoices: ['verify'] };
  await expect(readCommandLine(['--print', 'verify'], parent)).rejects.toMatchObject({
    problems: [{ fix: 'put the subcommand first: zk-example verify [options]' }],
  });
});
