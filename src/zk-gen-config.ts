// The zk-gen-config command: generates the configuration files of one ZooKeeper server, which the user then starts with
// zkServer.sh. With --print, --explain or --check, it reports on those files instead of writing them.

import { exitOnSignals, runCommand } from './base/exit.ts';
import { logProblems, setLogFormat } from './base/log.ts';
import { invalidValue, wholeNumber } from './base/parsers.ts';
import { exitCodes, OperationalError, type Problem } from './base/problem.ts';
import { beginUninterruptibleWork } from './base/signals.ts';
import { writeStdout } from './base/streams.ts';
import { closestMatch } from './base/suggest.ts';
import { flagsNotPassed } from './compat/custom-config/index.ts';
import { formatAssignment } from './config/rules/rule.ts';
import { checkDirectStart } from './config/user-files.ts';
import { loadServer } from './server/load.ts';
import { recordLogDirectory } from './server/log-directory.ts';
import { needsEntrypoint } from './server/membership-problems.ts';
import { findListMismatch, resolveAllMembers, resolveOrdinal } from './server/other-members.ts';
import { reportDifferences, reportFiles, reportSettings } from './server/preview.ts';
import {
  compatibilityNotes,
  requirePlan,
  selectBySeverity,
  selectErrors,
  toOperationalError,
} from './server/report.ts';
import type { Server } from './server/server.ts';
import { buildPlan, type PlanResult } from './server/validate.ts';
import { renewCertificates, writeFiles } from './server/write.ts';
import type { CommandSpec } from './settings/cli/command.ts';
import { readCommandLine } from './settings/cli/command-line.ts';
import { acquireVolume } from './startup/acquire-volume.ts';
import { configure } from './startup/configure.ts';
import { inspectVolume } from './startup/inspect.ts';
import { prepareServer } from './startup/pipeline.ts';
import { rejectRestoreFrom } from './startup/restore-from.ts';
import { rejectUnprotectedEmptyStart } from './startup/root-acl.ts';
import { rejectServedRecord } from './startup/served-record.ts';
import { StartupProcess } from './startup/startup-process.ts';
import { validate } from './startup/validate.ts';
import { checkNotBootstrapped, planClaim, planFilesWithoutWait } from './volume/changes/without-wait.ts';
import { lockReleasedOnExit } from './volume/lock.ts';

const name = 'zk-gen-config';

/** The problem reference is large, so it is loaded only when it is displayed. */
const loadProblems = () => import('./base/problem-reference.ts');

const options = {
  print: { about: 'Print the files instead of writing them' },
  explain: {
    about: 'Print the value, source and destination of every setting; write nothing',
    excludes: ['print'],
  },
  check: {
    about: 'Diagnose the volume, and exit with code 1 if the files on disk differ; write nothing',
    excludes: ['print', 'explain'],
  },
  json: {
    about:
      'With --print, --explain or --check, print JSON: an object, or an array if --all covers more than one server',
    needs: ['print', 'explain', 'check', 'for-ordinal', 'all'],
  },
  'for-ordinal': {
    about: 'Print the files for the member with this ordinal, from any machine',
    value: 'N',
  },
  all: {
    about: 'Print the files for every member and verify that their member lists match',
    // This machine has only one member's files to compare.
    excludes: ['for-ordinal', 'check'],
  },
  wait: {
    about: 'Also prepare the volume and wait for peers if necessary, as zk-entrypoint does',
    excludes: ['print', 'explain', 'check', 'for-ordinal', 'all'],
  },
  'renew-certificates': {
    about: 'Only validate and install the current certificates from ZK_TLS_DIR and ZK_QUORUM_TLS_DIR',
    excludes: ['print', 'explain', 'check', 'for-ordinal', 'all', 'wait'],
  },
  'explain-problem': {
    about: 'Explain the problem ID that a message shows in [brackets]',
    value: 'ID',
    complete: async () => (await loadProblems()).problemIds,
  },
};

const program: CommandSpec = {
  name,
  usage: `${name} [options] [settings]\n\nGenerates zoo.cfg, myid, java.env and the log configuration for one ZooKeeper server.`,
  options,
  examples: [
    {
      about: 'Preview the files for pod zk-1 in a three-server ensemble',
      command: `${name} --print --replicas 3 --host-name zk-1.zk-headless.default.svc.cluster.local`,
    },
    { about: 'Look up an error', command: `${name} --explain-problem heap-exceeds-limit` },
  ],
  takesSettings: true,
  mainSettings: [
    'replicas',
    'members',
    'myId',
    'hostName',
    'domain',
    'heapSize',
    'extraConfig',
    'dataDir',
    'dataLogDir',
    'confDir',
    'strict',
  ],
  epilogue: [
    'A flag overrides its environment variable. To read a variable NAME from a file, set NAME_FILE.',
    'Exit codes: 0 success, 1 --check found differences, 64 usage error, 69 --wait cannot bind the client port, 70 internal error, 74 I/O error, 78 invalid setting or volume, 129 SIGHUP, 130 SIGINT, 143 SIGTERM.',
  ].join('\n\n'),
};

