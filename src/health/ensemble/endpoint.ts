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

interface DefaultEndpoint extends Endpoint {
  /** True if the port is secureClientPort. `isTls` can still be false, if clientPort is the same port. */
  readonly isSecureClientPort: boolean;
}

interface ClientSettings {
  /** The entries of zoo.cfg. */
  readonly configuration: ReadonlyMap<string, string>;
  /** True if the operator passed --tls or a certificate flag. */
  readonly isTlsRequested: boolean;
}

/** Prefers a port in the member's server line to the default port, and plaintext to TLS unless TLS is requested. */
export function chooseEndpoint(line: ServerLine, settings: ClientSettings): MemberEndpoint {
  const { isTlsRequested } = settings;
  const defaultEndpoint = readDefaultEndpoint(settings);
  const tlsEntry = line.secureClient;
  const plaintextEntry = isPlaintextLocalOnly(line, settings) ? undefined : line.client;
  // The line's plaintext address also applies to any other port that has no address in the line.
  const lineAddress = readBindAddress(plaintextEntry?.address);
  // If the local server is queried on secureClientPort, with or without TLS, every line's plaintext port is skipped.
  const canUsePlaintextEntry = plaintextEntry !== undefined && !defaultEndpoint.isSecureClientPort;

  if (tlsEntry && (isTlsRequested || !canUsePlaintextEntry)) {
    const address = readBindAddress(tlsEntry.address) ?? lineAddress;
    return { address, port: tlsEntry.port, isTls: true, usesDefaultPort: false };
  }
  if (canUsePlaintextEntry)
    return { address: lineAddress, port: plaintextEntry.port, isTls: isTlsRequested, usesDefaultPort: false };
  // The default endpoint's address belongs to the local server, so it does not apply to this member.
  const { port, isTls } = defaultEndpoint;
  return { address: lineAddress, port, isTls, usesDefaultPort: true };
}

/** Returns the default port, with the address to which the local server binds it. */
export function readDefaultEndpoint({ configuration, isTlsRequested }: ClientSettings): DefaultEndpoint {
  const clientPort = parsePort(configuration.get('clientPort'));
  const clientAddress = readBindAddress(configuration.get('clientPortAddress'));
  const securePort = parsePort(configuration.get('secureClientPort'));
  // If clientPort is bound to loopback, other hosts can reach only secureClientPort.
  const needsTls = isTlsRequested || (configuration.has('secureClientPort') && isLoopbackIp(clientAddress));

  if (securePort !== undefined) {
    const address = readBindAddress(configuration.get('secureClientPortAddress'));
    const secureEndpoint = { address, port: securePort, isSecureClientPort: true };
    if (needsTls || clientPort === undefined) return { ...secureEndpoint, isTls: true };
    // A port that is also clientPort accepts plaintext.
    if (clientPort === securePort) return { ...secureEndpoint, isTls: false };
  }
  // Without clientPort, `findClientPort` returns the port that all server lines share, which can be a TLS port.
  const configured = findClientPort(configuration);
  const isTls = needsTls || (configured?.isTls ?? false);
  const port = configured?.port ?? (isTls ? 2281 : 2181);
  return { address: clientAddress, port, isTls, isSecureClientPort: false };
}

/** True for a line such as `zk-0:2888:3888;127.0.0.1:2181` in an ensemble with TLS. Other hosts cannot reach that port. */
function isPlaintextLocalOnly({ host, client }: ServerLine, { configuration }: ClientSettings): boolean {
  return configuration.has('secureClientPort') && isLoopbackIp(client?.address) && !isLoopbackIp(host);
}

function isLoopbackIp(address = ''): boolean {
  return /^(?:127\.|::1$)/.test(address);
}
