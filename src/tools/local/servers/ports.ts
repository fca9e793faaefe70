// Chooses and claims the ports of local servers. To claim a port is to reserve it against other zk-local processes, and
// to check that no program listens on it. A claim lasts until this process exits, so that concurrent ensembles never choose
// the same port, and a stopped server gets its ports back.

import { randomInt } from 'node:crypto';
import { createServer, type ListenOptions, type Server } from 'node:net';
import { errorCode, exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import type { Ports } from '../document.ts';

export const loopback = '127.0.0.1';

interface PortRange {
  readonly first: number;
  readonly last: number;
}

/** This range is below the ephemeral ports that Linux and macOS assign to outgoing connections. */
const defaultRange: PortRange = { first: 20_000, last: 32_767 };

type PortKind = keyof Ports;

const flagByKind: Readonly<Record<PortKind, string>> = {
  client: 'client-port',
  secureClient: 'secure-client-port',
  server: 'server-port',
  election: 'election-port',
};

/** An address that a server is going to listen on. */
interface Listener {
  readonly serverName: string;
  readonly kind: PortKind;
  readonly host: string;
  readonly port: number;
}

/**
 * Chooses and claims the ports of `serverCount` servers. Server `zk-N` gets each of `firstPorts` plus N. If the first
 * client port is 0, the servers get any free ports instead.
 * @param listen the address for the client port, or for the TLS client port if there is one; all other ports are bound to loopback
 * @param firstServerIndex the N of the first server to choose ports for, which is above 0 when scaling up
 * @throws {OperationalError} listing every port that is unavailable
 */
export async function choosePorts(
  serverCount: number,
  firstPorts: Ports,
  listen = loopback,
  firstServerIndex = 0,
): Promise<readonly Ports[]> {
  if (firstPorts.client === 0) return claimFreePorts(serverCount, firstPorts, listen);
  const portsByServer = Array.from({ length: serverCount }, (_, offset) =>
    mapPorts(firstPorts, (port) => port + firstServerIndex + offset),
  );
  await claimPorts(portsByServer, listen, { firstServerIndex });
  return portsByServer;
}

/** Claims specific ports, as `choosePorts` does. With `areSaved`, they belong to an existing ensemble, so no flag changes them. */
export async function claimPorts(
  portsByServer: readonly Ports[],
  listen: string,
  { firstServerIndex = 0, areSaved = false } = {},
): Promise<void> {
  const listeners = portsByServer.flatMap((ports, offset) =>
    listListeners(`zk-${firstServerIndex + offset}`, ports, listen),
  );
  const problems: Problem[] = [];
  const reservations: (Server | undefined)[] = [];
  let inUseCount = 0;
  for (const listener of listeners) {
    try {
      reservations.push(await claimPort(listener.port, listener.host));
    } catch (error) {
      const code = errorCode(error);
      if (listener.host !== loopback && !['EADDRINUSE', 'EACCES'].includes(code))
        throw new OperationalError(exitCodes.unavailable, unusableAddress(listen, code));
      problems.push(portUnavailable(listener, code));
      if (code === 'EADDRINUSE') inUseCount++;
    }
  }
  if (problems.length === 0) return;
  // A failed scale-up can be retried, and then claims the same ports.
  await Promise.all(reservations.map(close));
  const areAllInUse = inUseCount === listeners.length;
  const reported = areAllInUse ? [allPortsInUse(problems)] : problems;
  const fix =
    'stop the program that listens there, or use a new --data-dir: an existing dynamic ensemble keeps its ports';
  throw new OperationalError(
    exitCodes.unavailable,
    areSaved ? reported.map((problem) => ({ ...problem, fix })) : reported,
  );
}

function listListeners(serverName: string, ports: Ports, listen: string): readonly Listener[] {
  const publicKind = ports.secureClient === undefined ? 'client' : 'secureClient';
  return listPorts(ports).map(([kind, port]) => {
    const host = kind === publicKind ? listen : loopback;
    return { serverName, kind, host, port };
  });
}

/** Claims free ports for each server: one for every kind of port that `template` has. */
export async function claimFreePorts(
  serverCount: number,
  template: Ports,
  listen: string,
  range: PortRange = defaultRange,
): Promise<readonly Ports[]> {
  const requiredCount = serverCount * listPorts(template).length;
  const claimed = await claimUpTo(requiredCount, range, listen);
  if (claimed.length < requiredCount)
    throw new OperationalError(exitCodes.unavailable, tooFewFreePorts(range, claimed.length, requiredCount));
  return Array.from({ length: serverCount }, () => mapPorts(template, () => claimed.shift() ?? 0));
}

/** Scans the range from a random port, wrapping around at its end, and claims the first `count` ports that are free. */
async function claimUpTo(count: number, { first, last }: PortRange, listen: string): Promise<number[]> {
  const claimed: number[] = [];
  const rangeSize = last - first + 1;
  const start = randomInt(rangeSize);
  for (let offset = 0; offset < rangeSize && claimed.length < count; offset++) {
    const port = first + ((start + offset) % rangeSize);
    try {
      await claimPort(port, listen);
      claimed.push(port);
    } catch (error) {
      const code = errorCode(error);
      if (code !== 'EADDRINUSE')
        throw new OperationalError(exitCodes.unavailable, unusableAddress(listen, code));
    }
  }
  return claimed;
}

function listPorts({ client, secureClient, server, election }: Ports): readonly [PortKind, number][] {
  const tlsPort: [PortKind, number][] = secureClient === undefined ? [] : [['secureClient', secureClient]];
  return [['client', client], ...tlsPort, ['server', server], ['election', election]];
}

function mapPorts(
  { client, secureClient, server, election }: Ports,
  convert: (port: number) => number,
): Ports {
  const clientPort = convert(client);
  const tlsPort = secureClient === undefined ? {} : { secureClient: convert(secureClient) };
  return { client: clientPort, server: convert(server), election: convert(election), ...tlsPort };
}

/**
 * Reserves a port, and checks that it is free by binding it and closing it again, so that the server can bind it later.
 * @throws a system error, which is EADDRINUSE if the port is reserved or in use
 */
async function claimPort(port: number, host: string): Promise<Server | undefined> {
  const reservation = await reservePort(port);
  try {
    await close(await bind({ port, host, exclusive: true }));
    return reservation;
  } catch (error) {
    await close(reservation);
    throw error;
  }
}

/**
 * Reserves the port against other zk-local processes by binding a Linux abstract socket named after it. Like a port, the
 * name is scoped to the network namespace, and the kernel releases it when the process exits for any reason.
 */
async function reservePort(port: number): Promise<Server | undefined> {
  return process.platform === 'linux' ? (await bind({ path: `\0zk-local:${port}` })).unref() : undefined;
}

function bind(options: ListenOptions): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer().once('error', reject);
    server.listen(options, () => resolve(server));
  });
}

