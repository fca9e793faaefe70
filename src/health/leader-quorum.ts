// Finds how many synced followers a leader needs, if mntr does not show it. mntr reports neither groups nor weights, and
// before ZooKeeper 3.6, it counts observers as followers and does not report the number of voters.

import { parseMemberList } from '../zookeeper/member-list.ts';
import { minFollowers, toQuorumConfig } from '../zookeeper/quorum.ts';
import { parseMntr } from '../zookeeper/status.ts';
import { parseProperties } from '../zookeeper/zoo-cfg.ts';
import { type ProbeContext, queryTarget, type TargetResponse } from './query.ts';
import { readLocalId, readServerConfiguration } from './server-config.ts';

/** Takes a server's response to mntr. Returns undefined unless that server leads, and only its configuration has the answer. */
export async function findNeededFollowers(
  context: ProbeContext,
  { host, port, reply }: TargetResponse,
  deadline: number,
): Promise<number | undefined> {
  const metrics = reply.kind === 'answer' ? parseMntr(reply.text) : undefined;
  if (metrics?.get('zk_server_state') !== 'leader') return undefined;
  const reportsVoters = metrics.has('zk_quorum_size');
  if (context.flags.host === undefined) {
    const configuration = readServerConfiguration(context.environment);
    if (configuration.size > 0)
      return countNeededFollowers(configuration, Number(readLocalId(configuration)), reportsVoters);
  }
  const { reply: conf } = await queryTarget(
    context,
    { host, port, mayTryZooCfgPort: false },
    'conf',
    deadline,
  );
  const configuration = new Map(conf.kind === 'answer' ? parseProperties(conf.text) : []);
  return countNeededFollowers(configuration, Number(configuration.get('serverId')), reportsVoters);
}

function countNeededFollowers(
  configuration: ReadonlyMap<string, string>,
  leaderId: number,
  reportsVoters: boolean,
): number | undefined {
  const list = parseMemberList([...configuration].map(([key, value]) => `${key}=${value}`));
  if ((reportsVoters && list.quorumLines.length === 0) || !list.servers.has(leaderId)) return undefined;
  return minFollowers(toQuorumConfig(list, leaderId), leaderId);
}
