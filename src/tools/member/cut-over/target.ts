// Determines the members that a cut-over installs: this deployment's servers, or the members from before the last cut-over.

import { existsSync } from 'node:fs';
import { readTextIfExists, writeFile } from '../../../base/files.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { describeTakenId } from '../../../config/rules/join.ts';
import { queryDesiredMembers } from '../../../server/desired-members.ts';
import type { Ensemble } from '../../../settings/members.ts';
import { isForeign } from '../../../settings/ownership.ts';
import { matchLineFormat } from '../../../volume/dynamic-config/client-addresses.ts';
import { dynamicConfigDir } from '../../../volume/dynamic-config/directory.ts';
import { parseDynamicConfig, renderServers, toDynamicServer } from '../../../volume/dynamic-config/format.ts';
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
  const members =
    desired.kind === 'members'
      ? desired.members.flatMap((member) => resolveMember(local, member) ?? [])
      : ensemble.members;
  // A foreign member must not have the ID of one of our servers.
  const holder = toMembers(foreign).find(({ id }) => members.some((member) => member.id === id));
  if (holder)
    throw new OperationalError(exitCodes.configuration, {
      id: 'member-id-taken',
      severity: 'error',
      ...describeTakenId(instance.settings, holder, toMembers(foreign)),
    });
  return indexById(
    members.map((member) => matchLineFormat(current, toDynamicServer(member, instance.settings.values))),
  );
}

/**
 * A deployment that has bootstrapped instead of attaching has all votes, just as after a cut-over. The command must fail there.
 * Otherwise the operator would retire the source, which has the only copy of the data.
 */
export function rejectIfNeverAttached(local: LocalMember, state: VolumeState, current: MemberList): void {
  if (existsSync(previousServersPath(local)) || mayHaveBeenAttached(state, current)) return;
  throw new OperationalError(
    exitCodes.configuration,
    cutOverRefused(
      'this deployment',
      'was never attached to a source, and serves an ensemble of its own',
      "keep the source running; set ZK_JOIN_SERVERS (the chart's join.servers) to its server lines, and start every new server on a new volume, which discards what clients have written here",
    ),
  );
}

function mayHaveBeenAttached({ history, identity }: VolumeState, { version }: MemberList): boolean {
  if (history?.origin === 'bootstrapped' || history?.origin === 'adopted') return false;
  // Only a bootstrapped ensemble starts at epoch 0. A restore or a recovery replaces the member list, and so hides a cut-over.
  const replacesEarlierEnsemble = identity !== undefined && identity.epoch > 0;
  if (replacesEarlierEnsemble) return true;
  // A list's version has counter 0 until the first reconfiguration, and a cut-over is a reconfiguration.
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
  return `${dynamicConfigDir(instance.settings.values.dataDir)}/before-cut-over`;
}
