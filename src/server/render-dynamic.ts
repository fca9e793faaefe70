// Plans the volume files of a server whose member list ZooKeeper maintains: that list, zoo.cfg and the volume history.
// The server starts with its stored list, with the newer list that a peer reports, or else with the configured members.

import { advertisedHost, type Ensemble } from '../settings/members.ts';
import type { Settings } from '../settings/resolve.ts';
import { type PlannedFile, type Prerequisite, planVolumeFiles } from '../volume/changes/next-state.ts';
import {
  clientHints,
  withClientAddressesOf,
  withoutDuplicateClientPort,
} from '../volume/membership/client-addresses.ts';
import { toDynamicServer } from '../volume/membership/format.ts';
import { planReplacement, planStartFiles, withoutAbandonedList } from '../volume/membership/plan.ts';
import { chooseStartList, type StartList, withReachablePeers } from '../volume/membership/start-list.ts';
import {
  hasWildcardHost,
  indexById,
  type ListedServer,
  type MemberList,
  parseListedServer,
  parseMemberList,
  type Servers,
  toMemberList,
  toMembers,
  withoutClientAddress,
} from '../zookeeper/member-list.ts';
import { observersHintKey } from '../zookeeper/server-line.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import type { MemberServer } from './server.ts';

/** The part of a plan that changes the volume. */
export interface VolumePlan {
  /** What must happen before the server starts. */
  readonly prerequisite: Prerequisite;
  /** The `initialize` marker, epoch files, history and stored member list. Empty until the outcome is known. */
  readonly volumeFiles: readonly PlannedFile[];
  /** Files to remove from the volume after the other files are written. */
  readonly removedFiles: readonly string[];
}

const undecidedPlan: VolumePlan = { prerequisite: 'consult-peers', volumeFiles: [], removedFiles: [] };

/**
 * @param zooCfg the entries of zoo.cfg, without the server lines
 * @param outcome undefined until the peers have been queried
 */
export function renderDynamicVolume(
  server: MemberServer,
  zooCfg: readonly ConfigEntry[],
  outcome: StartupOutcome | undefined,
): VolumePlan {
  switch (outcome?.kind) {
    case undefined:
      return isRestart(server) ? planStartup(server, zooCfg, { kind: 'joined' }) : undecidedPlan;
    case 'bootstrapped':
      // A preview (preview.ts) passes this outcome for every server, including one that cannot bootstrap.
      return mayBootstrap(server) ? planStartup(server, zooCfg, outcome) : undecidedPlan;
    case 'joined':
    case 'voting-for-peer':
      return planStartup(server, zooCfg, outcome);
    case 'recovered':
      return planRecovery(server, zooCfg, outcome);
  }
}

/** Returns the version of the list with which a server in `kept` mode starts. */
export function findKeptVersion(
  server: MemberServer,
  outcome: StartupOutcome = { kind: 'joined' },
): bigint | undefined {
  if (server.mode !== 'kept') return undefined;
  const storedList = mayUseStoredList(server, outcome) ? server.dynamicConfig.storedList : undefined;
  return chooseList(server, storedList, outcome).configuration.version;
}

/** True if the volume has everything that the server needs to rejoin its ensemble. */
function isRestart({ volumeState, dynamicConfig }: MemberServer): boolean {
  const lastRanWithStoredList = volumeState.hasStoredList;
  if (lastRanWithStoredList) return dynamicConfig.storedList !== undefined;
  // Data from static membership rejoins with the configured members. A recovery source starts a new ensemble instead.
  return volumeState.content === 'data' && !volumeState.isRecoverySource;
}

/** False for a pod beyond ZK_REPLICAS (`isJoining`) and for a server that attaches to ZK_JOIN_SERVERS. */
function mayBootstrap({ ensemble, settings }: MemberServer): boolean {
  return !ensemble.isJoining && settings.values.joinServers === undefined;
}

/** Starts with the newer of the stored list and the peers' list, or else with the configured members. */
function planStartup(
  server: MemberServer,
  zooCfg: readonly ConfigEntry[],
  outcome: StartupOutcome,
): VolumePlan {
  const { settings, dynamicConfig } = server;
  const keepsStoredList = mayUseStoredList(server, outcome);
  const list = chooseList(server, keepsStoredList ? dynamicConfig.storedList : undefined, outcome);
  const { servers } = list.configuration;
  // A pending list is abandoned if the leader's list shows that it was never committed.
  const listsOnVolume = withoutAbandonedList(dynamicConfig, outcome.configuration);
  const { dataDir } = settings.values;
  const entries = completeZooCfg(server, servers, zooCfg);
  // Both write the chosen list. `planStartFiles` removes only the outdated lists, and `planReplacement` removes all others.
  const { written, removed } = keepsStoredList
    ? planStartFiles(list, listsOnVolume, dataDir, entries)
    : planReplacement(list, listsOnVolume, dataDir, entries);
  return {
    prerequisite: 'none',
    volumeFiles: [...written, ...planHistory(server, servers, outcome)],
    removedFiles: removed,
  };
}

