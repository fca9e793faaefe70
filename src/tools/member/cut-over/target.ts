// Determines the members that a cut-over installs: this deployment's servers, or the members from before the last cut-over.

import { existsSync } from 'node:fs';
import { readTextIfExists, writeFile } from '../../../base/files.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { describeTakenId } from '../../../config/rules/join.ts';
import { queryDesiredMembers } from '../../../server/desired-members.ts';
import type { Ensemble } from '../../../settings/members.ts';
import { isForeign } from '../../../settings/ownership.ts';
import { matchLineFormat } from '../../../volume/membership/client-addresses.ts';
import { parseDynamicConfig, renderServers, toDynamicServer } from '../../../volume/membership/format.ts';
import { cutOverRecordPath } from '../../../volume/paths.ts';
import type { VolumeState } from '../../../volume/state.ts';
import { epochOf, zxidOf } from '../../../zookeeper/data/zxid.ts';
import { indexById, type MemberList, type Servers, toMembers } from '../../../zookeeper/member-list.ts';
import { type LocalMember, resolveMember } from '../local-member.ts';
import { cutOverRefused } from './check.ts';

/** Returns this deployment's servers. Returns `current` if it has no foreign member, so that a second run changes nothing. */
export async function resolveOwnServers(
  local: LocalMember,
  ensemble: Ensemble,
  current: Servers,
): Promise<Servers> {
  const { instance } = local;
  const foreign = [...current.values()].filter((server) => isForeign(instance, server));
  if (foreign.length === 0) return current;
  const desired = await queryDesiredMembers(instance);
  if (desired.kind === 'unknown' || desired.kind === 'shutting-down')
    throw new OperationalError(
      exitCodes.configuration,
      cutOverRefused(
        'the number of replicas',
        `is unknown: ${desired.why}`,
        'run the command again when the StatefulSet can be read',
      ),
    );
  // Without a StatefulSet or ZK_SERVERS to consult, the members follow from the other settings. A desired member is left
  // out if the settings specify no address for it.
  const members =
    desired.kind === 'members'
      ? desired.members.flatMap((member) => resolveMember(local, member) ?? [])
      : ensemble.members;
  const foreignWithSameId = toMembers(foreign).find(({ id }) => members.some((own) => own.id === id));
  if (foreignWithSameId)
    throw new OperationalError(exitCodes.configuration, {
      id: 'member-id-taken',
      severity: 'error',
      ...describeTakenId(instance.settings, foreignWithSameId, toMembers(foreign)),
    });
  return indexById(
    members.map((member) => matchLineFormat(current, toDynamicServer(member, instance.settings.values))),
  );
}

/**
 * Rejects a deployment that has bootstrapped its own ensemble instead of attaching. It has all votes, so the cut-over would
 * appear to be complete. The operator would then retire the source, which has the only copy of the data.
 */
export function rejectIfNeverAttached(local: LocalMember, state: VolumeState, current: MemberList): void {
  const hasRunCutOver = existsSync(previousServersPath(local));
  if (hasRunCutOver || mayHaveBeenAttached(state, current)) return;
  throw new OperationalError(
    exitCodes.configuration,
    cutOverRefused(
      'this deployment',
      'was never attached to a source, and serves an ensemble of its own',
      "keep the source running; set ZK_JOIN_SERVERS (the chart's join.servers) to its server lines, and start every new server on a new volume, which discards what clients have written here",
    ),
  );
}

/** No foreign member is left, so a deployment that was attached must have been through a cut-over. Looks for a sign of that. */
function mayHaveBeenAttached({ history, identity }: VolumeState, { version }: MemberList): boolean {
  // An attached server gets its data from the source. `adopted` data was on the volume before the toolkit first ran.
  if (history?.origin === 'bootstrapped' || history?.origin === 'adopted') return false;
  // A restore or recovery starts at an epoch above 0. It replaces the member list, which erases any sign of a cut-over.
  const wasRestoredOrRecovered = identity !== undefined && identity.epoch > 0;
  if (wasRestoredOrRecovered) return true;
  // A cut-over is a reconfiguration. The list's version is a zxid, whose counter is 0 until the first reconfiguration.
  const wasReconfigured = version !== zxidOf(epochOf(version), 0);
  return wasReconfigured;
}

/** Saves the exact lines, because the client address in a line decides where that server listens. */
export function savePreviousServers(local: LocalMember, servers: Servers): void {
  writeFile(previousServersPath(local), renderServers(servers));
}

export function readPreviousServers(local: LocalMember): Servers {
  const { servers } = parseDynamicConfig(readTextIfExists(previousServersPath(local)) ?? '');
  if (servers.size > 0) return servers;
  throw new OperationalError(
    exitCodes.configuration,
    cutOverRefused(
      `server ${local.myId}`,
      'has no record of a cut-over',
      `run the command on the server that ran the cut-over; or write the source's server.N lines to ${previousServersPath(local)}`,
    ),
  );
}

function previousServersPath({ instance }: LocalMember): string {
  return cutOverRecordPath(instance.settings.values.dataDir);
}
