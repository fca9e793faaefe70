// zk-member join runs in the background whenever a server with dynamic membership starts. A new server first syncs with
// the leader and serves clients without a vote. The command waits for that, and then adds the server to the ensemble,
// along with any other new servers that are serving. It also removes members that are no longer desired, and exits.
import { logProblems } from '../../base/log.ts';
import { exitCodes } from '../../base/problem.ts';
import type { ServerInstance } from '../../server/desired-members.ts';
import { acquireReconfigLock, isLeaving } from '../../server/runtime-files.ts';
import { loopbackWarnings } from '../../volume/membership/client-addresses.ts';
import { readDynamicConfig } from '../../volume/membership/files.ts';
import { commandName, defineSubcommand, log } from './command.ts';
import type { LocalMember } from './local-member.ts';
import type { AddPolicy } from './plan.ts';
import { reconcile } from './reconcile.ts';
import { recordOnceServing } from './record.ts';
import { watchForStop } from './stop.ts';

/** How long to wait for the other servers of the same scale-up, each of which takes several seconds to start. */
const gracePeriodMs = 10_000;

export const join = defineSubcommand({
  about: 'Add this server once it has synced (run by zk-entrypoint)',
  details:
    'Waits until this server is serving, adds it along with any other desired members that are serving, removes members that are no longer desired, and exits. It also exits if the server stops or leaves.',
  examples: [
    { about: 'Add this server once it is serving', command: 'zk-member join' },
    { about: 'Log the progress as JSON', command: 'zk-member join --log-format=json' },
  ],
  options: {},
  skipsDataParsing: true,
  extraSettings: ['servedRecord'],
  async run(local, _options, { server }) {
    const { settings } = local.instance;
    const shouldStop = watchForStop();
    const isCancelled = () => shouldStop() || isLeaving(settings);
    // The served record is written concurrently. The command waits for that write below, even if `reconcile` throws.
    const servedRecordWrite = recordOnceServing(local, server, isCancelled);
    const deadlineMs = Number.POSITIVE_INFINITY;
    await acquireReconfigLock(settings, deadlineMs);
    const isDone = await reconcile(local, {
      addPolicy: selectAddPolicy(local.instance),
      gracePeriodMs,
      deadlineMs,
      isCancelled,
      log,
    }).finally(() => servedRecordWrite);
    warnAboutLoopbackAddresses(local, server.version);
    return isDone ? exitCodes.done : exitCodes.unhealthy;
  },
});

/**
 * Outside Kubernetes, an operator can run `zk-member leave` on server 3 while ZK_SERVERS still lists it. To server 1, it
 * then looks like a new server, and adding it would undo the removal. With such a list, a server therefore adds others
 * only while it is joining too, as in a scale-up. A pod leaves only when it is no longer desired, and needs no such limit.
 */
export function selectAddPolicy({ host, settings }: Pick<ServerInstance, 'host' | 'settings'>): AddPolicy {
  const hasListOutsideKubernetes = settings.values.members !== undefined && !host.isPod;
  return hasListOutsideKubernetes ? 'only-while-joining' : 'all';
}

/**
 * Warns if /zookeeper/config gives clients a loopback address for a member. Startup cannot log this warning: with ZK_STRICT
 * it would stop the server, and the fix, `zk-member convert`, needs every member to be running.
 */
function warnAboutLoopbackAddresses({ instance }: LocalMember, version: string | undefined): void {
  const { values } = instance.settings;
  const { storedList } = readDynamicConfig(values.dataDir);
  if (storedList) logProblems(commandName, loopbackWarnings(storedList.servers, values, version));
}
