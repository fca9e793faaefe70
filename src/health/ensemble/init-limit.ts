// Warns if the leader's initLimit is too short for its data. The leader drops a follower that has not synced within the
// leader's own limit, whatever the follower's limit is. A server chooses its limit at startup, so the data can outgrow it.

import type { Problem } from '../../base/problem.ts';
import { repairBeforeUpdate } from '../../base/rollout.ts';
import { snapshotTransferMs } from '../../config/init-limit.ts';
import { readTimeLimits } from '../../zookeeper/status.ts';
import type { Query } from './query.ts';
import { type MemberState, nameOf, readMetric } from './status.ts';

/** What a snapshot stores for each znode in addition to its path and data: two lengths, an ACL reference and the stat. */
const znodeOverheadBytes = 76;
/** A transfer this short fits any practical limit, so the leader's limit is not queried. */
const negligibleTransferMs = 1_000;

/** Returns a warning if the limit is too short. The check is skipped unless the leader allows mntr and conf. */
export async function checkLeaderInitLimit(leader: MemberState, query: Query): Promise<readonly Problem[]> {
  const snapshotBytes = estimateSnapshotBytes(leader);
  const transferMs = snapshotTransferMs(snapshotBytes);
  if (transferMs < negligibleTransferMs) return [];
  const { reply } = await query(leader.member.target, 'conf');
  const limits = reply.kind === 'answer' ? readTimeLimits(reply.text) : undefined;
  if (limits === undefined) return [];
  const requiredTicks = Math.ceil(transferMs / limits.tickTimeMs);
  if (limits.initLimit >= requiredTicks) return [];
  const name = nameOf(leader);
  return [
    {
      id: 'leader-init-limit-too-short',
      severity: 'warning',
      subject: name,
      message: `the leader ${name} has initLimit=${limits.initLimit}, which may be too short to send a snapshot of about ${Math.round(snapshotBytes / 1024 ** 2)} MiB; a new or resynced server could never join`,
      fix: `set ZK_INIT_LIMIT to at least ${requiredTicks} on every server, and restart them one at a time; if a voter already fails to join, each restart can interrupt service; ${repairBeforeUpdate}`,
    },
  ];
}

function estimateSnapshotBytes(state: MemberState): number {
  const pathAndDataBytes = readMetric(state, 'zk_approximate_data_size') ?? 0;
  return pathAndDataBytes + (state.counters?.znodes ?? 0) * znodeOverheadBytes;
}
