// Defines the parsed form of a member list, whether it comes from the settings, a volume or a peer. Each server keeps the
// text of its line, so a list that ZooKeeper or an earlier release wrote is rendered unchanged.
import { canonicalHost, hostInAddress, isWildcard } from './address.ts';
import { zxidFromHex } from './data/zxid.ts';
import { type ConfiguredMembers, type Member, toMember } from './member.ts';
import { parseServerLine, type Role, type ServerLine, serverIdOf } from './server-line.ts';
import type { ConfigEntry } from './zoo-cfg.ts';

export interface MemberList {
  /** Empty for a standalone server. */
  readonly servers: Servers;
  /** The `group.N=` and `weight.N=` lines of a hierarchical quorum. */
  readonly quorumLines: readonly string[];
  /**
   * The zxid of the transaction that committed the list. Always 0 for a static list. Also 0 for a dynamic list until
   * the ensemble first has a leader and serves clients.
   */
  readonly version: bigint;
}

/** The servers of a member list by ID, in the order of their lines. */
export type Servers = ReadonlyMap<number, ListedServer>;

export interface ListedServer {
  readonly id: number;
  /** The line without `server.N=`, such as `zk-0.zk:2888:3888:participant;2181`. */
  readonly text: string;
  /** A server whose line cannot be parsed is treated as a voter. */
  readonly role: Role;
  /** Undefined if the line cannot be parsed. */
  readonly endpoints: ServerLine | undefined;
}

/** Builds a list that uses a simple majority. */
export function buildMemberList(servers: Iterable<ListedServer>, version = 0n): MemberList {
  return { servers: indexById(servers), quorumLines: [], version };
}

/** If an ID occurs twice, the last server wins, as it does in zoo.cfg. */
export function indexById(servers: Iterable<ListedServer>): Servers {
  return new Map(Array.from(servers, (server) => [server.id, server]));
}

/** Parses the server, group, weight and version lines, and ignores all other lines. */
export function parseMemberList(lines: readonly string[], defaultVersion = 0n): MemberList {
  const servers = lines.flatMap((line) => {
    const [key = '', value] = line.split('=');
    const id = serverIdOf(key.trim());
    return id === undefined || value === undefined ? [] : [parseListedServer(id, value.trim())];
  });
  const hexVersion = /^\s*version\s*=\s*([0-9a-f]+)\s*$/m.exec(lines.join('\n'))?.[1];
  return {
    servers: indexById(servers),
    quorumLines: lines.filter((line) => /^(?:group|weight)\./.test(line)),
    version: hexVersion === undefined ? defaultVersion : zxidFromHex(hexVersion),
  };
}

export function parseListedServer(id: number, text: string): ListedServer {
  const endpoints = parseServerLine(text);
  return { id, text, role: endpoints?.role ?? 'participant', endpoints };
}

/** Formats the server, group and weight lines, without the version. */
export function formatMemberList({ servers, quorumLines }: MemberList): readonly string[] {
  return [...Array.from(servers.values(), formatListedServer), ...quorumLines];
}

export function formatListedServer({ id, text }: ListedServer): string {
  return `server.${id}=${text}`;
}

/** Returns the list that a static zoo.cfg has for the configured members. It is empty for a single server. */
export function toMemberList(configured: ConfiguredMembers): MemberList {
  if (configured.members.length < 2) return buildMemberList([]);
  return {
    servers: indexById(configured.members.map(toListedServer)),
    quorumLines: quorumEntries(configured).map((entry) => entry.join('=')),
    version: 0n,
  };
}

/** Returns the server, group and weight entries of a static zoo.cfg. A single server has none. */
export function memberEntries(configured: ConfiguredMembers): readonly ConfigEntry[] {
  if (configured.members.length < 2) return [];
  const servers = configured.members.map(toListedServer);
  return [
    ...servers.map(({ id, text }): ConfigEntry => [`server.${id}`, text]),
    ...quorumEntries(configured),
  ];
}

function quorumEntries({ groups, weights }: ConfiguredMembers): readonly ConfigEntry[] {
  return [
    ...groups.map((ids, index): ConfigEntry => [`group.${index + 1}`, ids.join(':')]),
    ...weights.map(([id, weight]): ConfigEntry => [`weight.${id}`, String(weight)]),
  ];
}

/**
 * Builds a member's static line. The line omits the client port, because that format works in every ZooKeeper version and
 * with TLS.
 */
export function toListedServer({ id, host, serverPort, electionPort, role }: Member): ListedServer {
  const suffix = role === 'observer' ? ':observer' : '';
  return parseListedServer(id, `${hostInAddress(host)}:${serverPort}:${electionPort}${suffix}`);
}

/** Returns the servers as members, or no members if any line is invalid or has several addresses. */
export function toMembers(servers: Iterable<ListedServer>): readonly Member[] {
  const members: Member[] = [];
  for (const { id, text, endpoints } of servers) {
    if (endpoints === undefined || text.includes('|')) return [];
    members.push(toMember(id, endpoints));
  }
  return members;
}

export function listVoters(servers: Servers): readonly ListedServer[] {
  return [...servers.values()].filter(({ role }) => role === 'participant');
}

/** Sets the role, which follows the ports and precedes any `;` with a client address. */
export function withRole({ id, text }: ListedServer, role: Role): ListedServer {
  return parseListedServer(id, text.replace(/(?::participant|:observer)?(?=;|$)/, `:${role}`));
}

export function hasWildcardHost({ endpoints }: ListedServer): boolean {
  return isWildcard(canonicalHost(endpoints?.host ?? ''));
}

export function hasClientAddress({ endpoints }: ListedServer): boolean {
  return endpoints?.client !== undefined;
}

/** @param address `[ADDRESS:]PORT`, which replaces any client address in the line */
export function withClientAddress(server: ListedServer, address: string): ListedServer {
  return parseListedServer(server.id, `${withoutClientAddress(server).text};${address}`);
}

export function withoutClientAddress({ id, text }: ListedServer): ListedServer {
  return parseListedServer(id, text.replace(/;.*/, ''));
}

/** Returns the canonical hosts, except the wildcard that a server may use in its own line. */
export function listHosts(servers: Servers): readonly string[] {
  // A line can have several addresses, which ZooKeeper reports in any order, so every address is listed.
  const onePerAddress = [...servers.values()].flatMap(({ id, text }) =>
    text.split('|').map((address) => parseListedServer(id, address)),
  );
  return quorumAddresses(onePerAddress).map(({ host }) => host);
}

/**
 * Returns each server's HOST:PORT:PORT, for recognizing the same servers in another list. Returns an empty list if two
 * servers share a host. Only the ports would tell those servers apart, and ports are no reliable identity: a user may
 * restart the same servers with other ports.
 */
export function listAddresses(servers: Servers): readonly string[] {
  const addresses = quorumAddresses([...servers.values()]);
  const sharesHost = new Set(addresses.map(({ host }) => host)).size < addresses.length;
  return sharesHost ? [] : addresses.map(({ host, ports }) => `${host}:${ports}`);
}

function quorumAddresses(
  servers: readonly ListedServer[],
): readonly { readonly host: string; readonly ports: string }[] {
  return servers
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ host }) => !isWildcard(canonicalHost(host)))
    .map(({ host, serverPort, electionPort }) => ({
      host: hostInAddress(canonicalHost(host)),
      ports: `${serverPort}:${electionPort}`,
    }));
}
