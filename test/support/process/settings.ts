// Builds settings, servers and plans from environment variables, without I/O, for unit and golden tests.

import type { Host } from '../../../src/base/host.ts';
import type { Problem } from '../../../src/base/problem.ts';
import type { ConfFileName, ConfFiles } from '../../../src/config/conf-files.ts';
import { resolveServer, type Server, type ServerInputs } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { resolveSettings, type Settings } from '../../../src/settings/resolve.ts';
import { noDynamicConfig } from '../../../src/volume/dynamic-config/directory.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';

type Environment = Readonly<Record<string, string | undefined>>;
export type ServerOverrides = Partial<
  Omit<ServerInputs, 'settings' | 'host'> & Pick<Server, 'version' | 'mode'>
>;

export function buildSettings(environment: Environment): Settings {
  return resolveSettings({ flags: new Map(), environment, files: new Map() });
}

/** Builds a host, by default a pod. A name with a domain is treated as the fully qualified name in /etc/hosts. */
export function buildHost(name: string, isPod = true): Host {
  const [short = ''] = name.split('.');
  return { name: short, isPod, ...(short === name ? {} : { fullName: name }) };
}

/** Resolves a server. By default it has an empty volume, no memory limit and an unknown ZooKeeper version. */
export function buildServer(
  environment: Environment,
  host: Host,
  { version, mode, ...overrides }: ServerOverrides = {},
): Server {
  const inputs: ServerInputs = {
    settings: buildSettings(environment),
    host,
    variableProblems: [],
    serverEnvironment: {},
    installation: {
      zkServer: '/opt/zookeeper/bin/zkServer.sh',
      version,
      java: { path: '/usr/bin/java', release: 17, isOpenJ9: false },
      javaHome: undefined,
    },
    hasMetricsProvider: undefined,
    startsServer: true,
    uid: 1000,
    account: undefined,
    classArchive: undefined,
    jvmEnvironment: {},
    confFiles: {},
    memoryLimitBytes: undefined,
    sharesDevice: undefined,
    volume: emptyVolume,
    dynamicConfig: noDynamicConfig,
    superUser: { password: 'secret', digest: 'digest' },
    unreadable: [],
    newVolumeId: '00000000-0000-4000-8000-000000000000',
    containerMounts: [],
    otherDirectoriesWithData: [],
    saslUsersInAcls: [],
    certificates: { client: undefined, quorum: undefined },
    customConfig: undefined,
    toolkit: '0.1.0',
    time: '2026-01-01T00:00:00.000Z',
    ...overrides,
  };
  return resolveServer(inputs, mode);
}

/** Returns the text of each planned file by path. With dynamic membership, it includes the files that a bootstrap writes. */
export function renderFiles(
  environment: Environment,
  host: Host,
  overrides: ServerOverrides = {},
): Map<string, string> {
  const server = buildServer(environment, host, overrides);
  const isDynamic = server.mode === 'dynamic';
  const { plan, problems } = buildPlan(server, isDynamic ? { kind: 'bootstrapped' } : undefined);
  if (!plan) throw new Error(`invalid server: ${JSON.stringify(problems)}`);
  const files = isDynamic ? [...plan.files, ...plan.volumeFiles] : plan.files;
  return new Map(files.map(({ path, text }) => [path, text]));
}

/** Describes files that the user has put in the configuration directory. */
export function userFiles(
  texts: Partial<Record<ConfFileName, string>>,
  confDir = '/opt/zookeeper/conf',
): ConfFiles {
  return Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [name, { path: `${confDir}/${name}`, text, author: 'user' }]),
  );
}

export function errorIds(problems: readonly Problem[]): readonly string[] {
  return problems.filter(({ severity }) => severity === 'error').map(({ id }) => id);
}
