// Defines the hello: the line of JSON in which a waiting server describes its volume to a peer.
//
// Servers of different releases exchange hellos during an upgrade or a rollback, so field names and values must never
// change. A new field must be optional, because the last release neither sends nor reads it.

import { zxidFromHex, zxidToHex } from '../../zookeeper/data/zxid.ts';
import { parseIdentity, renderIdentity } from '../../zookeeper/ensemble-id.ts';
import { formatMemberList, type MemberList, parseMemberList } from '../../zookeeper/member-list.ts';
import { type MembershipMode, membershipModes } from '../../zookeeper/membership-mode.ts';
import { toQuorumConfig } from '../../zookeeper/quorum.ts';
import type { WaitingPeer } from '../decision/state.ts';

/** The wire format. `WaitingPeer` explains the fields, and `toWaitingPeer` maps their names. */
export interface Hello {
  readonly id: number;
  /** `lost` means that the volume has no data, although the ensemble is known to exist. */
  readonly volume: 'empty' | 'lost' | 'data';
  /** `decided` once the server has agreed to bootstrap a new ensemble and has recorded that on its volume. */
  readonly stage: 'waiting' | 'decided';
  /** The member list that the server will start with, as zoo.cfg lines. */
  readonly members: readonly string[];
  /** The member list that the server last served with, or null if it is unknown. */
  readonly last?: readonly string[] | null | undefined;
  /** True if an operator chose this volume as the data from which to recover the ensemble. */
  readonly isChosen?: boolean | undefined;
  /** The voters that the server knows to have agreed to the bootstrap. */
  readonly seen: readonly number[];
  readonly isStarting?: boolean | undefined;
  readonly lastWrite?: { readonly zxid: string; readonly time: string | null } | undefined;
  /** The ID of a peer that has run without this server, which makes the data on this volume stale. */
  readonly leftBy?: number | undefined;
  readonly membershipMode: MembershipMode;
  readonly epoch?: number | undefined;
  readonly hasStoredList?: boolean | undefined;
  /** The version of the stored list in `kept` mode, in hexadecimal. */
  readonly keptVersion?: string | undefined;
  readonly mayHaveServed?: boolean | undefined;
  readonly isRestored?: boolean | undefined;
  readonly discardsNewer?: boolean | undefined;
  /** The IDs of the members that a recovery does not wait for (`--lost`). */
  readonly lost?: readonly number[] | undefined;
  readonly authorizedVoters?: readonly number[] | undefined;
  /** The ID of the ensemble that a restored backup replaces. */
  readonly replaces?: string | undefined;
  readonly replacedEpoch?: number | undefined;
  readonly identity?: string | undefined;
  readonly proposal?: string | undefined;
}

/** The member lists that a hello carries. */
export interface MemberLists {
  /** The list that the server will start with. */
  readonly members: MemberList;
  /** The list that the server last served with, if it is known. */
  readonly lastMembers: MemberList | undefined;
}

/** Requires the optional fields too, so that a conversion that omits a new field does not compile. */
type EveryField<T> = { readonly [Key in keyof Required<T>]: T[Key] };

/** Optional flags are omitted when they are false. */
export function buildHello(lists: MemberLists, self: WaitingPeer): EveryField<Hello> {
  return {
    id: self.id,
    volume: self.content,
    stage: self.isPrepared ? 'decided' : 'waiting',
    members: formatMemberList(lists.members),
    last: lists.lastMembers ? formatMemberList(lists.lastMembers) : null,
    isChosen: self.isRecoverySource,
    seen: self.preparedVoters,
    isStarting: optionalFlag(self.isStarting),
    // Zxids are read from the log as signed numbers. `optionalLastWrite` omits a negative one, which no peer would accept.
    lastWrite:
      self.lastWrite && optionalLastWrite({ ...self.lastWrite, zxid: zxidToHex(self.lastWrite.zxid) }),
    leftBy: self.supersededByPeer,
    membershipMode: self.membershipMode,
    epoch: self.epoch,
    hasStoredList: optionalFlag(self.hasStoredList),
    keptVersion: self.keptVersion ? zxidToHex(self.keptVersion) : undefined,
    mayHaveServed: optionalFlag(self.mayHaveServed),
    isRestored: optionalFlag(self.holdsRestoredBackup),
    discardsNewer: optionalFlag(self.discardsNewer),
    lost: self.declaredLostIds,
    authorizedVoters: self.authorizedVoters,
    replaces: self.replacedEnsembleId,
    replacedEpoch: self.replacedEpoch,
    identity: self.identity && renderIdentity(self.identity),
    proposal: self.proposedIdentity && renderIdentity(self.proposedIdentity),
  };
}

