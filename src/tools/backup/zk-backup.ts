// The zk-backup command backs up one server to a tar archive. Its subcommands list and verify backups, show what fills
// the tree, list the logged transactions and deletes, and undo a delete.
import { formatColumns } from '../../base/format.ts';
import { readHost } from '../../base/host.ts';
import { logProblems } from '../../base/log.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { writeStdout } from '../../base/streams.ts';
import { readSettings } from '../../server/load-settings.ts';
import type { LocalTarget } from '../../server/target/directories.ts';
import type { Command, Invocation } from '../../settings/cli/dispatch.ts';
import { renderManifest } from './archive/manifest.ts';
import { openSource } from './archive/source.ts';
import { findDataWarnings, findStaleWarnings } from './check.ts';
import { checkSourceFlags } from './check-flags.ts';
import { runCli, withLocalTarget } from './cli.ts';
import { backUp } from './create/run.ts';
import { printUsage } from './du/run.ts';
import { printLog } from './log.ts';
import { findMaxBuffer } from './max-buffer.ts';
import { backupSpec, duSpec, listSpec, logSpec, verifySpec } from './options.ts';
import { fileMissing } from './problems.ts';
import { formatBackupList } from './store/list.ts';
import { destinationMissing } from './store/problems.ts';
import { findEnsemble, surveyPeers } from './survey.ts';
import { listDeletes, undelete } from './undelete/commands.ts';
import { deletesSpec, undeleteSpec } from './undelete/options.ts';
import { verifyBackup } from './verify.ts';

const readsLogs = checkSourceFlags('logs');
const readsData = checkSourceFlags('snapshots and logs');

const subcommands: Readonly<Record<string, Command & { readonly about: string }>> = {
  list: { ...listSpec, run: list, about: 'List the backups in a destination' },
  verify: { ...verifySpec, run: verify, about: 'Check that a backup can be restored' },
  du: {
    ...duSpec,
    ...withLocalTarget(readsData, printUsage),
    about: 'Show the largest subtrees, values and child lists',
  },
  log: { ...logSpec, ...withLocalTarget(readsLogs, printLog), about: 'List the logged transactions' },
  deletes: {
    ...deletesSpec,
    ...withLocalTarget(readsLogs, listDeletes),
    about: 'List the deletes, grouped by incident',
  },
  undelete: { ...undeleteSpec, ...withLocalTarget(readsData, undelete), about: 'Recreate deleted znodes' },
};

const overview = formatColumns(
  Object.values(subcommands).map(({ name, about }) => [name, about]),
  '  ',
);

const suggestRestore = (arg: string): string | undefined =>
  /^(?:--)?restore$/.test(arg) ? 'use zk-restore, which is a separate command' : undefined;

const zkBackup: Command = {
  ...backupSpec,
  ...withLocalTarget(readsData, create),
  usage: `${backupSpec.usage}\n\n${overview}\nRun zk-backup SUBCOMMAND --help for details.`,
  subcommands,
  positionalChoices: Object.keys(subcommands),
  unknownArgumentFix: suggestRestore,
  // Only a plain name or path gets this fix, because the message repeats the argument. Anything else may be a URL with
  // credentials. It is left to the argument parser, whose error hides them.
  unknownSubcommandFix: (name) =>
    suggestRestore(name) ??
    (/^[\w./-]+$/.test(name) ? 'see zk-backup --help; to back up to a file, use --output=FILE' : undefined),
};

/** `options` are the command's own flags, such as --output. `flags` are server settings, such as --data-dir. */
async function create({ options, flags }: Invocation, target: LocalTarget): Promise<void> {
  const survey = () => surveyPeers(flags, findEnsemble(target.settings));
  const manifest = await backUp(options, target, readHost(process.env), survey);
  if (options.has('json')) writeStdout(renderManifest(manifest));
}

async function list({ options, args: [location] }: Invocation): Promise<void> {
  if (location === undefined) throw new OperationalError(exitCodes.usage, destinationMissing(listSpec.name));
  writeStdout(await formatBackupList(location, { json: options.has('json') }));
}

async function verify({ options, flags, args: [path] }: Invocation): Promise<void> {
  if (path === undefined) throw new OperationalError(exitCodes.usage, fileMissing(verifySpec.name));
  const source = await openSource(path);
  const { text, json, manifest, state } = await verifyBackup(source);
  const { settings } = readSettings(flags, process.env, readHost(process.env));
  logProblems(backupSpec.name, findDataWarnings(source.path, state, findMaxBuffer(settings, manifest)));
  logProblems(backupSpec.name, findStaleWarnings(source.path, manifest));
  writeStdout(options.has('json') ? json : text);
}

runCli(zkBackup);
