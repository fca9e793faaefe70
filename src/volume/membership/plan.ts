// Plans the changes to DATA_DIR/membership just before a server with dynamic membership starts.
//
// A pending list must survive any number of restarts, because other servers may have committed it. ZooKeeper deletes its file
// at the first startup after a crash and keeps the list only in memory, so a second crash would lose it. Startup therefore
// saves a copy (`pendingListCopy`), and restores the file from that copy until the stored list has caught up.

import { zooCfgFile } from '../../config/zoo-cfg.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import type { MemberList } from '../../zookeeper/member-list.ts';
import type { ReportedConfiguration } from '../../zookeeper/startup-outcome.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import type { PlannedFile } from '../changes/next-state.ts';
import { dynamicConfigDir, pendingListCopyPath, pendingListPath, zooCfgPath } from '../paths.ts';
import { type DynamicConfigState, noDynamicConfig } from './directory.ts';
import { dynamicFileName, parseDynamicConfig, parseFileVersion, renderServers } from './format.ts';
import type { StartList } from './start-list.ts';

/** Startup writes the files in `written` in order, and then deletes the paths in `removed`. */
export interface StartFiles {
  readonly written: readonly PlannedFile[];
  readonly removed: readonly string[];
}

/**
 * Plans the files for one startup. zoo.cfg is written last, so that it never names a member list that does not exist yet.
 * @param entries the zoo.cfg entries, without the members
 */
export function planStartFiles(
  start: StartList,
  state: DynamicConfigState,
  dataDir: string,
  entries: readonly ConfigEntry[],
): StartFiles {
  const { servers, version } = start.configuration;
  const listPath = `${dynamicConfigDir(dataDir)}/${dynamicFileName(version)}`;
  const listFiles = start.isOnVolume ? [] : [{ path: listPath, text: renderServers(servers) }];
  const zooCfg = { path: zooCfgPath(dataDir), ...zooCfgFile([...entries, ['dynamicConfigFile', listPath]]) };
  const pending = planPendingList(start, state, dataDir);
  const olderLists = state.listPaths.filter((path) => isOlderThan(version, path));
  return {
    written: [...pending.written, ...listFiles, zooCfg],
    removed: [...pending.removed, ...olderLists],
  };
}

/** For a recovery: like `planStartFiles`, but removes all earlier lists, including a pending list, whatever their version. */
export function planReplacement(
  start: StartList,
  state: DynamicConfigState,
  dataDir: string,
  entries: readonly ConfigEntry[],
): StartFiles {
  const { written } = planStartFiles(start, noDynamicConfig, dataDir, entries);
  const storedPaths = [...state.listPaths, pendingListPath(dataDir), pendingListCopyPath(dataDir)];
  return { written, removed: storedPaths.filter((path) => !written.some((file) => file.path === path)) };
}

/**
 * Marks a pending list as discarded if it was never committed, as when only some servers logged a cut-over. With that list, this
 * server might never rejoin, because it would not follow the leader until a quorum of the pending list does.
 * @param reported the member list of a serving peer. It has a `leaderEpoch` only if that peer is the leader.
 */
export function withoutAbandonedList(
  state: DynamicConfigState,
  reported: ReportedConfiguration | undefined,
): DynamicConfigState {
  const pendingVersion = parsePendingVersion(state);
  if (reported === undefined) return state;
  const leaderHasOlderList = reported.version < pendingVersion;
  // A list's version is the zxid of its reconfiguration.
  const leaderWasElectedLater = (reported.leaderEpoch ?? 0) > epochOf(pendingVersion);
  const isAbandoned = leaderHasOlderList && leaderWasElectedLater;
  return isAbandoned ? { ...state, isPendingListDiscarded: true } : state;
}

function planPendingList(start: StartList, state: DynamicConfigState, dataDir: string): StartFiles {
  const { storedList, pendingList = '', pendingListCopy } = state;
  const path = pendingListPath(dataDir);
  const copyPath = pendingListCopyPath(dataDir);
  const discardBoth: StartFiles = { written: [], removed: [path, copyPath] };
  const parsedCopy = pendingListCopy === undefined ? undefined : parseDynamicConfig(pendingListCopy);
  if (state.isPendingListDiscarded || supersedesPendingList(start, state)) return discardBoth;
  switch (choosePendingListAction(pendingList, parsedCopy, storedList)) {
    case 'save-copy':
      return { written: [{ path: copyPath, text: pendingList }], removed: [] };
    case 'restore':
      return { written: [{ path, text: pendingListCopy ?? '' }], removed: [] };
    case 'discard':
      return discardBoth;
    case 'none':
      return { written: [], removed: [] };
  }
}

/** True if startup writes a list with the version of the pending list, or a later one. */
function supersedesPendingList(start: StartList, state: DynamicConfigState): boolean {
  const pendingVersion = parsePendingVersion(state);
  const hasPendingList = pendingVersion > 0n;
  const writesList = !start.isOnVolume;
  return hasPendingList && writesList && start.configuration.version >= pendingVersion;
}

/** Returns the version of the pending list, or else of its copy. Returns 0 if neither exists. */
function parsePendingVersion({ pendingList, pendingListCopy }: DynamicConfigState): bigint {
  return parseDynamicConfig(pendingList || pendingListCopy || '').version;
}

export function choosePendingListAction(
  pendingList: string | undefined,
  parsedCopy: MemberList | undefined,
  storedList: MemberList | undefined,
): 'none' | 'save-copy' | 'restore' | 'discard' {
  if (pendingList?.trim()) return 'save-copy';
  if (parsedCopy === undefined) return 'none';
  return storedList && parsedCopy.version > storedList.version ? 'restore' : 'discard';
}

function isOlderThan(version: bigint, listPath: string): boolean {
  const fileVersion = parseFileVersion(listPath.slice(listPath.lastIndexOf('/') + 1));
  return fileVersion !== undefined && fileVersion < version;
}
