// Without an explicit member list, the members and this server's ID are derived from ZK_REPLICAS and a pod name such as
// zk-1, whose ordinal is 1. This file checks that those inputs are present and agree with each other. A setting in
// `invalid` has already been reported, so it is not also reported as missing.

import { pauseSync } from '../base/gitops.ts';
import { type Problem, quote } from '../base/problem.ts';
import { restartTogether } from '../base/rollout.ts';
import type { Hostname } from './hostname.ts';
import { displayName, nativeName, type Settings, suggestSetting, withEmptyMemberFile } from './resolve.ts';
import { settingsTable } from './table.ts';

interface Replica extends Hostname {
  readonly isPod: boolean;
  /** True if a pod whose ordinal is too high for ZK_REPLICAS may join the running ensemble. */
  readonly allowJoining: boolean;
}

export function checkReplica(replica: Replica, settings: Settings): readonly Problem[] {
  return [
    requireReplicaCount(settings),
    requireOrdinal(replica, settings),
    requireNameForPodIndex(replica, settings),
    requireDomain(replica, settings),
    checkPodIndex(replica, settings),
    checkOrdinalStart(replica, settings),
    checkOrdinalWithinReplicas(replica, settings),
    checkConfiguredId(replica, settings),
  ].filter((problem) => problem !== undefined);
}

function requireReplicaCount(settings: Settings): Problem | undefined {
  const { values, invalid } = settings;
  if (values.replicas !== undefined || invalid.has('replicas')) return undefined;
  const subject = settingsTable.replicas.env;
  const suggestCount = (count: string): string =>
    `set ${subject} to ${count} (${subject}=1 for a standalone server), or list the members in ${nativeName(settings, 'members')}${suggestUnusedLayout(settings)}; to use another image's variables, set ${nativeName(settings, 'dialect')}=official, bitnami or confluent`;
  return withEmptyMemberFile(settings, {
    id: 'replicas-missing',
    severity: 'error',
    subject,
    message: `${subject} is not set; the number of servers is unknown`,
    fix: suggestCount('the number of servers'),
    inPod: { fix: suggestCount("the StatefulSet's replica count") },
  });
}

/**
 * Extends the fix if the data or volume is in another image's directories (`unusedLayout`). Setting the members turns off the
 * detection of that image, so the operator must set the directories too.
 */
function suggestUnusedLayout(settings: Settings): string {
  const { unusedLayout, origins } = settings;
  if (unusedLayout === undefined) return '';
  const assignments = (['dataDir', 'dataLogDir'] as const)
    .filter((name) => origins[name]?.source === 'default')
    .map((name) => suggestSetting(settings, name, unusedLayout[name]));
  return `, and in both cases set ${assignments.join(' and ')}, which keeps the data on its volume`;
}

function requireOrdinal({ short, ordinal }: Replica, settings: Settings): Problem | undefined {
  const { replicas, hostName } = settings.values;
  if (ordinal !== undefined || replicas === 1 || settings.invalid.has('hostName')) return undefined;
  const subject = hostName === undefined ? 'host name' : displayName(settings, 'hostName');
  const fix = `set ${nativeName(settings, 'hostName')}, or list the members in ${nativeName(settings, 'members')}`;
  return withEmptyMemberFile(settings, {
    id: 'ordinal-missing',
    severity: 'error',
    subject,
    message: `${subject} ${quote(short)} does not end in an ordinal, such as the 0 in zk-0`,
    fix,
    inPod: { fix: `run the server in a StatefulSet, ${fix}` },
  });
}

function requireNameForPodIndex(
  { short, ordinal, nameOrdinal }: Replica,
  settings: Settings,
): Problem | undefined {
  const isOrdinalFromPodIndex = ordinal !== undefined && nameOrdinal === undefined;
  if (!isOrdinalFromPodIndex || settings.values.hostName !== undefined) return undefined;
  const subject = displayName(settings, 'podIndex');
  return {
    id: 'pod-index-without-name',
    severity: 'error',
    subject,
    message: `${subject} needs the StatefulSet name in ${settingsTable.hostName.env}; the hostname ${quote(short)} has no ordinal`,
    fix: `set ${nativeName(settings, 'hostName')} to the part of the servers' host names that precedes the ordinal, without the hyphen`,
    inPod: {
      fix: `set ${nativeName(settings, 'hostName')} to the StatefulSet name or the pod's metadata.name`,
    },
  };
}