/** The options that print a report instead of writing files. */
const reporters = { print: reportFiles, explain: reportSettings, check: reportDifferences };
type ReportKind = keyof typeof reporters;
const reportKinds: readonly ReportKind[] = ['print', 'explain', 'check'];

/** The entries of `options` that appear on the command line: each name with its unparsed value. */
type GivenOptions = ReadonlyMap<string, string>;

async function main(argv: readonly string[]): Promise<number> {
  const commandLine = await readCommandLine(argv, program, process.stdout.columns);
  if ('output' in commandLine) return print(commandLine.output);
  const problemId = commandLine.options.get('explain-problem');
  if (problemId !== undefined) return explainProblem(problemId);

  const { options: givenOptions, flags: settingFlags } = commandLine;
  const reportKind = chooseReportKind(givenOptions);
  // The handlers keep a signal from interrupting a write. A report writes no files, so it needs none.
  if (reportKind === undefined) exitOnSignals(name);
  const load = () => loadServer(settingFlags, process.env, { leavesStartToUser: reportKind === undefined });
  const server = load();
  setLogFormat(server.settings.values.logFormat);
  if (givenOptions.has('renew-certificates')) {
    rejectInvalidCertificateDirectories(server);
    return renewCertificates(name, server);
  }
  if (reportKind !== undefined) return runReport(reportKind, server, givenOptions);

  rejectSettingsThatNeedEntrypoint(server);
  await (givenOptions.has('wait') ? generateAndWait(server, load) : generateWithoutWait(server));
  return exitCodes.done;
}

/** An invalid directory has no value, so a renewal would skip it. Other invalid settings must not let a certificate expire. */
function rejectInvalidCertificateDirectories({ settings: { invalid, problems } }: Server): void {
  if (invalid.has('tlsDir') || invalid.has('quorumTlsDir')) throw toOperationalError(selectErrors(problems));
}

/** Throws unless zkServer.sh can start the server from the generated files, without zk-entrypoint. */
function rejectSettingsThatNeedEntrypoint(server: Server): void {
  const problem =
    server.mode === 'static'
      ? checkDirectStart(server)
      : needsEntrypoint(formatAssignment(server.settings, 'membership'), server.volumeState.hasStoredList);
  if (problem) throw new OperationalError(exitCodes.configuration, problem);
  rejectRestoreFrom(server);
  rejectServedRecord(server);
}

/**
 * Writes the files without querying the peers. An empty server may vote only if it has the marker, and only its peers can
 * confirm that voting is safe. So only a standalone server gets the marker. An empty ensemble member gets a warning, because
 * it can join a running ensemble but cannot bootstrap one.
 */
async function generateWithoutWait(server: Server): Promise<void> {
  const { volume, settings } = server;
  const startup = new StartupProcess(name, { shouldLock: false });
  const validated = validate(startup, server);
  await beginUninterruptibleWork('the configuration');
  const acquired = acquireVolume(startup, validated);
  // `prerequisite` is what the volume needs before ZooKeeper may start: the marker, the peers' confirmation, or nothing.
  const { prerequisite } = configure(startup, acquired).plan;
  rejectUnprotectedEmptyStart(server, prerequisite);
  const markerFiles = planFilesWithoutWait(prerequisite, volume, settings);
  // If the data directory is at another image's path, a file tells the next startup that the data is this server's own.
  const ownershipFiles = planClaim(settings);
  writeFiles(name, [...markerFiles, ...ownershipFiles]);
  recordLogDirectory(settings);
  logProblems(name, [
    ...customConfigProblems(server),
    ...checkNotBootstrapped(prerequisite, volume, settings),
  ]);
}

/** Implements --wait: prepares the server as zk-entrypoint does, but does not start it. */
async function generateAndWait(server: Server, load: () => Server): Promise<void> {
  const { lockFile } = await prepareServer(name, server, { load });
  // The volume lock ends with this process, and so does not protect the server.
  const lockNotes = lockFile === undefined ? [] : [lockReleasedOnExit(lockFile)];
  logProblems(name, [...customConfigProblems(server), ...lockNotes]);
}

/** With a user-supplied zoo.cfg, returns a warning that this command cannot pass the JVM flags to the server. */
function customConfigProblems({ customConfig }: Server): readonly Problem[] {
  return customConfig ? [flagsNotPassed(customConfig.path)] : [];
}

