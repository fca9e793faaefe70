// zk-member convert adds or removes the client addresses of all members in one reconfiguration.
//
// The znode /zookeeper/config has one line for each member, such as `server.1=zk-0:2888:3888:participant;zk-0:2181`. The part
// after the semicolon is the client address. Clients can read the znode, so an address there is "published".

import { logProblems } from '../../base/log.ts';
import { matching } from '../../base/parsers.ts';
import { deadlineAfter, poll } from '../../base/poll.ts';
import { errorCode, exitCodes, OperationalError } from '../../base/problem.ts';
import {
  type ConversionFailure,
  closesPortOnRemoval,
  conversionRejected,
  loopbackWarnings,
} from '../../volume/membership/client-addresses.ts';
import { clientAddressOf } from '../../volume/membership/format.ts';
import {
  hasClientAddress,
  type ListedServer,
  type Servers,
  withClientAddress,
  withoutClientAddress,
} from '../../zookeeper/member-list.ts';
import { parsePublishedState } from '../../zookeeper/published-state.ts';
import { readEnviVersion } from '../../zookeeper/status.ts';
import { commandName, defineSubcommand, log, timeoutOption } from './command.ts';
import { type LocalMember, resolveMember, withSyncedSession } from './local-member.ts';
import { queryMember, queryNewestConfiguration } from './query.ts';
import { throwUnlessRetryable } from './retry.ts';

type Action = 'publish' | 'remove';

export const convert = defineSubcommand({
  about: 'Remove or publish client addresses in /zookeeper/config',
  details:
    'Removes the client addresses from /zookeeper/config, or publishes them. Curator replaces its connection string with published addresses, which breaks clients that use TLS, a load balancer or a forwarded port. Run this once, on any member, while all members are running. No server restarts. With ZooKeeper 3.10 and later, the addresses cannot be removed, because the servers would close their client ports.',
  examples: [
    {
      about: 'Let Curator clients keep their connection string',
      command: 'zk-member convert --client-addresses=remove',
    },
    {
      about: 'Let Curator clients follow membership changes',
      command: 'zk-member convert --client-addresses=publish',
    },
  ],
  options: {
    'client-addresses': {
      about: 'What to do with the client addresses (required)',
      value: 'remove|publish',
      parser: matching(
        'remove or publish',
        /^(?:remove|publish)$/,
        ([text]): Action => (text === 'publish' ? 'publish' : 'remove'),
      ),
      // The parser rejects the empty default, which makes the option mandatory.
      default: '',
      example: '--client-addresses=remove',
    },
    timeout: timeoutOption(60),
  },
  async run(local, { 'client-addresses': action, timeout }, { server }) {
    const outcome = await convertAllLines(local, action, deadlineAfter(timeout * 1000));
    if ('timeoutReason' in outcome) {
      log(`timed out (${outcome.timeoutReason}); run the command again when the ensemble has a quorum`);
      return exitCodes.unhealthy;
    }
    logProblems(
      commandName,
      loopbackWarnings(outcome.servers, local.instance.settings.values, server.version),
    );
    log(
      action === 'publish'
        ? 'the client addresses are published'
        : 'no client address is published; restart Curator clients that already replaced their connection string',
    );
    return exitCodes.done;
  },
});

/** Reads the member list and submits its conversion, again and again, until a read shows the converted list. */
async function convertAllLines(
  local: LocalMember,
  action: Action,
  deadlineMs: number,
): Promise<{ readonly servers: Servers } | { readonly timeoutReason: string }> {
  const isConverted = (line: ListedServer) => hasClientAddress(line) === (action === 'publish');
  // An attempt that fails with an error code replaces this default.
  let timeoutReason = 'this server is not serving';
  const attempt = async () => {
    try {
      return await withSyncedSession(local, async (session) => {
        const current = await queryNewestConfiguration(local);
        if (current === undefined) return undefined;
        if ([...current.servers.values()].every(isConverted)) return { servers: current.servers };
        const converted = new Map<number, ListedServer>();
        for (const [id, line] of current.servers) converted.set(id, await convertLine(local, line, action));
        await session.reconfigure({ servers: converted, from: current.version });
        // The next attempt reads the result back.
        return undefined;
      });
    } catch (error) {
      throwUnlessRetryable(error, local);
      timeoutReason = errorCode(error);
      return undefined;
    }
  };
  return (await poll(attempt, { deadlineMs, intervalMs: 250 })) ?? { timeoutReason };
}

/**
 * Adds or removes the client address in one member's line. The line decides which client port the member binds, so a wrong
 * line would disconnect its clients, now or at its next restart. The member is therefore queried first.
 * @throws {OperationalError} unless the reply shows that the member keeps its client port
 */
async function convertLine(local: LocalMember, line: ListedServer, action: Action): Promise<ListedServer> {
  const rejection = (failure: ConversionFailure) =>
    new OperationalError(exitCodes.configuration, conversionRejected(line, failure));
  const member = resolveMember(local, line);
  if (member === undefined) throw rejection('unlisted');
  const envi = await queryMember(local, member, 'envi');
  // The query goes to the client port in the settings, so a reply proves that the member uses that port.
  if (envi?.kind !== 'answer') throw rejection('down');
  if (action === 'publish')
    return withClientAddress(line, clientAddressOf(member, local.instance.settings.values));
  // A static member ignores the change, and another image's server may take its client port only from the line.
  const reportsDynamicMode = parsePublishedState(envi.text)?.membershipMode === 'dynamic';
  if (!reportsDynamicMode) throw rejection('not-dynamic');
  if (closesPortOnRemoval(readEnviVersion(envi.text))) throw rejection('closes-port');
  return withoutClientAddress(line);
}
