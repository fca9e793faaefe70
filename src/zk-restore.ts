// zk-restore: restores a backup onto a server's volume, completely or not at all.
import { drainStdin } from './backup/archive/source.ts';
import { foldersOf } from './backup/folders.ts';
import { restoreProgram } from './backup/programs.ts';
import { runRestore } from './backup/restore/run.ts';
import type { PeerStates } from './bootstrap/states.ts';
import { type Ensemble, findEnsemble } from './ensemble/ensemble.ts';
import type { Facts } from './generate/facts.ts';
import { gather } from './generate/gather.ts';
import { readSettings } from './generate/read-settings.ts';
import { status } from './problem.ts';
import { readCommandLine } from './settings/command-line.ts';
import { surveyNow } from './startup/survey.ts';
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
    const found = findEnsemble(host, settings);
    const ensemble = 'myId' in found ? found : undefined;
    await runRestore(line.words[0], line.options, {
      settings,
      folders: foldersOf(settings),
      ensemble,
      surveyPeers: async () =>
        ensemble ? surveyPeers(gather(line.flags, process.env, false), ensemble) : new Map(),
    });
    return status.done;
  } finally {
    if (argv.includes('-')) await drainStdin();
  }
}

async function surveyPeers(facts: Facts, ensemble: Ensemble): Promise<PeerStates> {
  const isStandalone = facts.mode === 'static' && ensemble.members.length === 1;
  return isStandalone ? new Map() : (await surveyNow(facts, ensemble)).peers;
}

void runProgram(restoreProgram.name, main);
