// Lets a running server tell its peers how it started: with which voters, with or without data, and in which ensemble.
// Startup encodes this as a class path entry. The JVM ignores an entry that does not exist, but the `envi` command prints
// it, even when the server has no quorum. Servers of other toolkit releases read these values, so their spelling is fixed.

import { zxidFromHex, zxidToHex } from './data/zxid.ts';
import { type EnsembleIdentity, parseIdentity, renderIdentity } from './ensemble-id.ts';
import type { MemberList } from './member-list.ts';

/**
 * Whether a server started with data and, if so, whether its member list was the same as before.
 * - `new`: the volume had no data.
 * - `same`: it had data, and the server started with the member list that it last served with.
 * - `changed`: it had data, and the server started with a different member list.
 */
export type StartedAs = (typeof startedAsValues)[number];
const startedAsValues = ['new', 'same', 'changed'] as const;

/**
 * Where a server's member list comes from.
 * - `static`: from the settings.
 * - `dynamic`: from ZooKeeper, which stores a versioned list and changes it by reconfiguration.
 * - `kept`: from the versioned list that ZooKeeper stored while the ensemble was dynamic. The settings have since
 *   switched to static, but the server has kept that list.
 */
export type MembershipMode = (typeof membershipModes)[number];
export const membershipModes = ['static', 'dynamic', 'kept'] as const;

export interface PublishedState {
  readonly voters: readonly number[];
  readonly startedAs: StartedAs | undefined;
  readonly membershipMode?: MembershipMode | undefined;
  readonly identity?: EnsembleIdentity | undefined;
  /** Set for a dynamic server whose zk-member leaves another deployment's members alone. Earlier releases remove them. */
  readonly keepsForeignMembers?: true;
  /** The version of the member list in `kept` mode, where it cannot change while the server runs. */
  readonly keptVersion?: bigint | undefined;
}

const pathPrefix = '/zk-bootstrap/voters/';
/** The last segment of the entry, for `keepsForeignMembers`. Earlier releases ignore it. */
const movableSegment = 'movable';

/**
 * Returns the class path entry, `/zk-bootstrap/voters/IDS/STARTED_AS/MODE/IDENTITY`, or undefined if there is nothing to
 * publish. Earlier toolkit releases neither write nor read the last two segments. A static server without an ensemble
 * identity omits them too.
 */
export function publishedPath(state: PublishedState): string | undefined {
  const { voters, startedAs, membershipMode = 'static', identity, keptVersion } = state;
  const hasMode = membershipMode !== 'static' || identity !== undefined;
  if (voters.length < 2 && !hasMode) return undefined;
  const segments = [
    voters.join(','),
    startedAs,
    hasMode && membershipMode,
    identity && renderIdentity(identity),
    membershipMode === 'dynamic' && movableSegment,
    keptVersion && `version=${zxidToHex(keptVersion)}`,
  ];
  return pathPrefix + segments.filter(Boolean).join('/');
}

/**
 * JVM flags for the startups after a recovery, when a follower may still have writes that the recovery discarded. The first
 * flag makes the leader replace each follower's data with a snapshot. The second tells the guard, the toolkit's code inside
 * the server's JVM, to clear the first flag at the first write. See server/recovery-flags.ts.
 */
export const snapshotSyncFlags = [
  '-Dzookeeper.forceSnapshotSync=true',
  '-Dzkbootstrap.guard.snapshotSyncUntilWrite=true',
];

/**
 * Removes from a file's text what can differ on every startup, and so must not count as a configuration change:
 * `snapshotSyncFlags`, and the segments of the class path entry after `/zk-bootstrap/voters/IDS`.
 */
export function withoutStartupState(text: string): string {
  return text
    .replace(` ${snapshotSyncFlags.join(' ')}`, '')
    .replace(new RegExp(`(${pathPrefix}[\\d,]+)[\\w/,=+]*`), '$1');
}

/** Parses the entry in an `envi` reply. Returns undefined if another tool started the server. */
export function parsePublishedState(text: string): PublishedState | undefined {
  const path = new RegExp(`${pathPrefix}(\\d[^:\\s]*)`).exec(text)?.[1];
  if (path === undefined) return undefined;
  const [ids = '', startedAs, mode, identity] = path.split('/');
  const keptVersion = /\/version=([0-9a-f]{1,16})$/.exec(path)?.[1];
  return {
    voters: ids.split(',').map(Number),
    startedAs: startedAsValues.find((value) => value === startedAs),
    membershipMode: membershipModes.find((value) => value === mode),
    identity: parseIdentity(identity),
    ...(path.endsWith(`/${movableSegment}`) && { keepsForeignMembers: true }),
    ...(keptVersion && { keptVersion: zxidFromHex(keptVersion) }),
  };
}

/** The member list that a serving peer reports. */
export interface ReportedConfiguration extends MemberList {
  /** That peer's own initLimit. `StartupOutcome.initLimit` is the largest value among the peers. */
  readonly initLimit?: number | undefined;
  /** Set if the leader reported the list. Any newer list that was proposed before this epoch has been abandoned. */
  readonly leaderEpoch?: number | undefined;
}

/** How a server enters its ensemble. Startup decides this and records it on the volume, but does not publish it. */
export interface StartupOutcome {
  /**
   * - `bootstrapped`: the server forms a new, empty ensemble with its peers.
   * - `joined`: it enters an existing ensemble, which includes an ordinary restart.
   * - `voting-for-peer`: it has an empty volume but votes immediately, so that a peer with data can be elected leader.
   * - `recovered`: a new ensemble continues from the data on this volume.
   */
  readonly kind: 'bootstrapped' | 'joined' | 'voting-for-peer' | 'recovered';
  readonly identity?: EnsembleIdentity | undefined;
  /** The largest initLimit among the serving peers, for a server that is about to receive their data. */
  readonly initLimit?: number;
  readonly configuration?: ReportedConfiguration | undefined;
  /** The version under which the peers keep the configured members, for a server that has no stored list yet. */
  readonly keptVersion?: bigint;
}