/** Starts a new ensemble with this server as its only member. */
function planRecovery(
  server: MemberServer,
  zooCfg: readonly ConfigEntry[],
  outcome: StartupOutcome,
): VolumePlan {
  const { settings, dynamicConfig } = server;
  // For the outcome `recovered`, `chooseList` returns only this server, in the line format of the stored list.
  const soleMemberList = chooseList(server, dynamicConfig.storedList, outcome);
  const { servers } = soleMemberList.configuration;
  const { written, removed } = planReplacement(
    soleMemberList,
    dynamicConfig,
    settings.values.dataDir,
    completeZooCfg(server, servers, zooCfg),
  );
  // The history comes first, or a crash between the writes would leave a sole voter with the old ensemble ID.
  return {
    prerequisite: 'none',
    volumeFiles: [...planHistory(server, servers, outcome), ...written],
    removedFiles: removed,
  };
}

function chooseList(
  server: MemberServer,
  storedList: MemberList | undefined,
  outcome: StartupOutcome,
): StartList {
  const myServer = localServerLine(server.ensemble, server.settings);
  const configured = configuredWithKnownClientAddresses(server);
  const list = chooseStartList({ myServer, storedList, configured, outcome });
  // With dynamic membership, a reconfiguration would spread this server's own wildcard.
  return server.mode === 'dynamic' && hasWildcardHost(myServer) ? list : withReachablePeers(list, configured);
}

/**
 * Returns the configured members. In `kept` mode, they get the client addresses from the volume's /zookeeper/config znode,
 * because a server whose list differs from its peers' restarts its election forever. The znode may be the only source: a volume
 * from another image has no stored list, and peers report no list during an election.
 */
function configuredWithKnownClientAddresses({ ensemble, settings, mode, volume }: MemberServer): Servers {
  const configZnodeLines = mode === 'kept' ? (volume.membersInData ?? []) : [];
  const configZnodeServers = parseMemberList(configZnodeLines).servers;
  return withClientAddressesOf(configuredServers(ensemble, settings), configZnodeServers);
}

/** False if the server last ran without a stored list, or if it has never logged a write and the peers report a list. */
function mayUseStoredList({ volumeState }: MemberServer, { configuration }: StartupOutcome): boolean {
  const lastRanWithStoredList = volumeState.hasStoredList;
  const yieldsToPeers = volumeState.hasOnlyInitialSnapshot && configuration !== undefined;
  return lastRanWithStoredList && !yieldsToPeers;
}

/** Drops a client port that this server's line already has, and adds the hints that zk-ok reads and ZooKeeper ignores. */
function completeZooCfg(
  { ensemble, settings: { values } }: MemberServer,
  servers: Servers,
  zooCfg: readonly ConfigEntry[],
): readonly ConfigEntry[] {
  const observersHint: ConfigEntry[] =
    values.observers > 0 ? [[observersHintKey, String(values.observers)]] : [];
  return [
    ...withoutDuplicateClientPort(servers.get(ensemble.myId), zooCfg),
    ...clientHints(ensemble.members, values),
    ...observersHint,
  ];
}

/** Plans the history, the `initialize` marker and the epoch files. */
function planHistory(
  server: MemberServer,
  servers: Servers,
  outcome: StartupOutcome,
): readonly PlannedFile[] {
  const { ensemble, version, toolkit, time, newVolumeId } = server;
  // Here, `consult-peers` only selects the files of an ensemble member. With a stored list, even a single server is a member.
  return planVolumeFiles('consult-peers', outcome, server, {
    zookeeper: version ?? null,
    toolkit,
    time,
    newVolumeId,
    host: advertisedHost(ensemble),
    // Also in `kept` mode, because this value tells the next startup that the volume last ran with a stored list.
    membership: 'dynamic',
    members: toMemberList({ ...ensemble, members: toMembers(servers.values()) }),
  });
}

/** Returns the configured members, with which a new ensemble is bootstrapped. */
function configuredServers({ members, myId, isJoining }: Ensemble, { values }: Settings): Servers {
  const initialMembers = isJoining ? members.filter(({ id }) => id !== myId) : members;
  const servers = initialMembers.map((member) => toDynamicServer(member, values));
  return indexById(values.publishClientAddresses ? servers : servers.map(withoutClientAddress));
}

/** Returns this server's line, with the role that it will have after it has joined. */
function localServerLine({ members, myId, isJoining }: Ensemble, { values }: Settings): ListedServer {
  const member = members.find(({ id }) => id === myId);
  // A stored list can include a server that the settings omit. `chooseStartList` then needs only the ID to find its line.
  if (member === undefined) return parseListedServer(myId, '');
  return toDynamicServer(isJoining ? { ...member, role: 'participant' } : member, values);
}
