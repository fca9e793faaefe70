// Encodes and decodes the marker, the file `initialize` in the transaction log directory. ZooKeeper ignores its content:
// if the file exists, a server without data may vote. ZooKeeper deletes it at startup.
//
// That makes it a good place for state that must last only until ZooKeeper starts. The first line is one of:
//   new                      This empty server may vote.
//   bootstrap 1 3 of 1 2 3   This empty server agrees to create an ensemble of the voters 1 to 3, and knows that 1 and 3 agree.
//   chosen of 1 2 3          A recovery request: the operator has chosen this volume to rebuild the ensemble of voters 1 to 3.
// Any other content, as after `touch`, is a recovery request for any voters. Further lines have the form `key value`. Other
// releases read the same file, so its keywords must never change.
import { type EnsembleIdentity, parseIdentity, renderIdentity } from '../../zookeeper/ensemble-id.ts';

const bootstrapKeyword = 'bootstrap';
const recoveryKeyword = 'chosen';
const discardsNewerPhrase = 'discarding newer data';

/** The marker for a standalone server, or for an empty member that must vote immediately alongside members with data. */
export const newVolumeMarker = 'new\n';

/** Records that this server is prepared: it has agreed to bootstrap a new ensemble with these voters. */
export interface BootstrapMarker {
  /** Undefined in a marker written by an earlier release. */
  readonly voters: readonly number[] | undefined;
  /** The other voters that this server knows to be prepared. */
  readonly preparedVoters: readonly number[];
  /** The identity (unique ID and creation time) proposed for the new ensemble. */
  readonly proposedIdentity?: EnsembleIdentity | undefined;
}

export function renderBootstrapMarker({
  voters = [],
  preparedVoters,
  proposedIdentity,
}: BootstrapMarker): string {
  return render([bootstrapKeyword, ...preparedVoters, 'of', ...voters], {
    ensemble: proposedIdentity && renderIdentity(proposedIdentity),
  });
}

/** Returns undefined if the marker is not a bootstrap marker. */
export function parseBootstrapMarker(marker: string | undefined): BootstrapMarker | undefined {
  if (!marker?.startsWith(bootstrapKeyword)) return undefined;
  const [, preparedVoters, voters] = /^bootstrap((?: \d+)*)(?: of((?: \d+)*))?\s*$/m.exec(marker) ?? [];
  return {
    voters: voters === undefined ? undefined : parseNumbers(voters),
    preparedVoters: parseNumbers(preparedVoters),
    proposedIdentity: parseIdentity(findField(marker, 'ensemble')),
  };
}

/**
 * The operator's request to start a new ensemble from the data on this volume, for example because the other volumes are
 * lost. `zk-member recover` writes it, and so does `zk-restore` along with a backup. Startup waits until no peer can have
 * data that must be kept, and then accepts the request. Peers act only on an accepted request.
 */
export interface RecoveryRequest {
  /** The voters of the member list that the request applies to; undefined for any list. */
  readonly voters?: readonly number[] | undefined;
  /** From --discard-newer: continue even if another volume has newer data. */
  readonly discardsNewer?: boolean | undefined;
  /** From --lost: the IDs of the members that startup must not wait for. */
  readonly lost?: readonly number[] | undefined;
  /** From `zk-member recover`: the deadline of --discard-newer and --lost (`renderExpiry()`). Only those flags expire. */
  readonly expiry?: string | undefined;
  /**
   * Identifies this server's last sync with a leader before the request (`lastSyncToken()`). A later sync shows that the
   * ensemble works, and voids the whole request.
   */
  readonly lastSync?: string | undefined;
  /** From `zk-restore --replace-ensemble`: the ID of the ensemble whose members must give up their data for the backup. */
  readonly replaces?: string | undefined;

  // Added by startup:

  /** The identity of the new ensemble. Startup accepts the request by recording this field. */
  readonly proposedIdentity?: EnsembleIdentity | undefined;
  /** The replaced ensemble's highest epoch when startup accepted the request. Writes of a later epoch must be kept. */
  readonly replacedEpoch?: number | undefined;
  /** With static membership: the empty servers that may vote, so that this server has a quorum to elect it. */
  readonly authorizedVoters?: readonly number[] | undefined;
}

export function renderRequest(request: RecoveryRequest): string {
  const { voters, discardsNewer, lost, replaces, lastSync, proposedIdentity } = request;
  const firstLine: (string | number)[] = [recoveryKeyword];
  if (voters) firstLine.push('of', ...voters);
  if (discardsNewer) firstLine.push(discardsNewerPhrase);
  return render(firstLine, {
    lost: lost?.join(' '),
    expiry: request.expiry,
    authorized: request.authorizedVoters?.join(' '),
    replaces,
    'replaced-epoch': request.replacedEpoch?.toString(),
    synced: lastSync,
    ensemble: proposedIdentity && renderIdentity(proposedIdentity),
  });
}

/** Returns undefined if the marker is not a recovery request. */
export function parseRequest(marker: string | undefined): RecoveryRequest | undefined {
  if (marker === undefined || marker === newVolumeMarker || marker.startsWith(bootstrapKeyword))
    return undefined;
  const isCreatedByHand = !marker.startsWith(recoveryKeyword);
  if (isCreatedByHand) return {};
  const [, voters] = /^chosen of((?: \d+)+)/.exec(marker) ?? [];
  const authorized = findField(marker, 'authorized');
  return {
    voters: voters === undefined ? undefined : parseNumbers(voters),
    authorizedVoters: authorized === undefined ? undefined : parseNumbers(authorized),
    discardsNewer: marker.includes(discardsNewerPhrase),
    lost: parseNumbers(findField(marker, 'lost')),
    expiry: findField(marker, 'expiry'),
    replaces: findField(marker, 'replaces'),
    replacedEpoch: parseNumbers(findField(marker, 'replaced-epoch'))[0],
    lastSync: findField(marker, 'synced'),
    proposedIdentity: parseIdentity(findField(marker, 'ensemble')),
  };
}

function render(
  firstLine: readonly (string | number)[],
  fields: Readonly<Record<string, string | undefined>>,
): string {
  const lines = Object.entries(fields).flatMap(([key, value]) => (value ? [`${key} ${value}`] : []));
  return `${[firstLine.join(' '), ...lines].join('\n')}\n`;
}

function findField(marker: string, key: string): string | undefined {
  return new RegExp(`^${key} (.+)$`, 'm').exec(marker)?.[1];
}

function parseNumbers(text = ''): readonly number[] {
  return (text.match(/\d+/g) ?? []).map(Number);
}
