// Implements zk-ok for a whole ensemble: polls the members once, until they are healthy, or continuously, and prints
// the result. This file is bundled separately, so that a check of one server does not load it.

import { exitProcess } from '../../base/exit.ts';
import { logProblems } from '../../base/log.ts';
import { exitCodes, type Problem } from '../../base/problem.ts';
import { now, pause } from '../clock.ts';
import type { TargetResponse } from '../query.ts';
import type { Target } from '../targets.ts';
import { compareReplicas } from './compare-replicas.ts';
import {
  type Conclusion,
  evaluateAvailability,
  failWhilePending,
  failWhileSettling,
  type Strictness,
} from './conclusion.ts';
import { compareWithConfigured, compareWithDesired, type DesiredState } from './desired.ts';
import { type EnsembleHealth, evaluateEnsemble } from './health.ts';
import { checkLeaderInitLimit } from './init-limit.ts';
import type { Topology } from './members.ts';
import { createPrinter, type OutputOptions } from './print.ts';
import { type Query, queryMembers } from './query.ts';
import { findMissingMetrics, type MemberState } from './status.ts';
import { checkUnprotected } from './unprotected.ts';
import type { Poll, ReportedPoll } from './view.ts';

export { retryOnOtherPort } from './deployment.ts';
// zk-ok loads this bundle with one import, so these functions are exported from here too.
export { createTopologyReader, describePendingRequest, queryDesiredState } from './discover.ts';
export { membersFromTargets } from './members.ts';

/** All times are on the clock of `now()`. */
export interface EnsembleCheck extends OutputOptions, Strictness {
  readonly commandName: string;
  /** Called before each poll, because the members can change during --watch. */
  readonly currentTopology: () => Topology;
  readonly query: (target: Target, command: string, deadline: number) => Promise<TargetResponse>;
  /** Returns the desired members with dynamic membership, or undefined if they are unknown. */
  readonly desiredState: () => Promise<DesiredState | undefined>;
  /** The servers in the local settings, which stand in for unknown desired members. */
  readonly configuredIds: readonly number[];
  /** Describes a pending request that would replace the local server's data, if there is one. */
  readonly pendingRequest: () => string | undefined;
  /** Returns a warning for each of the local server's protections that is off. */
  readonly checkProtections: (isServing: boolean) => Promise<readonly Problem[]>;
  /** The environment that locates the local server. Undefined without --all. */
  readonly localEnvironment: NodeJS.ProcessEnv | undefined;
  readonly timeoutMs: number;
  /** The time at which the probe started. */
  readonly start: number;
  /** The time at which --wait stops retrying. Without --wait it equals `start`, so there is only one poll. */
  readonly retryUntil: number;
}

interface PollResult extends ReportedPoll {
  readonly desiredState: DesiredState | undefined;
}

/** Runs the check and returns the exit code. */
export function probeEnsemble(check: EnsembleCheck): Promise<number> {
  return check.isWatching ? watch(check) : pollUntilHealthy(check);
}

/** Polls once or, with --wait, until the check passes or the time is up. Prints only the last poll. */
async function pollUntilHealthy(check: EnsembleCheck): Promise<number> {
  const print = createPrinter(check);
  let result = await pollEnsemble(check);
  while (!result.isHealthy && now() < check.retryUntil) {
    await pause(200);
    result = await pollEnsemble(check, result);
  }
  await logWarnings(check, result.poll);
  print(result);
  return exitCodeOf(result);
}

/** Prints a poll every second, until Ctrl-C or until the reader closes stdout. */
async function watch(check: EnsembleCheck): Promise<number> {
  let result: PollResult | undefined;
  process.once('SIGINT', () => exitProcess(exitCodeOf(result)));
  const print = createPrinter(check);
  result = await pollEnsemble(check);
  await logWarnings(check, result.poll);
  for (;;) {
    const isStdoutOpen = print(result);
    if (!isStdoutOpen) return exitCodeOf(result);
    await pause(1000);
    result = await pollEnsemble(check, result);
  }
}

function exitCodeOf(result: PollResult | undefined): number {
  return result?.isHealthy ? exitCodes.done : exitCodes.unhealthy;
}

async function pollEnsemble(check: EnsembleCheck, last?: PollResult): Promise<PollResult> {
  const attempts = (last?.attempts ?? 0) + 1;
  // The first timeout counts from the start of the probe, so it includes the time that Node took to start.
  const deadline = (last ? now() : check.start) + check.timeoutMs;
  const topology = check.currentTopology();
  const states = await queryMembers(topology, (target, command) => check.query(target, command, deadline));
  const health = evaluateEnsemble(states, topology.hasGroups);
  // The desired state comes from the Kubernetes API server, so only the first poll and every tenth after it refresh it.
  const isRefreshDue = attempts % 10 === 1;
  const desiredState = isRefreshDue ? await check.desiredState() : last?.desiredState;
  const availability = await conclude(check, health, states);
  const membership = desiredState
    ? compareWithDesired(availability, topology.members, desiredState, check.isStrict)
    : compareWithConfigured(availability, topology.members, check.configuredIds);
  // Operators run these checks before they stop a server. With --host, a check takes a client's view instead.
  const guardsNextStop = check.localEnvironment !== undefined && (check.isStrict || check.requireSync);
  const conclusion = guardsNextStop ? failWhileSettling(membership, states) : membership;
  // Only --watch shows changes and rates since the previous poll.
  const poll = { states, previous: check.isWatching ? last?.poll.states : undefined, leader: health.leader };
  return { ...conclusion, poll, health, hasGroups: topology.hasGroups, attempts, desiredState };
}

/** Decides whether the check passes, according to --synced and --strict. */
async function conclude(
  check: EnsembleCheck,
  health: EnsembleHealth,
  states: readonly MemberState[],
): Promise<Conclusion> {
  const { leader } = health;
  const availability = evaluateAvailability(check, health, states);
  if (!check.isStrict) return availability;

  const conclusion = failWhilePending(availability, check.pendingRequest());
  if (!conclusion.isHealthy || !leader) return conclusion;
  const difference = await compareReplicas(states, leader, followUpQuery(check), check.timeoutMs);
  return difference === undefined ? conclusion : { isHealthy: false, text: difference };
}

async function logWarnings(check: EnsembleCheck, { states, leader }: Poll): Promise<void> {
  if (check.output === 'quiet') return;
  const limitProblems = leader ? await checkLeaderInitLimit(leader, followUpQuery(check)) : [];
  const protections = await check.checkProtections(leader !== undefined);
  const unprotected = check.localEnvironment ? checkUnprotected(states, check.localEnvironment) : [];
  logProblems(check.commandName, [
    ...findMissingMetrics(states),
    ...limitProblems,
    ...protections,
    ...unprotected,
  ]);
}

/** Gives each command the full timeout, because a frozen member may have used up the time of the poll. */
function followUpQuery({ query, timeoutMs }: EnsembleCheck): Query {
  return (target, command) => query(target, command, now() + timeoutMs);
}
