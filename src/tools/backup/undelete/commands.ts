// Implements `zk-backup deletes`, which finds an accidental delete, and `zk-backup undelete`, which undoes it.
//
// ZooKeeper cannot set a sequence counter or a data version, so an undelete raises them by repeated writes, called increments.

import { ignoreErrors } from '../../../base/files.ts';
import { logInfo, logProblems } from '../../../base/log.ts';
import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { writeStdout } from '../../../base/streams.ts';
import { checkKeyFlags } from '../../../health/tls.ts';
import type { LocalTarget } from '../../../server/target/directories.ts';
import type { Invocation } from '../../../settings/cli/dispatch.ts';
import { parseOptionValues } from '../../../settings/cli/option-values.ts';
import { listDataFiles } from '../../../zookeeper/data/files.ts';
import { requireSourceDirs } from '../directories.ts';
import { adviseOnPeriod, backupSpec, invalidFlag, overlapsPeriod } from '../options.ts';
import { withDataFiles } from '../read-data.ts';
import { adviseOnIncidents } from './advice.ts';
import { UndeleteTransactions } from './authorship.ts';
import type { Row } from './columns.ts';
import { checkServerEnsemble, findServer, readCredentials } from './connect.ts';
import { findIncidents, groupIncidents } from './incidents.ts';
import { keepHeapSmall, MemoryGuard, readLocalPod } from './memory.ts';
import { deletesSpec, type UndeleteOptions, undeleteSpec } from './options.ts';
import { isIncomplete } from './plan.ts';
import {
  commitUnconfirmed,
  countersLowered,
  deletedRepeatedly,
  namesReused,
  samplePaths,
  selectionMissing,
  versionsLowered,
  znodesWithheld,
} from './problems.ts';
import { sameEnsemble } from './provenance.ts';
import { type Reconstruction, reconstruct } from './reconstruct.ts';
import { formatIncidents, formatIncidentsAsJson, formatOutcome } from './report.ts';
import { type Outcome, runUndelete } from './run.ts';
import { ZnodeDataStore } from './values.ts';

const { name } = backupSpec;
/** The memory needed to format one incident. */
const outputBytesPerIncident = 1500;
const outputChunkLength = 64 * 1024;
const adviceAfterPreview =
  'this is a preview; stop any client that creates sequential znodes in this subtree, then add --apply';
const adviceAfterApply =
  'start the clients that you stopped; restart every client that ran during the delete, because it may have lost watches or ephemeral znodes';

export interface Context {
  readonly memory: MemoryGuard;
  print(text: string): void;
  advise(text: string): void;
  warn(problems: readonly Problem[]): void;
}

function systemContext({ settings }: LocalTarget): Context {
  keepHeapSmall();
  return {
    memory: new MemoryGuard(undefined, readLocalPod(settings)),
    print: writeStdout,
    advise: (text) => logInfo(name, text),
    warn: (problems) => logProblems(name, problems),
  };
}

export async function listDeletes(
  { options, flags, args }: Invocation,
  target: LocalTarget,
  { memory, print, advise, warn }: Context = systemContext(target),
): Promise<void> {
  const { path = '/', since, until, json } = parseOptionValues(deletesSpec.options, options);
  for (const message of adviseOnPeriod({ since, until })) advise(message);
  const isInPeriod = (firstMs: number, lastMs: number): boolean =>
    overlapsPeriod(firstMs, lastMs, { since, until });
  const { incidents, warnings } = await withDataFiles(
    args[0],
    target,
    'logs',
    (subject, { logs }) => findIncidents(subject, logs, { subtree: path, isInPeriod }, memory.poll),
    { beforeEachChunk: memory.poll },
  );
  memory.assertCanGrowBy(incidents.length * outputBytesPerIncident);
  const groups = groupIncidents(incidents);
  print(json ? formatIncidentsAsJson(groups) : formatIncidents(groups));
  warn(warnings);
  // With --json, the only advice is the note that nothing was found.
  if (json && groups.length > 0) return;
  const settingFlags = [...flags].flatMap(([flag, values]) => values.map((value) => `--${flag}=${value}`));
  for (const message of adviseOnIncidents(groups, [...settingFlags, ...args])) advise(message);
}

