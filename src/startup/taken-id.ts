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

/** @throws {OperationalError} if the list that the peers reported has this server's ID at another server's address */
export async function rejectTakenId(server: MemberServer, { configuration }: StartupOutcome): Promise<void> {
  const { settings, ensemble, volumeState } = server;
  const listed = toMembers(configuration?.servers.values() ?? []);
  const isAttaching = settings.values.joinServers !== undefined && volumeState.content !== 'data';
  for (const { id, host, electionPort } of ensemble.members) {
    const holder = listed.find((member) => member.id === id);
    if (!holder || (isSameHost(holder.host, host) && holder.electionPort === electionPort)) continue;
    // The ID is listed at another address. While attaching to another deployment, that is always a conflict. Otherwise, the
    // address may be an alias of this host, so the conflict requires a server that runs there under this server's ID.
    const isConflict = isAttaching || (id === ensemble.myId && (await isRunning(server, holder)));
    if (isConflict)
      throw new OperationalError(exitCodes.configuration, {
        id: 'member-id-taken',
        severity: 'error',
        ...describeTakenId(settings, holder, listed),
      });
  }
}

async function isRunning(server: MemberServer, { host, electionPort }: Member): Promise<boolean> {
  const { network } = await createPeerIo(server);
  return (
    (await probePeerPort({ host, port: electionPort, timeoutMs: electionProbeMs }, network.sendCommand)) ===
    'listening'
  );
}
