// Checks, for zk-ok --strict, whether all servers have the same data. If their znode counts or digest counters suggest a
// difference, it commits one transaction and reads the servers twice more. That rules out a transient or repaired difference.

import { pause } from '../clock.ts';
import { type Query, queryMember } from './query.ts';
import { describeDifferences, mayDiffer, readReplicas } from './replicas.ts';
import type { MemberState } from './status.ts';

/** Much longer than a server needs to apply a transaction. */
const readingIntervalMs = 300;

/** Describes how the replicas differ, or returns undefined. Queries them again only if `states` suggests a difference. */
export async function compareReplicas(
  states: readonly MemberState[],
  leader: MemberState,
  query: Query,
  timeoutMs: number,
): Promise<string | undefined> {
  const beforeWrite = readReplicas(states);
  if (!mayDiffer(beforeWrite)) return undefined;
  const serving = states.filter(({ ready }) => ready.serverStatus);
  const takeReading = async () => {
    await pause(readingIntervalMs);
    return readReplicas(await Promise.all(serving.map(({ member }) => queryMember(member, query))));
  };
  await commitTransaction(leader, query, timeoutMs);
  const afterWrite = await takeReading();
  const latest = await takeReading();
  return describeDifferences(beforeWrite, afterWrite, latest);
}

/**
 * Opens and closes a session, which is a transaction that changes no znode. It makes every server compare its digest,
 * and brings all to the same zxid. A failure is ignored, because the readings show whether a transaction took place.
 */
async function commitTransaction(leader: MemberState, query: Query, timeoutMs: number): Promise<void> {
  // The response has the address and the TLS options with which the leader is reached.
  const { host, port, tls } = await query(leader.member.target, 'srvr');
  const { trySession } = await import('../../zookeeper/session.ts');
  await trySession({ host, port, tls }, 'read', timeoutMs);
}
