// Renders the plan for a validated server: the text of every file that startup writes. It does no I/O.
//
// Startup renders the plan twice. The first plan has the configuration files. The second also reflects the outcome, which
// is how the server enters its ensemble (for example, by bootstrapping or joining), and which depends on the peers.

import type { ServerConfiguration } from '../config/build.ts';
import { fallbackDirectory, generatedPath } from '../config/conf-files.ts';
import { renderJaasFile } from '../config/jaas-file.ts';
import type { ServerHeap } from '../config/jvm/heap.ts';
import { restrictPlaintextPort, securityEntries } from '../config/security.ts';
import { peerCommands, zooCfgEntries, zooCfgFile } from '../config/zoo-cfg.ts';
import type { Ensemble } from '../settings/members.ts';
import { type Purpose, storePaths } from '../tls/certificate.ts';
import {
  findPrerequisite,
  type PlannedFile,
  planVolumeFiles,
  type WaitProgress,
} from '../volume/changes/next-state.ts';
import { renderMyId } from '../volume/checks/rules/myid-file.ts';
import { membershipEntries } from '../volume/membership/membership-entries.ts';
import { dynamicConfigDir, myIdPath } from '../volume/paths.ts';
import { canReplayWithoutSnapshot } from '../volume/state.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import { renderDynamicVolume, type VolumePlan } from './render-dynamic.ts';
import { renderLaunch, type ValidConfiguration } from './render-launch.ts';
import type { MemberServer, Server } from './server.ts';

export interface Plan extends VolumePlan {
  readonly ensemble: Ensemble;
  readonly heap: ServerHeap;
  readonly version: string | undefined;
  /** The directories to create. */
  readonly directories: readonly string[];
  /** The configuration files and myid. */
  readonly files: readonly PlannedFile[];
  /** The entries of the generated zoo.cfg, without the members of a stored list. */
  readonly zooCfg: readonly ConfigEntry[];
  /** The user-supplied zoo.cfg, which is used unchanged. */
  readonly customZooCfg: PlannedFile | undefined;
  /** The variables for zkServer.sh that stand in for java.env when that file cannot be generated. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface RenderOptions {
  /** Sets quorumListenOnAllIPs, because the server's own name is not a local address. */
  readonly listensOnAllAddresses?: boolean;
}

/** @param outcome undefined until startup has decided it */
export function renderPlan(
  server: MemberServer,
  configuration: ValidConfiguration,
  outcome: StartupOutcome | undefined,
  options: RenderOptions = {},
): Plan {
  const { settings, volume, ensemble, mode, customConfig, version } = server;
  const zooCfg = listZooCfgEntries(server, configuration, options);
  const launch = renderLaunch(server, configuration, outcome);
  // The directory of a user-supplied zoo.cfg may be read-only.
  const dnsCacheFile = customConfig ? undefined : configuration.dnsCache.file;
  const configFiles = [
    ...renderZooCfgAndJaas(server, zooCfg),
    ...configuration.extra.files,
    ...configuration.logging.files,
    ...launch.files,
    ...(dnsCacheFile ? [dnsCacheFile] : []),
  ];
  const myIdFile = { path: myIdPath(settings.values.dataDir), text: renderMyId(volume, ensemble.myId) };
  const volumePlan =
    mode === 'static'
      ? { ...renderVolume(server, outcome), removedFiles: [] }
      : renderDynamicVolume(server, zooCfg, outcome);
  return {
    ensemble,
    heap: configuration.heap.expected,
    version,
    directories: listDirectories(server, configFiles),
    // Every startup rewrites the configuration files, so they need not survive a power failure.
    files: [...configFiles.map((file) => ({ ...file, isDisposable: true as const })), myIdFile],
    zooCfg,
    customZooCfg: customConfig,
    environment: launch.environment,
    ...volumePlan,
  };
}

