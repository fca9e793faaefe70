// Carries out a cut-over that has passed its checks. Every reconfiguration is conditional on the version that was checked,
// and its result is read back, because the leader change often loses the reply.

import { deadlineAfter, poll } from '../../../base/poll.ts';
import { errorCode, exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { listVoters, type MemberList, type Servers } from '../../../zookeeper/member-list.ts';
import { type LocalMember, withSyncedSession } from '../local-member.ts';
import { findMissingMembers } from '../plan.ts';
import { queryLocalConfiguration, queryReports } from '../query.ts';
import { throwUnlessRetryable } from '../retry.ts';
import type { ServerReport } from '../server-report.ts';
import { type CutOver, checkCutOver, checkTrial, cutOverRefused, listServers } from './check.ts';

const intervalMs = 250;
/** How long a running server may take to report a committed list. */
const adoptionTimeoutMs = 15_000;

/**
 * Proves that every current and future voter applies reconfigurations, by committing one that leaves the members unchanged.
 * Returns the list with its new version.
 * @throws {OperationalError} if the trial is not committed, or a voter does not report the new version
 */
export async function runTrial(local: LocalMember, { current, target }: CutOver): Promise<MemberList> {
  await submit(local, current, current.servers);
  const polling = { deadlineMs: deadlineAfter(adoptionTimeoutMs), intervalMs };
  const committed = await poll(() => queryNewerVersion(local, current), polling);
  if (committed === undefined)
    throw new OperationalError(
      exitCodes.configuration,
      cutOverRefused('the ensemble', 'did not commit a trial reconfiguration', 'run the command again'),
    );

  const findProblems = () => findTrialProblems(local, committed, target);
  const hasPassed = await poll(async () => (await findProblems()).length === 0, polling);
  // After a timeout, query once more for the problems to report.
  const problems = hasPassed ? [] : await findProblems();
  if (problems.length > 0) throw new OperationalError(exitCodes.configuration, problems);
  return committed;
}

/** Returns the local server's list if it has the same members as `previous`, and a higher version. */
async function queryNewerVersion(local: LocalMember, previous: MemberList): Promise<MemberList | undefined> {
  const list = await queryLocalConfiguration(local);
  return list && list.version > previous.version && hasMembers(list, previous.servers) ? list : undefined;
}

/** Also repeats the checks from before the trial, because a server may have stopped since. */
async function findTrialProblems(
  local: LocalMember,
  current: MemberList,
  target: Servers,
): Promise<readonly Problem[]> {
  const cutOver = { current, target, reports: await queryReports(local, listServers({ current, target })) };
  const problems = checkCutOver(cutOver);
  return problems.length > 0 ? problems : checkTrial(cutOver);
}

/**
 * Sends one reconfiguration. Its outcome is unknown until the members are read back.
 * @throws {OperationalError} if the leader has rejected it
 */
export async function submit(local: LocalMember, { version }: MemberList, servers: Servers): Promise<void> {
  try {
    await withSyncedSession(local, (session) => session.reconfigure({ servers, from: version }));
  } catch (error) {
    const code = errorCode(error);
    const fix = suggestFixForRejection(code, servers);
    // A retryable error, such as a lost reply, leaves the outcome unknown. The caller reads the members back.
    if (fix === undefined) return throwUnlessRetryable(error, local);
    const problem = cutOverRefused('the leader', `rejected the change with ${code}`, fix);
    throw new OperationalError(exitCodes.configuration, problem, { cause: error });
  }
}

/** Returns undefined unless the code means that the leader has rejected the change. */
function suggestFixForRejection(code: string, servers: Servers): string | undefined {
  switch (code) {
    case 'BadArguments':
      return listVoters(servers).length === 1
        ? 'a single voter needs standaloneEnabled=false on every source server'
        : "check that the source resolves each new server's name to a different address";
    case 'ReconfigDisabled':
      return 'restart the leader with reconfigEnabled=true';
    case 'BadVersion':
    case 'NewConfigNoQuorum':
    case 'ReconfigInProgress':
      return 'wait until all servers are serving and no other change is running, and run the command again';
    default:
      return undefined;
  }
}

/** Waits until the voters in `servers` serve with the target members. Returns the IDs of those that still do not. */
export async function waitForAdoption(
  local: LocalMember,
  servers: Servers,
  target: Servers,
  deadlineMs: number,
): Promise<readonly number[]> {
  let remaining = listVoters(servers);
  const haveAllAdopted = async (): Promise<boolean> => {
    const reports = await queryReports(local, remaining);
    remaining = remaining.filter(({ id }) => !hasAdopted(id, reports.get(id), target));
    return remaining.length === 0;
  };
  await poll(haveAllAdopted, { deadlineMs, intervalMs });
  return remaining.map(({ id }) => id);
}

/**
 * True if the server is serving with the target members. A leader must also be a voter in the target. Otherwise it is about
 * to step down, and the election of its successor is still to come.
 */
export function hasAdopted(id: number, report: ServerReport | undefined, target: Servers): boolean {
  if (report?.mode === undefined || !hasMembers(report.list, target)) return false;
  return report.mode !== 'leader' || target.get(id)?.role === 'participant';
}

export function hasMembers(list: MemberList | undefined, servers: Servers): boolean {
  return (
    list?.servers.size === servers.size &&
    findMissingMembers(list.servers, [...servers.values()]).length === 0
  );
}
