// Finds out whether the volume's server is serving. A member that is down or partitioned has valid files, which lack the
// writes that the other members have accepted since.
import { ignoreErrors, readText } from '../../../base/files.ts';
import { findLocalHolder, isLocked } from '../../../base/lock.ts';
import { OperationalError } from '../../../base/problem.ts';
import { evaluateReply } from '../../../health/check.ts';
import { now } from '../../../health/clock.ts';
import { queryTarget } from '../../../health/query.ts';
import { readTargets } from '../../../health/targets.ts';
import type { Settings } from '../../../settings/resolve.ts';
import type { Environment } from '../../../settings/sources.ts';
import { lockPath } from '../../../volume/paths.ts';
import { readVolume } from '../../../volume/read.ts';
import type { DataDirs, Volume } from '../../../volume/volume.ts';
import { maxZxid, zxidOf } from '../../../zookeeper/data/zxid.ts';
import type { ServerLine } from '../../../zookeeper/server-line.ts';
import { lastTransaction } from '../../../zookeeper/status.ts';
import type { SourceState } from '../archive/manifest.ts';
import { readRecordedMembers } from './source-volume.ts';

const timeoutMs = 4_000;

/** @param lastZxid the last transaction in the backup */
type ResolveState = (volume: Volume, lastZxid: bigint) => SourceState;

/** Call this before the logs are read, so that they have every transaction that the server reports. */
export async function querySource(dirs: DataDirs, settings: Settings): Promise<ResolveState> {
  const { dataDir, dataLogDir } = dirs;
  const { own } = readRecordedMembers(readVolume(dataDir, dataLogDir, 'names').volume, dataDir);
  const servedZxid = await queryServedZxid(dirs, own?.endpoints, settings).catch((error: unknown) => {
    // A backup needs only the volume, so it must work with an invalid port or unreadable certificates.
    if (!(error instanceof OperationalError)) throw error;
  });
  return (volume, lastZxid) => {
    // Until its first write, a new leader reports the start of its epoch.
    const reachedZxid = maxZxid(lastZxid, zxidOf(volume.fingerprint.epoch?.value || 0, 0));
    // A higher zxid means that the server runs on another volume, unless this one is in use: a busy follower applies a
    // transaction before it has logged it.
    if (servedZxid !== undefined && (servedZxid <= reachedZxid || isLocked(lockPath(dataDir))))
      return 'serving';
    const { others } = readRecordedMembers(volume, dataDir);
    return others.some(({ role }) => role === 'participant') ? 'unconfirmed' : 'single';
  };
}

/**
 * Returns the server's last zxid, or undefined unless it is ready. The server is looked for locally, as by zk-ok, and then at
 * its member address, because a backup job may mount the volume in another container.
 */
async function queryServedZxid(
  dirs: DataDirs,
  own: ServerLine | undefined,
  { origins, values }: Settings,
): Promise<bigint | undefined> {
  const port = origins.clientPort?.source === 'flag' ? values.clientPort : own?.client?.port;
  const environment = { ...process.env, ...readServerVariables(dirs) };
  const targets = readTargets(undefined, port?.toString(), false, environment).flatMap((local) =>
    own ? [local, { ...local, host: own.host }] : [local],
  );
  for (const target of targets) {
    const response = await queryTarget({ flags: {}, environment }, target, 'srvr', now() + timeoutMs);
    if (response.reply.kind !== 'answer') continue;
    const { reason, serverStatus } = evaluateReply({ ...response, level: 'ready' }, response.reply);
    return reason === 'ok' ? (lastTransaction(serverStatus) ?? 0n) : undefined;
  }
  return undefined;
}

/**
 * Returns the variables that locate the client port of the process that has locked the volume. A static member list has no client
 * ports, so nothing else distinguishes the servers on one machine, such as those of zk-local.
 */
function readServerVariables({ dataDir }: DataDirs): Environment {
  const pid = findLocalHolder(lockPath(dataDir));
  const text = pid === undefined ? '' : (ignoreErrors(() => readText(`/proc/${pid}/environ`)) ?? '');
  const matches = text.matchAll(/(?:^|\0)(ZK_CLIENT_PORT|ZK_CLIENT_PORT_ADDRESS|ZK_CONF_DIR)=([^\0]*)/g);
  return Object.fromEntries(Array.from(matches, ([, name, value]) => [name, value]));
}
