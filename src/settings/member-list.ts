// Parses a member list in the formats in use. Whether the members form a valid ensemble is left to config/rules,
// rendering them to ensemble/server-lines.ts.
import type { Kind, Result } from './kind.ts';
import { parseServerLine, type Role } from './server-line.ts';

export type { Role };

export interface Member {
  /** 0 to 255; config/rules refuses larger numbers. */
  readonly id: number;
  /** A DNS name or an IP address; IPv6 without brackets. */
  readonly host: string;
  readonly serverPort: number;
  readonly electionPort: number;
  readonly role: Role;
  /** The client port in the list. Never rendered: servers take theirs from `clientPort=` in zoo.cfg. */
  readonly clientPort?: number;
  /** The one with TLS, which server lines have from ZooKeeper 3.10 on. Never rendered either. */
  readonly secureClientPort?: number;
}

const expected =
  'members separated by spaces or commas, each [server.ID=]HOST:SERVER_PORT:ELECTION_PORT[:participant|:observer][::ID][;CLIENT_PORT[;SECURE_PORT]]';

/** Splits off the two ID notations; the rest is a server line with a single address. */
const entryPattern = /^(?:server\.(\d{1,9})=)?([^;|]*?)(?:::(\d{1,9}))?(;.*)?$/i;

/**
 * Parses a member list. Ids come from `server.ID=` or `::ID`, else from the position, starting at 1.
 * A semicolon separates members too, unless a client port follows it, or another one that a client port follows.
 */
export function parseMemberList(text: string): Result<readonly Member[]> {
  const entries = text
    .trim()
    .split(/[\s,]+|;(?!;?(?:[\w.-]+:|\[[0-9a-f:.]+\]:)?\d{1,5}(?:[\s,;]|$))/i)
    .filter((entry) => entry !== '');
  const members: Member[] = [];
  for (const [index, entry] of entries.entries()) {
    const [, named, quorum = '', numbered, clients = ''] = entryPattern.exec(entry) ?? [];
    const line = parseServerLine(quorum + clients);
    const isContradiction =
      named !== undefined && numbered !== undefined && Number(named) !== Number(numbered);
    if (!line || isContradiction) return { ok: false, expected, part: entry };
    const explicit = named ?? numbered;
    members.push({
      id: explicit === undefined ? index + 1 : Number(explicit),
      host: line.host.toLowerCase().replace(/\.$/, ''),
      serverPort: line.serverPort,
      electionPort: line.electionPort,
      role: line.role,
      ...(line.client && { clientPort: line.client.port }),
      ...(line.secureClient && { secureClientPort: line.secureClient.port }),
    });
  }
  return members.length > 0 ? { ok: true, value: members } : { ok: false, expected };
}

/**
 * Whether a host stands for all addresses of this server. It is written as it is: the other servers
 * ignore an announced wildcard and use their own lines (ZOOKEEPER-2164), while they would connect to an announced host name,
 * which may resolve to another address there.
 */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

export function isLoopback(host = ''): boolean {
  return /^(?:127\.|::1$|localhost$)/.test(host);
}

export const memberList: Kind<readonly Member[]> = { expected, parse: parseMemberList };

/** Server IDs separated by commas; undefined for any other text. */
export function parseServerIds(text: string): readonly number[] | undefined {
  return /^\d{1,3}(?:,\d{1,3})*$/.test(text) ? text.split(',').map(Number) : undefined;
}
