// Rejects a volume whose data does not belong to the ensemble that it is about to join. ZooKeeper compares only zxids, so it
// would mix the two sets of data, or overwrite one with the other.

import { quoteForShell } from '../../../base/shell.ts';
import { advertisedHost, type Ensemble } from '../../../settings/members.ts';
import {
  indexById,
  listAddresses,
  listHosts,
  type Servers,
  toListedServer,
} from '../../../zookeeper/member-list.ts';
import { markerPath } from '../../paths.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { VolumeState } from '../../state.ts';
import { identityMismatchError } from '../identity-mismatch.ts';
import { membersSettingName, mustCompareMembers, type VolumeRuleInput } from './rule.ts';
import { findSourceServers } from './source.ts';

/** Two lists of addresses that have nothing in common. */
interface DisjointAddresses {
  readonly before: readonly string[];
  readonly current: readonly string[];
}

/**
 * Suppose that a volume last served with prod-0 to prod-2, and is now configured with test-0 to test-2. It may be mounted
 * in the wrong ensemble. A copied ensemble has the same ensemble ID as the original, so only the addresses tell them apart.
 * The two lists must therefore share an address. To confirm an intended change, the operator creates the marker. That
 * makes the volume a recovery source, for which `mustCompareMembers` is false.
 */
export function checkOtherEnsemble(input: VolumeRuleInput): VolumeProblem | undefined {
  const disjoint = mustCompareMembers(input.state) ? findUnconfirmedChange(input) : undefined;
  if (!disjoint) return undefined;
  const { settings, stored, ensemble } = input;
  const isUnlisted = stored?.has(ensemble.myId) === false;
  // A server without a vote must not be advised to confirm the change. Its volume would become a second ensemble, alongside
  // the voters that it followed.
  const hadNoVote = isUnlisted || followsSourceEnsemble(input);
  const { before, current } = disjoint;
  const subject = membersSettingName(settings);
  return {
    id: 'volume-of-another-ensemble',
    severity: 'error',
    subject,
    message: `${subject} has none of the addresses that this volume last served with: they were ${before.join(' ')}, and are now ${current.join(' ')}; the server could mix the data of two ensembles`,
    fix: hadNoVote
      ? "restore this server's previous name; or, if its ensemble is serving, discard this volume's data: zk-member resync --force"
      : `mount this ensemble's volume; if the ensemble was renamed or copied, confirm that on every member: touch ${quoteForShell(markerPath(settings.values.dataLogDir))}`,
  };
}

function followsSourceEnsemble({ settings, state, stored }: VolumeRuleInput): boolean {
  return findSourceServers(settings, state, stored).length > 0;
}

function findUnconfirmedChange({ state, ensemble, stored }: VolumeRuleInput): DisjointAddresses | undefined {
  if (stored) {
    const isUnlistedOnSameHost = isUnlistedButKeepsHostName(stored, state, ensemble);
    if (isUnlistedOnSameHost) return undefined;
    // The server takes its ports from the stored list, so only the hosts are compared.
    return findDisjoint(listHosts, stored, ensemble);
  }
  // Suppose that the operator confirmed new addresses, and the server restarts before it has served with them. ZooKeeper has
  // deleted the marker by then, so the confirmation survives only in the member list of the last startup.
  if (sharesAddress(state.history?.started.members.servers, ensemble)) return undefined;
  return findDisjointAddresses(state.lastServed?.members.servers, ensemble);
}

function sharesAddress(servers: Servers | undefined, ensemble: Ensemble): boolean {
  if (servers === undefined || servers.size === 0) return false;
  return findDisjointAddresses(servers, ensemble) === undefined;
}

/**
 * True if the stored list omits this server, and the server's host name is the same as at its last startup. During a move, the
 * list may have only the other deployment's servers. The unchanged host name then shows that the volume is not a copy.
 */
export function isUnlistedButKeepsHostName(stored: Servers, state: VolumeState, ensemble: Ensemble): boolean {
  const lastHost = state.history?.started.host;
  // A recovery records the new host name before it replaces the stored list, so a matching name then proves nothing.
  const hasAcceptedRecovery = state.proposedIdentity !== undefined;
  if (lastHost === undefined || hasAcceptedRecovery) return false;
  return !stored.has(ensemble.myId) && lastHost === advertisedHost(ensemble);
}

/**
 * Returns both lists if the servers and the configured members share no host, or share no HOST:PORT:PORT. The second test
 * tells apart two ensembles that run on the same machines with different ports.
 */
export function findDisjointAddresses(
  last: Servers | undefined,
  ensemble: Ensemble,
): DisjointAddresses | undefined {
  return last && (findDisjoint(listHosts, last, ensemble) ?? findDisjoint(listAddresses, last, ensemble));
}

function findDisjoint(
  addressesOf: (servers: Servers) => readonly string[],
  last: Servers,
  { members }: Ensemble,
): DisjointAddresses | undefined {
  const before = addressesOf(last);
  const current = addressesOf(indexById(members.map(toListedServer)));
  if (before.length === 0 || current.length === 0) return undefined;
  return before.some((address) => current.includes(address)) ? undefined : { before, current };
}

/**
 * A volume must not rejoin once its data has diverged from a peer's: one of the two servers ran standalone, or the peer's
 * ensemble replaced this one. ZooKeeper would not always notice. A standalone server, for example, writes without
 * starting a new epoch, so the same zxid can stand for different transactions on the two servers.
 */
export function checkSuperseded({ state, ensemble, settings }: VolumeRuleInput): VolumeProblem | undefined {
  if (state.supersededByServer === undefined) return undefined;
  const { dataDir } = settings.values;
  const host = ensemble.members.find(({ id }) => id === state.supersededByServer)?.host;
  const peer = `server ${state.supersededByServer}${host === undefined ? '' : ` (${host})`}`;
  const successor = state.history?.supersededByEnsemble;
  if (successor !== undefined)
    return identityMismatchError({
      peer,
      verb: 'served',
      peerEnsemble: { id: successor, createdMs: state.history?.successorCreatedMs },
      localEnsemble: state.identity,
      descendant: state.history?.isSuccessorDescendant ? 'peer' : undefined,
    });
  // The history records an empty member list for a standalone server.
  const wasStandalone = !state.hasStoredList && state.lastServed?.members.servers.size === 0;
  const conflict = wasStandalone
    ? `${dataDir} comes from a standalone server, and ${peer} serves other data`
    : `${peer} ran as a standalone server, and this volume has other data`;
  return {
    id: wasStandalone ? 'standalone-volume-in-ensemble' : 'peer-ran-alone',
    severity: 'error',
    subject: wasStandalone ? dataDir : peer,
    message: `${conflict}; ZooKeeper would mix the two`,
    fix: `check which server has the data to keep; to keep this volume's data and discard the writes of ${peer}, run zk-member resync --force there and zk-member recover here; to discard this volume's writes, run: zk-member resync --force`,
  };
}
