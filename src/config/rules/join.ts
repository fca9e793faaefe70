// Checks ZK_JOIN_SERVERS, which attaches this deployment to a source: an ensemble that runs elsewhere.

import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { isWildcard } from '../../zookeeper/address.ts';
import type { Member } from '../../zookeeper/member.ts';
import {
  duplicates,
  type EnsembleContext,
  type Finding,
  formatAssignment,
  type Rules,
  unsetInstruction,
} from './rule.ts';

export const joinRules = {
  'join-conflicts': {
    severity: 'error',
    reads: ['joinServers', 'membership', 'restoreFrom'],
    withCustomConfig: 'unchanged',
    find({ settings, mode, customConfig }) {
      const { joinServers, restoreFrom } = settings.values;
      if (joinServers === undefined) return undefined;
      const subject = displayName(settings, 'joinServers');
      const findings: Finding[] = [];
      const removeFile = customConfig ? `replace ${customConfig.path} with settings, and ` : '';
      if (mode !== 'dynamic')
        findings.push({
          subject,
          message: `${subject} needs dynamic membership, but this server has ${formatAssignment(settings, 'membership')}`,
          fix: `${removeFile}set ${nativeName(settings, 'membership')}=dynamic with zk-entrypoint; after a completed move, ${unsetInstruction(settings, 'joinServers')}`,
        });
      if (restoreFrom !== undefined)
        findings.push({
          subject,
          message: `${subject} and ${displayName(settings, 'restoreFrom')} both specify the data for an empty volume`,
          fix: `${unsetInstruction(settings, 'restoreFrom')}; after a completed move, ${unsetInstruction(settings, 'joinServers')} instead`,
        });
      const hasWildcard = joinServers.some(({ host }) => isWildcard(host));
      if (hasWildcard || duplicates(joinServers.map(({ id }) => id)).length > 0)
        findings.push({
          subject,
          message: `${subject} has a wildcard address or a repeated server ID`,
          fix: 'list each source server once, with the ID and host name that the other source servers use for it',
        });
      return findings;
    },
  },
  'member-id-taken': {
    severity: 'error',
    reads: ['joinServers', 'idOffset'],
    withCustomConfig: 'unchanged',
    find({ settings, ensemble }) {
      const { joinServers = [] } = settings.values;
      const holder = joinServers.find(({ id }) => ensemble.members.some((member) => member.id === id));
      return holder && describeTakenId(settings, holder, joinServers);
    },
  },
} as const satisfies Rules<EnsembleContext>;

/** @param holder the existing member that has one of this deployment's IDs */
export function describeTakenId(settings: Settings, holder: Member, existing: readonly Member[]): Finding {
  // Suggest the start of the next block of ten, such as 11 after 1 to 3, which usually leaves the existing ensemble room to grow.
  const firstFreeId = Math.ceil(Math.max(1, ...existing.map(({ id }) => id)) / 10) * 10 + 1;
  const subject = `server ID ${holder.id}`;
  return {
    subject,
    message: `${subject} already belongs to the member at ${holder.host}; the ensemble would mistake one server for the other`,
    fix: settings.values.members
      ? `number the new servers from ${firstFreeId} in ${displayName(settings, 'members')}; to replace that member, stop it and remove it first`
      : `set ${nativeName(settings, 'idOffset')}=${firstFreeId} on every new server, and keep it set`,
  };
}
