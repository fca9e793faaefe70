// Models the file system for the product code: converts a model volume to server inputs, and applies planned files to it.

import type { ServerInputs } from '../../../src/server/server.ts';
import type { PlannedFile } from '../../../src/volume/changes/next-state.ts';
import type { DynamicConfigState } from '../../../src/volume/membership/directory.ts';
import { listMembers, parseDynamicConfig, parseFileVersion } from '../../../src/volume/membership/format.ts';
import {
  epochPath,
  historyPath,
  markerPath,
  pendingListCopyPath,
  pendingListPath,
  zooCfgPath,
} from '../../../src/volume/paths.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';
import { listHosts, parseMemberList } from '../../../src/zookeeper/member-list.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import { intern, memoize } from '../model/intern.ts';
import { type Configuration, type Deployment, type Disk, idsUpTo, lastZxid } from '../model/state.ts';

const directory = '/data';

export const paths = {
  history: historyPath(directory),
  proposalCopy: pendingListCopyPath(directory),
  expiry: `${directory}/expiry`,
  resyncRequest: `${directory}/zk-resync`,
} as const;

export function hostName(id: number, domain: string): string {
  return `zk-${id - 1}.${domain}`;
}

export function timeAt(clock: number): string {
  return new Date(clock * 1000).toISOString();
}

const podInputs = memoize((id: number, pod: Deployment): ServerInputs => {
  const { membership, size, firstId, weights, domain, startsWithoutQuorum, restoresBackup } = pod;
  const environment = {
    ZK_DATA_DIR: directory,
    ZK_DATA_LOG_DIR: directory,
    ZK_MEMBERSHIP: membership,
    ZK_WAIT_FOR_QUORUM: String(!startsWithoutQuorum),
    ...(size === 'standalone'
      ? { ZK_REPLICAS: '1', ZK_ORDINAL_START: `${id - 1}` }
      : { ZK_REPLICAS: `${size}`, ZK_ORDINAL_START: firstId ? `${firstId - 1}` : undefined }),
    ...(restoresBackup && { ZK_RESTORE_FROM: '/backup.tar', ZK_ENSEMBLE_STATE: 'existing' }),
    ...moveVariables(id, pod),
    ZK_GROUPS: weights?.map((_, index) => index + 1).join(':'),
    ZK_WEIGHTS: weights?.map((weight, index) => `${index + 1}=${weight}`).join(),
  };
  return buildServer(environment, buildHost(hostName(id, domain)), { version: '3.9.4' });
});

function moveVariables(id: number, { move, joinsSource, domain }: Deployment) {
  if (move === undefined) return {};
  const list = (voters: readonly number[]) =>
    formatServerLines({ version: 0, voters, observers: [], domain }).join(' ');
  const { sourceSize, newSize } = move;
  const source = list(idsUpTo(sourceSize));
  if (id <= sourceSize) return { ZK_REPLICAS: undefined, ZK_SERVERS: source };
  return {
    ZK_REPLICAS: undefined,
    ZK_SERVERS: list(idsUpTo(sourceSize + newSize).slice(sourceSize)),
    ZK_JOIN_SERVERS: joinsSource ? source : undefined,
  };
}

export function buildInputs(id: number, pod: Deployment, disk: Disk): ServerInputs {
  const { log, epoch, syncs, marker, files, isCorrupt } = disk;
  const volume = {
    ...emptyVolume,
    ...(isCorrupt && { tornSnapshots: [`snapshot.${lastZxid(disk)}`], isReplayComplete: false }),
    myId: `${id}\n`,
    hasValidSnapshot: log !== undefined,
    hasTransactionLogs: Boolean(log?.length),
    marker,
    history: files[paths.history],
    fingerprint: {
      epoch: epoch === undefined ? null : { value: epoch, writtenMs: syncs * 1000 },
      newestLog: log?.length ? BigInt(lastZxid(disk)) : null,
      newestSnapshot: log ? 0n : null,
      logDirModifiedMs: null,
    },
  };
  return { ...podInputs(id, pod), volume, dynamicConfig: toDynamicConfig(disk) };
}

/** As in the product, a newer reconfiguration in the transaction log counts as a proposal. */
function toDynamicConfig({ committed, proposal, files, log }: Disk): DynamicConfigState {
  const logged = log?.findLast(({ reconfiguration }) => reconfiguration)?.reconfiguration;
  const isUnsettled =
    logged && committed?.version && logged.version > Math.max(committed.version + 1, proposal?.version ?? 0);
  return {
    storedList: committed && parseDynamicConfig(formatConfiguration(committed)),
    pendingList: proposal && !isUnsettled ? formatConfiguration(proposal) : undefined,
    pendingListCopy: isUnsettled ? formatConfiguration(logged) : files[paths.proposalCopy],
    isPendingListDiscarded: false,
    listPaths: [],
  };
}

export function formatServerLines({ voters, observers, domain }: Configuration): readonly string[] {
  const line = (role: string) => (id: number) => `server.${id}=${hostName(id, domain)}:2888:3888:${role}`;
  return [...voters.map(line('participant')), ...observers.map(line('observer'))];
}

export function formatConfiguration(configuration: Configuration): string {
  return [...formatServerLines(configuration), `version=${configuration.version.toString(16)}`].join('\n');
}

export function toModelConfiguration(text: string, fileVersion?: bigint): Configuration {
  const { servers, version } = parseDynamicConfig(text, fileVersion);
  const idsWith = (role: string) =>
    listMembers(servers)
      .filter((member) => member.role === role)
      .map(({ id }) => id);
  const domains = new Set(
    listHosts(parseMemberList(text.split('\n')).servers).map((host) => host.slice(host.indexOf('.') + 1)),
  );
  return {
    version: Number(version),
    voters: idsWith('participant'),
    observers: idsWith('observer'),
    domain: [...domains].join(),
  };
}

/** Returns the volume's state after each file that changes it. A member list takes effect when zoo.cfg points to it. */
export function applyFiles(before: Disk, files: readonly PlannedFile[]): readonly Disk[] {
  const disks: Disk[] = [];
  let { committed } = before;
  for (const { path, text, isRemoved } of files) {
    const disk = disks.at(-1) ?? intern(before);
    const version = parseFileVersion(path.slice(path.lastIndexOf('/') + 1));
    if (version === undefined) {
      const next = intern(
        path === zooCfgPath(directory)
          ? { ...disk, committed }
          : withFile(disk, path, isRemoved ? undefined : text),
      );
      if (next !== disk) disks.push(next);
    } else committed = toModelConfiguration(text, version);
  }
  return disks;
}

/** @param text undefined removes the file */
export function withFile(disk: Disk, path: string, text: string | undefined): Disk {
  switch (path) {
    case markerPath(directory):
      return { ...disk, marker: text };
    case pendingListPath(directory):
      return { ...disk, proposal: text === undefined ? undefined : toModelConfiguration(text) };
    case epochPath(directory, 'acceptedEpoch'):
      return { ...disk, acceptedEpoch: Number(text) };
    case paths.expiry:
    case paths.history:
    case paths.proposalCopy:
    case paths.resyncRequest: {
      const { [path]: _, ...otherFiles } = disk.files;
      return { ...disk, files: text === undefined ? otherFiles : { ...disk.files, [path]: text } };
    }
    default:
      throw new Error(`the model does not know the file ${path}`);
  }
}
