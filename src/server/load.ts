// Loads a `Server`: reads its inputs from the environment, the machine and the volume, and has server.ts derive the rest.
// An unreadable input does not throw. It is recorded, and validation reports it with all other problems.

import { existsSync, statSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { actAs, findAccount, type ServerAccount } from '../base/accounts.ts';
import { readCpuLimit } from '../base/cpu-limit.ts';
import { isExecutable } from '../base/exec.ts';
import { ignoreErrors, readText, tooLargeCode } from '../base/files.ts';
import { randomId, readContainerMounts, readHost } from '../base/host.ts';
import { readMemoryCeiling, readMemoryLimit } from '../base/memory-limit.ts';
import { errorCode } from '../base/problem.ts';
import { checkConfluentTemplate, unknownVariables } from '../compat/images/index.ts';
import { findLoginModules, isKafkaModule } from '../config/jaas.ts';
import { chooseJmx, type ReadJmxFile } from '../config/jvm/jmx.ts';
import { findScript } from '../config/jvm/scripts.ts';
import { findMetricsProvider } from '../config/rules/platform.ts';
import { describeExtraConfig } from '../config/rules/rule.ts';
import { findSaslProvider } from '../config/security.ts';
import { enablesReconfig } from '../config/zoo-cfg.ts';
import type { Settings } from '../settings/resolve.ts';
import type { Certificates, Purpose } from '../tls/certificate.ts';
import { readCertificateBundle } from '../tls/read.ts';
import { findOtherData, inspectDirectories } from '../volume/checks/other-data.ts';
import { listOtherDirectories, listSearchRoots } from '../volume/checks/rules/other-directories.ts';
import { type Inspection, readSaslUsers } from '../volume/read.ts';
import { resolveVolumeState } from '../volume/state.ts';
import { findInstallation, hasClass } from '../zookeeper/installation.ts';
import type { MembershipMode } from '../zookeeper/membership-mode.ts';
import { readClassArchive } from '../zookeeper/read-class-archive.ts';
import { saslProvider } from '../zookeeper/zoo-cfg.ts';
import { readSettings } from './load-settings.ts';
import { readVolumeInputs, sharesDevice } from './load-volume.ts';
import { isSearchable } from './local-ensemble.ts';
import { readConfFiles } from './read-conf-files.ts';
import { readDroppedFiles } from './read-dropped-files.ts';
import { resolveLayout } from './read-storage.ts';
import { mustRegenerate, readRetainedVersion } from './rewritten-config.ts';
import { generateSuperUser, noSuperUser } from './runtime-files.ts';
import { resolveServer, type Server, type ServerInputs } from './server.ts';
import { readSettlingRecord } from './settling-record.ts';

declare const TOOLKIT_VERSION: string;

interface LoadOptions {
  /** True if this process will start ZooKeeper. */
  readonly startsServer?: boolean;
  readonly leavesStartToUser?: boolean;
  /** With `names`, snapshots and transaction logs are only listed by file name. With `contents`, they are parsed. */
  readonly inspection?: Inspection;
  readonly ignoresZooCfg?: boolean;
}

/** The values of each setting flag on the command line. */
type Flags = ReadonlyMap<string, readonly string[]>;

export function loadServer(flags: Flags, environment: NodeJS.ProcessEnv, options: LoadOptions = {}): Server {
  const server = readServer(flags, environment, options);
  return mustRegenerate(server)
    ? readServer(flags, environment, { ...options, ignoresZooCfg: true })
    : server;
}

function readServer(flags: Flags, environment: NodeJS.ProcessEnv, options: LoadOptions): Server {
  const server = resolveServer(readInputs(flags, environment, options));
  // These inputs depend on the JVM flags, so they are added after those are resolved.
  return {
    ...server,
    ...readLoginModules(server, environment),
    jmx: chooseJmx(server, (path) => actAs(server.account, () => readJmxFile(path))),
    superUser: generateSuperUser(server),
  };
}

/**
 * Rereads the volume and resolves the server again, for another pass through the startup pipeline.
 * @param peerMode the ensemble's membership mode, if the peers have revealed it
 */
export function reloadServer(server: Server, peerMode?: MembershipMode): Server {
  const otherDirectoriesWithData = inspectDirectories(server.otherDirectoriesWithData);
  return resolveServer(
    { ...server, ...readVolumeInputs(server.settings), otherDirectoriesWithData },
    peerMode,
  );
}

/**
 * Like `reloadServer`, after a backup has replaced the data. The restored data starts another ensemble, so it must not get an
 * ID that this process has already proposed. `loadServer` cannot be used once the process has dropped its root privileges.
 */
export function reloadRestoredServer(server: Server): Server {
  const saslUsersInAcls = readSaslUsers(server.settings.values.dataDir);
  return reloadServer({ ...server, saslUsersInAcls, newVolumeId: randomId() });
}

/**
 * Reads the volume again, but keeps the mode and the members. Startup calls this before each volume write and before it
 * reports its state to peers, because an operator can change the volume while the server is waiting.
 */
export function reloadVolume<S extends Server>(server: S): S {
  const inputs = readVolumeInputs(server.settings);
  return { ...server, ...inputs, volumeState: resolveVolumeState(inputs.volume, server.ensemble) };
}

export function reloadCertificates(server: Server): Server {
  const time = new Date().toISOString();
  return { ...server, certificates: readCertificates(server.settings, server.account), time };
}

function readInputs(
  flags: Flags,
  environment: NodeJS.ProcessEnv,
  {
    startsServer = false,
    leavesStartToUser = false,
    inspection = 'contents',
    ignoresZooCfg = false,
  }: LoadOptions,
): ServerInputs {
  const host = readHost(environment);
  const { settings, untranslatedSettings, translation, customConfig } = readSettings(
    flags,
    environment,
    host,
    { ignoresZooCfg },
  );
  const { values } = settings;
  const uid = process.getuid?.();
  // Only root can switch to the server's account.
  const account = uid === 0 ? findAccount(values.user) : undefined;
  const volumeInputs = readVolumeInputs(settings, inspection);
  const containerMounts = readContainerMounts(host);
  const maySearch = (path: string): boolean => isSearchable(path, environment);
  return {
    settings,
    customConfig,
    retainedListVersion: enablesReconfig(values.extraConfig)
      ? readRetainedVersion(join(values.confDir, 'zoo.cfg'))
      : undefined,
    variableProblems: [
      ...translation.problems,
      ...unknownVariables(environment, translation.dialectName),
      ...checkConfluentTemplate(existsSync, describeExtraConfig({ settings, customConfig })),
    ],
    droppedVariables: translation.droppedVariables,
    droppedFiles: readDroppedFiles(values, customConfig !== undefined),
    rootAclVariable: translation.rootAclVariable,
    serverEnvironment: translation.serverEnvironment,
    jvmEnvironment: { ...environment, ...translation.serverEnvironment },
    startsServer,
    leavesStartToUser,

    host,
    settling: host.isPod ? readSettlingRecord() : undefined,
    uid,
    account,
    memoryLimitBytes: readMemoryLimit(),
    memoryCeilingBytes: readMemoryCeiling(),
    machineMemoryBytes: totalmem(),
    cpuCount: readCpuLimit() ?? availableParallelism(),
    ...inspectInstallation(settings, environment),

    ...volumeInputs,
    containerMounts,
    resolvedDirs: resolveLayout(values),
    sharesDevice: sharesDevice(values.dataDir, values.dataLogDir),
    otherDirectoriesWithData: findOtherData(
      listOtherDirectories(settings, untranslatedSettings).filter(maySearch),
      listSearchRoots(volumeInputs.volume, containerMounts, settings).filter(maySearch),
      values,
    ),
    saslUsersInAcls: inspection === 'contents' ? readSaslUsers(values.dataDir) : [],
    certificates: readCertificates(settings, account),
    // At startup, this also checks that the server's account can read the user-supplied files.
    confFiles: readConfFiles(values.confDir, environment, startsServer ? account : undefined),

    superUser: noSuperUser, // A placeholder, which `loadServer` replaces.
    newVolumeId: randomId(),
    toolkit: TOOLKIT_VERSION,
  };
}

/** Finds ZooKeeper, and the optional parts that its JVM may load. */
function inspectInstallation(settings: Settings, environment: NodeJS.ProcessEnv) {
  const { home, classArchive } = settings.values;
  const installation = findInstallation(home, environment);
  const archivePath = classArchive === 'auto' ? undefined : classArchive;
  const provider = findMetricsProvider(settings);
  return {
    installation,
    classArchive: classArchive === 'off' ? undefined : readClassArchive(installation, archivePath),
    guardDirectory: findGuard(),
    hasMetricsProvider: provider === undefined ? undefined : hasClass(installation, provider, environment),
  };
}

/**
 * Finds the directory of the guard, a Java add-on that prevents data loss in a running server (docs/guard.md). The
 * directory is next to zk-bootstrap's built JavaScript files. Its bin/java is the wrapper script that loads the guard.
 */
function findGuard(): string | undefined {
  const directory = fileURLToPath(new URL('guard', import.meta.url));
  return isExecutable(join(directory, 'bin/java')) ? directory : undefined;
}

/** Reads the certificates as the server's user, because root can read files that the server cannot. */
function readCertificates(settings: Settings, account: ServerAccount | undefined): Certificates {
  const { tlsDir, quorumTlsDir } = settings.values;
  if (tlsDir === undefined && quorumTlsDir === undefined) return { client: undefined, quorum: undefined };
  const uid = account?.uid ?? process.getuid?.();
  const read = (directory: string | undefined, purpose: Purpose) =>
    directory === undefined ? undefined : readCertificateBundle(directory, purpose, settings, uid);
  return actAs(account, () => ({ client: read(tlsDir, 'client'), quorum: read(quorumTlsDir, 'quorum') }));
}

/** Reads the login modules from the user's JAAS file, and finds the authentication classes that are not installed. */
function readLoginModules(server: Server, environment: NodeJS.ProcessEnv) {
  const loginModules = findLoginModules(server, (path) => ignoreErrors(() => readText(path)));
  // A script that extends the class path may add the modules.
  if (findScript(server.userScripts, /CLASSPATH/) !== undefined) return { loginModules };
  // `hasClass` returns undefined if it cannot inspect the class path.
  const missingLoginModules = loginModules
    .filter((module) => module.isRequired && isKafkaModule(module))
    .filter(({ className }) => hasClass(server.installation, className, environment) === false);
  const provider = findSaslProvider(server.settings.values);
  // The standard provider is always installed, and searching the jars would delay startup.
  const isCustom = provider !== undefined && provider !== saslProvider[1];
  const isMissing = isCustom && hasClass(server.installation, provider, environment) === false;
  return { loginModules, missingLoginModules, missingSaslProvider: isMissing ? provider : undefined };
}

const readJmxFile: ReadJmxFile = (path) => {
  try {
    return { text: readText(path), isPrivate: (statSync(path).mode & 0o066) === 0 };
  } catch (error) {
    // A key store or trust store can be large, and only has to be readable.
    return errorCode(error) === tooLargeCode ? { text: '' } : { isAbsent: errorCode(error) === 'ENOENT' };
  }
};
