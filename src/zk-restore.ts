// zk-restore: restores a backup onto a server's volume, completely or not at all.
import { drainStdin } from './backup/archive/source.ts';
import { foldersOf } from './backup/folders.ts';
import { restoreProgram } from './backup/programs.ts';
import { runRestore } from './backup/restore/run.ts';
import { findEnsemble } from './ensemble/ensemble.ts';
import { readSettings } from './generate/read-settings.ts';
import { status } from './problem.ts';
import { readCommandLine } from './settings/command-line.ts';
import { readHost } from './system/host.ts';
import { setLogFormat } from './system/log.ts';
import { runProgram } from './system/run.ts';
import { exitOnSignals } from './system/signals.ts';
import { writeStdout } from './system/streams.ts';

async function main(argv: readonly string[]): Promise<number> {
  exitOnSignals();
  try {
    const line = await readCommandLine(argv, restoreProgram, process.stdout.columns);
    if ('answer' in line) {
      writeStdout(line.answer);
      return status.done;
    }
    const host = readHost(process.env);
    const { settings } = readSettings(line.flags, process.env, host);
    setLogFormat(settings.values.logFormat);
    const ensemble = findEnsemble(host, settings);
    await runRestore(line.words[0], line.options, {
      settings,
      folders: foldersOf(settings),
      ensemble: 'myId' in ensemble ? ensemble : undefined,
    });
    return status.done;
  } finally {
    if (argv.includes('-')) await drainStdin();
  }
}

void runProgram(restoreProgram.name, main);
