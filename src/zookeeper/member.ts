// Defines the members that the settings specify, and parses the notations of ZK_SERVERS. config/rules checks whether the
// members form a valid ensemble.
import type { ParseResult, Parser } from '../base/parsers.ts';
import { parseServerLine, type Role, type ServerLine } from './server-line.ts';

export interface Member {
  /** 0 to 255; config/rules rejects larger numbers. */
  readonly id: number;
  /** A DNS name or an IP address. IPv6 has no brackets. */
  readonly host: string;
  readonly serverPort: number;
  readonly electionPort: number;
  readonly role: Role;
  /** Omitted from static server lines, because each server takes its port from `clientPort=` in zoo.cfg. */
  readonly clientPort?: number;
  /** The TLS client port, which server lines can have since ZooKeeper 3.10. It is never rendered. */
  readonly secureClientPort?: number;
}

export interface ConfiguredMembers {
  readonly members: readonly Member[];
  /** The server IDs in each group of a hierarchical quorum. Empty for a simple majority. */
  readonly groups: readonly (readonly number[])[];
  readonly weights: readonly (readonly [id: number, weight: number])[];
}

const expected =
  'members separated by spaces or commas, each [server.ID=]HOST:SERVER_PORT:ELECTION_PORT[:participant|:observer][::ID][;CLIENT_PORT[;SECURE_PORT]]';

/**
 * Separates entries: whitespace, a comma or a semicolon. A semicolon is not a separator if a client port follows it, as
 * in `;2181`, `;0.0.0.0:2181` or `;;2281` (only a TLS port).
 */
const separatorPattern = /[\s,]+|;(?!;?(?:[\w.-]+:|\[[0-9a-f:.]+\]:)?\d{1,5}(?:[\s,;]|$))/i;
/** Captures the parts of `[server.ID=]QUORUM_ADDRESS[::ID][;CLIENT_PORTS]`. Several addresses (`|`) do not match. */
const entryPattern = /^(?:server\.(\d{1,9})=)?([^;|]*?)(?:::(\d{1,9}))?(;.*)?$/i;

/** config/rules explains why a list is too long, but compares all pairs of members, so a far longer list is rejected here. */
const maxEntries = 512;

export const memberList: Parser<readonly Member[]> = { expected, parse: parseMembers };

/** Also accepts a whole `conf` reply or the text of /zookeeper/config, and keeps only the server lines. */
export const reportedMemberList: Parser<readonly Member[]> = {
  expected: `${expected}, or a conf reply`,
  parse(text) {
    // A reply that has passed through a shell or YAML may have spaces in place of its line breaks.
    const membership = text.replace(/^(?:.*\s)?membership:/s, '');
    const result = parseMembers(membership.replace(/(?<!\S)(?:version|group\.\d+|weight\.\d+)=\S*/g, ''));
    // If the invalid entry is another key of the reply, such as `clientPort=2181`, explain which lines are expected.
    if (result.ok || !/^(?!server\.)\w+=/.test(result.part ?? '')) return result;
    return {
      ...result,
      expected:
        'only the server.ID= lines, which a serving 3.5 or later member prints after "membership:" in its conf reply',
    };
  },
};

/** Parses ZK_SERVERS. An ID comes from `server.ID=` or `::ID`, or else from the entry's position, starting at 1. */
export function parseMembers(text: string): ParseResult<readonly Member[]> {
  const lines = parseMemberLines(text);
  return lines.ok ? { ok: true, value: lines.value.map(([id, line]) => toMember(id, line)) } : lines;
}

type MemberLine = readonly [id: number, line: ServerLine];

/** Like `parseMembers`, but keeps the client addresses. */
export function parseMemberLines(text: string): ParseResult<readonly MemberLine[]> {
  const entries = text
    .trim()
    .split(separatorPattern)
    .filter((entry) => entry !== '');
  if (entries.length > maxEntries)
    return { ok: false, expected: `at most 255 members instead of ${entries.length}` };
  const members: MemberLine[] = [];
  for (const [index, entry] of entries.entries()) {
    const [, prefixId, quorum = '', suffixId, clients = ''] = entryPattern.exec(entry) ?? [];
    const line = parseServerLine(quorum + clients);
    const idsConflict =
      prefixId !== undefined && suffixId !== undefined && Number(prefixId) !== Number(suffixId);
    if (!line || idsConflict) return { ok: false, expected, part: entry };
    members.push([Number(prefixId ?? suffixId ?? index + 1), line]);
  }
  return members.length > 0 ? { ok: true, value: members } : { ok: false, expected };
}

/** Normalizes the host, so that every server renders the same line for the member. */
export function toMember(id: number, line: ServerLine): Member {
  return {
    id,
    host: line.host.toLowerCase().replace(/\.$/, ''),
    serverPort: line.serverPort,
    electionPort: line.electionPort,
    role: line.role,
    ...(line.client && { clientPort: line.client.port }),
    ...(line.secureClient && { secureClientPort: line.secureClient.port }),
  };
}

/** Parses comma-separated server IDs. Returns undefined for any other text. */
export function parseServerIds(text: string): readonly number[] | undefined {
  return /^\d{1,3}(?:,\d{1,3})*$/.test(text) ? text.split(',').map(Number) : undefined;
}
