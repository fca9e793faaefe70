// Finds two faults that would otherwise go unnoticed until volumes are lost. zk-ok --all and zk-member status log them.
// - The served record, which forbids a second bootstrap, has not been written.
// - ZK_JOIN_SERVERS is left over from a move.

import type { Problem } from '../base/problem.ts';
import { displayName } from '../settings/resolve.ts';
import { findSourceServers } from '../volume/checks/rules/source.ts';
import { recordNotWritten, requestServedRecord } from './served-record.ts';
import type { Server } from './server.ts';

/** @param isServing whether any member is serving; until then, the record is not expected to be set */
export async function checkProtections(server: Server, isServing: boolean): Promise<readonly Problem[]> {
  const { servedRecord } = server.settings.values;
  const record = servedRecord !== undefined && isServing ? await checkServedRecord(servedRecord) : undefined;
  return [record, checkJoinServers(server)].filter((problem) => problem !== undefined);
}

async function checkServedRecord(name: string): Promise<Problem | undefined> {
  const result = await requestServedRecord(name);
  if (result.kind === 'found')
    return result.data.ensemble ? undefined : recordNotWritten(name, 'it has no entry');
  // Warn only if the ConfigMap is missing or forbidden. While the API server is unreachable, a bootstrap waits anyway.
  return result.kind === 'inaccessible' ? recordNotWritten(name, result.why) : undefined;
}

/** Warns if ZK_JOIN_SERVERS is set, but the volume has data and its stored list includes none of those servers. */
export function checkJoinServers({ settings, volumeState, dynamicConfig }: Server): Problem | undefined {
  const isInUse = findSourceServers(settings, volumeState, dynamicConfig.storedList?.servers).length > 0;
  if (settings.values.joinServers === undefined || isInUse) return undefined;
  const subject = displayName(settings, 'joinServers');
  return {
    id: 'join-servers-left-over',
    severity: 'warning',
    subject,
    message: `${subject} is still set, although this ensemble no longer includes those servers; an empty volume could attach to whatever runs at their addresses`,
    fix: `unset ${subject}; with the chart, upgrade with --set-json 'join.servers=[]'`,
  };
}
