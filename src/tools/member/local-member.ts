// Describes the local server, which zk-member acts on: how to reach it, authenticate to it and locate its peers.

import { readText } from '../../base/files.ts';
import { errorCode, exitCodes, OperationalError } from '../../base/problem.ts';
import type { ServerInstance } from '../../server/desired-members.ts';
import { localAddress } from '../../server/local-address.ts';
import { membersNotChangeable } from '../../server/membership-problems.ts';
import { passwordPath } from '../../server/runtime-files.ts';
import { type Ensemble, memberForOrdinal } from '../../settings/members.ts';
import type { MemberIdAndRole } from '../../volume/membership/format.ts';
import type { CommandRequest } from '../../zookeeper/four-letter.ts';
import type { Member } from '../../zookeeper/member.ts';
import type { Role } from '../../zookeeper/server-line.ts';
import type { Reply } from '../../zookeeper/status.ts';
import { openSession, type Session } from './reconfig-client.ts';

/** The server in the same container or on the same machine as zk-member. */
export interface LocalMember {
  readonly myId: number;
  /** The server's role once it is a member. */
  readonly role: Role;
  /** The address of the plaintext client port. It is bound to loopback if clients use TLS. */
  readonly host: string;
  readonly port: number;
  /** The server's settings and environment variables, and details of its host. */
  readonly instance: ServerInstance;
  /** Sends a four-letter command to any member, over TLS if that member requires it. */
  sendCommand(request: CommandRequest): Promise<Reply>;
}

const requestTimeoutMs = 10_000;

export function createLocalMember(
  instance: ServerInstance,
  { myId, members, isJoining }: Ensemble,
  sendCommand: LocalMember['sendCommand'],
): LocalMember {
  return {
    myId,
    // A server that is still joining is listed as an observer, but is going to be a participant.
    role: isJoining ? 'participant' : (members.find(({ id }) => id === myId)?.role ?? 'participant'),
    ...localAddress(instance.settings.values),
    instance,
    sendCommand,
  };
}

/**
 * Runs `work` in a superuser session on the local server, once that server has caught up with the leader.
 *
 * @throws a connection error that the caller may retry, or an {OperationalError} if zk-entrypoint did not start the
 * server
 */
export async function withSyncedSession<T>(
  { host, port, instance }: LocalMember,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  const password = readPassword(`${host}:${port}`, passwordPath(instance.settings));
  const session = await openSession({ host, port, password, timeoutMs: requestTimeoutMs });
  try {
    await session.sync();
    return await work(session);
  } finally {
    await session.close();
  }
}

function readPassword(server: string, path: string): string {
  try {
    return readText(path).trim();
  } catch (error) {
    // zk-entrypoint writes this file at startup. If the file is missing, something else probably started the server.
    const reason = `was started without the password that ${path} would have (${errorCode(error)})`;
    throw new OperationalError(exitCodes.configuration, membersNotChangeable(server, reason), {
      cause: error,
    });
  }
}

/**
 * Finds a member's addresses in the `members` setting (ZK_SERVERS), or returns undefined if that list lacks the ID. Without a
 * list, the addresses follow from `names`, the parts of the local hostname: zk-0.example has the peer zk-1.example.
 */
export function resolveMember(
  { instance: { names, settings } }: LocalMember,
  { id, role }: MemberIdAndRole,
): Member | undefined {
  const { members, idOffset } = settings.values;
  if (members === undefined) return memberForOrdinal(names, id - idOffset, role, settings);
  return members.find((member) => member.id === id);
}