function renderZooCfgAndJaas(server: Server, zooCfg: readonly ConfigEntry[]): readonly PlannedFile[] {
  const { settings, confFiles, customConfig, mode } = server;
  if (customConfig) return [];
  const { confDir } = settings.values;
  const files: PlannedFile[] = [];
  // Unless membership is static, ZooKeeper maintains the member list, and render-dynamic.ts puts zoo.cfg on the volume.
  if (mode === 'static') files.push({ path: `${confDir}/zoo.cfg`, ...zooCfgFile(zooCfg) });
  const jaas = renderJaasFile(settings.values);
  if (jaas) files.push({ path: generatedPath(confDir, confFiles, 'jaas.conf'), ...jaas, mode: 0o600 });
  return files;
}

/** Returns the directories that startup may create before it checks the volume, because they do not affect the checks. */
export function baseDirectories({ settings: { values }, customConfig }: Server): readonly string[] {
  return [
    ...new Set([...(customConfig ? [] : [values.confDir]), values.dataDir, values.dataLogDir, values.logDir]),
  ];
}

/**
 * Renders the epoch files, the volume history and the marker. Also returns the prerequisite: what must happen before the
 * server starts, such as consulting the peers.
 * @param progress the latest decision in the wait for the peers, such as an agreement to bootstrap, or the final outcome
 */
export function renderVolume(
  server: MemberServer,
  progress: WaitProgress | undefined,
): Pick<Plan, 'prerequisite' | 'volumeFiles'> {
  const { version, toolkit, time, newVolumeId } = server;
  const prerequisite = findPrerequisite(server);
  const currentStart = { zookeeper: version ?? null, toolkit, time, newVolumeId };
  return { prerequisite, volumeFiles: planVolumeFiles(prerequisite, progress, server, currentStart) };
}

function listDirectories(server: Server, configFiles: readonly PlannedFile[]): readonly string[] {
  const { confDir, dataDir, dataLogDir } = server.settings.values;
  const fallback = fallbackDirectory(confDir);
  return [
    ...baseDirectories(server),
    ...(configFiles.some(({ path }) => path.startsWith(`${fallback}/`)) ? [fallback] : []),
    ...(server.mode === 'static' ? [] : [dynamicConfigDir(dataDir)]),
    // Created in advance, so that the next startup can tell whether ZooKeeper has created or lost files in it.
    ...(dataLogDir === dataDir ? [] : [`${dataLogDir}/version-2`]),
  ];
}

export function listZooCfgEntries(
  server: MemberServer,
  { initLimit, extra }: ServerConfiguration,
  { listensOnAllAddresses }: RenderOptions = {},
): readonly ConfigEntry[] {
  const { settings, ensemble, mode, version, allJvmFlags, retainedListVersion } = server;
  const values = { ...settings.values, initLimit };
  if (listensOnAllAddresses) values.quorumListenOnAllIPs = true;
  // Without a snapshot, ZooKeeper replays its logs only if this key is set. It applies to this startup only.
  if (canReplayWithoutSnapshot(server.volume)) values.snapshotTrustEmpty = true;
  if (!server.isStandalone) values.commandWhitelist = withPeerCommands(values.commandWhitelist);

  const listVersion: ConfigEntry[] = retainedListVersion ? [['version', retainedListVersion]] : [];
  const additionalEntries = [
    ...securityEntries(server, (purpose) => findStores(server, purpose)),
    ...extra.lines,
    ...(mode === 'static' ? listVersion : membershipEntries(mode, server.superUser.digest)),
  ];
  // Unless membership is static, the server lines go in the dynamic configuration file.
  const listedEnsemble = mode === 'static' ? ensemble : { ...ensemble, members: [] };
  return zooCfgEntries(
    restrictPlaintextPort(values),
    listedEnsemble,
    version,
    additionalEntries,
    allJvmFlags,
  );
}

/** Returns the paths of the TLS stores. Certificates that were mounted without a CA get no trust store. */
function findStores({ settings, certificates }: Server, purpose: Purpose) {
  const { keyStore, trustStore } = storePaths(settings.values.confDir, purpose);
  const hasNoAuthority = certificates[purpose]?.authorities.length === 0;
  return { keyStore, trustStore: hasNoAuthority ? undefined : trustStore };
}

function withPeerCommands(whitelist: string): string {
  const commands = whitelist.split(', ');
  if (commands.includes('*')) return whitelist;
  return [...commands, ...peerCommands.filter((command) => !commands.includes(command))].join(', ');
}