export function toWaitingPeer(hello: Hello): EveryField<Omit<WaitingPeer, 'startedMs'>> {
  return {
    id: hello.id,
    content: hello.volume,
    isPrepared: hello.stage === 'decided',
    configuredList: toQuorumConfig(parseMemberList(hello.members), hello.id),
    lastServedList: hello.last ? toQuorumConfig(parseMemberList(hello.last), hello.id) : undefined,
    isRecoverySource: hello.isChosen ?? false,
    preparedVoters: hello.seen,
    isStarting: hello.isStarting,
    lastWrite: hello.lastWrite && { ...hello.lastWrite, zxid: zxidFromHex(hello.lastWrite.zxid) },
    supersededByPeer: hello.leftBy,
    membershipMode: hello.membershipMode,
    epoch: hello.epoch,
    hasStoredList: hello.hasStoredList,
    keptVersion: hello.keptVersion ? zxidFromHex(hello.keptVersion) : undefined,
    mayHaveServed: hello.mayHaveServed,
    holdsRestoredBackup: hello.isRestored,
    discardsNewer: hello.discardsNewer,
    declaredLostIds: hello.lost,
    authorizedVoters: hello.authorizedVoters,
    replacedEnsembleId: hello.replaces,
    replacedEpoch: hello.replacedEpoch,
    identity: parseIdentity(hello.identity),
    proposedIdentity: parseIdentity(hello.proposal),
  };
}

export function encodeHello(hello: Hello): string {
  return `${JSON.stringify(hello)}\n`;
}

/** Returns the sender's ID, even if the hello lacks a required field. Returns undefined if the line is not a hello. */
export function readSenderId(line: string): number | undefined {
  return optionalNumber(parseFields(line).id);
}

/** Returns undefined if a required field is missing or invalid. Unknown fields and invalid optional fields are ignored. */
export function decodeHello(line: string): EveryField<Hello> | undefined {
  const json = parseFields(line);
  const { id, volume, stage } = json;
  const members = optionalLines(json.members);
  const seen = optionalIds(json.seen);
  const membershipMode = membershipModes.find((mode) => mode === json.membershipMode);
  const isVolume = volume === 'empty' || volume === 'lost' || volume === 'data';
  const isStage = stage === 'waiting' || stage === 'decided';
  if (typeof id !== 'number' || !isVolume || !isStage || !members || !seen || !membershipMode)
    return undefined;
  return {
    id,
    volume,
    stage,
    members,
    last: json.last === null ? null : optionalLines(json.last),
    isChosen: optionalFlag(json.isChosen),
    seen,
    isStarting: optionalFlag(json.isStarting),
    lastWrite: optionalLastWrite(json.lastWrite),
    leftBy: optionalNumber(json.leftBy),
    membershipMode,
    epoch: optionalNumber(json.epoch),
    hasStoredList: optionalFlag(json.hasStoredList),
    keptVersion: isHexZxid(json.keptVersion) ? json.keptVersion : undefined,
    mayHaveServed: optionalFlag(json.mayHaveServed),
    isRestored: optionalFlag(json.isRestored),
    discardsNewer: optionalFlag(json.discardsNewer),
    lost: optionalIds(json.lost),
    authorizedVoters: optionalIds(json.authorizedVoters),
    replaces: optionalString(json.replaces),
    replacedEpoch: optionalNumber(json.replacedEpoch),
    identity: optionalString(json.identity),
    proposal: optionalString(json.proposal),
  };
}

function parseFields(line: string): Partial<Record<string, unknown>> {
  try {
    return { ...JSON.parse(line) };
  } catch {
    return {};
  }
}

const optionalFlag = (value: unknown) => value === true || undefined;
const optionalString = (value: unknown) => (typeof value === 'string' ? value : undefined);
const optionalNumber = (value: unknown) => (typeof value === 'number' ? value : undefined);
const optionalIds = (value: unknown) => (Array.isArray(value) ? value.map(Number) : undefined);
const optionalLines = (value: unknown) => (Array.isArray(value) ? value.map(String) : undefined);

function isHexZxid(value: unknown): value is string {
  return typeof value === 'string' && /^[0-9a-f]{1,16}$/.test(value);
}

function optionalLastWrite(value: unknown): Hello['lastWrite'] {
  if (typeof value !== 'object' || value === null) return undefined;
  const { zxid, time }: Partial<Record<string, unknown>> = { ...value };
  if (!isHexZxid(zxid)) return undefined;
  return { zxid, time: optionalString(time) ?? null };
}
