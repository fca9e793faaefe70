// zk-member record writes the served record once the local server is serving. It runs in the background at every startup, so
// that a server with data never waits for the API server. With dynamic membership, zk-member join writes the record instead.
//
// With --start-over, the command lets a waiting server ignore the record.

import { logProblems } from '../../base/log.ts';
import { deadlineAfter, poll } from '../../base/poll.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { beginResumableWork, beginUninterruptibleWork } from '../../base/signals.ts';
import { requestStartOver } from '../../server/runtime-files.ts';
import { recordNotWritten, startOverRefused, writeServedRecord } from '../../server/served-record.ts';
import type { MemberServer, Server } from '../../server/server.ts';
import { displayName } from '../../settings/resolve.ts';
import { buildSurveyInput } from '../../startup/survey-input.ts';
import { idOf, parseIdentity } from '../../zookeeper/ensemble-id.ts';
import { becomeServerUser, commandName, defineSubcommand, log } from './command.ts';
import type { LocalMember } from './local-member.ts';
import { queryLocalServing } from './query.ts';
import { watchForStop } from './stop.ts';

/** The polling interval grows from 0.5 to 5 seconds over three minutes, because the server logs every poll. */
const backOff = (elapsedMs: number) => Math.min(5_000, 500 + elapsedMs / 40);
/** zk-member join holds the reconfiguration lock while it writes the record, so a failed write must not be retried forever. */
const retryTimeoutMs = 60_000;

export const record = defineSubcommand({
  about: 'Record that the ensemble has served (run by zk-entrypoint)',
  details:
    'Waits until this server is serving, and then writes the ensemble ID to the ConfigMap that ZK_SERVED_RECORD names. While that entry exists, empty volumes do not bootstrap a new ensemble. With --start-over, a waiting server ignores the record instead, and needs no access to the API server.',
  examples: [
    { about: 'Write the record again after it was cleared', command: 'zk-member record' },
    {
      about: 'Agree to a new, empty ensemble; run it on every server',
      command: 'zk-member record --start-over',
    },
  ],
  options: {
    'start-over': {
      about: 'Let this empty server bootstrap, which gives up the data of the recorded ensemble',
      isDestructive: true,
    },
  },
  supportsStaticMembership: true,
  skipsDataParsing: true,
  extraSettings: ['servedRecord'],
  async run(local, options, { server }) {
    if (options['start-over']) return startOver(server);
    if (server.settings.values.servedRecord === undefined) {
      log(`nothing was recorded: ${displayName(server.settings, 'servedRecord')} is not set`);
      return exitCodes.unhealthy;
    }
    return (await recordOnceServing(local, server, watchForStop())) ? exitCodes.done : exitCodes.unhealthy;
  },
});

async function startOver(server: MemberServer): Promise<number> {
  const { content } = buildSurveyInput(server).self;
  if (content !== 'empty')
    throw new OperationalError(
      exitCodes.configuration,
      startOverRefused(server.settings.values.dataDir, content),
    );
  becomeServerUser(server);
  await beginUninterruptibleWork('the request');
  requestStartOver(server.settings);
  log('this server agrees to start over; an empty ensemble starts once every reachable server has agreed');
  return exitCodes.done;
}

/** Returns true if the record was written. A failure is logged as a warning. */
export async function recordOnceServing(
  local: LocalMember,
  { settings, volumeState }: Server,
  isCancelled: () => boolean,
): Promise<boolean> {
  const name = settings.values.servedRecord;
  if (name === undefined) return false;
  const isWaitOver = async () => isCancelled() || (await queryLocalServing(local)) !== undefined;
  await poll(isWaitOver, { deadlineMs: Infinity, intervalMs: backOff });
  if (isCancelled()) return false;

  // The volume may have been read before ZooKeeper wrote any data. Its history has the ensemble ID even then.
  const ensembleId = idOf(parseIdentity(volumeState.history?.ensemble));
  let hasWarned = false;
  const write = async (): Promise<'written' | 'given-up' | undefined> => {
    if (isCancelled()) return 'given-up';
    await beginResumableWork(
      () => `the ConfigMap ${name} may have been updated; run the command again to confirm that`,
    );
    const result = await writeServedRecord(name, ensembleId);
    if (result.kind === 'written') return 'written';
    if (!hasWarned) logProblems(commandName, [recordNotWritten(name, result.why)]);
    hasWarned = true;
    // A missing ConfigMap or token is final. A 403 is retried: a restarted API server returns it until it has loaded its roles.
    const isFinal = result.kind === 'inaccessible' && !result.isForbidden;
    return isFinal ? 'given-up' : undefined;
  };
  const outcome = await poll(write, { deadlineMs: deadlineAfter(retryTimeoutMs), intervalMs: backOff });
  if (outcome === 'written') log(`recorded in the ConfigMap ${name} that this ensemble has served`);
  return outcome === 'written';
}
