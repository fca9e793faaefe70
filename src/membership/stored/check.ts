// What does not fit between the settings and the members that ZooKeeper keeps on the volume. Pure.
import type { Ensemble } from '../../ensemble/ensemble.ts';
import type { MembershipMode } from '../../ensemble/started-as.ts';
import type { Problem } from '../../problem.ts';
import { type Settings, spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { inFormatOf } from '../client-addresses.ts';
import { lineOf, membersIn, normalLine, type Servers } from '../configuration.ts';

/** @param committed undefined where the volume has no members, or they do not count */
export function checkMembers(
  mode: MembershipMode,
  committed: Servers | undefined,
  ensemble: Ensemble,
  settings: Settings,
): readonly Problem[] {
  if (mode === 'static' || committed === undefined) return [];
  const found = [
    mode === 'kept' ? checkKept(committed, ensemble, settings) : undefined,
    checkAddress(committed, ensemble, settings),
  ];
  return found.filter((problem) => problem !== undefined);
}

/** An ensemble that becomes static keeps the members that it had while it was dynamic. */
function checkKept(committed: Servers, { members }: Ensemble, settings: Settings): Problem | undefined {
  const textOf = (some: readonly { readonly id: number; readonly role: string }[]) =>
    some
      .map(({ id, role }) => (role === 'observer' ? `${id} (observer)` : String(id)))
      .sort((one, other) => Number.parseInt(one, 10) - Number.parseInt(other, 10))
      .join(', ');
  const [now, before] = [textOf(members), textOf(membersIn(committed))];
  if (now === before) return undefined;
  const subject = spelling(settings, settings.values.members ? 'members' : 'replicas');
  return {
    id: 'kept-members-differ',
    severity: 'error',
    subject,
    message: `${subject} lists the members ${now}, but dynamic membership changed them to ${before}; this static list would form a separate ensemble`,
    fix: `set ${subject} to those members, or ${table.membership.env}=dynamic`,
  };
}

function checkAddress(
  committed: Servers,
  { members, myId }: Ensemble,
  settings: Settings,
): Problem | undefined {
  const line = committed.get(myId);
  const own = members.find(({ id }) => id === myId);
  if (line === undefined || own === undefined) return undefined;
  const addressOf = (text: string) => normalLine(text).replace(':observer', '');
  const [now, before] = [addressOf(inFormatOf(committed, lineOf(own, settings.values))), addressOf(line)];
  if (now === before) return undefined;
  const subject = `server.${myId}`;
  return {
    id: 'member-address-differs',
    severity: 'warning',
    subject,
    message: `${subject} is ${now} in the settings, but the stored member list has ${before} and takes precedence; peers and probes may connect to the wrong address`,
    fix: 'revert the setting; or, one server at a time, run zk-member leave and restart it so that it rejoins with the new address',
  };
}
