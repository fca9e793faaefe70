// What the operator must confirm before a restore replaces the data of a volume or of a whole ensemble.
import { identityOf, type PeerState, type PeerStates } from '../../bootstrap/states.ts';
import { idOf } from '../../ensemble/lineage.ts';
import { OperationalError, status } from '../../problem.ts';
import { parseServerIds } from '../../settings/member-list.ts';
import type { RecoveryRequest } from '../../volume/marker.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import { invalidFlag, type Options, zxidPattern } from '../arguments.ts';
import { ensembleMismatch, volumeHasData } from './problems.ts';

export interface ExistingData {
  readonly dataDir: string;
  readonly lastZxid: bigint;
  readonly ensembleId: string;
}

/**
 * The request for the next startup, which decides. Undefined if the restore concerns only this volume.
 * @throws {OperationalError} 78 without the right confirmation, 64 for an invalid flag value
 */
export function confirmedRequest(
  options: Options,
  existing: ExistingData | undefined,
  peers: PeerStates,
): RecoveryRequest | undefined {
  const lost = parseLost(options.get('lost'), [...peers.keys()]);
  const replaces = options.get('replace-ensemble');
  const replaceable = replaceableIds(existing, peers);
  if (replaces !== undefined) checkEnsembleId(replaces, replaceable);
  if (existing && replaces !== existing.ensembleId) {
    const { dataDir, lastZxid, ensembleId } = existing;
    const limit = options.get('replace') ?? '';
    const target = replaces ?? replaceable[0] ?? ensembleId;
    if (!zxidPattern.test(limit) || BigInt(limit) < lastZxid)
      throw new OperationalError(
        status.configuration,
        volumeHasData(dataDir, lastZxid, target, target === ensembleId),
      );
  }
  return replaces || lost ? { replaces, lost } : undefined;
}

export function nextSteps({ replaces, lost }: RecoveryRequest, peers: PeerStates): string {
  const held = [...peers].filter(
    ([id, state]) => state.kind === 'absent' && state.obstacle === 'held' && !lost?.includes(id),
  );
  const steps = [
    replaces &&
      held.length > 0 &&
      `run zk-member resync --force on the members that are on hold (${held.map(([id]) => id).join(', ')})`,
    lost && `fence the lost members (${lost.join(', ')}): stop them and delete or detach their volumes`,
    replaces && 'restart this server, wait until zk-ok succeeds on it, then restart all other members',
  ];
  return `next: ${steps.filter(Boolean).join('; ')}`;
}

/** The IDs of the ensembles whose data the reachable peers have. */
export function peerEnsembleIds(peers: PeerStates): readonly string[] {
  const hasData = (state: PeerState): boolean =>
    state.kind === 'waits' ? state.peer.content === 'data' : state.kind === 'serves' || state.kind === 'runs';
  return [...new Set([...peers.values()].filter(hasData).map((state) => idOf(identityOf(state))))];
}

export function peerEpochs(peers: PeerStates): readonly number[] {
  return [...peers.values()].flatMap((state) => [
    identityOf(state)?.epoch ?? 0,
    state.kind === 'serves' ? epochOf(state.zxid ?? 0n) : 0,
    state.kind === 'waits' ? (state.peer.epoch ?? 0) : 0,
  ]);
}

/** While an ensemble serves, a restore that names another one would wait for it forever. */
function replaceableIds(existing: ExistingData | undefined, peers: PeerStates): readonly string[] {
  const serving = peerEnsembleIds(new Map([...peers].filter(([, { kind }]) => kind === 'serves')));
  const all = serving.length > 0 ? serving : [existing?.ensembleId ?? [], peerEnsembleIds(peers)].flat();
  return [...new Set(all)];
}

function checkEnsembleId(id: string, known: readonly string[]): void {
  if (!/^(?:none|[0-9a-f]{16})$/.test(id))
    throw invalidFlag('--replace-ensemble', 'the ensemble ID that zk-member status shows', id, 'ID');
  if (known.length > 0 && !known.includes(id))
    throw new OperationalError(status.configuration, ensembleMismatch(id, known));
}

/** @param peerIds empty if the settings of this command do not list the members */
function parseLost(text: string | undefined, peerIds: readonly number[]): readonly number[] | undefined {
  if (text === undefined) return undefined;
  const ids = parseServerIds(text);
  if (ids?.every((id) => peerIds.length === 0 || peerIds.includes(id))) return ids;
  throw invalidFlag(
    '--lost',
    'server IDs of other members, separated by commas',
    text,
    String(peerIds[0] ?? 2),
  );
}
