// Converts the volume history to and from `zk-bootstrap.json`. Other toolkit releases read and write the same file after an
// upgrade or a rollback, so its keys must never change. Some of them therefore differ from the field names in `History`.

import { zxidFromHex, zxidToHex } from '../../zookeeper/data/zxid.ts';
import { formatMemberList, parseMemberList } from '../../zookeeper/member-list.ts';
import { emptyFingerprint, type VolumeFingerprint } from '../volume.ts';
import { type History, origins, type RecordedStart } from './history.ts';

type StoredStart = Omit<RecordedStart, 'members'> & { readonly members: readonly string[] };

interface StoredFingerprint {
  readonly epoch: { readonly value: number; readonly writtenMs: number } | null;
  /** A zxid in hexadecimal without `0x`, as in the file name. */
  readonly newestLog: string | null;
  readonly newestSnapshot: string | null;
  readonly logFolderMs: number | null;
  /** Optional, because earlier releases drop this key when they rewrite the file. */
  readonly loggedZxid?: string | undefined;
}

type JsonObject = Partial<Record<string, unknown>>;

export function renderHistory(history: History): string {
  const { before, ...started } = history.started;
  const stored = {
    volumeId: history.volumeId,
    origin: history.origin,
    first: encodeStart(history.first),
    served: history.served && encodeStart(history.served),
    started: { ...encodeStart(started), before: encodeFingerprint(before) },
    membership: history.membership,
    ensemble: history.ensemble,
    leftBy: history.supersededByServer,
    supersededBy: history.supersededByEnsemble,
    restoreDeadline: history.restoreDeadline,
    restoredFrom: history.restoredFrom?.join('+'),
    successorCreatedMs: history.successorCreatedMs,
    isSuccessorDescendant: history.isSuccessorDescendant,
  };
  return `${JSON.stringify(stored, null, 2)}\n`;
}

/** Copies the object, which preserves the key order and any keys that a later release has added. */
function encodeStart(start: RecordedStart): StoredStart {
  return { ...start, members: formatMemberList(start.members) };
}

function encodeFingerprint(fingerprint: VolumeFingerprint): StoredFingerprint {
  const { epoch, loggedZxid } = fingerprint;
  return {
    epoch: epoch && { value: epoch.value, writtenMs: epoch.writtenMs },
    newestLog: fingerprint.newestLog === null ? null : zxidToHex(fingerprint.newestLog),
    newestSnapshot: fingerprint.newestSnapshot === null ? null : zxidToHex(fingerprint.newestSnapshot),
    logFolderMs: fingerprint.logDirModifiedMs,
    loggedZxid: loggedZxid === undefined ? undefined : zxidToHex(loggedZxid),
  };
}

/** Parses a history written by any release. Returns undefined if the text is missing or invalid. */
export function parseHistory(text: string | undefined): History | undefined {
  try {
    const stored: JsonObject = JSON.parse(text ?? '');
    return 'started' in stored ? decodeHistory(stored) : decodeLegacyHistory(stored);
  } catch {
    return undefined;
  }
}

/** Ignores optional fields that are invalid. */
function decodeHistory(stored: JsonObject): History | undefined {
  const { volumeId, first, served, started } = stored;
  const origin = origins.find((name) => name === stored.origin);
  if (!origin || !isStringOrNull(volumeId) || !isStoredStart(first) || !isStoredStart(started))
    return undefined;
  if (served !== null && !isStoredStart(served)) return undefined;
  const { before } = asObject(started);
  if (!isStoredFingerprint(before)) return undefined;
  return {
    volumeId,
    origin,
    first: decodeStart(first),
    served: served && decodeStart(served),
    started: { ...decodeStart(started), before: decodeFingerprint(before) },
    ...(stored.membership === 'dynamic' && { membership: 'dynamic' }),
    ...(typeof stored.leftBy === 'number' && { supersededByServer: stored.leftBy }),
    ...(typeof stored.supersededBy === 'string' && { supersededByEnsemble: stored.supersededBy }),
    ...(typeof stored.successorCreatedMs === 'number' && { successorCreatedMs: stored.successorCreatedMs }),
    ...(stored.isSuccessorDescendant === true && { isSuccessorDescendant: true }),
    ...(typeof stored.ensemble === 'string' && { ensemble: stored.ensemble }),
    ...(typeof stored.restoreDeadline === 'string' && { restoreDeadline: stored.restoreDeadline }),
    ...(typeof stored.restoredFrom === 'string' && { restoredFrom: stored.restoredFrom.split('+') }),
  };
}

/**
 * The earliest releases recorded only the first and the last startup. The server is assumed to have served after the
 * last startup.
 */
function decodeLegacyHistory(stored: JsonObject): History | undefined {
  // Some of those releases wrote `birth` for `first`, and `founded` for `bootstrapped`.
  const { birth, first = birth, last } = stored;
  const origin =
    stored.origin === 'founded' ? 'bootstrapped' : origins.find((name) => name === stored.origin);
  if (!origin || !isStoredStart(first) || !isStoredStart(last)) return undefined;
  const served = decodeStart(last);
  const started = { ...served, before: emptyFingerprint };
  return { volumeId: null, origin, first: decodeStart(first), served, started };
}

function decodeStart(stored: StoredStart): RecordedStart {
  return { ...stored, members: parseMemberList(stored.members) };
}

function decodeFingerprint(stored: StoredFingerprint): VolumeFingerprint {
  const { epoch, loggedZxid } = stored;
  return {
    epoch: epoch && { value: epoch.value, writtenMs: epoch.writtenMs },
    newestLog: stored.newestLog === null ? null : zxidFromHex(stored.newestLog),
    newestSnapshot: stored.newestSnapshot === null ? null : zxidFromHex(stored.newestSnapshot),
    logDirModifiedMs: stored.logFolderMs,
    ...(typeof loggedZxid === 'string' && { loggedZxid: zxidFromHex(loggedZxid) }),
  };
}

function isStoredStart(value: unknown): value is StoredStart {
  const { members, id, zookeeper, toolkit, time } = asObject(value);
  return (
    Array.isArray(members) &&
    members.every((line) => typeof line === 'string') &&
    typeof id === 'number' &&
    isStringOrNull(zookeeper) &&
    typeof toolkit === 'string' &&
    typeof time === 'string'
  );
}

function isStoredFingerprint(value: unknown): value is StoredFingerprint {
  const { epoch, newestLog, newestSnapshot, logFolderMs } = asObject(value);
  const { value: epochValue, writtenMs } = asObject(epoch);
  return (
    (epoch === null || (typeof epochValue === 'number' && typeof writtenMs === 'number')) &&
    isStringOrNull(newestLog) &&
    isStringOrNull(newestSnapshot) &&
    (logFolderMs === null || typeof logFolderMs === 'number')
  );
}

function isStringOrNull(value: unknown): value is string | null {
  return value === null || typeof value === 'string';
}

/** Returns an empty object for any value that is not an object. */
function asObject(value: unknown): JsonObject {
  return typeof value === 'object' ? { ...value } : {};
}
