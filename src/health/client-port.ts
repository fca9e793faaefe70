// Finds a server's client port and bind address in the entries of its zoo.cfg.
import { clientHintKey, serverIdOf } from '../zookeeper/server-line.ts';

export interface ClientPort {
  readonly port: number;
  readonly isTls: boolean;
}

/**
 * Returns the first port that is set: `clientPort`, `secureClientPort`, the client port in this server's `server.N` line or
 * `zkBootstrap.client` entry, or the client port that all server lines share.
 *
 * @param localId this server's ID, if it is known
 */
export function findClientPort(
  configuration: ReadonlyMap<string, string>,
  localId?: string,
): ClientPort | undefined {
  const plaintextPort = parsePort(configuration.get('clientPort'));
  if (plaintextPort !== undefined) return { port: plaintextPort, isTls: false };
  const securePort = parsePort(configuration.get('secureClientPort'));
  if (securePort !== undefined) return { port: securePort, isTls: true };
  const localPort = localId ? findLocalClientPort(configuration, localId) : undefined;
  return localPort ?? findSharedClientPort(configuration);
}

function findLocalClientPort(
  configuration: ReadonlyMap<string, string>,
  localId: string,
): ClientPort | undefined {
  const line = configuration.get(`server.${localId}`);
  if (line !== undefined) return parseLineClientPort(line);
  // During a move between deployments, this server may have no server line. Its port is then only in the `zkBootstrap.client`
  // entries that the toolkit adds to zoo.cfg.
  const hint = configuration.get(`${clientHintKey}.${localId}`) ?? configuration.get(clientHintKey);
  return hint === undefined ? undefined : parseClientEndpoints(hint.split(';'));
}

/** Returns the client port of the server lines, if they all have the same one. */
function findSharedClientPort(configuration: ReadonlyMap<string, string>): ClientPort | undefined {
  const [first, ...others] = [...configuration]
    .filter(([key]) => key.startsWith('server.'))
    .map(([, line]) => parseLineClientPort(line));
  const areAllEqual = others.every((other) => other?.port === first?.port && other?.isTls === first?.isTls);
  return areAllEqual ? first : undefined;
}

/** Returns undefined if the value is missing or is not a port number. */
export function parsePort(value: string | undefined): number | undefined {
  const port = Number(value?.trim() || Number.NaN);
  return Number.isInteger(port) && port >= 1 && port <= 65_535 ? port : undefined;
}

/** Returns the client port in a server line: HOST:PORT:PORT;PLAINTEXT_ENDPOINT[;TLS_ENDPOINT]. */
function parseLineClientPort(line: string): ClientPort | undefined {
  return parseClientEndpoints(line.split(';').slice(1));
}

/** Each endpoint is [ADDRESS:]PORT. The TLS endpoint, which ZooKeeper 3.10 added, is used if the plaintext endpoint is empty. */
function parseClientEndpoints([plain, secure = '']: readonly string[]): ClientPort | undefined {
  const port = /(?:^|:)(\d{1,5})\s*$/.exec(plain || secure)?.[1];
  return port === undefined ? undefined : { port: Number(port), isTls: !plain };
}

/**
 * Merges zoo.cfg with its dynamic configuration file, which holds the server lines. Those lines may omit the
 * `;CLIENT_ADDRESS` suffix. The toolkit then records the address in zoo.cfg, as `zkBootstrap.client.N` for server N or
 * as `zkBootstrap.client` for all servers, and this function appends it to the line.
 */
export function withDynamicEntries(
  configuration: ReadonlyMap<string, string>,
  dynamic: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const merged = new Map(configuration);
  for (const [key, value] of dynamic) {
    const id = serverIdOf(key);
    const hint = configuration.get(`${clientHintKey}.${id}`) ?? configuration.get(clientHintKey);
    merged.set(key, id !== undefined && hint && !value.includes(';') ? `${value};${hint}` : value);
  }
  return merged;
}

/** Returns the address that a client port is bound to, without brackets. Returns undefined for a wildcard address. */
export function readBindAddress(configured: string | undefined): string | undefined {
  const address = configured?.trim().replace(/^\[(.*)\]$/, '$1');
  return !address || /^[0:.]+$/.test(address) ? undefined : address;
}
