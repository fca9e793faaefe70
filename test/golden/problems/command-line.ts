// Cases that trigger the problems of command-line parsing.
import { OperationalError, type Problem } from '../../../src/base/problem.ts';
import { resolveLocalTarget } from '../../../src/server/target/directories.ts';
import { rejectOtherHost } from '../../../src/server/target/host.ts';
import { readToolSettings } from '../../../src/server/target/settings.ts';
import type { CommandSpec } from '../../../src/settings/cli/command.ts';
import { readCommandLine } from '../../../src/settings/cli/command-line.ts';
import { checkUnusedFlags } from '../../../src/settings/cli/used-settings.ts';
import { notCompressed } from '../../../src/tools/backup/create/problems.ts';
import { restoreSpec } from '../../../src/tools/backup/options.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

const command: CommandSpec = {
  name: 'zk-gen-config',
  usage: '',
  options: {
    print: { about: '' },
    check: { about: '', excludes: ['print'] },
    json: { about: '', needs: ['print', 'check'] },
    'for-ordinal': { about: '', value: 'N' },
  },
  takesSettings: true,
  epilogue: '',
};

function parseArgs(...argv: readonly string[]) {
  return async (): Promise<readonly Problem[]> => {
    const thrown = await readCommandLine(argv, command).catch((error: unknown) => error);
    return thrown instanceof OperationalError ? thrown.problems : [];
  };
}

const otherHostFlags = new Map([
  ['host-name', ['zk-2']],
  ['my-id', ['1']],
  ['replicas', ['3']],
  ['data-dir', ['/proc/none']],
  ['conf-dir', ['/proc/none']],
]);

export const commandLineProblems: readonly ProblemCase[] = [
  { id: 'unknown-flag', problems: parseArgs('--tick-tiem=2000') },
  { id: 'unknown-flag', problems: parseArgs('-x') },
  { id: 'unexpected-argument', problems: parseArgs('2000') },
  { id: 'unexpected-argument', problems: parseArgs('print') },
  { id: 'unexpected-argument', problems: parseArgs('--version', '3.9') },
  { id: 'setting-ignored', problems: () => checkUnusedFlags(restoreSpec, new Map([['heap', ['2G']]])) },
  {
    id: 'flag-not-applicable',
    problems: () =>
      problemsThrown(() =>
        rejectOtherHost(otherHostFlags, resolveLocalTarget(readToolSettings(otherHostFlags))),
      ),
  },
  { id: 'backup-not-compressed', problems: () => [notCompressed('backup.tar.gz')] },
  { id: 'flag-needs-value', problems: parseArgs('--for-ordinal') },
  { id: 'flag-needs-value', problems: parseArgs('--jvm-flags', '-Xss1m') },
  { id: 'flag-given-twice', problems: parseArgs('--replicas=3', '--servers=5') },
  { id: 'conflicting-flags', problems: parseArgs('--print', '--check') },
  { id: 'flag-needs-flag', problems: parseArgs('--json') },
  { id: 'invalid-value', problems: parseArgs('--print=maybe') },
];
