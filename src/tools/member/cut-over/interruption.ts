// Names the servers to start or restart after an interrupted cut-over, the reconfiguration that moves the votes to another
// deployment.
//
// If the leader fails when only some servers have logged the change, the others elect a leader without it. A server that has
// logged it keeps the new members as a pending list, and does not follow that leader. Only startup discards the list
// (`withoutAbandonedList`).

import { formatServers } from '../../../base/format.ts';
import { readDynamicConfig } from '../../../volume/membership/files.ts';
import { parseDynamicConfig } from '../../../volume/membership/format.ts';
import { indexById, type ListedServer } from '../../../zookeeper/member-list.ts';
import type { LocalMember } from '../local-member.ts';
import { queryReports } from '../query.ts';

/** Returns advice if this volume has a pending list that is newer than its stored list, and some server is not serving. */
export async function explainInterruption(local: LocalMember): Promise<string | undefined> {
  const { dataDir } = local.instance.settings.values;
  const { storedList, pendingList, pendingListCopy } = readDynamicConfig(dataDir);
  const pending = parseDynamicConfig(pendingList || pendingListCopy || '');
  if (storedList === undefined || pending.version <= storedList.version) return undefined;
  const advice = await queryRestartAdvice(local, [
    ...storedList.servers.values(),
    ...pending.servers.values(),
  ]);
  return advice && `a change of the members was interrupted; ${advice}`;
}

/** Returns undefined if all servers are serving. */
export async function queryRestartAdvice(
  local: LocalMember,
  servers: readonly ListedServer[],
): Promise<string | undefined> {
  const distinct = [...indexById(servers).values()].sort((a, b) => a.id - b.id);
  const reports = await queryReports(local, distinct);
  const notServing = distinct.filter(({ id }) => reports.get(id)?.mode === undefined);
  // The `startup` field comes from the reply to `envi`. Only a running ZooKeeper answers that command.
  const running = notServing.filter(({ id }) => reports.get(id)?.startup !== undefined);
  const silent = notServing.filter((server) => !running.includes(server));
  const steps: string[] = [];
  if (silent.length > 0) steps.push(`start ${nameAll(silent)} if stopped`);
  if (running.length > 0) steps.push(`restart ${nameAll(running)}, where ZooKeeper runs without a quorum`);
  return steps.length > 0 ? steps.join('; ') : undefined;
}

function nameAll(servers: readonly ListedServer[]): string {
  const hosts = new Map(servers.map(({ id, endpoints }) => [id, endpoints?.host]));
  return formatServers([...hosts.keys()], hosts);
}
