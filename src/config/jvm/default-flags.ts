// Chooses the JVM flags that the toolkit adds by default: for shutdown, a full heap, JVM error output, DNS caching and sync.

import type { Problem } from '../../base/problem.ts';
import type { Settings } from '../../settings/resolve.ts';
import { type SettingValues, settingsTable } from '../../settings/table.ts';
import type { Java } from '../../zookeeper/installation.ts';
import { jvmDnsCacheSeconds } from '../../zookeeper/settling.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import { type ConfFiles, generatedHeader, generatedPath } from '../conf-files.ts';
import { findProperty, type JvmFlag } from './flags.ts';

/**
 * At exit, HotSpot waits about 300 ms for threads in native code, such as those blocked on a socket. Followers do not
 * start an election until the leader's sockets close, so the wait prolongs every leader restart.
 */
const fastExit = { flag: '-XX:UserThreadWaitAttemptsAtExit=0', sinceRelease: 25 };

/** Returns HotSpot-specific flags. Returns none for an unknown runtime, because an unsupported flag prevents startup. */
export function runtimeFlags(
  java: Java | undefined,
  logFormat: SettingValues['logFormat'],
): readonly string[] {
  if (java?.release === undefined || java.isOpenJ9) return [];
  return [
    // The JVM prints its own messages to stdout by default, but bin/internal/run-server converts only stderr to JSON.
    ...(logFormat === 'json' ? ['-XX:+DisplayVMOutputToStderr'] : []),
    ...(java.release >= fastExit.sinceRelease ? [fastExit.flag] : []),
  ];
}

/**
 * Makes the JVM exit with code 3 when its heap is full. zkServer.sh relies on SIGKILL for that, but the kernel does not deliver
 * SIGKILL to PID 1 from inside the container. An unknown runtime gets the flag too: OpenJ9, and HotSpot since 8u92, accept it.
 * @param jvmFlags the operator's JVM flags, including JAVA_TOOL_OPTIONS, so that an explicit choice is kept
 */
export function outOfMemoryFlags(java: Java | undefined, jvmFlags: readonly JvmFlag[]): readonly string[] {
  const isSetByUser = jvmFlags.some(({ flag }) => /^-XX:[+-]ExitOnOutOfMemoryError$/.test(flag));
  const isUnsupported = java?.release !== undefined && java.release < 8;
  return isSetByUser || isUnsupported ? [] : ['-XX:+ExitOnOutOfMemoryError'];
}

export interface DnsCacheChoice {
  readonly flags: readonly string[];
  /** The security properties file that one of the flags refers to, if it is needed. */
  readonly file: { readonly path: string; readonly text: string } | undefined;
  readonly problems: readonly Problem[];
}

const negativeTtl = 'networkaddress.cache.negative.ttl';

/**
 * Shortens the JVM's DNS caching, because a restarted pod has a new address and may briefly have none. By default, the JVM
 * caches an address for 30 seconds and a failed lookup for 10, which delays ZooKeeper's reconnection to that peer. Failed
 * lookups must still be cached briefly, because ZooKeeper handles votes one at a time, and resolves an absent peer for each. The
 * negative TTL needs a file, because the value in the JDK's java.security takes precedence over a system property.
 * @param jvmFlags the operator's JVM flags from every source
 */
export function chooseDnsCache(
  { values }: Settings,
  jvmFlags: readonly JvmFlag[],
  confFiles: ConfFiles,
): DnsCacheChoice {
  const ttl = findProperty(jvmFlags, 'sun.net.inetaddr.ttl');
  const flags = ttl ? [] : [`-Dsun.net.inetaddr.ttl=${jvmDnsCacheSeconds}`];
  if (values.negativeNameTtl === 'off') return { flags, file: undefined, problems: [] };
  const customFile = findProperty(jvmFlags, 'java.security.properties');
  if (customFile) return { flags, file: undefined, problems: [customSecurityFileNote(customFile)] };
  const path = generatedPath(values.confDir, confFiles, 'java.security');
  return {
    flags: [...flags, `-Djava.security.properties=${path}`],
    file: { path, text: renderSecurityFile(values.negativeNameTtl) },
    problems: [],
  };
}

function renderSecurityFile(seconds: number): string {
  return `# ${generatedHeader} The JVM reads it after its own java.security.
${negativeTtl}=${seconds}
`;
}

function customSecurityFileNote({ flag, from }: JvmFlag): Problem {
  const { env, default: seconds } = settingsTable.negativeNameTtl;
  return {
    id: 'name-cache-not-set',
    severity: 'note',
    subject: from,
    message: `${from} sets ${flag}, so ${env} has no effect; the JVM caches failed DNS lookups for 10 seconds`,
    fix: `add the line ${negativeTtl}=${seconds} to that file, and set ${env}=off`,
  };
}

/**
 * Returns the flag that makes a leader sync a lagging server with a snapshot, never from its transaction logs.
 *
 * Suppose that server 1 falls behind and catches up from a snapshot. Its logs now lack the writes that it missed. If it
 * later leads and syncs server 2 from those logs, server 2 silently misses the same writes, because ZooKeeper does not
 * notice a gap in the middle of the logs (LearnerHandler.syncFollower). A negative snapshotSizeFactor disables syncing
 * from the logs. ZooKeeper 3.4 never syncs from them, so it needs no flag.
 *
 * The server guard, the toolkit's Java add-on (docs/guard.md), detects such gaps and overrides this flag at run time.
 * The flag is passed regardless, so that a server that starts without the guard is safe too.
 */
export function syncFlags(version: string | undefined): readonly string[] {
  return version === undefined || isAtLeast(version, '3.5.0') ? ['-Dzookeeper.snapshotSizeFactor=-1'] : [];
}
