// Lets a running server tell its peers how it started: with which voters, with or without data, and in which ensemble.
// Startup encodes this as a class path entry. The JVM ignores an entry that does not exist, but the `envi` command prints
// it, even when the server has no quorum. Servers of other toolkit releases read these values, so their spelling is fixed.

import { zxidFromHex, zxidToHex } from './data/zxid.ts';
import { type EnsembleIdentity, parseIdentity, renderIdentity } from './ensemble-id.ts';
import { type MembershipMode, membershipModes } from './membership-mode.ts';

/**
 * Whether a server started with data and, if so, whether its member list was the same as before.
 * - `new`: the volume had no data.
 * - `same`: it had data, and the server started with the member list that it last served with.
 * - `changed`: it had data, and the server started with a different member list.
 */
export type StartedAs = (typeof startedAsValues)[number];
const startedAsValues = ['new', 'same', 'changed'] as const;

export interface PublishedState {
  readonly voters: readonly number[];
  readonly startedAs: StartedAs | undefined;
  readonly membershipMode?: MembershipMode | undefined;
  readonly identity?: EnsembleIdentity | undefined;
  /** The version of the member list in `kept` mode, where it cannot change while the server runs. */
  readonly keptVersion?: bigint | undefined;
  /** The Unix time at which the server's pod has settled (settling.ts), if it had to wait. */
  readonly readyAtSeconds?: number | undefined;
}

const pathPrefix = '/zk-bootstrap/voters/';

/**
 * Returns the class path entry, `/zk-bootstrap/voters/IDS/STARTED_AS[/MODE[/IDENTITY]][/ready=TIME][/version=HEX]`.
 * A single static server without an identity has nothing to publish.
 */
export function publishedPath(state: PublishedState): string | undefined {
  const { voters, startedAs, membershipMode = 'static', identity, keptVersion, readyAtSeconds } = state;
  const hasMode = membershipMode !== 'static' || identity !== undefined;
  if (voters.length < 2 && !hasMode) return undefined;
  const segments = [
    voters.join(','),
    startedAs,
    hasMode && membershipMode,
    identity && renderIdentity(identity),
    readyAtSeconds && `ready=${readyAtSeconds}`,
    keptVersion && `version=${zxidToHex(keptVersion)}`,
  ];
  return pathPrefix + segments.filter(Boolean).join('/');
}

/** Shortens the entry in a text to `/zk-bootstrap/voters/IDS`. The other segments can differ on every startup. */
export function withOnlyPublishedVoters(text: string): string {
  return text.replace(new RegExp(`(${pathPrefix}[\\d,]+)[\\w/,=+-]*`), '$1');
}

/** Parses the entry in an `envi` reply. Returns undefined if another tool started the server. */
export function parsePublishedState(text: string): PublishedState | undefined {
  const path = new RegExp(`${pathPrefix}(\\d[^:\\s]*)`).exec(text)?.[1];
  if (path === undefined) return undefined;
  const [ids = '', startedAs, mode, identity] = path.split('/');
  const keptVersion = /\/version=([0-9a-f]{1,16})$/.exec(path)?.[1];
  const readyAtSeconds = /\/ready=(\d+)/.exec(path)?.[1];
  return {
    voters: ids.split(',').map(Number),
    startedAs: startedAsValues.find((value) => value === startedAs),
    membershipMode: membershipModes.find((value) => value === mode),
    identity: parseIdentity(identity),
    ...(keptVersion && { keptVersion: zxidFromHex(keptVersion) }),
    ...(readyAtSeconds && { readyAtSeconds: Number(readyAtSeconds) }),
  };
}
