// Lists the members that zk-ok queries, from the entries of zoo.cfg or from the hosts on the command line.
// The local server is the one on whose machine zk-ok runs. There is none if zk-ok reads a copy of zoo.cfg elsewhere.

import { type Problem, quote } from '../../base/problem.ts';
import { addressText, isLoopback } from '../../zookeeper/address.ts';
import type { QuorumAddress } from '../../zookeeper/peer-ports.ts';
import {
  findSeparateClientAddress,
  parseServerLine,
  type Role,
  type ServerLine,
  serverIdOf,
} from '../../zookeeper/server-line.ts';
import type { Target } from '../targets.ts';
import { chooseEndpoint, type MemberEndpoint, readDefaultEndpoint } from './endpoint.ts';

/** The members of an ensemble, and how their votes are counted. */
export interface Topology {
  readonly members: readonly EnsembleMember[];
  /** True if zoo.cfg defines groups, which make the quorum hierarchical. */
  readonly hasGroups: boolean;
}

export interface EnsembleMember {
  /** Undefined for a host from the command line. */
  readonly id: number | undefined;
  /** The name in tables. If it is undefined, the address that replied is shown instead. */
  readonly name: string | undefined;
  /** Where to send queries. */
  readonly target: Target;
  /** Undefined for a host from the command line, whose role follows from its reply. */
  readonly role: Role | undefined;
  /** Set if `target` may miss the member: its client port is unknown, or is bound to another address than its host. */
  readonly assumedPort?: AssumedPort;
  /** The member's group and voting weight in a hierarchical quorum. They default to 0 and 1. */
  readonly group: number;
  readonly weight: number;
}

interface AssumedPort {
  /** The member's quorum and election ports, which show whether it is running if the assumed port is wrong. */
  readonly quorum: QuorumAddress;
  /** True if another member has the same host, and may be the server that answers on the assumed port. */
  readonly isHostShared: boolean;
  /** The client address in the member's line, if it differs from the member's host. */
  readonly separateAddress?: string;
}

/** A `server.N` line of zoo.cfg, with the client endpoint on which to query that server. */
interface ConfiguredServer extends ServerLine {
  readonly id: number;
  readonly endpoint: MemberEndpoint;
  readonly separateAddress: string | undefined;
}

type Configuration = ReadonlyMap<string, string>;

export function isTopology(result: Topology | readonly Problem[]): result is Topology {
  return !Array.isArray(result);
}

export function membersFromTargets(targets: readonly Target[]): Topology {
  const members = targets.map((target) => ({
    id: undefined,
    name: target.host === undefined ? undefined : addressText({ ...target, host: target.host }),
    target,
    role: undefined,
    group: 0,
    weight: 1,
  }));
  return { members, hasGroups: false };
}

/**
 * Builds a member from each server line in zoo.cfg. Without server lines, the standalone server is the only member.
 *
 * @param localId the local server's ID; undefined if there is no local server
 * @param listedLines the lines in the settings by server ID, whose client ports and addresses a generated zoo.cfg omits
 */
export function membersFromConfiguration(
  configuration: Configuration,
  isTlsRequested: boolean,
  localId: number | undefined,
  listedLines: ReadonlyMap<number, ServerLine> = new Map(),
): Topology | readonly Problem[] {
  const settings = { configuration, isTlsRequested };
  const { lines, invalidLines } = parseServerLines(configuration);
  const servers = lines.map(({ id, line }): ConfiguredServer => {
    // The local server's port is in zoo.cfg, which takes precedence over `listedLines`.
    const listed = id === localId ? undefined : listedLines.get(id);
    const endpoint = chooseEndpoint(withClientPort(line, listed?.client?.port), settings);
    return {
      ...line,
      id,
      endpoint,
      separateAddress: findSeparateClientAddress(line.client ? line : (listed ?? line)),
    };
  });
  const problems = [...invalidLines, ...findSharedAddresses(servers, localId)];
  if (problems.length > 0) return problems;

  const { address: localAddress, port, isTls } = readDefaultEndpoint(settings);
  if (servers.length === 0)
    return membersFromTargets([{ host: localAddress, port, isTls, mayTryZooCfgPort: false }]);
  return buildTopology(servers, configuration, { id: localId, address: localAddress });
}

function buildTopology(
  servers: readonly ConfiguredServer[],
  configuration: Configuration,
  local: { readonly id: number | undefined; readonly address: string | undefined },
): Topology {
  const groups = readGroups(configuration);
  const members = servers.map((server): EnsembleMember => {
    const { id, host, role, endpoint } = server;
    const defaultAddress = id === local.id ? local.address : host;
    const address = endpoint.address ?? defaultAddress;
    const { port, isTls } = endpoint;
    const assumedPort = findAssumedPort(server, servers, local.id);
    return {
      id,
      name: chooseName(server, servers, assumedPort),
      target: { host: address, port, isTls, mayTryZooCfgPort: false, certificateName: host },
      role,
      group: groups.get(id) ?? 0,
      weight: Number(configuration.get(`weight.${id}`) ?? 1),
      ...(assumedPort && { assumedPort }),
    };
  });
  return { members, hasGroups: groups.size > 0 };
}

