// Collects the setting values that were computed rather than configured, for `zk-gen-config --explain`. Each value has a
// short text for that command's `from` column. For example, on the pod zk-0 the server ID is 1, from "the host name".

import type { ServerConfiguration } from '../config/build.ts';
import { resolveMaxBuffer } from '../config/jvm/max-buffer.ts';
import { findHeapScript } from '../config/jvm/scripts.ts';
import { fullNameOf, type Hostname, isNameOf, resolveHostname } from '../settings/hostname.ts';
import { advertisedHost, type Ensemble } from '../settings/members.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import type { SettingName } from '../settings/table.ts';
import { canReplayWithoutSnapshot } from '../volume/state.ts';
import type { Server } from './server.ts';

interface DerivedSetting {
  readonly value: string;
  readonly from: string;
}

export type DerivedSettings = Readonly<Partial<Record<SettingName, DerivedSetting>>>;

export function deriveSettings(server: Server, configuration: ServerConfiguration): DerivedSettings {
  return {
    ...deriveIdentity(server),
    ...deriveFromVolume(server, configuration),
    ...deriveJvm(server, configuration),
  };
}

function deriveIdentity({ settings, host, ensemble }: Server): DerivedSettings {
  const derived: Partial<Record<SettingName, DerivedSetting>> = {};
  const hostname = resolveHostname(host, settings);
  if (ensemble && settings.values.myId === undefined)
    derived.myId = { value: String(ensemble.myId), from: findIdSource(ensemble, hostname, settings) };
  const { domain } = hostname;
  if (domain && settings.values.domain === undefined)
    derived.domain = { value: domain, from: 'the host name' };
  return derived;
}

function findIdSource(ensemble: Ensemble, hostname: Hostname, settings: Settings): string {
  const listedHost = advertisedHost(ensemble);
  // A member list can mark this server's own line with a wildcard address, such as 0.0.0.0. That line gives the ID.
  if (listedHost === undefined) return 'the wildcard';
  const isFromPodIndex =
    settings.values.podIndex !== undefined && !isNameOf(listedHost, fullNameOf(hostname));
  return isFromPodIndex ? displayName(settings, 'podIndex') : 'the host name';
}

function deriveFromVolume(server: Server, { initLimit }: ServerConfiguration): DerivedSettings {
  const { values } = server.settings;
  const derived: Partial<Record<SettingName, DerivedSetting>> = {};
  // ZooKeeper loads transaction logs without a snapshot only with snapshot.trust.empty. That is safe if they are complete.
  if (canReplayWithoutSnapshot(server.volume))
    derived.snapshotTrustEmpty = { value: 'true', from: 'the transaction logs' };
  if (values.membership === 'auto') derived.membership = deriveMembership(server);
  if (initLimit !== values.initLimit)
    derived.initLimit = { value: String(initLimit), from: 'the snapshot size' };
  return derived;
}

/** Explains what ZK_MEMBERSHIP=auto chose: a member list from the settings (static) or from reconfig (dynamic). */
function deriveMembership({ mode, volumeState }: Server): DerivedSetting {
  // The third mode, `kept`, is a server that was switched from dynamic back to static. It is shown as static.
  const value = mode === 'dynamic' ? 'dynamic' : 'static';
  // The history is the toolkit's file on the volume that records earlier startups, including their mode.
  const isAdoptedAsStatic = mode === 'static' && volumeState.content !== 'empty';
  if (volumeState.history || isAdoptedAsStatic) return { value, from: 'the volume' };
  // On a new volume, `auto` follows the peers, and chooses dynamic for a new ensemble. Settings that conflict with
  // dynamic membership (see `findDynamicConflicts`) make `auto` choose static.
  return { value, from: mode === 'dynamic' ? 'the other servers, or a bootstrap' : 'the other settings' };
}

function deriveJvm(
  { settings, version, certainJvmFlags, userScripts }: Server,
  { archive, guard, heap }: ServerConfiguration,
): DerivedSettings {
  const { values, origins } = settings;
  const derived: Partial<Record<SettingName, DerivedSetting>> = {};
  if (version && values.version === undefined) derived.version = { value: version, from: 'the jars' };
  // The class archive holds preloaded classes that shorten JVM startup. Its manifest records the JVM and jars that it was
  // built for. If the archive is not used, `from` gives the reason.
  if (values.classArchive !== 'off')
    derived.classArchive = archive.flag
      ? { value: archive.flag, from: 'the manifest' }
      : { value: 'not used', from: archive.problem?.id ?? 'none found' };
  // The guard is the toolkit's Java add-on that prevents data loss in a running server (docs/guard.md).
  const isGuardOn = guard.directory !== undefined;
  if (values.guard !== 'off') derived.guard = { value: isGuardOn ? 'on' : 'off', from: guard.reason };
  // The heap can differ from the setting's text: an -Xmx flag overrides it, and `60%` becomes a size such as 1228m.
  const heapSetting = origins.heapSize?.text ?? '';
  const max = heap?.expected.max;
  const script = findHeapScript(userScripts);
  const from = max?.sourceFlag?.from ?? heapSetting;
  if (max && script !== undefined && from !== script)
    derived.heapSize = { value: max.text, from: `${from}, unless ${script} sets the heap` };
  else if (max && max.text !== heapSetting) derived.heapSize = { value: max.text, from };
  const { bytes, sourceFlag } = resolveMaxBuffer(settings, certainJvmFlags) ?? {};
  if (sourceFlag) derived.maxBuffer = { value: String(bytes), from: sourceFlag.from };
  return derived;
}
