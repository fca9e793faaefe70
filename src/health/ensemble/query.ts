// Queries all members of an ensemble in parallel with four-letter commands, for one poll of zk-ok.

import { addressText } from '../../zookeeper/address.ts';
import { parsePublishedState } from '../../zookeeper/published-state.ts';
import { remainingSettlingSeconds } from '../../zookeeper/settling.ts';
import { parseMntr, waitReasonCommand } from '../../zookeeper/status.ts';
import { commandForLevel, evaluateReply, withWaitReason } from '../check.ts';
import type { TargetResponse } from '../query.ts';
import type { Target } from '../targets.ts';
import { evaluateEnsemble } from './health.ts';
import { withCurrentIdentities } from './identities.ts';
import type { EnsembleMember, Topology } from './members.ts';
import { verifyAssumedPort } from './ports.ts';
import type { MemberState } from './status.ts';

/** Sends a four-letter command. The function has its own deadline. */
export type Query = (target: Target, command: string) => Promise<TargetResponse>;

export async function queryMembers(
  { members, hasGroups }: Topology,
  query: Query,
): Promise<readonly MemberState[]> {
  const states = withCurrentIdentities(
    await Promise.all(members.map((member) => queryMember(member, query))),
  );
  // A member whose client port is not in zoo.cfg was queried on the local server's port. That assumed port needs verifying
  // only if the ensemble looks unhealthy, or if another member on the same host may have replied.
  const mayBeWrongPort = evaluateEnsemble(states, hasGroups).condition !== 'ok';
  const mayBeWrongMember = members.some(({ assumedPort }) => assumedPort?.isHostShared);
  if (!mayBeWrongPort && !mayBeWrongMember) return states;
  const queryConf = async ({ member }: MemberState) => (await query(member.target, 'conf')).reply;
  return Promise.all(states.map((state) => verifyAssumedPort(state, () => queryConf(state))));
}

/** Queries a member with srvr. Then queries its metrics (mntr) and its ensemble ID (envi), or why it is not serving. */
export async function queryMember(member: EnsembleMember, query: Query): Promise<MemberState> {
  const { reply, ...request } = await query(member.target, commandForLevel.ready);
  const { host, port } = request;
  const queriedAt = Date.now();
  let readyResult = evaluateReply({ ...request, level: 'ready', allowReadOnly: true }, reply);
  if (readyResult.reason === 'not-serving')
    readyResult = withWaitReason(readyResult, (await query(member.target, waitReasonCommand)).reply);
  const state = { member, address: addressText({ host, port }), queriedAt, ready: readyResult };
  // A server that reports no status fails the sync check for the same reason as the readiness check.
  if (!readyResult.serverStatus)
    return { ...state, synced: readyResult, counters: undefined, metrics: undefined };
  // The first query may have tried several addresses. The others go to the address that answered.
  const answeringTarget = { ...member.target, host, port };
  const { reply: mntr } = await query(answeringTarget, commandForLevel.synced);
  const { reply: envi } = await query(answeringTarget, 'envi');
  const metrics = mntr.kind === 'answer' ? parseMntr(mntr.text) : undefined;
  // Before 3.6, a leader's metrics do not distinguish voters from observers, so only `evaluateEnsemble` counts its quorum.
  const neededFollowers = metrics?.has('zk_quorum_size') ? undefined : 0;
  const enviText = envi.kind === 'answer' ? envi.text : '';
  const published = parsePublishedState(enviText);
  return {
    ...state,
    identity: published?.identity,
    settlingSeconds: remainingSettlingSeconds(published?.readyAtSeconds, queriedAt),
    lacksPublishedState: published === undefined && enviText.includes('java.class.path='),
    synced: evaluateReply({ ...request, level: 'synced', neededFollowers }, mntr),
    counters: readyResult.serverStatus.counters,
    metrics,
  };
}
