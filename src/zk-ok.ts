// The zk-ok command: checks whether a ZooKeeper server or ensemble is alive, ready or in sync. Container probes run it every
// few seconds, so it loads each optional part on demand.

import { duration } from './base/duration.ts';
import { runCommand } from './base/exit.ts';
import { ignoreErrors } from './base/files.ts';
import { logProblems } from './base/log.ts';
import { exitCodes, OperationalError, quote } from './base/problem.ts';
import {
  type CheckLevel,
  type CheckResult,
  commandForLevel,
  encodeCheckResult,
  evaluateReply,
  toCheckResult,
} from './health/check.ts';
import { now, pause, startTime } from './health/clock.ts';
import type { LocalDeployment } from './health/ensemble/deployment.ts';
import type { EnsembleCheck } from './health/ensemble/run.ts';
import { findNeededFollowers } from './health/leader-quorum.ts';
import { type Attempt, checkLocalServer } from './health/local-server.ts';
import {
  type ProbeFlags,
  parseTimeout,
  print,
  readOptions,
  targetOptions,
  usageError,
} from './health/options.ts';
import { isTlsRequested, type ProbeContext, queryTarget, type TargetResponse } from './health/query.ts';
import type { Target } from './health/targets.ts';
import { checkKeyFlags } from './health/tls.ts';
import { parseOption } from './settings/cli/option-values.ts';
import { resolveTargets } from './startup/probe-targets.ts';

const name = 'zk-ok';

const options = {
  'startup-seconds': {
    group: 'Checks',
    value: 'SECONDS',
    about: "For a liveness probe: also pass from the JVM's start until its first answer, for at most SECONDS",
    parser: duration(1, 86_400, 'seconds'),
    example: '--startup-seconds=300',
    excludes: ['ready', 'synced', 'session', 'certificates', 'all', 'host', 'watch'],
  },
  ready: { group: 'Checks', about: 'Check that the server has a quorum and is serving clients (srvr)' },
  'allow-read-only': {
    group: 'Checks',
    about: 'With --ready, also accept a read-only server without a quorum',
  },
  synced: {
    group: 'Checks',
    about: 'Check that a follower is in sync, or that a leader has a synced quorum (mntr)',
  },
  session: {
    group: 'Checks',
    about: 'Check readiness, then open a session and read /zookeeper',
    excludes: ['synced', 'watch', 'all'],
  },
  write: {
    group: 'Checks',
    about: 'With --session, also create, update and delete an ephemeral znode',
    needs: ['session'],
  },
  certificates: {
    group: 'Checks',
    about: "List this server's mounted and served certificates and their CAs, and check their expiry",
    excludes: ['ready', 'synced', 'session', 'all', 'host', 'watch', 'wait'],
  },
  days: {
    group: 'Checks',
    value: 'DAYS',
    about: 'With --certificates, fail if a certificate expires within DAYS',
    parser: duration(0, 36_500, 'days'),
    default: '7',
    needs: ['certificates'],
  },
  all: {
    group: 'Ensemble',
    about: "Query every member in this server's configuration; on other machines, use --host A,B,C",
    excludes: ['host'],
  },
  strict: {
    group: 'Ensemble',
    about: 'Fail unless every voter is serving and the replicas agree; by default a quorum is enough',
    needs: ['all', 'host'],
  },
  wide: { group: 'Ensemble', about: 'Show more columns', needs: ['all', 'host', 'watch'] },
  ...targetOptions,
  wait: {
    value: 'SECONDS',
    about: 'Retry until the check passes, for at most SECONDS',
    parser: duration(1, 86_400, 'seconds'),
    example: '--wait 60',
  },
  watch: { about: 'Refresh every second until Ctrl-C; --timeout then defaults to 1000' },
  json: { about: 'Print one JSON object' },
  quiet: { about: 'Print nothing' },
};

const help = {
  usage: `${name} [options] [PORT]\n\nChecks the health of a ZooKeeper server or ensemble. The default check is liveness (ruok).`,
  examples: [
    { about: 'Check that the local server is serving clients', command: `${name} --ready` },
    {
      about: 'Wait up to five minutes for every member to be in sync',
      command: `${name} --all --synced --wait 300`,
    },
  ],
  epilogue: [
    "Without PORT, zk-ok uses ZK_CLIENT_PORT, or tries 2181 and then the port in zoo.cfg. Until that file exists, it reads the server's settings. TLS files default to the stores in zoo.cfg.",
    'The result starts with ok or a failure reason: refused, timeout, unreachable, silent, unexpected, not-serving, read-only, not-synced or settling. An ensemble is ok, degraded or down; a stricter check that fails replaces ok with its reason.',
    'Exit codes: 0 check passed, 1 check failed, 64 usage error, 70 internal error, 74 I/O error.',
  ].join('\n\n'),
  unknownArgumentFix(arg: string) {
    if (arg === '--readiness') return 'use --ready';
    return /^--(?:liveness|live|alive)$/.test(arg) ? 'remove it; liveness is the default check' : undefined;
  },
};

