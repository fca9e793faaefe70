// Finds how many synced followers a leader needs in a hierarchical quorum. mntr reports neither groups nor weights.

import { parseMemberList } from '../zookeeper/member-list.ts';
import { minFollowers, toQuorumConfig } from '../zookeeper/quorum.ts';
import { parseMntr } from '../zookeeper/status.ts';
import { parseProperties } from '../zookeeper/zoo-cfg.ts';
import { type ProbeContext, queryTarget, type TargetResponse } from './query.ts';
import { readLocalId, readServerConfiguration } from './server-config.ts';

/** Takes a server's response to mntr. Returns undefined unless that server is known to lead a hierarchical quorum. */
export async function findNeededFollowers(
  context: ProbeContext,
  { host, port, reply }: TargetResponse,
  deadline: number,
): Promise<number | undefined> {
  if (reply.kind !== 'answer' || parseMntr(reply.text)?.get('zk_server_state') !== 'leader') return undefined;
  if (context.flags.host === undefined) {
    const configuration = readServerConfiguration(context.environment);
    if (configuration.size > 0)
      return countNeededFollowers(configuration, Number(readLocalId(configuration)));
  }
  const { reply: conf } = await queryTarget(
    context,
    { host, port, mayTryZooCfgPort: false },
    'conf',
    deadline,
  );
  const configuration = new Map(conf.kind === 'answer' ? parseProperties(conf.text) : []);
  return countNeededFollowers(configuration, Number(configuration.get('serverId')));
}

function countNeededFollowers(
  configuration: ReadonlyMap<string, string>,
  leaderId: number,
): number | undefined {
  const list = parseMemberList([...configuration].map(([key, value]) => `${key}=${value}`));
  if (list.quorumLines.length === 0 || !list.servers.has(leaderId)) return undefined;
  return minFollowers(toQuorumConfig(list, leaderId), leaderId);
}