/** Implements --print, --explain and --check, for the local server or for the members that the options select. */
async function runReport(
  reportKind: ReportKind,
  localServer: Server,
  options: GivenOptions,
): Promise<number> {
  const servers = selectServers(reportKind === 'check' ? localServer : forPreview(localServer), options);
  const isRemote = selectsMembers(options);
  const members = servers.map((server) => ({ server, result: buildPlan(server), isRemote }));
  const results = members.map(({ result }) => result);
  const diagnosis = reportKind === 'check' && !isRemote ? await inspectVolume(localServer) : [];
  const report = reporters[reportKind](
    members.map((member) => ({ ...member, result: withProblems(member.result, diagnosis) })),
  );
  const throwConfigurationErrors = (): void => {
    // As at startup, ZK_STRICT does not apply to the warnings of the diagnosis.
    logProblems(name, selectBySeverity(diagnosis, 'warning'));
    for (const result of results)
      requirePlan(name, withProblems(result, selectErrors(diagnosis)), localServer.settings);
  };
  // --explain and --json help to diagnose configuration errors, so their output comes before the errors are thrown.
  const printThenValidate = (): void => {
    print(options.has('json') ? `${JSON.stringify(report.json, null, 2)}\n` : report.text);
    if (reportKind === 'explain')
      for (const { problems } of results) logProblems(name, selectBySeverity(problems, 'note'));
    throwConfigurationErrors();
    assertSameMemberList(servers);
  };
  // Other reports are printed only for a valid configuration. Unlike --explain, they log only the compatibility notes.
  const validateThenPrint = (): void => {
    throwConfigurationErrors();
    // These notes are the same for every member.
    if (results[0]) logProblems(name, compatibilityNotes(results[0]));
    assertSameMemberList(servers);
    print(report.text);
  };

  if (reportKind === 'explain' || options.has('json')) printThenValidate();
  else validateThenPrint();
  return report.isDifferent ? exitCodes.different : exitCodes.done;
}

/** Adds the problems that validation has not already found. */
function withProblems(result: PlanResult, problems: readonly Problem[]): PlanResult {
  const added = problems.filter(({ message }) => !result.problems.some((known) => known.message === message));
  return { ...result, problems: [...result.problems, ...added] };
}

/** All lists derive from the same settings, so a mismatch is a bug. */
function assertSameMemberList(servers: readonly Server[]): void {
  const mismatch = findListMismatch(servers);
  if (mismatch !== undefined) throw new Error(`the members' server lists differ: ${mismatch}`);
}

async function explainProblem(id: string): Promise<number> {
  const { findEntry, formatEntry, problemIds } = await loadProblems();
  const entry = findEntry(id);
  if (entry) return print(formatEntry(entry));
  const suggestion = closestMatch(id, problemIds);
  const fix =
    suggestion === undefined
      ? 'pass the ID in brackets from the message, such as heap-exceeds-limit'
      : `--explain-problem=${suggestion}`;
  throw new OperationalError(exitCodes.usage, invalidValue('--explain-problem', 'a problem ID', id, fix));
}

/** Returns undefined if the files are to be written. Another member's files are only ever printed. */
function chooseReportKind(options: GivenOptions): ReportKind | undefined {
  return (
    reportKinds.find((reportKind) => options.has(reportKind)) ??
    (selectsMembers(options) ? 'print' : undefined)
  );
}

function selectsMembers(options: GivenOptions): boolean {
  return options.has('for-ordinal') || options.has('all');
}

function selectServers(localServer: Server, options: GivenOptions): readonly Server[] {
  if (options.has('all')) return resolveAllMembers(localServer);
  const text = options.get('for-ordinal');
  if (text === undefined) return [localServer];
  const ordinal = wholeNumber(0, 65_535).parse(text);
  if (ordinal.ok) return [resolveOrdinal(localServer, ordinal.value)];
  throw new OperationalError(
    exitCodes.usage,
    invalidValue('--for-ordinal', ordinal.expected, text, '--for-ordinal=0'),
  );
}

/**
 * Marks the server as a preview and drops its permission errors. The user who previews the files does not need the
 * server's account or access to its volume.
 */
function forPreview(server: Server): Server {
  const unreadable = server.unreadable.filter(({ code }) => code !== 'EACCES');
  // An unreadable directory is listed as having data, because it might have some.
  const otherDirectoriesWithData = server.otherDirectoriesWithData.filter(({ code }) => code !== 'EACCES');
  return { ...server, isPreview: true, unreadable, otherDirectoriesWithData };
}

function print(text: string): number {
  writeStdout(text);
  return exitCodes.done;
}

void runCommand(name, main);
