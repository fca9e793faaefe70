// Defines `Server`, the value that every stage of startup takes, and derives it from the inputs that load.ts reads. The
// membership mode (see mode.ts) is derived first, because the members depend on it.
//
// Nothing here does I/O, so any machine can resolve any member, and tests need no files.

import type { Host } from '../base/host.ts';
import type { Mount } from '../base/mounts.ts';
import type { Problem } from '../base/problem.ts';
import type { DroppedVariable } from '../compat/images/dropped-variables.ts';
import { type ConfigContext, collectJvmFlags, type MachineInputs } from '../config/context.ts';
import { findDynamicConflicts } from '../config/rules/index.ts';
import { resolveNameCheck } from '../config/security.ts';
import { type Ensemble, isStandalone, resolveEnsemble } from '../settings/members.ts';
import type { Certificates } from '../tls/certificate.ts';
import type { OtherDirectory } from '../volume/checks/rules/other-directories.ts';
import type { DynamicConfigState } from '../volume/membership/directory.ts';
import { resolveVolumeState, type VolumeState } from '../volume/state.ts';
import type { DataDirs, UnreadablePath, Volume } from '../volume/volume.ts';
import type { MembershipMode } from '../zookeeper/membership-mode.ts';
import type { NameCheck } from '../zookeeper/version.ts';
import { withListedAddress, withoutListedAddress } from './listed-client-address.ts';
import { findModeChoices, type ModeChoices } from './mode.ts';
import type { DroppedFile } from './read-dropped-files.ts';
import type { SuperUser } from './runtime-files.ts';
import type { SettlingRecord } from './settling-record.ts';

/** Everything that is read from the environment, the machine and the volume, plus the time and the random values. */
export interface ServerInputs extends MachineInputs {
  readonly host: Host;
  /** Problems with unknown variables and with another image's variables. */
  readonly variableProblems: readonly Problem[];
  /** The inputs that startup does not apply, and that may require a restriction (lost-requirements.ts). */
  readonly droppedVariables?: readonly DroppedVariable[] | undefined;
  readonly droppedFiles?: readonly DroppedFile[];
  /** Set to ZOO_ENABLE_AUTH if Bitnami's image would restrict the root znode of a new ensemble (startup/root-acl.ts). */
  readonly rootAclVariable?: string | undefined;
  /** Extra variables for zkServer.sh. A variable whose value is undefined is removed. */
  readonly serverEnvironment: Readonly<Record<string, string | undefined>>;
  readonly certificates: Certificates;
  readonly volume: Volume;
  /** The member list that ZooKeeper stores on the volume. */
  readonly dynamicConfig: DynamicConfigState;
  /** The version of a static member list, in hexadecimal (rewritten-config.ts). */
  readonly retainedListVersion?: string | undefined;
  /** The paths on the volume that exist but cannot be read. */
  readonly unreadable: readonly UnreadablePath[];
  /** Empty outside a container. */
  readonly containerMounts: readonly Mount[];
  /** The data and transaction log directories after following symbolic links. */
  readonly resolvedDirs?: DataDirs;
  /** Directories other than the configured ones, such as another image's defaults, that may contain data. */
  readonly otherDirectoriesWithData: readonly OtherDirectory[];
  /** Undefined outside a pod, and until the pod's first startup has finished. */
  readonly settling?: SettlingRecord | undefined;
  /** The credentials with which zk-member changes the members until the next restart. */
  readonly superUser: SuperUser;
  /** A random ID, used if the volume has none. */
  readonly newVolumeId: string;
  /** The zk-bootstrap version. */
  readonly toolkit: string;
  /** When the volume or the certificates were last read, as an ISO 8601 UTC timestamp. */
  readonly time: string;
}

/** The inputs and the values derived from them. To change an input, resolve the server again. */
export interface Server extends ServerInputs, ConfigContext {
  /** The initial membership mode, and the modes that startup may adopt if the peers turn out to use another one. */
  readonly modes: ModeChoices;
  /** How the JVM verifies hostnames in quorum certificates. */
  readonly nameCheck: NameCheck;
  /** The configured members and this server's ID; undefined if the settings do not determine them. */
  readonly ensemble: Ensemble | undefined;
  /** Why the ensemble is undefined. */
  readonly ensembleProblems: readonly Problem[];
  readonly volumeState: VolumeState;
  /**
   * True if ZooKeeper runs without the quorum protocol. A single server with a stored member list is not standalone,
   * and may have peers by now.
   */
  readonly isStandalone: boolean;
}

/** A server whose ensemble is known. The stages after validation require one. */
export interface MemberServer extends Server {
  readonly ensemble: Ensemble;
}

/** @param peerMode the ensemble's membership mode, if the peers have revealed it */
export function resolveServer(inputs: ServerInputs, peerMode?: MembershipMode): Server {
  const { host, installation, volume } = inputs;
  const settings = withoutListedAddress(inputs.settings);
  const version = settings.values.version ?? installation.version;
  const contextWithoutMode = { ...inputs, settings, ...collectJvmFlags(inputs), version };

  const modes = resolveModes(contextWithoutMode);
  const mode = peerMode ?? modes.initial;
  const context = { ...contextWithoutMode, mode };

  const resolved = resolveEnsemble(host, settings, { allowJoining: mode === 'dynamic' });
  const ensemble = isEnsemble(resolved) ? resolved : undefined;
  return {
    ...context,
    settings: withListedAddress({ ...context, ensemble }),
    modes,
    nameCheck: resolveNameCheck(context),
    ensemble,
    ensembleProblems: isEnsemble(resolved) ? [] : resolved,
    volumeState: resolveVolumeState(volume, ensemble),
    isStandalone: isStandalone(mode, ensemble),
  };
}

export function hasEnsemble(server: Server): server is MemberServer {
  return server.ensemble !== undefined;
}

/** Returns the server as a member of an ensemble that the caller has resolved. */
export function withEnsemble(server: Server, ensemble: Ensemble): MemberServer {
  return {
    ...server,
    ensemble,
    ensembleProblems: [],
    volumeState: resolveVolumeState(server.volume, ensemble),
    isStandalone: isStandalone(server.mode, ensemble),
  };
}

function resolveModes(contextWithoutMode: ServerInputs & Omit<ConfigContext, 'mode'>): ModeChoices {
  const { settings, volume, startsServer, customConfig, retainedListVersion } = contextWithoutMode;
  const { membership, joinServers } = settings.values;
  // A server that joins another deployment's ensemble needs a stored list, even if that ensemble is static.
  if (membership === 'auto' && joinServers !== undefined) return { initial: 'dynamic' };
  const otherSettingsRequireStatic =
    membership === 'auto' && findDynamicConflicts({ ...contextWithoutMode, mode: 'dynamic' }).length > 0;
  // The members are not known yet, so the volume is evaluated without them.
  const choices = findModeChoices(membership, resolveVolumeState(volume), { otherSettingsRequireStatic });
  // Switching modes can move zoo.cfg to the volume, which works only if this process generates it and starts the server.
  // A list that retains its version already has the peers' format.
  const canSwitchModes = startsServer && !customConfig && !retainedListVersion;
  return canSwitchModes ? choices : { initial: choices.initial };
}

function isEnsemble(result: Ensemble | readonly Problem[]): result is Ensemble {
  return !Array.isArray(result);
}