type Flags = ProbeFlags<typeof options>;

interface ProbePlan extends ProbeContext {
  readonly level: CheckLevel;
  /** What to try in a client session once the server is ready. */
  readonly session: 'none' | 'read' | 'write';
  readonly allowReadOnly: boolean;
  readonly startupSeconds: number | undefined;
  readonly targets: readonly Target[];
  /** The limit for one attempt. */
  readonly timeoutMs: number;
  /** How long to retry; undefined for a single attempt. */
  readonly waitMs: number | undefined;
}

async function main(argv: readonly string[]): Promise<number> {
  const commandLine = await readOptions(name, argv, options, help);
  if ('output' in commandLine) return print(commandLine.output);
  const { values: flags, port } = commandLine;
  if (!flags.quiet) logProblems(name, checkKeyFlags(flags));
  if (flags.certificates) return checkCertificates(flags);
  const plan = await planProbe(flags, port);
  const showsEnsemble = flags.all || flags.watch || plan.targets.length > 1;
  return showsEnsemble ? checkEnsemble(plan, flags) : checkServer(plan, flags);
}

async function checkServer(plan: ProbePlan, flags: Flags): Promise<number> {
  const { result, attempts } = await probeUntilHealthy(plan);
  const level = plan.session === 'none' ? plan.level : 'session';
  const text = flags.json ? JSON.stringify(encodeCheckResult(level, result, attempts)) : result.text;
  // A full disk must not change a probe's exit code.
  if (!flags.quiet) ignoreErrors(() => print(`${text}\n`));
  return result.reason === 'ok' ? exitCodes.done : exitCodes.unhealthy;
}

async function planProbe(flags: Flags, port: string | undefined): Promise<ProbePlan> {
  const targets = await resolveTargets(flags, port, process.env);
  if (targets.length > 1 && flags.session) {
    const message = '--session cannot be combined with several hosts';
    throw usageError('conflicting-flags', '--session', message, `--host ${targets[0]?.host}`);
  }
  if (flags.all && port !== undefined) {
    const message = `the port ${quote(port)} is not expected with --all, which uses the ports in zoo.cfg`;
    throw usageError('unexpected-argument', quote(port), message, `${name} --all`);
  }
  const timeoutMs = parseTimeout(flags.timeout ?? (flags.watch ? '1000' : undefined));
  const waitSeconds = parseOption('wait', options.wait, flags.wait);
  return {
    flags,
    environment: process.env,
    level: selectLevel(flags),
    session: selectSession(flags),
    allowReadOnly: flags['allow-read-only'] ?? false,
    startupSeconds: parseOption('startup-seconds', options['startup-seconds'], flags['startup-seconds']),
    targets,
    timeoutMs,
    waitMs: waitSeconds === undefined ? undefined : waitSeconds * 1000,
  };
}

function selectLevel({ synced, ready, session, strict }: Flags): CheckLevel {
  if (synced) return 'synced';
  return ready || session || strict ? 'ready' : 'alive';
}

function selectSession({ write, session }: Flags): ProbePlan['session'] {
  if (write) return 'write';
  return session ? 'read' : 'none';
}

function selectOutput({ quiet, json }: Flags): 'quiet' | 'json' | 'table' {
  if (quiet) return 'quiet';
  return json ? 'json' : 'table';
}

/** Runs the check once or, with --wait, until it passes or the time is up. */
async function probeUntilHealthy(
  plan: ProbePlan,
): Promise<{ readonly result: CheckResult; readonly attempts: number }> {
  const start = startTime();
  const waitEnd = start + (plan.waitMs ?? plan.timeoutMs);
  let previous: CheckResult | undefined;
  for (let attempts = 1; ; attempts += 1) {
    // The first timeout counts from the start of the probe, so it includes the time that Node took to start.
    const attemptEnd = (attempts === 1 ? start : now()) + plan.timeoutMs;
    const result = await probe(plan, plan.targets[0] as Target, Math.min(waitEnd, attemptEnd));
    if (result.reason === 'ok' || plan.waitMs === undefined) return { result, attempts };
    if (isCutShort(result, attemptEnd, waitEnd))
      return previous ? { result: previous, attempts: attempts - 1 } : { result, attempts };
    if (now() >= waitEnd) return { result, attempts };
    previous = result;
    await pause(Math.min(200, waitEnd - now()));
  }
}

/** True if --wait expired before the attempt had its full timeout. Such a failure says nothing about the server. */
function isCutShort(failure: CheckResult, attemptEnd: number, waitEnd: number): boolean {
  return attemptEnd > waitEnd && (failure.reason === 'timeout' || now() >= waitEnd);
}

