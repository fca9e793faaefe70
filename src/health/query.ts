// Sends a four-letter command to one server. It tries both loopback addresses if no host is specified, falls back to
// the port in zoo.cfg if the default port refuses the connection, and uses TLS where needed.
import type { ConnectionOptions } from 'node:tls';
import { type CommandRequest, sendCommand } from '../zookeeper/four-letter.ts';
import type { Reply } from '../zookeeper/status.ts';
import { type ClientPort, findClientPort, parsePort, readBindAddress } from './client-port.ts';
import { now } from './clock.ts';
import { takeHandover } from './handover.ts';
import type { TargetFlags } from './options.ts';
import { readLocalHost, readLocalId, readServerConfiguration } from './server-config.ts';
import type { Target } from './targets.ts';
import { hasCertificateFlag, readTls } from './tls.ts';

/** A reply, and the address that it came from. */
export interface TargetResponse {
  readonly host: string;
  readonly port: number;
  readonly reply: Reply;
  /** The TLS options of the connection, if it used TLS. */
  readonly tls: ConnectionOptions | undefined;
  /** The time limit of the whole check, which a caller adds for its messages. */
  readonly timeoutMs?: number;
}

export interface ProbeContext {
  readonly flags: TargetFlags;
  readonly environment: NodeJS.ProcessEnv;
}

/** @param deadline a time on the clock of `now()` */
export async function queryTarget(
  context: ProbeContext,
  target: Target,
  command: string,
  deadline: number,
): Promise<TargetResponse> {
  const { environment } = context;
  const flags = { ...context.flags, ...zkLocalTlsFlags(context, target) };
  const queryPort = ({ port, isTls }: ClientPort) => {
    const tls = isTls ? buildTlsOptions({ flags, environment }, target) : undefined;
    return queryHostOrLoopback(target, { port, word: command, tls }, deadline, environment);
  };
  const isTls = target.isTls ?? isTlsRequested(flags);
  const response = await queryPort({ port: target.port, isTls });
  const shouldTryConfiguredPort = response.reply.kind === 'refused' && target.mayTryZooCfgPort;
  if (!shouldTryConfiguredPort) return response;
  const configured = findConfiguredPort(readServerConfiguration(environment), isTls);
  return configured && configured.port !== target.port ? queryPort(configured) : response;
}

/** A check that requires TLS never falls back to a plaintext port. */
function findConfiguredPort(
  configuration: ReadonlyMap<string, string>,
  isTls: boolean,
): ClientPort | undefined {
  const securePort = parsePort(configuration.get('secureClientPort'));
  if (isTls && securePort !== undefined) return { port: securePort, isTls };
  const configured = findClientPort(configuration, readLocalId(configuration));
  return isTls && !configured?.isTls ? undefined : configured;
}

/** True if --tls is set, or implied by a certificate flag. */
export function isTlsRequested(flags: TargetFlags): boolean {
  return flags.tls ?? hasCertificateFlag(flags);
}

/** Without a host, tries 127.0.0.1 and then ::1, because a server that is bound only to IPv6 refuses the first. */
async function queryHostOrLoopback(
  { host }: Target,
  request: Omit<CommandRequest, 'host' | 'timeoutMs'>,
  deadline: number,
  environment: NodeJS.ProcessEnv,
): Promise<TargetResponse> {
  const queryHost = async (name: string): Promise<TargetResponse> => {
    const sent = takeHandover({ ...request, host: name }, environment);
    const reply = await sendCommand({ ...request, host: name, sent, timeoutMs: timeLeft(deadline) });
    return { host: name, port: request.port, tls: request.tls, reply };
  };
  if (host !== undefined) return queryHost(host);
  const ipv4 = await queryHost('127.0.0.1');
  if (!isRefusedOrUnreachable(ipv4.reply)) return ipv4;
  const ipv6 = await queryHost('::1');
  return isRefusedOrUnreachable(ipv6.reply) ? ipv4 : ipv6;
}

function isRefusedOrUnreachable({ kind }: Reply): boolean {
  return kind === 'refused' || kind === 'unreachable';
}

/** Allows at least 20 ms, which is enough to find out whether the port is open even after the deadline. */
function timeLeft(deadline: number): number {
  return Math.max(deadline - now(), 20);
}

/**
 * The server's certificate is checked against the first name that is known: --server-name, the target's `certificateName`, the
 * host in the local server's `server.N` line, or the host that is connected to. A wildcard address is not a name.
 */
function buildTlsOptions(
  { flags, environment }: ProbeContext,
  { host, certificateName }: Target,
): ConnectionOptions {
  const configuration = readServerConfiguration(environment);
  // Without --host, the local server is queried on a loopback or bind address, which its certificate may not list.
  const isHostSpecified = flags.host !== undefined;
  const localHost = isHostSpecified ? undefined : readLocalHost(configuration);
  const name = flags['server-name'] ?? readBindAddress(certificateName ?? localHost);
  return readTls({ ...flags, 'server-name': name }, host, configuration);
}

/**
 * zk-local starts an ensemble on this machine and runs a command with the servers' addresses (ZK_CONNECT) and
 * certificates (ZK_LOCAL_TLS_*) in its environment. If the target is one of those servers, this returns the
 * certificates as TLS flags, unless the user has specified others.
 */
function zkLocalTlsFlags({ flags, environment }: ProbeContext, { host, port }: Target): TargetFlags {
  const { ZK_CONNECT = '', ZK_LOCAL_TLS_CA: ca } = environment;
  const address = host?.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
  if (!ca || hasCertificateFlag(flags) || !ZK_CONNECT.split(',').includes(address)) return {};
  return { ca, cert: environment.ZK_LOCAL_TLS_CERTIFICATE, key: environment.ZK_LOCAL_TLS_KEY };
}
