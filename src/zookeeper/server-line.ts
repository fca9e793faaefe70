// Parses one `server.N=` line, as it appears in zoo.cfg, dynamic configuration files, the `conf` reply and ZK_SERVERS.

import { isSeparateAddress } from './address.ts';
export type Role = 'participant' | 'observer';

export interface ClientEndpoint {
  /** Undefined if the line has only the port. IPv6 has no brackets. */
  readonly address: string | undefined;
  readonly port: number;
}

export interface ServerLine {
  /** The host as written, or the first host of a line with several addresses. IPv6 has no brackets. */
  readonly host: string;
  readonly serverPort: number;
  readonly electionPort: number;
  readonly role: Role;
  readonly client: ClientEndpoint | undefined;
  /** The TLS client endpoint, in ZooKeeper 3.10 and later. */
  readonly secureClient: ClientEndpoint | undefined;
}

/**
 * The toolkit's own zoo.cfg key for the client address of members whose server lines have none. `zkBootstrap.client.N`
 * overrides it for server N. ZooKeeper ignores the key, but preserves it when it rewrites the file.
 */
export const clientHintKey = 'zkBootstrap.client';
/** Likewise, the key for ZK_OBSERVERS, from which zk-ok derives the desired roles. */
export const observersHintKey = 'zkBootstrap.observers';

const hostPart = String.raw`\[[0-9a-f:.]+\]|[\w.-]{1,253}`;
const quorumPattern = new RegExp(
  String.raw`^(${hostPart}):(\d{1,5}):(\d{1,5})(?::participant|:observer)?$`,
  'i',
);
const clientPattern = new RegExp(String.raw`^(?:(${hostPart}):)?(\d{1,5})$`, 'i');

/** Returns the N of a `server.N` key, or undefined for any other key. */
export function serverIdOf(key: string): number | undefined {
  const id = /^server\.(\d+)$/.exec(key)?.[1];
  return id === undefined ? undefined : Number(id);
}

/** Parses `HOST:PORT:PORT[|HOST:PORT:PORT][:ROLE][;[ADDRESS:]PORT[;[ADDRESS:]PORT]]`; undefined if it is invalid. */
export function parseServerLine(value: string): ServerLine | undefined {
  const [quorumText = '', ...clientTexts] = value.split(';');
  const quorum = parseQuorumAddresses(quorumText);
  const hasValidClients =
    clientTexts.length <= 2 && clientTexts.every((text) => text === '' || parseEndpoint(text));
  if (!quorum || !hasValidClients) return undefined;
  const [client, secureClient] = clientTexts.map(parseEndpoint);
  return { ...quorum, client, secureClient };
}

/** Returns the first address. The role can follow any of the addresses. */
function parseQuorumAddresses(text: string): Omit<ServerLine, 'client' | 'secureClient'> | undefined {
  const addresses = text.split('|');
  if (!addresses.every((address) => quorumPattern.test(address))) return undefined;
  const [, host = '', server, election] = quorumPattern.exec(addresses[0] ?? '') ?? [];
  const [serverPort, electionPort] = [Number(server), Number(election)];
  if (!isPort(serverPort) || !isPort(electionPort)) return undefined;
  const role = addresses.some((address) => /:observer$/i.test(address)) ? 'observer' : 'participant';
  return { host: withoutBrackets(host), serverPort, electionPort, role };
}

function parseEndpoint(text: string): ClientEndpoint | undefined {
  const [, address, port] = clientPattern.exec(text) ?? [];
  return isPort(Number(port))
    ? { address: address && withoutBrackets(address), port: Number(port) }
    : undefined;
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}

function isPort(port: number): boolean {
  return port >= 1 && port <= 65_535;
}

/** Returns the client address in a line, if a port that is bound to it may be closed at the member's host. */
export function findSeparateClientAddress({ host, client, secureClient }: ServerLine): string | undefined {
  return [secureClient?.address, client?.address].find((address) => isSeparateAddress(address, host));
}
