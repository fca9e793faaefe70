// zk-member forget aborts an interrupted scale-up of an ensemble that had only one server. Suppose that server 1 was adding
// servers 2 and 3 when their volumes were lost. The change is still pending, and server 1 can neither finish it nor serve
// without them. The command rewrites the member list on the volume, so that server 1 restarts as the only member.
//
// The command cannot verify that the volumes are lost. If they still exist, servers 2 and 3 may have seen the change
// committed, and could form a second ensemble.

import { exitCodes, OperationalError } from '../../base/problem.ts';
import { beginUninterruptibleWork } from '../../base/signals.ts';
import { forgetRejected } from '../../server/membership-problems.ts';
import { readDynamicConfig, writeMembers } from '../../volume/membership/files.ts';
import { isSoleVoter, listMembers, parseDynamicConfig } from '../../volume/membership/format.ts';
import { reconcileWithLog } from '../../volume/membership/pending-list.ts';
import { dynamicConfigDir } from '../../volume/paths.ts';
import type { MemberList, Servers } from '../../zookeeper/member-list.ts';
import { defineSubcommand, log } from './command.ts';
import type { LocalMember } from './local-member.ts';
import { queryLocalServing } from './query.ts';

export const forget = defineSubcommand({
  about: 'Abort a scale-up from one server whose new volumes are lost',
  details:
    'Aborts a scale-up from a single server. Run it on the original server if it is waiting for new servers whose volumes are lost. The server resumes serving after its next restart. In a larger ensemble, start the other members instead.',
  isDestructive: true,
  examples: [
    { about: 'Abort the change', command: 'zk-member forget' },
    {
      about: 'Abort the change and restart the pod',
      command: 'kubectl exec zk-0 -- zk-member forget && kubectl delete pod zk-0',
    },
  ],
  options: {},
  writesVolume: true,
  async run(local) {
    const { dataDir } = local.instance.settings.values;
    const rejection = (reason: string, fix: string) =>
      new OperationalError(exitCodes.configuration, forgetRejected(dynamicConfigDir(dataDir), reason, fix));
    const { storedServers, pending } = readStoredLists(local);
    if (pending === undefined) throw rejection('has no pending membership change', 'none needed');
    // Only a sole voter may abort a change. With several voters, another voter may have committed the change, and the
    // two configurations could then form separate quorums.
    if (!isSoleVoter(storedServers, local.myId)) {
      const voters = listMembers(storedServers).filter(({ role }) => role === 'participant');
      throw rejection(
        `belongs to one of the members ${voters.map(({ id }) => id).join(', ')}, and another one may have committed the change`,
        'start the other members; they complete or discard the change',
      );
    }
    // A server that is serving has a quorum, and will finish the change without help.
    if (await queryLocalServing(local))
      throw rejection('belongs to a serving server, which completes the change', 'none needed');
    await beginUninterruptibleWork('the update of the member list');
    // The change is still in the transaction log. Store the old members under the change's version, or the next
    // startup would find a newer member list in the log and treat the change as pending again.
    writeMembers(pending.version, storedServers, dataDir);
    const joining = [...pending.servers.keys()].filter((id) => id !== local.myId).join(', ');
    log(`abandoned the change that adds ${joining}; restart this server to serve as the only member`);
    return exitCodes.done;
  },
});

/** Reads the committed members, and the member list of a change that was started but is not known to be committed. */
function readStoredLists({ instance, myId }: LocalMember): {
  storedServers: Servers;
  pending: MemberList | undefined;
} {
  const { values } = instance.settings;
  const storedFiles = readDynamicConfig(values.dataDir);
  // After a crash, the files and the transaction log can disagree about the pending change.
  const { storedList, pendingList, pendingListCopy } = reconcileWithLog(storedFiles, values, myId);
  // ZooKeeper deletes zoo.cfg.dynamic.next, the pending list, at startup. The toolkit keeps a copy for that reason.
  const pending = parseDynamicConfig(pendingList || pendingListCopy || '');
  const isUncommitted =
    pending.servers.size > 0 && (storedList === undefined || pending.version > storedList.version);
  return { storedServers: storedList?.servers ?? new Map(), pending: isUncommitted ? pending : undefined };
}
