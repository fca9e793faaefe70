// zk-member cut-over moves all votes from the source ensemble of a move to the deployment that is attached to it, or back.
// It checks the servers (check.ts), runs a trial reconfiguration, and then replaces the members in one step (apply.ts).

import { formatColumns } from '../../../base/format.ts';
import { deadlineAfter, poll } from '../../../base/poll.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { writeStdout } from '../../../base/streams.ts';
import { listVoters, type MemberList, type Servers } from '../../../zookeeper/member-list.ts';
import { becomeServerUser, defineSubcommand, log, timeoutOption } from '../command.ts';
import { type LocalMember, withSyncedSession } from '../local-member.ts';
import { queryNewestConfiguration, queryReports } from '../query.ts';
import { throwUnlessRetryable } from '../retry.ts';
import { hasMembers, runTrial, submit, waitForAdoption } from './apply.ts';
import { type CutOver, checkCutOver, listServers } from './check.ts';
import { explainInterruption, queryRestartAdvice } from './interruption.ts';
import {
  readPreviousServers,
  rejectIfNeverAttached,
  resolveOwnServers,
  savePreviousServers,
} from './target.ts';

export const cutOver = defineSubcommand({
  about: 'Move the votes to the attached servers',
  details:
    'Replaces the members with the servers of this StatefulSet or member list, in one reconfiguration. Run it on a server that is attached with ZK_JOIN_SERVERS, while all servers of both sides are serving. Writes pause for one election, and sessions survive. The source keeps serving without a vote. Without --apply, the command only checks and shows the change. It is safe to run again after an interruption.',
  examples: [
    { about: 'Check and show the change', command: 'zk-member cut-over' },
    { about: 'Move the votes', command: 'zk-member cut-over --apply' },
    { about: 'Return the votes to the source', command: 'zk-member cut-over --reverse --apply' },
  ],
  options: {
    apply: { about: 'Change the members', isDestructive: true },
    reverse: { about: 'Restore the members from before the last cut-over on this server' },
    timeout: timeoutOption(60),
  },
  skipsDataParsing: true,
  async run(local, { apply, reverse, timeout }, { server }) {
    becomeServerUser(server);
    const current = await waitForCommittedList(local, deadlineAfter(timeout * 1000));
    if (current === undefined) {
      const reason = (await explainInterruption(local)) ?? 'zk-member status shows the reason';
      log(`timed out: this server is not serving; ${reason}`);
      return exitCodes.unhealthy;
    }
    const target = reverse
      ? readPreviousServers(local)
      : await resolveOwnServers(local, server.ensemble, current.servers);
    if (hasMembers(current, target)) {
      // A deployment that bootstrapped by mistake also has all votes, but has none of the source's data.
      if (!reverse) rejectIfNeverAttached(local, server.volumeState, current);
      log(`nothing to do: the voters are ${formatVoters(target)}`);
      return exitCodes.done;
    }

    const change = { current, target, reports: await queryReports(local, listServers({ current, target })) };
    writeStdout(formatChange(change));
    const problems = checkCutOver(change);
    if (problems.length > 0) throw new OperationalError(exitCodes.configuration, problems);
    if (!apply) {
      log('the checks passed, and nothing was changed; add --apply to move the votes');
      return exitCodes.done;
    }

    const confirmed = await runTrial(local, change);
    if (!reverse) savePreviousServers(local, confirmed.servers);
    log(`moving the votes from ${formatVoters(current.servers)} to ${formatVoters(target)}`);
    await submit(local, confirmed, target);
    return reportResult(local, change, deadlineAfter(timeout * 1000));
  },
});

/** Reads the member list within a session. Opening a session is a write, so success proves that the voters have a leader. */
function waitForCommittedList(local: LocalMember, deadlineMs: number): Promise<MemberList | undefined> {
  const read = (): Promise<MemberList | undefined> =>
    withSyncedSession(local, () => queryNewestConfiguration(local)).catch((error: unknown) => {
      throwUnlessRetryable(error, local);
      return undefined;
    });
  return poll(read, { deadlineMs, intervalMs: 250 });
}

async function reportResult(
  local: LocalMember,
  { current, target }: CutOver,
  deadlineMs: number,
): Promise<number> {
  const serversOfBothSides = new Map([...target, ...current.servers]);
  const unconfirmedIds = await waitForAdoption(local, serversOfBothSides, target, deadlineMs);
  if (!hasMembers(await waitForCommittedList(local, deadlineMs), target)) {
    const advice = await queryRestartAdvice(local, listServers({ current, target }));
    log(`timed out: the change is not confirmed; ${advice ? `${advice}; then ` : ''}run the command again`);
    return exitCodes.unhealthy;
  }
  log(`the voters are now ${formatVoters(target)}`);
  if (unconfirmedIds.length === 0) return exitCodes.done;
  log(
    `servers ${unconfirmedIds.join(', ')} have not confirmed the new member list; check them before you stop either side`,
  );
  const advice = await queryRestartAdvice(local, listServers({ current, target }));
  if (advice) log(advice);
  return exitCodes.unhealthy;
}

function formatChange(change: CutOver): string {
  const rows = listServers(change).map(({ id, endpoints }) => [
    String(id),
    endpoints?.host ?? '-',
    change.reports.get(id)?.mode ?? 'not serving',
    change.current.servers.get(id)?.role ?? 'unlisted',
    change.target.get(id)?.role ?? 'unlisted',
  ]);
  return formatColumns([['id', 'host', 'mode', 'before', 'after'], ...rows]);
}

function formatVoters(servers: Servers): string {
  return listVoters(servers)
    .map(({ id }) => id)
    .join(', ');
}
