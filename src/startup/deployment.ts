// Lists the servers for zk-ok to query. It reads the local server's settings and volume as startup does. A deployment is
// the servers of one StatefulSet or configured list. During a move (docs/moving.md), an ensemble spans two deployments.
//
// This is a separate bundle, so that the probes of a running server do not load it.

import { ignoreErrors } from '../base/files.ts';
import { restrictPlaintextPort } from '../config/security.ts';
import { readBindAddress } from '../health/client-port.ts';
import type { LocalDeployment } from '../health/ensemble/deployment.ts';
import type { Target } from '../health/targets.ts';
import { loadServer } from '../server/load.ts';
import { checkProtections } from '../server/protections.ts';
import { hasEnsemble, type MemberServer } from '../server/server.ts';
import { readSavedFlags, readToolSettings } from '../server/target/settings.ts';
import { resolveHostname } from '../settings/hostname.ts';
import { memberForOrdinal } from '../settings/members.ts';
import { hasOnlyForeignVoters } from '../settings/ownership.ts';
import type { SettingValues } from '../settings/table.ts';
import { findSourceServers } from '../volume/checks/rules/source.ts';
import { isLoopback } from '../zookeeper/address.ts';
import type { Member } from '../zookeeper/member.ts';
import {
  buildMemberList,
  formatMemberList,
  type MemberList,
  toListedServer,
  toMemberList,
  toMembers,
  withClientAddress,
} from '../zookeeper/member-list.ts';
import { parseZooCfg } from '../zookeeper/zoo-cfg.ts';
import { createPeerIo, fetchDesiredMembers } from './survey.ts';

/** Replaces the default address and port of the local server with the values in its settings. */
export async function applyLocalSettings(
  target: Target,
  isTls: boolean,
  environment: NodeJS.ProcessEnv,
): Promise<Target> {
  // Startup reports unreadable settings, and a probe must work without them.
  const values = await readStartupValues({ ...environment }).catch(() => undefined);
  if (values === undefined) return target;
  const port = (isTls ? values.secureClientPort : values.clientPort) ?? target.port;
  const { clientPortAddress } = isTls ? values : restrictPlaintextPort(values);
  return { ...target, host: readBindAddress(clientPortAddress) ?? target.host, port };
}

async function readStartupValues(environment: NodeJS.ProcessEnv): Promise<SettingValues> {
  const settings = readToolSettings(new Map(), environment);
  const flags = await readSavedFlags(settings);
  return (flags.size > 0 ? readToolSettings(flags, environment) : settings).values;
}

/** Returns undefined if the environment does not describe a server, as on a workstation. */
export async function loadDeployment(environment: NodeJS.ProcessEnv): Promise<LocalDeployment | undefined> {
  // Startup reports invalid settings. They must not keep zk-ok from using zoo.cfg.
  const server = ignoreErrors(() => loadServer(new Map(), environment, { inspection: 'names' }));
  if (server === undefined || !hasEnsemble(server)) return undefined;
  const { host, settings, ensemble } = server;
  const { members, replicas } = settings.origins;
  const hasMemberSetting = [members, replicas].some((origin) => origin && origin.source !== 'default');
  if (!hasMemberSetting) return undefined;

  const { clientPort, secureClientPort, tlsDir } = settings.values;
  const currentList = findStoredOrSourceList(server);
  const names = resolveHostname(host, settings);
  // While another deployment has all votes, this deployment's servers are attached: they sync, but the member list lacks them.
  const isAttached =
    currentList !== undefined && hasOnlyForeignVoters({ names, settings }, currentList.servers);
  const attached = isAttached ? await listDeploymentMembers(server) : [];
  const listed = currentList ? [...toMembers(currentList.servers.values()), ...attached] : ensemble.members;
  const isHostShared = (name: string): boolean =>
    isLoopback(name) || listed.filter((member) => member.host === name).length > 1;
  return {
    myId: ensemble.myId,
    configuredIds: server.mode === 'dynamic' ? ensemble.members.map(({ id }) => id) : [],
    async readConfiguration() {
      const list = currentList ?? (await predictList(server));
      const entries = toEntries(list).set('clientPort', String(clientPort));
      return secureClientPort === undefined
        ? entries
        : entries.set('secureClientPort', String(secureClientPort));
    },
    // Attached servers have no vote, so they are listed as observers.
    attachedEntries: toEntries(
      toListWithClientPorts(attached.map((member) => ({ ...member, role: 'observer' }))),
    ),
    // With TLS, startup's network client tries the plaintext port and then the TLS port.
    queryEitherPort:
      tlsDir === undefined
        ? undefined
        : async ({ host, port }, word, timeoutMs) => {
            const hasOwnPorts = port !== clientPort && port !== secureClientPort;
            if (hasOwnPorts && isHostShared(host)) return undefined;
            const { network } = await createPeerIo(server);
            return network.sendCommand({ host, port: clientPort, word, timeoutMs });
          },
    checkProtections: (isServing) => checkProtections(server, isServing),
  };
}

/** Returns the stored member list, or else the servers in ZK_JOIN_SERVERS. Static membership uses neither. */
function findStoredOrSourceList({
  mode,
  settings,
  volumeState,
  dynamicConfig,
}: MemberServer): MemberList | undefined {
  if (mode === 'static') return undefined;
  const { storedList } = dynamicConfig;
  const source = findSourceServers(settings, volumeState, storedList?.servers);
  return storedList ?? (source.length > 0 ? toListWithClientPorts(source) : undefined);
}

/** Stands in for a missing list. Dynamic membership follows the StatefulSet, and the other modes follow the settings. */
async function predictList(server: MemberServer): Promise<MemberList> {
  return server.mode === 'dynamic'
    ? toListWithClientPorts(await listDeploymentMembers(server))
    : toMemberList(server.ensemble);
}

/** Returns the StatefulSet's replicas if they are known, and otherwise the members in the settings. */
async function listDeploymentMembers(server: MemberServer): Promise<readonly Member[]> {
  const { host, settings, ensemble } = server;
  const desired = await fetchDesiredMembers(server);
  if (desired.kind !== 'members' || desired.isConfiguredList) return ensemble.members;
  const names = resolveHostname(host, settings);
  return desired.members.map(({ id, role }) =>
    memberForOrdinal(names, id - settings.values.idOffset, role, settings),
  );
}

function toListWithClientPorts(members: readonly Member[]): MemberList {
  return buildMemberList(
    members.map((member) => {
      const server = toListedServer(member);
      return member.clientPort === undefined ? server : withClientAddress(server, String(member.clientPort));
    }),
  );
}

/** Returns the list as zoo.cfg entries, such as `server.1`. */
function toEntries(list: MemberList): Map<string, string> {
  return new Map(parseZooCfg(Buffer.from(formatMemberList(list).join('\n'))));
}