async function probe(plan: ProbePlan, target: Target, deadline: number): Promise<CheckResult> {
  const { level, allowReadOnly, session } = plan;
  const timeoutMs = Math.min(plan.timeoutMs, plan.waitMs ?? plan.timeoutMs);
  const attempt = async (): Promise<Attempt> => {
    const response = await queryTarget(plan, target, commandForLevel[level], deadline);
    const neededFollowers =
      level === 'synced' ? await findNeededFollowers(plan, response, deadline) : undefined;
    const request = { ...response, level, timeoutMs, allowReadOnly, neededFollowers };
    return { response, result: evaluateReply(request, response.reply) };
  };
  const { response, result } = await (plan.flags.host === undefined
    ? checkLocalServer(plan, attempt)
    : attempt());
  if (result.reason !== 'ok' || session === 'none') return result;
  return probeSession(session, { ...response, timeoutMs }, result, deadline);
}

/** Implements --session for a server that has passed the readiness check. */
async function probeSession(
  session: 'read' | 'write',
  { host, port, tls, timeoutMs }: TargetResponse,
  result: CheckResult,
  deadline: number,
): Promise<CheckResult> {
  const { trySession } = await import('./zookeeper/session.ts');
  const failure = await trySession({ host, port, tls }, session, Math.max(deadline - now(), 1));
  const limit = failure?.reason === 'timeout' ? ` (${timeoutMs} ms)` : '';
  const operations = session === 'write' ? 'session, read and write' : 'session and read';
  const mode = result.serverStatus?.mode;
  const explanation = failure
    ? `${failure.text}${limit}, although it is ready, ${mode}`
    : `is ready, ${operations}, ${mode}`;
  return toCheckResult(result.address, { ...result, reason: failure?.reason ?? 'ok', explanation });
}

/** What --all learns from the local server's settings and zoo.cfg. */
interface LocalEnsemble extends Pick<EnsembleCheck, 'currentTopology' | 'desiredState' | 'pendingRequest'> {
  /** Undefined on a machine that has no server settings. */
  readonly deployment: LocalDeployment | undefined;
}

/** @throws {OperationalError} if the members cannot be listed */
async function loadLocalEnsemble(flags: Flags): Promise<LocalEnsemble> {
  const { createTopologyReader, describePendingRequest, queryDesiredState } = await import(
    './health/ensemble/run.ts'
  );
  const { loadDeployment } = await import('./startup/deployment.ts');
  const deployment = await loadDeployment(process.env);
  const readerOrProblems = await createTopologyReader(process.env, isTlsRequested(flags), deployment);
  if (typeof readerOrProblems !== 'function') throw new OperationalError(exitCodes.usage, readerOrProblems);
  return {
    deployment,
    currentTopology: readerOrProblems,
    desiredState: async () => queryDesiredState(process.env),
    pendingRequest: () => describePendingRequest(process.env),
  };
}

async function checkEnsemble(plan: ProbePlan, flags: Flags): Promise<number> {
  const { membersFromTargets, probeEnsemble, retryOnOtherPort } = await import('./health/ensemble/run.ts');
  const local = flags.all ? await loadLocalEnsemble(flags) : undefined;
  const deployment = local?.deployment;
  // With --all, the timeout starts only now, because reading the settings and the StatefulSet has taken time.
  const start = flags.all ? now() : startTime();
  return probeEnsemble({
    commandName: name,
    currentTopology: local?.currentTopology ?? (() => membersFromTargets(plan.targets)),
    query: async (target, command, deadline) => {
      const response = await queryTarget(plan, target, command, deadline);
      return retryOnOtherPort(deployment, { ...response, timeoutMs: plan.timeoutMs }, command, deadline);
    },
    checkProtections: async (isServing) => deployment?.checkProtections(isServing) ?? [],
    localEnvironment: local && process.env,
    requireSync: flags.synced ?? false,
    isStrict: flags.strict ?? false,
    output: selectOutput(flags),
    isWide: flags.wide ?? false,
    isWatching: flags.watch ?? false,
    desiredState: async () => local?.desiredState(),
    configuredIds: deployment?.configuredIds ?? [],
    pendingRequest: () => local?.pendingRequest(),
    timeoutMs: plan.timeoutMs,
    start,
    retryUntil: start + (plan.waitMs ?? 0),
  });
}

async function checkCertificates(flags: Flags): Promise<number> {
  const { showCertificates } = await import('./health/certificates.ts');
  return showCertificates({
    environment: process.env,
    days: parseOption('days', options.days, flags.days),
    output: selectOutput(flags),
    timeoutMs: parseTimeout(flags.timeout),
  });
}

void runCommand(name, main);
