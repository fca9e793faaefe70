// The zk-restore command restores a backup onto a server's volume, completely or not at all.
import { OperationalError } from '../../base/problem.ts';
import { writeStdout } from '../../base/streams.ts';
import { findMixedVolume } from '../../server/target/volume.ts';
import type { Invocation } from '../../settings/cli/dispatch.ts';
import { hasForwardedFlags } from '../../settings/cli/used-settings.ts';
import { checkRestoreFlags } from './check-flags.ts';
import { loadSettings, runCli } from './cli.ts';
import { resolveDataDirs } from './directories.ts';
import { restoreSpec } from './options.ts';
import { runRestore } from './restore/run.ts';
import { findEnsemble, surveyPeers } from './survey.ts';

async function restore({ options, flags, args: [path] }: Invocation): Promise<void> {
  const settings = loadSettings(flags);
  const ensemble = findEnsemble(settings);
  const dirs = resolveDataDirs(settings);
  await runRestore(path, options, {
    settings,
    dirs,
    otherVolume: hasForwardedFlags(process.env) ? undefined : findMixedVolume(flags, dirs)?.server,
    ensemble,
    surveyPeers: () => surveyPeers(flags, ensemble),
  }).catch((error: unknown) => {
    // Startup reads the first error as JSON from standard output, and repeats it in its replies to probes.
    if (options.has('for-startup') && error instanceof OperationalError)
      writeStdout(`${JSON.stringify(error.problems.find(({ severity }) => severity === 'error') ?? null)}\n`);
    throw error;
  });
}

runCli({ ...restoreSpec, checkFlags: checkRestoreFlags, run: restore });
