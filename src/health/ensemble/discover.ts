// Reads what zk-ok --all needs to know about the local server: the members in its zoo.cfg, the desired members
// from Kubernetes, and any request on its volume that would replace its data.

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { ignoreErrors, readBytes, readText } from '../../base/files.ts';
import { errorCode, type Problem } from '../../base/problem.ts';
import { queryStatefulSet } from '../../kubernetes.ts';
import { restoreRequestPath, resyncRequestPath } from '../../volume/paths.ts';
import { parseMemberLines } from '../../zookeeper/member.ts';
import { observersHintKey, type Role, type ServerLine } from '../../zookeeper/server-line.ts';
import { parseZooCfg } from '../../zookeeper/zoo-cfg.ts';
import { withDynamicEntries } from '../client-port.ts';
import { findZooCfg, readLocalId, readServerConfiguration } from '../server-config.ts';
import type { LocalDeployment } from './deployment.ts';
import type { DesiredState } from './desired.ts';
import { isTopology, membersFromConfiguration, type Topology } from './members.ts';

/**
 * Returns a function that reads the members again on each call, or returns the last known members if that fails. Until the
 * local server has a zoo.cfg, the members come from its settings.
 */
export async function createTopologyReader(
  environment: NodeJS.ProcessEnv,
  isTls: boolean,
  deployment: LocalDeployment | undefined,
): Promise<(() => Topology) | readonly Problem[]> {
  const attachedEntries = deployment?.attachedEntries ?? new Map();
  const read = () => readTopology(environment, isTls, attachedEntries);
  const readFromSettings = async ({ myId, readConfiguration }: LocalDeployment) =>
    membersFromConfiguration(
      withAttached(await readConfiguration(), attachedEntries),
      isTls,
      myId,
      readListedLines(environment),
    );
  const initial =
    deployment && !existsSync(findZooCfg(environment)) ? await readFromSettings(deployment) : read();
  if (!isTopology(initial)) return initial;
  let last = initial;
  return () => {
    const current = read();
    if (isTopology(current)) last = current;
    return last;
  };
}

type Configuration = ReadonlyMap<string, string>;

/**
 * During a move, the member list lacks this deployment's attached servers. Adds their `server.N` entries, so that zk-ok queries
 * them too. An entry in the configuration takes precedence, because a server may have become a member since zk-ok started.
 */
function withAttached(configuration: Configuration, attachedEntries: Configuration): Configuration {
  return new Map([...configuration, ...[...attachedEntries].filter(([key]) => !configuration.has(key))]);
}

/** Reads the members from the local server's zoo.cfg, or from the dynamic configuration file that it names. */
export function readTopology(
  environment: NodeJS.ProcessEnv,
  isTls: boolean,
  attachedEntries: Configuration = new Map(),
): Topology | readonly Problem[] {
  // Tracks the file that is being read, so that the error names the right file.
  let file = findZooCfg(environment);
  try {
    let configuration = parseZooCfg(readBytes(file));
    const dynamicFile = configuration.get('dynamicConfigFile')?.trim();
    if (dynamicFile !== undefined) {
      file = dynamicFile;
      configuration = withDynamicEntries(configuration, parseZooCfg(readBytes(file)));
    }
    const myId = readLocalId(configuration) ?? '';
    const localId = /^\d+$/.test(myId) ? Number(myId) : undefined;
    return membersFromConfiguration(
      withAttached(configuration, attachedEntries),
      isTls,
      localId,
      readListedLines(environment),
    );
  } catch (error) {
    return [unreadableFileProblem(file, error)];
  }
}

/**
 * Returns the desired members of a server that uses dynamic membership and can read its StatefulSet. They are the members in
 * ZK_SERVERS or ZOO_SERVERS, or else the StatefulSet's replicas. `isOwn` tells whether a member belongs to this deployment.
 */
export async function queryDesiredState(environment: NodeJS.ProcessEnv): Promise<DesiredState | undefined> {
  // A pod of a StatefulSet is named STATEFULSET-ORDINAL.
  const podPattern = /^([^.]+)-(\d+)(?:\.|$)/;
  const [, statefulSet, ordinal] =
    podPattern.exec(environment.ZK_HOST_NAME ?? '') ?? podPattern.exec(hostname()) ?? [];
  const configuration = readServerConfiguration(environment);
  const usesDynamicMembership = configuration.has('dynamicConfigFile');
  if (statefulSet === undefined || !usesDynamicMembership) return undefined;
  const size = await queryStatefulSet(statefulSet, environment);
  if (size.kind !== 'replicas') return undefined;

  const listed = new Map([...readListedLines(environment)].map(([id, { role }]) => [id, role]));
  if (listed.size > 0) return { roles: listed, isOwn: ({ id }) => id !== undefined && listed.has(id) };
  // A server ID is the pod's ordinal plus ZK_ID_OFFSET, so the local server reveals that offset.
  const idOffset = Number(readLocalId(configuration)) - Number(ordinal);
  const observerCount = Number(configuration.get(observersHintKey) ?? 0);
  const voterCount = size.count - observerCount;
  const roles = Array.from({ length: size.count }, (_, index): [number, Role] => [
    idOffset + size.firstOrdinal + index,
    index < voterCount ? 'participant' : 'observer',
  ]);
  const podNameOf = (id: number) => `${statefulSet}-${id - idOffset}`;
  return {
    roles: new Map(roles),
    isOwn: ({ id, name }) => id !== undefined && name?.split('.')[0] === podNameOf(id),
  };
}

/** --strict fails while a request is pending, so that a forgotten one is noticed before maintenance restarts the server. */
export function describePendingRequest(environment: NodeJS.ProcessEnv): string | undefined {
  const dataDir = readServerConfiguration(environment).get('dataDir')?.trim();
  if (!dataDir) return undefined;
  if (existsSync(restoreRequestPath(dataDir))) return formatRequest('restore', 'zk-restore --cancel');
  return existsSync(resyncRequestPath(dataDir))
    ? formatRequest('resync', 'zk-member resync --cancel')
    : undefined;
}

function formatRequest(request: string, cancelCommand: string): string {
  return `a ${request} is pending on this server: restart it to replace its data, which discards the writes that the new data lacks, or run ${cancelCommand}`;
}

/** Returns the lines in ZK_SERVERS or ZOO_SERVERS, by server ID. */
function readListedLines(environment: NodeJS.ProcessEnv): ReadonlyMap<number, ServerLine> {
  const { ZK_SERVERS = '', ZK_SERVERS_FILE = '', ZOO_SERVERS = '' } = environment;
  const text = ZK_SERVERS.trim() || ignoreErrors(() => readText(ZK_SERVERS_FILE.trim()).trim());
  const list = parseMemberLines(text || ZOO_SERVERS.trim());
  return new Map(list.ok ? list.value : []);
}

function unreadableFileProblem(file: string, error: unknown): Problem {
  return {
    id: 'zoo-cfg-unreadable',
    severity: 'error',
    subject: file,
    message: `${file} cannot be read (${errorCode(error)}), so the members of the ensemble are unknown`,
    fix: 'set ZK_CONF_DIR to the directory that contains zoo.cfg, or list the servers: --host zk-0,zk-1,zk-2',
  };
}
