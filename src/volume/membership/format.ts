// Parses and renders ZooKeeper's dynamic configuration: the versioned member list in /zookeeper/config and in the
// zoo.cfg.dynamic files. A list's version is the zxid of the reconfiguration that created it.
import { isPlaintextLoopbackOnly } from '../../config/security.ts';
import type { SettingValues } from '../../settings/table.ts';
import { canonicalHost, hostInAddress } from '../../zookeeper/address.ts';
import { zxidFromHex, zxidToHex } from '../../zookeeper/data/zxid.ts';
import type { Member } from '../../zookeeper/member.ts';
import {
  formatListedServer,
  type ListedServer,
  type MemberList,
  parseListedServer,
  parseMemberList,
  type Servers,
  withoutClientAddress,
} from '../../zookeeper/member-list.ts';
import type { Role } from '../../zookeeper/server-line.ts';

/** A current or desired member, without its addresses. */
export interface MemberIdAndRole {
  readonly id: number;
  readonly role: Role;
}

type ClientSettings = Pick<SettingValues, 'clientPort' | 'clientPortAddress' | 'tlsDir' | 'clientTls'>;

const baseFileName = 'zoo.cfg.dynamic';

/**
 * Parses a zoo.cfg.dynamic file, the data of /zookeeper/config or a `conf` reply. Groups and weights are ignored, because
 * dynamic membership does not support them.
 * @param fileVersion the version in the file name; the file of a stored list has no version line
 */
export function parseDynamicConfig(text: string, fileVersion = 0n): MemberList {
  return { ...parseMemberList(text.split('\n'), fileVersion), quorumLines: [] };
}

/** Renders a zoo.cfg.dynamic file. The version belongs in the file name. */
export function renderServers(servers: Servers): string {
  return [...servers.values()]
    .sort((a, b) => a.id - b.id)
    .map((server) => `${formatListedServer(server)}\n`)
    .join('');
}

/** Returns the file name that ZooKeeper uses for a version. */
export function dynamicFileName(version: bigint): string {
  return version === 0n ? baseFileName : `${baseFileName}.${zxidToHex(version)}`;
}

/** Returns the version in a file name, or undefined if ZooKeeper would not use that name. */
export function parseFileVersion(name: string): bigint | undefined {
  if (name === baseFileName) return 0n;
  const hex = /^zoo\.cfg\.dynamic\.([0-9a-f]{1,16})$/.exec(name)?.[1];
  return hex === undefined ? undefined : zxidFromHex(hex);
}

/**
 * True if `list` is the same as `other`, or an earlier version of it. Different versions must share a server line,
 * so that the list of an unrelated ensemble is never mistaken for an update.
 */
export function isSameOrEarlierVersionOf(list: MemberList, other: MemberList): boolean {
  const sharedCount = [...list.servers.values()].filter((server) => {
    const counterpart = other.servers.get(server.id);
    return counterpart && withoutClientAddress(counterpart).text === withoutClientAddress(server).text;
  }).length;
  if (list.version === other.version)
    return sharedCount === list.servers.size && sharedCount === other.servers.size;
  return list.version < other.version && sharedCount > 0;
}

/** Builds a member's server line, with its role and client address. client-addresses.ts may remove that address later. */
export function toDynamicServer(member: Member, values: ClientSettings): ListedServer {
  const { id, host, serverPort, electionPort, role } = member;
  const client = clientAddressOf(member, values);
  return parseListedServer(id, `${hostInAddress(host)}:${serverPort}:${electionPort}:${role};${client}`);
}

/** Returns `[ADDRESS:]PORT` for a member's plaintext port, which is bound to loopback if clients must use TLS. */
export function clientAddressOf({ clientPort }: Pick<Member, 'clientPort'>, values: ClientSettings): string {
  const address = isPlaintextLoopbackOnly(values) ? '127.0.0.1' : values.clientPortAddress;
  const port = clientPort ?? values.clientPort;
  return address === undefined ? String(port) : `${hostInAddress(address)}:${port}`;
}

export function listMembers(servers: Servers): readonly MemberIdAndRole[] {
  return Array.from(servers.values(), ({ id, role }) => ({ id, role }));
}

export function isSoleVoter(servers: Servers, id: number): boolean {
  const [voter, ...otherVoters] = listMembers(servers).filter(({ role }) => role === 'participant');
  return voter?.id === id && otherVoters.length === 0;
}

/** Returns a server's canonical addresses, without the role and the wildcard client address that ZooKeeper adds. */
export function comparableAddress({ text }: ListedServer): string {
  return text
    .replace(/:(?:participant|observer)(?=;|$)/, '')
    .replace(/;0\.0\.0\.0:(\d+)$/, ';$1')
    .replace(/(?<=\[)[^\]]+|(?<=^|;)[\w.-]+/g, canonicalHost);
}
