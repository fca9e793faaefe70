// Plans the changes to DATA_DIR/membership just before a server with dynamic membership starts.

import { zooCfgFile } from '../../config/zoo-cfg.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import type { MemberList } from '../../zookeeper/member-list.ts';
import type { ReportedConfiguration } from '../../zookeeper/startup-outcome.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import type { PlannedFile } from '../next-state.ts';
import {
  type DynamicConfigState,
  dynamicConfigDir,
  noDynamicConfig,
  pendingListCopyPath,
  pendingListPath,
  zooCfgPath,
} from './directory.ts';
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
 * Discards a pending list that was never committed, as when only some servers logged a cut-over. The proof is a leader that was
 * elected in a later epoch, but still has an older list.
 *
 * Keeping the pending list could stop this server from rejoining: it would follow a leader only if a quorum of that list did too.
 * @param reported the member list of a serving peer. It has a `leaderEpoch` only if that peer is the leader.
 */
export function withoutAbandonedList(
  state: DynamicConfigState,
  reported: ReportedConfiguration | undefined,
): DynamicConfigState {
  const { version } = parseDynamicConfig(state.pendingList || state.pendingListCopy || '');
  const isAbandoned =
    reported !== undefined && version > reported.version && epochOf(version) < (reported.leaderEpoch ?? 0);
  return isAbandoned ? { ...state, isPendingListDiscarded: true } : state;
}

function planPendingList(start: StartList, state: DynamicConfigState, dataDir: string): StartFiles {
  const { storedList, pendingList = '', pendingListCopy } = state;
  const path = pendingListPath(dataDir);
  const copyPath = pendingListCopyPath(dataDir);
  const copy = pendingListCopy === undefined ? undefined : parseDynamicConfig(pendingListCopy);
  const isObsolete = state.isPendingListDiscarded || supersedesPendingList(start, state);
  switch (isObsolete ? 'discard' : choosePendingListAction(pendingList, copy, storedList)) {
    case 'copy':
      return { written: [{ path: copyPath, text: pendingList }], removed: [] };
    case 'restore':
      return { written: [{ path, text: pendingListCopy ?? '' }], removed: [] };
    case 'discard':
      return { written: [], removed: [path, copyPath] };
    case 'none':
      return { written: [], removed: [] };
  }
}

/** True if startup writes a list with the version of the pending list, or a later one. */
function supersedesPendingList(
  start: StartList,
  { pendingList, pendingListCopy }: DynamicConfigState,
): boolean {
  const pendingVersion = parseDynamicConfig(pendingList || pendingListCopy || '').version;
  const hasPendingList = pendingVersion > 0n;
  return hasPendingList && !start.isOnVolume && start.configuration.version >= pendingVersion;
}

/**
 * A pending list must survive any number of restarts, because other servers may have committed it. ZooKeeper deletes its file
 * at the first startup after a crash and keeps the list only in memory, so a second crash would lose it. Startup therefore
 * copies the file, and restores it from the copy until the stored list has caught up.
 */
export function choosePendingListAction(
  pendingList: string | undefined,
  copy: MemberList | undefined,
  storedList: MemberList | undefined,
): 'none' | 'copy' | 'restore' | 'discard' {
  if (pendingList?.trim()) return 'copy';
  if (copy === undefined) return 'none';
  return storedList && copy.version > storedList.version ? 'restore' : 'discard';
}

function isOlderThan(version: bigint, listPath: string): boolean {
  const fileVersion = parseFileVersion(listPath.slice(listPath.lastIndexOf('/') + 1));
  return fileVersion !== undefined && fileVersion < version;
}
