// The repair stage: resyncs a volume from its peers, on request or because ZooKeeper cannot load it.
import { existsSync, readdirSync, statfsSync, statSync } from 'node:fs';
import { decideResync, type ResyncDecision, type ResyncRequest } from '../bootstrap/rules/resync.ts';
import { versionOf } from '../config/situation.ts';
import { type Ensemble, findEnsemble } from '../ensemble/ensemble.ts';
import type { Facts } from '../generate/facts.ts';
import { hasConfigurationErrors, volumeErrors } from '../generate/plan.ts';
import { OperationalError, type Problem, status } from '../problem.ts';
import type { ProblemId } from '../problems/index.ts';
import { logInfo } from '../system/log.ts';
import { deadlineAfter, poll } from '../system/poll.ts';
import {
  isSetAsidePending,
  readResyncRequest,
  removeResyncRequest,
  setAsideCopies,
  setDataAside,
} from '../volume/set-aside.ts';
import { isAtLeast } from '../zookeeper/version.ts';
import { surveyNow } from './survey.ts';
import type { Workspace } from './workspace.ts';

/** Damage to the data itself. A volume that is misconfigured or wrongly mounted is never resynced automatically. */
const corruption: readonly ProblemId[] = ['snapshot-torn', 'snapshots-missing', 'transaction-logs-older'];

/** The peers elect a new leader if this server was the last one. */
const electionMs = 15_000;

/**
 * @returns whether the volume has changed
 * @throws {OperationalError} 78 when the volume needs a resync that is not safe
 */
export async function repairVolume(workspace: Workspace, facts: Facts): Promise<boolean> {
  const { values } = facts.settings;
  const ensemble = findEnsemble(facts.host, facts.settings);
  if (!('members' in ensemble) || facts.unreadable.length > 0) return false;
  const errors = volumeErrors(facts, ensemble);
  const isPending = isSetAsidePending(values);
  const request = readResyncRequest(values);
  const isAutomatic =
    values.autoResync && errors.length > 0 && errors.every(({ id }) => corruption.includes(id));
  if (!(isPending || request || isAutomatic) || hasConfigurationErrors(facts, ensemble)) return false;

  workspace.open(facts);
  const refusal = isPending ? undefined : await checkResync(facts, ensemble, request);
  if (refusal === undefined) {
    const damage = errors.map(({ id, message }) => `${message} (${id})`).join('; ');
    const reason = isPending
      ? 'completing an interrupted resync'
      : request
        ? 'zk-member resync requested it'
        : damage;
    setDataAside(workspace.program, facts, ensemble.myId, reason);
    return true;
  }
  if (errors.length > 0) throw new OperationalError(status.configuration, [...errors, refusal]);
  // The volume is usable, and the ensemble may need its vote.
  removeResyncRequest(values);
  logInfo(workspace.program, `dropping the resync request: ${refusal.message}`);
  return false;
}

/** Why the volume must not be resynced now. Without a request, the resync is automatic. */
async function checkResync(
  facts: Facts,
  ensemble: Ensemble,
  request?: ResyncRequest,
): Promise<Problem | undefined> {
  const local = localObstacle(facts, ensemble, request);
  if (local || request?.force) return local;
  let refusal: Problem | undefined;
  const isSettled = async () => {
    const { self, peers } = await surveyNow(facts, ensemble);
    const decision = decideResync(self, peers, request ?? {});
    refusal = peerObstacle(facts, decision);
    return decision.kind !== 'electing';
  };
  await poll(isSettled, { deadlineMs: deadlineAfter(electionMs), intervalMs: 500 });
  return refusal;
}

export function peerObstacle(facts: Facts, decision: ResyncDecision): Problem | undefined {
  if (decision.kind === 'resync') return undefined;
  return resyncRefused(
    facts,
    decision.reason,
    decision.kind === 'other-data'
      ? `to give up the writes that only this volume has, run: zk-member resync --ensemble=${decision.ensemble}`
      : 'start the other members; if a majority of the volumes is corrupt or lost, run zk-member resync --force on the corrupt ones and zk-member recover on the newest intact one, which gives up the writes that it lacks',
  );
}

export function localObstacle(
  facts: Facts,
  ensemble: Ensemble,
  request?: ResyncRequest,
): Problem | undefined {
  if (request?.force) return undefined;
  const { values } = facts.settings;
  const version = versionOf(facts);
  if (facts.mode === 'static' && ensemble.members.length < 2)
    return resyncRefused(
      facts,
      'a standalone server has no peer to copy from',
      'restore a backup with zk-restore',
    );
  if (version !== undefined && !isAtLeast(version, '3.6.0'))
    return resyncRefused(
      facts,
      `ZooKeeper ${version} lets an empty volume vote`,
      'verify with zk-ok --all that all other members are serving, then run: zk-member resync --force',
    );
  const copies = request ? [] : setAsideCopies(values);
  if (copies.length > 0)
    return resyncRefused(
      facts,
      `data was already set aside in ${copies.join(' and ')}, so the storage may be failing`,
      'check the storage, then run: zk-member resync; archive and remove the set-aside data to re-enable automatic resync',
    );
  const missing = missingBytes(values.dataDir);
  return missing > 0
    ? resyncRefused(
        facts,
        `a new snapshot needs ${Math.ceil(missing / 1024 ** 2)} MiB more than is free`,
        'expand the volume, or replace it with an empty one while all other members are serving',
      )
    : undefined;
}

/** The set-aside data keeps its space, and the leader sends a snapshot about as large as the largest one here. */
function missingBytes(dataDir: string): number {
  const directory = `${dataDir}/version-2`;
  if (!existsSync(directory)) return 0;
  const snapshots = readdirSync(directory).filter((name) => name.startsWith('snapshot.'));
  const sizes = snapshots.map(
    (name) => statSync(`${directory}/${name}`, { throwIfNoEntry: false })?.size ?? 0,
  );
  const { bavail, bsize } = statfsSync(dataDir);
  return Math.max(0, ...sizes) - bavail * bsize;
}

function resyncRefused({ settings }: Facts, reason: string, fix: string): Problem {
  const subject = settings.values.dataDir;
  return {
    id: 'resync-refused',
    severity: 'error',
    subject,
    message: `${subject} cannot be resynced: ${reason}`,
    fix,
  };
}