function requireDomain({ short, domain, isPod }: Replica, settings: Settings): Problem | undefined {
  const { values, invalid } = settings;
  const needsDomain = isPod && values.replicas !== 1;
  if (!needsDomain || domain !== undefined || invalid.has('domain')) return undefined;
  return {
    id: 'domain-missing',
    severity: 'error',
    subject: 'domain',
    message: `the domain of ${quote(short)} is unknown because /etc/hosts has no fully qualified name for it; peer hostnames cannot be derived`,
    fix: `set the StatefulSet's serviceName to its headless Service, or ${nativeName(settings, 'domain')} to SERVICE.NAMESPACE.svc.cluster.local`,
  };
}

function checkPodIndex(replica: Replica, settings: Settings): Problem | undefined {
  const { podIndex } = settings.values;
  const { nameOrdinal } = replica;
  if (podIndex === undefined || nameOrdinal === undefined || podIndex === nameOrdinal) return undefined;
  const subject = displayName(settings, 'podIndex');
  return {
    id: 'pod-index-differs',
    severity: 'error',
    subject,
    message: `${subject}=${podIndex}, but the ordinal of ${describe(replica)} is ${nameOrdinal}`,
    fix: `unset ${subject}`,
  };
}

function checkOrdinalStart(replica: Replica, settings: Settings): Problem | undefined {
  const { ordinalStart } = settings.values;
  if (replica.ordinal === undefined || replica.ordinal >= ordinalStart) return undefined;
  const subject = displayName(settings, 'ordinalStart');
  return {
    id: 'ordinal-before-start',
    severity: 'error',
    subject,
    message: `${subject}=${ordinalStart}, but the ordinal of ${describe(replica)} is ${replica.ordinal}`,
    fix: `set ${subject} to the first server's ordinal (0 by default)`,
    inPod: { fix: `set ${subject} to the StatefulSet's spec.ordinals.start (0 by default)` },
  };
}

function checkOrdinalWithinReplicas(replica: Replica, settings: Settings): Problem | undefined {
  const { replicas, ordinalStart } = settings.values;
  if (replica.allowJoining || replica.ordinal === undefined || replicas === undefined) return undefined;
  const neededReplicas = replica.ordinal - ordinalStart + 1;
  if (neededReplicas <= replicas) return undefined;
  const subject = displayName(settings, 'replicas');
  const startFix = `if the ordinals do not start at ${ordinalStart}, set ${nativeName(settings, 'ordinalStart')}`;
  return {
    id: 'ordinal-outside-replicas',
    severity: 'error',
    subject,
    message: `${subject}=${replicas}, but ${describe(replica)} needs at least ${neededReplicas}`,
    // The name of a machine, such as ip-10-0-0-12, can end in any number.
    fix: `the ensemble has static membership: stop this server; or set ${subject} to the number of servers everywhere and ${restartTogether}; ${startFix} to the first ordinal instead; if ${replica.ordinal} is not an ordinal, unset ${subject} and list the members in ${nativeName(settings, 'members')}`,
    inPod: {
      fix: `the ensemble has static membership: ${pauseSync} and scale back to ${replicas}; or set ${subject} to the StatefulSet's spec.replicas and ${restartTogether}; ${startFix} to spec.ordinals.start instead`,
      hasRestartSteps: true,
    },
  };
}

function checkConfiguredId(replica: Replica, settings: Settings): Problem | undefined {
  const { myId, idOffset } = settings.values;
  if (myId === undefined || replica.ordinal === undefined) return undefined;
  const derivedId = replica.ordinal + idOffset;
  if (myId === derivedId) return undefined;
  const offset = myId - replica.ordinal;
  const offsetFix =
    offset < 0 ? '' : `set ${suggestSetting(settings, 'idOffset', String(offset))} on every server, or `;
  const subject = displayName(settings, 'myId');
  return {
    id: 'id-differs-from-ordinal',
    severity: 'error',
    subject,
    message: `${subject}=${myId}, but ${describe(replica)} has the id ${derivedId}: its ordinal plus ${settingsTable.idOffset.env}=${idOffset}`,
    fix: `for a new server, unset ${subject}; to keep the ID ${myId}, ${offsetFix}list the members with their IDs in ${nativeName(settings, 'members')}`,
  };
}

function describe({ isPod, short }: Replica): string {
  return `${isPod ? 'pod' : 'host'} ${short}`;
}
