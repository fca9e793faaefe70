// Plans the files on the volume if ZooKeeper maintains the member list there (the "stored list"): zoo.cfg, the list and the
// history. The history is the file in which zk-bootstrap records the volume's ensemble and past startups.
//
// These files depend on the outcome, which is how the server enters its ensemble, for example by bootstrapping or joining.
// Startup decides the outcome from its peers' replies.

import type { Ensemble } from '../settings/members.ts';
import type { Settings } from '../settings/resolve.ts';
import { clientHints, withoutDuplicateClientPort } from '../volume/dynamic-config/client-addresses.ts';
import { noDynamicConfig, pendingListCopyPath, pendingListPath } from '../volume/dynamic-config/directory.ts';
import { toDynamicServer } from '../volume/dynamic-config/format.ts';
import { planStartFiles } from '../volume/dynamic-config/plan.ts';
import { chooseStartList, type StartList } from '../volume/dynamic-config/start-list.ts';
import { type PlannedFile, type Prerequisite, planVolumeFiles } from '../volume/next-state.ts';
import {
  indexById,
  type ListedServer,
  parseListedServer,
  type Servers,
  toMemberList,
  toMembers,
  withoutClientAddress,
} from '../zookeeper/member-list.ts';
import type { StartupOutcome } from '../zookeeper/startup-state.ts';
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
 * @param decidedOutcome undefined until the peers have been queried
 */
export function renderDynamicVolume(
  server: MemberServer,
  zooCfg: readonly ConfigEntry[],
  decidedOutcome: StartupOutcome | undefined,
): VolumePlan {
  if (decidedOutcome === undefined && !isRestart(server)) return undecidedPlan;
  const outcome: StartupOutcome = decidedOutcome ?? { kind: 'joined' };
  // A preview requests the bootstrap plan of every server, but only the initial members can bootstrap.
  if (outcome.kind === 'bootstrapped' && server.ensemble.isJoining) return undecidedPlan;

  const startList = chooseMemberList(server, outcome);
  const { listFiles, removedFiles } = planListFiles(server, zooCfg, startList, outcome);
  const historyFiles = planHistory(server, startList.configuration.servers, outcome);
  // A recovery writes a list with this server as the sole member, and a history with a new ensemble ID. If the list
  // came first, a crash between the two writes would leave a sole member under the old ID. So the history comes first.
  const volumeFiles =
    outcome.kind === 'recovered' ? [...historyFiles, ...listFiles] : [...listFiles, ...historyFiles];
  return { prerequisite: 'none', volumeFiles, removedFiles };
}

/** True if the server has what it needs to rejoin its ensemble, so that its files can be planned without its peers. */
function isRestart({ volumeState, dynamicConfig }: MemberServer): boolean {
  if (volumeState.hasStoredList) return dynamicConfig.committed !== undefined;
  return volumeState.content === 'data' && !volumeState.isRecoverySource;
}

/** Chooses among the stored list, the list that the peers reported in `outcome`, and the configured members. */
function chooseMemberList(server: MemberServer, outcome: StartupOutcome): StartList {
  const { settings, ensemble, dynamicConfig } = server;
  // A recovery discards the stored list's members, but copies its line format: with or without client addresses.
  const readsStoredList = outcome.kind === 'recovered' || !discardsStoredList(server, outcome);
  return chooseStartList({
    myServer: localServerLine(ensemble, settings),
    committed: readsStoredList ? dynamicConfig.committed : undefined,
    bootstrap: bootstrapServers(ensemble, settings),
    outcome,
  });
}

/** Plans the member list's files, and the zoo.cfg that points to them. */
function planListFiles(
  server: MemberServer,
  zooCfg: readonly ConfigEntry[],
  startList: StartList,
  outcome: StartupOutcome,
) {
  const { settings, ensemble, dynamicConfig } = server;
  const entries = [
    ...withoutDuplicateClientPort(startList.configuration.servers.get(ensemble.myId), zooCfg),
    // The server lines may omit client addresses. zk-ok then reads them from these entries, which ZooKeeper ignores.
    ...clientHints(ensemble.members, settings.values),
  ];
  const isDiscarded = discardsStoredList(server, outcome);
  const existingFiles = isDiscarded ? noDynamicConfig : dynamicConfig;
  const { written, removed } = planStartFiles(startList, existingFiles, settings.values.dataDir, entries);
  const obsoletePaths = [...removed, ...(isDiscarded ? listStoredFiles(server) : [])];
  const removedFiles = obsoletePaths.filter((path) => !written.some((file) => file.path === path));
  return { listFiles: written, removedFiles };
}

function discardsStoredList({ volumeState }: MemberServer, outcome: StartupOutcome): boolean {
  // The volume has no data, or was last used with static membership, so any list files on it are leftovers.
  if (!volumeState.hasStoredList) return true;
  // A recovery starts a new ensemble.
  if (outcome.kind === 'recovered') return true;
  // A volume without writes has nothing to lose, so the peers' list prevails.
  const havePeersReportedList = outcome.configuration !== undefined;
  return volumeState.hasOnlyInitialSnapshot && havePeersReportedList;
}

/** Lists the stored list's files, including ZooKeeper's file for a pending change and zk-bootstrap's copy of that file. */
function listStoredFiles({ dynamicConfig, settings }: MemberServer): readonly string[] {
  const { dataDir } = settings.values;
  return [...dynamicConfig.committedPaths, pendingListPath(dataDir), pendingListCopyPath(dataDir)];
}

/** Plans the history, the `initialize` marker and the epoch files. */
function planHistory(
  server: MemberServer,
  servers: Servers,
  outcome: StartupOutcome,
): readonly PlannedFile[] {
  const { ensemble, version, toolkit, time, newVolumeId } = server;
  // With a stored list, even a single server is an ensemble member, so it gets the files of a server with peers.
  return planVolumeFiles('consult-peers', outcome, server, {
    zookeeper: version ?? null,
    toolkit,
    time,
    newVolumeId,
    membership: 'dynamic',
    members: toMemberList({ ...ensemble, members: toMembers(servers.values()) }),
  });
}

/** Returns the configured members, with which a new ensemble is bootstrapped. */
function bootstrapServers({ members, myId, isJoining }: Ensemble, { values }: Settings): Servers {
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
