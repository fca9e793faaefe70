// Chooses the address and client port on which `zk-ok --all` queries each member, and whether to use TLS. zk-ok has only
// the local server's zoo.cfg, which can set client ports in two places:
//
//   server.1=zk-0:2888:3888;2181;2281       a plaintext and a TLS port for one member; both are optional
//   clientPort=2181, secureClientPort=2281  the default ports, which zk-ok assumes to be the same on all members

import type { ServerLine } from '../../zookeeper/server-line.ts';
import { findClientPort, parsePort, readBindAddress } from '../client-port.ts';

export interface Endpoint {
  /** Undefined if the port is open on all of the server's addresses. */
  readonly address: string | undefined;
  readonly port: number;
  /** Can be true for a plaintext port, which accepts TLS too if the server has client.portUnification enabled. */
  readonly isTls: boolean;
}

export interface MemberEndpoint extends Endpoint {
  /** True if the port is the default port, rather than one from the member's server line. */
  readonly usesDefaultPort: boolean;
}

interface ClientSettings {
  /** The entries of zoo.cfg. */
  readonly configuration: ReadonlyMap<string, string>;
  /** True if the operator passed --tls or a certificate flag. */
  readonly isTlsRequested: boolean;
}

/** Prefers a port in the member's server line to the default port, and plaintext to TLS unless TLS is requested. */
export function chooseEndpoint(line: ServerLine, settings: ClientSettings): MemberEndpoint {
  const plaintext = isPlaintextLocalOnly(line, settings) ? undefined : line.client;
  // The TLS port and the default port fall back to this address too.
  const address = readBindAddress(plaintext?.address);
  // If the local server must be queried on secureClientPort, the same is assumed for every member.
  const mustUseSecurePort = findRequiredSecurePort(settings) !== undefined;
  const plaintextPort = mustUseSecurePort ? undefined : plaintext?.port;

  if (line.secureClient && (settings.isTlsRequested || plaintextPort === undefined)) {
    const secureAddress = readBindAddress(line.secureClient.address) ?? address;
    return { address: secureAddress, port: line.secureClient.port, isTls: true, usesDefaultPort: false };
  }
  if (plaintextPort !== undefined)
    return { address, port: plaintextPort, isTls: settings.isTlsRequested, usesDefaultPort: false };
  // Take only the default port's number. Its bind address belongs to the local server.
  const { port, isTls } = readDefaultEndpoint(settings);
  return { address, port, isTls, usesDefaultPort: true };
}

/** Returns the default port, with the address to which the local server binds it. */
export function readDefaultEndpoint(settings: ClientSettings): Endpoint {
  const { configuration } = settings;
  const configured = findClientPort(configuration);
  const isTls = needsTls(settings) || (configured?.isTls ?? false);
  const securePort = findRequiredSecurePort(settings);
  if (securePort !== undefined)
    return {
      address: readBindAddress(configuration.get('secureClientPortAddress')),
      port: securePort,
      isTls,
    };
  const port = configured?.port ?? (isTls ? 2281 : 2181);
  return { address: readBindAddress(configuration.get('clientPortAddress')), port, isTls };
}

/** Returns secureClientPort if zk-ok needs TLS, or if there is no separate plaintext port. Otherwise returns undefined. */
function findRequiredSecurePort(settings: ClientSettings): number | undefined {
  const securePort = parsePort(settings.configuration.get('secureClientPort'));
  const clientPort = parsePort(settings.configuration.get('clientPort'));
  const hasSeparatePlaintextPort = clientPort !== undefined && clientPort !== securePort;
  return needsTls(settings) || !hasSeparatePlaintextPort ? securePort : undefined;
}

/** True if TLS is requested, or if other hosts can reach only secureClientPort because clientPort is bound to loopback. */
function needsTls({ configuration, isTlsRequested }: ClientSettings): boolean {
  const plaintextAddress = readBindAddress(configuration.get('clientPortAddress'));
  return isTlsRequested || (configuration.has('secureClientPort') && isLoopbackIp(plaintextAddress));
}

/** True for a line such as `zk-0:2888:3888;127.0.0.1:2181` in an ensemble with TLS. Other hosts cannot reach that port. */
function isPlaintextLocalOnly({ host, client }: ServerLine, { configuration }: ClientSettings): boolean {
  return configuration.has('secureClientPort') && isLoopbackIp(client?.address) && !isLoopbackIp(host);
}

function isLoopbackIp(address = ''): boolean {
  return /^(?:127\.|::1$)/.test(address);
}
