// Keeps a server from joining under the ID of another member. ZooKeeper would route that member's votes to this server,
// which could then be elected with an empty volume.

import { exitCodes, OperationalError } from '../base/problem.ts';
import { describeTakenId } from '../config/rules/join.ts';
import type { MemberServer } from '../server/server.ts';
import { isSameHost } from '../settings/ownership.ts';
import type { Member } from '../zookeeper/member.ts';
import { toMembers } from '../zookeeper/member-list.ts';
import { electionProbeMs, probePeerPort } from '../zookeeper/peer-ports.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import { createPeerIo } from './survey.ts';

/**
 * @throws {OperationalError} if another running server holds this server's ID or, while attaching, if the source ensemble lists
 * any ID of this deployment at another address
 */
export async function rejectTakenId(server: MemberServer, { configuration }: StartupOutcome): Promise<void> {
  const { settings, ensemble, volumeState } = server;
  const reportedMembers = toMembers(configuration?.servers.values() ?? []);
  // The reported members that have an ID of this deployment, but another address.
  const conflicts = ensemble.members.flatMap((configured) => {
    const reported = reportedMembers.find(({ id }) => id === configured.id);
    return reported && !isSameAddress(reported, configured) ? [reported] : [];
  });
  const isAttaching = settings.values.joinServers !== undefined && volumeState.content !== 'data';
  const holder = isAttaching ? conflicts[0] : await findRunningHolderOfOwnId(server, conflicts);
  if (!holder) return;
  throw new OperationalError(exitCodes.configuration, {
    id: 'member-id-taken',
    severity: 'error',
    ...describeTakenId(settings, holder, reportedMembers),
  });
}

function isSameAddress(a: Member, b: Member): boolean {
  return isSameHost(a.host, b.host) && a.electionPort === b.electionPort;
}

/** Within one deployment, the other address may be an alias of this host, so a server must also be running there. */
async function findRunningHolderOfOwnId(
  server: MemberServer,
  conflicts: readonly Member[],
): Promise<Member | undefined> {
  const holder = conflicts.find(({ id }) => id === server.ensemble.myId);
  return holder && (await isRunning(server, holder)) ? holder : undefined;
}

async function isRunning(server: MemberServer, { host, electionPort }: Member): Promise<boolean> {
  const { network } = await createPeerIo(server);
  return (
    (await probePeerPort({ host, port: electionPort, timeoutMs: electionProbeMs }, network.sendCommand)) ===
    'listening'
  );
}
