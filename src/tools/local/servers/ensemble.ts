// Assembles a local ensemble from zk-local's options: generates its credentials, and creates its servers without starting
// them. The result is what the rest of zk-local uses to start, describe and scale the ensemble.

import { logProblems } from '../../../base/log.ts';
import type { Problem } from '../../../base/problem.ts';
import { settingsTable } from '../../../settings/table.ts';
import { type Credentials, ensureCredentials, saslDocument, tlsDocument } from '../credentials/access.ts';
import type { EnsembleDocument, Ports } from '../document.ts';
import type { Shutdown } from '../shutdown.ts';
import { findVersionOverrides } from './overridden.ts';
import { choosePorts } from './ports.ts';
import { savePorts } from './saved-ports.ts';
import { createScale, type Scale, sizeIsFixed } from './scale.ts';
import { LocalServer } from './server.ts';

/** The options that configure the servers. */
export interface ServerOptions {
  /** The number of observers, which get the highest server IDs. */
  readonly observers: number;
  /** The first server's ports. A client port of 0 selects free ports for every role. */
  readonly firstPorts: Ports;
  /** The address that the client ports are bound to. */
  readonly listen: string;
  /** `static` or `dynamic`. If undefined, ZK_MEMBERSHIP applies. */
  readonly membership: string | undefined;
  readonly hasTls: boolean;
  readonly hasSasl: boolean;
  /** If true, the ensemble stops when a server exits unexpectedly. */
  readonly exitOnFailure: boolean;
}

export interface EnsembleConfig {
  readonly options: ServerOptions;
  readonly environment: NodeJS.ProcessEnv;
  /** The directory that contains zk-entrypoint. */
  readonly bin: string;
  /** The ZooKeeper version, if known. */
  readonly version: string | undefined;
  /** Returns the ZooKeeper installation directory. For Debian's package, first creates one in the ensemble directory. */
  readonly prepareHome: (ensembleDirectory: string) => string;
}

export interface LocalEnsemble {
  /** The current servers. Scaling changes the content of this array. */
  readonly servers: readonly LocalServer[];
  /** The ensemble directory, which has a subdirectory for each server. */
  readonly directory: string;
  /** The ZooKeeper installation directory. */
  readonly home: string;
  readonly credentials: Credentials;
  /** Marks the end of startup. Afterward, a server failure stops the ensemble only with --exit-on-failure. */
  markStarted(): void;
  readonly scale: Scale;
  describe(): Promise<EnsembleDocument>;
}

export function createEnsemble(
  config: EnsembleConfig,
  portsByServer: readonly Ports[],
  directory: string,
  shutdown: Pick<Shutdown, 'requestForFailure'>,
): LocalEnsemble {
  const { options, bin, version } = config;
  const { observers, listen } = options;
  const home = config.prepareHome(directory);
  const credentials = ensureCredentials(directory, options);
  const environment = sharedEnvironment(config);
  // Every server refers to this array through `launchConfig`, so the array is created first and filled below.
  const servers: LocalServer[] = [];
  const launchConfig = { servers, observers, listen, credentials, directory, home, bin, environment };

  let isStarted = false;
  function onServerFailure(problem: Problem): void {
    if (!isStarted || options.exitOnFailure) shutdown.requestForFailure(problem);
    else logProblems('zk-local', [problem]);
  }
  for (const [index, ports] of portsByServer.entries())
    servers.push(new LocalServer(index, ports, launchConfig, onServerFailure));

  async function createAdditionalServer(index: number): Promise<LocalServer> {
    const [ports] = await choosePorts(1, options.firstPorts, listen, index);
    if (ports === undefined) throw new Error(`expected the ports of server ${index}`);
    return new LocalServer(index, ports, launchConfig, onServerFailure);
  }
  const isScalable = environment[settingsTable.membership.env] === 'dynamic' && observers === 0;
  // ZooKeeper stores the ports in a dynamic member list, so the next run in this directory must reuse them.
  if (isScalable) savePorts(directory, servers);

  return {
    servers,
    directory,
    home,
    credentials,
    markStarted() {
      isStarted = true;
    },
    scale: isScalable
      ? createScale(launchConfig, createAdditionalServer)
      : () => Promise.reject(sizeIsFixed(directory)),
    describe: async () => ({
      connect: servers.map(({ address }) => address).join(','),
      tls: tlsDocument(credentials),
      sasl: saslDocument(credentials),
      servers: await Promise.all(servers.map((server) => server.describe())),
      folder: directory,
      version: version ?? null,
      pid: process.pid,
    }),
  };
}

/** Returns the environment that all servers share, without zk-local's own variables and any wrong version. */
function sharedEnvironment({
  environment,
  version,
  options: { membership },
}: EnsembleConfig): NodeJS.ProcessEnv {
  const membershipVariable = settingsTable.membership.env;
  const dropped = ['ZK_CONNECT', ...findVersionOverrides(version, environment)];
  const isDropped = (variable: string): boolean =>
    dropped.includes(variable) || variable.startsWith('ZK_LOCAL_');
  return {
    ...Object.fromEntries(Object.entries(environment).filter(([variable]) => !isDropped(variable))),
    [membershipVariable]: membership ?? environment[membershipVariable]?.trim().toLowerCase(),
  };
}