function close(server: Server | undefined): Promise<void> {
  return new Promise((resolve) => (server === undefined ? resolve() : server.close(() => resolve())));
}

function portUnavailable({ serverName, kind, host, port }: Listener, code: string): Problem {
  const flag = flagByKind[kind];
  const remedy =
    code === 'EACCES'
      ? `set --${flag} to 1024 or higher`
      : `stop the program that uses the port, or set --${flag} to another one`;
  return {
    id: 'port-unavailable',
    severity: 'error',
    subject: `${host}:${port}`,
    message: `${serverName} cannot listen on its ${flag.replaceAll('-', ' ')} ${host}:${port}: ${code}`,
    fix: `${remedy}; --client-port 0 uses any free ports`,
  };
}

function allPortsInUse(problems: readonly Problem[]): Problem {
  const subject = problems.map((problem) => problem.subject).join(', ');
  return {
    id: 'port-unavailable',
    severity: 'error',
    subject,
    message: `all ports are in use, probably by another ensemble: ${subject}`,
    fix: 'stop that ensemble, or use --client-port 0 for any free ports',
  };
}

function tooFewFreePorts({ first, last }: PortRange, freeCount: number, requiredCount: number): Problem {
  const range = `${first}-${last}`;
  return {
    id: 'port-unavailable',
    severity: 'error',
    subject: range,
    message: `the ensemble needs ${requiredCount} ports, but only ${freeCount} in the range ${range} are free`,
    fix: 'stop other ensembles, or set --client-port, --server-port and --election-port',
  };
}

function unusableAddress(listen: string, code: string): Problem {
  return {
    id: 'port-unavailable',
    severity: 'error',
    subject: `--listen ${listen}`,
    message: `--listen ${listen} is not an address to listen on: ${code}`,
    fix: 'set --listen to an address of this machine, or to 0.0.0.0 for all',
  };
}
