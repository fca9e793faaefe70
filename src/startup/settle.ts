// Startup stage: records whether a new pod must settle (zookeeper/settling.ts), and until when.

import { uptime } from 'node:os';
import { logInfo } from '../base/log.ts';
import { OperationalError } from '../base/problem.ts';
import type { MemberServer } from '../server/server.ts';
import { type SettlingRecord, writeSettlingRecord } from '../server/settling-record.ts';
import { resolveHostname } from '../settings/hostname.ts';
import { settlingSeconds } from '../zookeeper/settling.ts';
import type { Configured } from './configure.ts';
import { mustSettle } from './decision/settling.ts';
import type { EarlierPeers } from './peers/earlier-peers.ts';
import { buildSurveyInput } from './survey-input.ts';

const noWait: SettlingRecord = { readyAtUptime: 0, readyAtSeconds: 0 };

/** Adds the pod's record to the server. Only the first container of a pod decides, because later ones keep its address. */
export async function settle(
  program: string,
  configured: Configured,
  earlierPeers: EarlierPeers,
): Promise<Configured> {
  const { server } = configured;
  if (!server.host.isPod || server.settling) return configured;
  const settling = await decideSettling(server, earlierPeers);
  try {
    writeSettlingRecord(settling);
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    // The wait prevents a pause, which does not justify keeping the server down.
    if (settling !== noWait)
      logInfo(program, `this pod will be ready before DNS caches expire: ${error.problems[0]?.message}`);
    return configured;
  }
  const remainingSeconds = Math.ceil(settling.readyAtUptime - uptime());
  if (remainingSeconds > 0)
    logInfo(
      program,
      `this pod is new: it is not ready for ${remainingSeconds} s, until DNS caches have expired`,
    );
  return { ...configured, server: { ...server, settling } };
}

async function decideSettling(server: MemberServer, earlierPeers: EarlierPeers): Promise<SettlingRecord> {
  const { domain } = resolveHostname(server.host, server.settings);
  if (domain === undefined) return noWait;
  if (!mustSettle(buildSurveyInput(server).self, earlierPeers.inDomain(domain), Date.now())) return noWait;
  const { queryClusterTtl } = await import('./peers/cluster-ttl.ts');
  // The wait counts from the container's start, which is this process's.
  const remainingSeconds = settlingSeconds(await queryClusterTtl(domain)) - process.uptime();
  return {
    readyAtUptime: Math.ceil(uptime() + remainingSeconds),
    // Rounded down, so that zk-ok --all never rejects a pod that is ready.
    readyAtSeconds: Math.floor(Date.now() / 1000 + remainingSeconds),
  };
}
