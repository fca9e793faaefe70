// Determines which servers a probe queries. The command line takes precedence over the local server's environment
// variables, which take precedence over its zoo.cfg.

import { isIP } from 'node:net';
import { isServiceLink, port as portParser } from '../base/parsers.ts';
import type { Environment } from '../settings/sources.ts';
import { parseServerLine } from '../zookeeper/server-line.ts';
import { findClientPort, readBindAddress } from './client-port.ts';
import { invalidValueError } from './options.ts';
import { findZooCfg, isGeneratedFile, readLocalId, readServerConfiguration } from './server-config.ts';

export interface Target {
  /** Undefined stands for whichever loopback address accepts the connection. */
  readonly host: string | undefined;
  readonly port: number;
  /** True if `port` is only the built-in default for the local server. If it refuses the connection, zoo.cfg's port is tried. */
  readonly mayTryZooCfgPort: boolean;
  /** Whether zoo.cfg configures the port for TLS. If this is undefined, the flags decide. */
  readonly isTls?: boolean;
  /** The name to expect in the server's certificate, if it differs from the host. */
  readonly certificateName?: string;
}

const hostExample = '--host zk-0.zk-headless:2181';

/** @throws {OperationalError} for hosts and ports that cannot be parsed */
export function readTargets(
  hosts: string | undefined,
  port: string | undefined,
  isTls: boolean,
  environment: Environment,
): readonly Target[] {
  const [variable, defaultPort] = isTls ? ['ZK_SECURE_CLIENT_PORT', 2281] : ['ZK_CLIENT_PORT', 2181];
  const specifiedPort =
    port === undefined
      ? readPortVariable(variable, defaultPort, environment)
      : parsePortArgument(port, defaultPort);
  const portOrDefault = specifiedPort ?? defaultPort;
  if (hosts !== undefined)
    return hosts
      .trim()
      .split(/[\s,]+/)
      .map((text) => parseHost(text, portOrDefault));

  // Any PORT argument rules out zoo.cfg's port. That includes an empty argument, which selects the default port.
  const mayTryZooCfgPort = port === undefined && specifiedPort === undefined;
  const configured = mayTryZooCfgPort && !isTls ? findZooCfgTarget(environment) : undefined;
  if (configured) return [configured];
  const host = findLocalAddress(isTls, environment) ?? findZooCfgAddress(portOrDefault, isTls, environment);
  return [{ host, port: portOrDefault, mayTryZooCfgPort }];
}

function parseHost(text: string, defaultPort: number): Target {
  // Matches HOST or [IPV6], with an optional :PORT. A bare IPv6 address does not match, and cannot have a port.
  const [, bracketed, plain, portText] =
    /^(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:[\]]+))(?::(\d+))?$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? (isIP(text) === 6 ? text : undefined);
  if (host === undefined) throw invalidValueError('--host', 'HOST or HOST:PORT', text, hostExample);
  const port = portText === undefined ? defaultPort : parsePort('--host', portText, hostExample);
  return { host, port, mayTryZooCfgPort: false };
}

function parsePortArgument(text: string, example: number): number | undefined {
  const fix = `pass only a port, such as ${example}, or use --host HOST:PORT`;
  return text === '' ? undefined : parsePort('port', text, fix);
}

function readPortVariable(variable: string, example: number, environment: Environment): number | undefined {
  const text = environment[variable]?.trim();
  // If a Service is named zk-client, Kubernetes sets ZK_CLIENT_PORT to tcp://ADDRESS:PORT. That is treated as unset.
  if (!text || isServiceLink(text)) return undefined;
  return parsePort(variable, text, `${variable}=${example}`);
}

function parsePort(subject: string, text: string, fix: string): number {
  const result = portParser.parse(text);
  if (!result.ok) throw invalidValueError(subject, result.expected, text, fix);
  return result.value;
}

/**
 * Returns the plaintext client port from zoo.cfg, for a server that is configured with another image's variables or with a
 * user-supplied zoo.cfg. The ZK_* variables may not describe such a server.
 */
function findZooCfgTarget(environment: Environment): Target | undefined {
  // ZK_DIALECT names the image whose variables the server is configured with.
  const usesOtherImageVariables = Object.keys(environment).some((name) =>
    /^(?:ZK_DIALECT$|ZOO_|ZOOKEEPER_)/.test(name),
  );
  const isGenerated = isGeneratedFile(findZooCfg(environment));
  const hasExtraPort = environment.ZK_EXTRA_CONFIG?.includes('clientPort=');
  if (!usesOtherImageVariables && !hasExtraPort && isGenerated) return undefined;
  const configuration = readServerConfiguration(environment);
  const localId = readLocalId(configuration);
  const clientPort = findClientPort(configuration, localId);
  if (!clientPort || clientPort.isTls) return undefined;
  // Without clientPort, ZooKeeper binds to the client address in its server line.
  const usesLine = !isGenerated && !configuration.has('clientPort');
  const line = usesLine ? parseServerLine(configuration.get(`server.${localId}`)?.trim() ?? '') : undefined;
  const host = readBindAddress(configuration.get('clientPortAddress') ?? line?.client?.address);
  return { host, port: clientPort.port, mayTryZooCfgPort: false };
}

/**
 * Returns the local server's address according to the environment. If the server requires TLS, its plaintext port is
 * bound to loopback, and ZK_CLIENT_PORT_ADDRESS applies only to the TLS port.
 */
function findLocalAddress(isTls: boolean, environment: Environment): string | undefined {
  const {
    ZK_TLS_DIR: directory = '',
    ZK_CLIENT_TLS: clientTls = '',
    ZK_CLIENT_PORT_ADDRESS: configured,
  } = environment;
  const requiresTls = directory.trim() !== '' && clientTls.trim().toLowerCase() !== 'allow';
  return requiresTls && !isTls ? '127.0.0.1' : readBindAddress(configured);
}

/** Returns the address to which zoo.cfg binds the port. It can come from the member list, which a probe does not parse. */
function findZooCfgAddress(port: number, isTls: boolean, environment: Environment): string | undefined {
  const configuration = readServerConfiguration(environment);
  const portKey = isTls ? 'secureClientPort' : 'clientPort';
  const isSamePort = configuration.get(portKey) === String(port);
  return isSamePort ? readBindAddress(configuration.get(`${portKey}Address`)) : undefined;
}