function parseServerLines(configuration: Configuration) {
  const lines: { readonly id: number; readonly line: ServerLine }[] = [];
  const invalidLines: Problem[] = [];
  for (const [key, value] of configuration) {
    const id = serverIdOf(key);
    if (id === undefined) continue;
    const line = parseServerLine(value.trim());
    if (line) lines.push({ id, line });
    else invalidLines.push(invalidServerLineProblem(key, value));
  }
  return { lines, invalidLines };
}

/** Adds the port to a line that has no plaintext client port. */
function withClientPort(line: ServerLine, port: number | undefined): ServerLine {
  if (line.client || port === undefined) return line;
  return { ...line, client: { address: undefined, port } };
}

/**
 * A server whose line has no client port is queried on the default port, which is the client port in zoo.cfg. That is the local
 * server's port, so for a peer it is only assumed. Without a local server, the default port is trusted for every server.
 */
function findAssumedPort(
  server: ConfiguredServer,
  servers: readonly ConfiguredServer[],
  localId: number | undefined,
): AssumedPort | undefined {
  const isPeer = localId !== undefined && server.id !== localId;
  const { endpoint, separateAddress } = server;
  if (!isPeer || (!endpoint.usesDefaultPort && separateAddress === undefined)) return undefined;
  const mayAnswer = (other: ConfiguredServer): boolean =>
    endpoint.usesDefaultPort
      ? other.host === server.host
      : clientAddressOf(other) === clientAddressOf(server);
  const isHostShared = servers.some((other) => other !== server && mayAnswer(other));
  return { quorum: server, isHostShared, ...(separateAddress && { separateAddress }) };
}

/** Reports servers with the same client address, because one of them would answer for both. */
function findSharedAddresses(
  servers: readonly ConfiguredServer[],
  localId: number | undefined,
): readonly Problem[] {
  return servers.flatMap((server, index) => {
    // The local server and its peers may share the default port, and each host has its own loopback address.
    // `verifyAssumedPort` later checks which server has answered.
    if (localId !== undefined && (server.endpoint.usesDefaultPort || isLoopback(server.separateAddress)))
      return [];
    const address = clientAddressOf(server);
    const earlier = servers.slice(0, index).findLast((other) => clientAddressOf(other) === address);
    return earlier ? sharedAddressProblem(`server.${server.id}`, `server.${earlier.id}`, address) : [];
  });
}

function clientAddressOf({ host, endpoint }: ConfiguredServer): string {
  return addressText({ host: endpoint.address ?? host, port: endpoint.port });
}

/** Uses the shortest kind of name that tells all servers apart: `zk-0`, `zk-0.example`, or `zk-0.example:2181`. */
function chooseName(
  { id, host, endpoint }: ConfiguredServer,
  servers: readonly ConfiguredServer[],
  assumedPort: AssumedPort | undefined,
): string {
  const hosts = servers.map((server) => server.host);
  if (areUnique(hosts.map(shortHostname))) return shortHostname(host);
  if (areUnique(hosts)) return host;
  // An assumed port is the same for every server on the host, so only the ID is unique.
  return assumedPort && endpoint.usesDefaultPort
    ? `server.${id}`
    : addressText({ host, port: endpoint.port });
}

function shortHostname(host: string): string {
  const isIpAddress = /^[\d.]+$|:/.test(host);
  return isIpAddress ? host : host.replace(/\..*/, '');
}

function areUnique(names: readonly string[]): boolean {
  return new Set(names).size === names.length;
}

/** Returns each server's group by server ID, from the `group.GROUP=ID:ID` entries. */
function readGroups(configuration: Configuration): ReadonlyMap<number, number> {
  const groups = new Map<number, number>();
  for (const [key, value] of configuration) {
    const group = /^group\.(\d+)$/.exec(key)?.[1];
    if (group === undefined) continue;
    for (const id of value.split(':')) groups.set(Number(id), Number(group));
  }
  return groups;
}

/** Servers on one host need different client ports, and only the server lines can specify those. */
function sharedAddressProblem(key: string, otherKey: string, address: string): Problem {
  return {
    id: 'member-address-shared',
    severity: 'error',
    subject: key,
    message: `${key} and ${otherKey} have the same client address, ${address}; one server would be queried for both`,
    fix: 'add the client port to each line, such as server.1=HOST:PORT:PORT;2181, or list the servers: --host HOST:PORT,HOST:PORT',
  };
}

function invalidServerLineProblem(key: string, value: string): Problem {
  return {
    id: 'invalid-value',
    severity: 'error',
    subject: key,
    message: `${key}: expected HOST:PORT:PORT[:observer][;CLIENT_PORT[;SECURE_CLIENT_PORT]], got ${quote(value)}`,
    fix: `correct the line in zoo.cfg, such as ${key}=zk-0.zk-headless:2888:3888`,
  };
}