export async function undelete(
  { options: raw, args: [file] }: Invocation,
  target: LocalTarget,
  { memory, print, advise, warn }: Context = systemContext(target),
): Promise<number> {
  const { settings } = target;
  const options = parseOptionValues(undeleteSpec.options, raw);
  const { incident: zxidRanges, path } = options;
  if (zxidRanges === undefined || path === undefined)
    throw new OperationalError(exitCodes.usage, selectionMissing());
  if (file === '-' && options['digest-file'] === '-')
    throw invalidFlag('--digest-file', 'a file, because standard input carries the backup', '-', 'FILE');
  const credentials = readCredentials(options, settings);
  using values = new ZnodeDataStore();
  // The transactions of earlier undeletes, which distinguish a restored znode from one that an application recreated.
  const undeleteTransactions = new UndeleteTransactions();
  // The files are read before the session opens, because reading them can take longer than its timeout.
  const { subject, provenance, reconstruction } = await withDataFiles(
    file,
    target,
    'snapshots and logs',
    async (subject, data, provenance) => {
      const selection = { ranges: zxidRanges, path };
      const reconstruction = reconstruct(subject, data, selection, { values, memory });
      undeleteTransactions.addLogs(data.logs, reconstruction.firstDeleteZxid);
      return { subject, provenance, reconstruction };
    },
    { beforeEachChunk: memory.poll, hasReadStdin: options['digest-file'] === '-' },
  );
  warn(checkKeyFlags(options));
  const server = await findServer(options, settings);
  // The files and the server may belong to different ensembles, unless both are local.
  const isOwnVolume = file === undefined && options.host === undefined;
  const { isForeign, warnings } = isOwnVolume
    ? sameEnsemble
    : await checkServerEnsemble({ name: subject, provenance }, server, options, target);
  warn(warnings);
  // A backup lacks the undeletes that ran after it, so search the local logs too. If the backup is from an unrelated ensemble
  // (`isForeign`), its zxids do not apply to these logs, so search from zxid 0.
  if (file !== undefined) {
    const logs = ignoreErrors(() => listDataFiles(requireSourceDirs(target).dataLogDir, 'log')) ?? [];
    undeleteTransactions.addLogs(logs, isForeign ? 0n : reconstruction.firstDeleteZxid);
  }
  const outcome = await runUndelete({
    reconstruction,
    server,
    credentials,
    options,
    undeleteTransactions,
    memory,
    isForeign,
  });
  printInChunks(formatOutcome(reconstruction, outcome, options), print);
  warn(findWarnings(subject, reconstruction, outcome, options.apply));
  const hasChanges = outcome.restored.size + outcome.counterIncrements > 0;
  if (hasChanges) advise(options.apply ? adviceAfterApply : adviceAfterPreview);
  return exitCodeFor(outcome, options);
}

function exitCodeFor({ plan, versions }: Outcome, options: UndeleteOptions): number {
  if (!options.apply) return exitCodes.done;
  const hasUnacceptedLowerVersions = versions.loweredByCause.size > 0 && !options['allow-lower-versions'];
  return isIncomplete(plan) || hasUnacceptedLowerVersions ? exitCodes.different : exitCodes.done;
}

function printInChunks(pieces: Iterable<string>, print: Context['print']): void {
  let text = '';
  for (const piece of pieces) {
    text += piece;
    if (text.length < outputChunkLength) continue;
    print(text);
    text = '';
  }
  print(text);
}

function findWarnings(
  subject: string,
  { paths, repeated, firstRepeatedZxid }: Reconstruction,
  { plan, versions, versionIncrements, isCommitConfirmed }: Outcome,
  isApplied: boolean,
): readonly Problem[] {
  const sample = (rows: Iterable<Row>): readonly string[] => samplePaths(paths, rows);
  const { withheld, countersWithheld, reusedNames } = plan;
  const warnings: Problem[] = [];
  if (!isCommitConfirmed) warnings.push(commitUnconfirmed(subject));
  if (firstRepeatedZxid !== undefined) warnings.push(deletedRepeatedly(sample(repeated), firstRepeatedZxid));
  // Beneath a parent that was recreated or deleted again, the undelete withholds both znodes and sequence counters.
  if (withheld.size + countersWithheld.size > 0)
    warnings.push(znodesWithheld({ znodeCount: withheld.size, counterPaths: sample(countersWithheld) }));
  if (reusedNames.size > 0) warnings.push(namesReused(sample(reusedNames), reusedNames.size));
  if (plan.countersLowered.size > 0) warnings.push(countersLowered(sample(plan.countersLowered)));
  // The value to suggest for --max-version-increments.
  const neededIncrements = versionIncrements + versions.overBudgetIncrements;
  for (const [cause, rows] of versions.loweredByCause)
    warnings.push(versionsLowered(cause, sample(rows), { neededIncrements, isApplied }));
  return warnings;
}
