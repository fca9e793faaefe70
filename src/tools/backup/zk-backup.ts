// The zk-backup command backs up one server to a tar archive. Its subcommands list and verify backups, list the logged
// transactions and deletes, and undo a delete.
import { readHost } from '../../base/host.ts';
import { logProblems } from '../../base/log.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { writeStdout } from '../../base/streams.ts';
import type { Command, Invocation } from '../../settings/cli/dispatch.ts';
import { renderManifest } from './archive/manifest.ts';
import { openSource } from './archive/source.ts';
import { loadSettings, runCli } from './cli.ts';
import { backUp } from './create/run.ts';
import { printLog } from './log.ts';
import { backupSpec, listSpec, logSpec, verifySpec } from './options.ts';
import { fileMissing } from './problems.ts';
import { formatBackupList } from './store/list.ts';
import { destinationMissing } from './store/problems.ts';
import { findEnsemble, surveyPeers } from './survey.ts';
import { listDeletes, undelete } from './undelete/commands.ts';
import { deletesSpec, undeleteSpec } from './undelete/options.ts';
import { verifyBackup } from './verify.ts';

const zkBackup: Command = {
  ...backupSpec,
  run: create,
  subcommands: {
    list: { ...listSpec, run: list },
    verify: { ...verifySpec, run: verify },
    log: { ...logSpec, run: printLog },
    deletes: { ...deletesSpec, run: listDeletes },
    undelete: { ...undeleteSpec, run: undelete },
  },
};

async function create({ options, flags }: Invocation): Promise<void> {
  const settings = loadSettings(flags);
  const survey = () => surveyPeers(flags, findEnsemble(settings));
  const manifest = await backUp(options, settings, readHost(process.env), survey);
  if (options.has('json')) writeStdout(renderManifest(manifest));
}

async function list({ options, args: [location] }: Invocation): Promise<void> {
  if (location === undefined) throw new OperationalError(exitCodes.usage, destinationMissing(listSpec.name));
  writeStdout(await formatBackupList(location, { json: options.has('json') }));
}

async function verify({ options, args: [path] }: Invocation): Promise<void> {
  if (path === undefined) throw new OperationalError(exitCodes.usage, fileMissing(verifySpec.name));
  const { text, json, warnings } = await verifyBackup(await openSource(path));
  logProblems(backupSpec.name, warnings);
  writeStdout(options.has('json') ? json : text);
}

runCli(zkBackup);
