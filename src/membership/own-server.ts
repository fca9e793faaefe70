// The server beside which zk-member runs: where it is asked, and where its other members are.
import { type Ensemble, memberOfOrdinal } from '../ensemble/ensemble.ts';
import { errorCode, OperationalError, status } from '../problem.ts';
import { isWildcard, type Member, type Role } from '../settings/member-list.ts';
import { readText } from '../system/files.ts';
import type { Question } from '../zookeeper/four-letter.ts';
import type { Reply } from '../zookeeper/server-reply.ts';
import { openSession, type Session } from '../zookeeper/wire/client.ts';
import type { WantedMember } from './configuration.ts';
import { membersNotChangeable } from './problems.ts';
import { passwordPath } from './reconfig/secrets.ts';
import type { Pod } from './wanted.ts';

export interface OwnServer {
  /** The name of this program, for what it prints. */
  readonly program: string;
  readonly myId: number;
  /** In which it is to serve, once it is a member. */
  readonly role: Role;
  /** Its plain client port, which is for this host alone where clients use TLS. */
  readonly host: string;
  readonly port: number;
  readonly pod: Pod;
  /** Asks any member, inside TLS where it needs that. */
  ask(question: Question): Promise<Reply>;
}

const loopback = '127.0.0.1';
const requestMs = 10_000;

/** The server that the settings of a pod are for. */
export function ownServer(
  program: string,
  pod: Pod,
  { myId, members, isJoining }: Ensemble,
  ask: OwnServer['ask'],
): OwnServer {
  const { clientPort, clientPortAddress, tlsDir } = pod.settings.values;
  const isElsewhere =
    tlsDir === undefined && clientPortAddress !== undefined && !isWildcard(clientPortAddress);
  return {
    program,
    myId,
    role: isJoining ? 'participant' : (members.find(({ id }) => id === myId)?.role ?? 'participant'),
    host: isElsewhere ? clientPortAddress : loopback,
    port: clientPort,
    pod,
    ask,
  };
}

/** @throws what passingCode() tells apart; {OperationalError} 78 when the server was not started by zk-entrypoint */
export async function openOwnSession({ host, port, pod }: OwnServer): Promise<Session> {
  const password = readPassword(`${host}:${port}`, passwordPath(pod.settings));
  return openSession({ host, port, password, timeoutMs: requestMs });
}

function readPassword(server: string, path: string): string {
  try {
    return readText(path).trim();
  } catch (error) {
    const why = `was started without the password that ${path} would have (${errorCode(error)})`;
    throw new OperationalError(status.configuration, membersNotChangeable(server, why), { cause: error });
  }
}

/** A member as the settings have it; undefined for an id that a member list does not have. */
export function memberOf(
  { pod: { names, settings } }: OwnServer,
  { id, role }: WantedMember,
): Member | undefined {
  const { members, idOffset } = settings.values;
  if (members === undefined) return memberOfOrdinal(names, id - idOffset, role, settings);
  return members.find((member) => member.id === id);
}
