// Splits a server's host name into its parts. In zk-1.zk-headless.default.svc.cluster.local, the StatefulSet is zk, the
// pod's ordinal is 1, and the rest is the domain. derive-myid.ts turns these parts into the server ID.

import type { Host } from '../base/host.ts';
import { nativeName, type Settings, withEmptyMemberFile } from './resolve.ts';
import { ensembleAndIdentitySettings, settingsTable } from './table.ts';

export interface Hostname {
  /** The first label of the host name, such as `zk-1`. */
  readonly short: string;
  /** The short name without the ordinal, `zk`. */
  readonly base?: string;
  /** The position in the StatefulSet: the ordinal in the short name, or else ZK_POD_INDEX. */
  readonly ordinal?: number;
  /** The ordinal in the short name only, which is undefined if `ordinal` comes from ZK_POD_INDEX. */
  readonly nameOrdinal?: number;
  /** The rest of the full name, `zk-headless.default.svc.cluster.local`. */
  readonly domain?: string;
}

/** Splits the host name into its parts. Settings take precedence over the machine's name. */
export function resolveHostname(host: Host, settings: Settings): Hostname {
  const { hostName = normalize(host.name), podIndex } = settings.values;
  const [short = '', ...domainLabels] = hostName.split('.');
  const domain = settings.values.domain ?? (domainLabels.join('.') || domainInHostsFile(host, short));
  // The ordinal is decimal, so zk-08 is 8. A number with more than nine digits is not an ordinal.
  const [, base, digits] = /^(.*)-([0-9]{1,9})$/.exec(short) ?? [];
  const nameOrdinal = base && digits ? Number(digits) : undefined;
  const ordinal = nameOrdinal ?? podIndex;
  return {
    short,
    // If only the pod index is configured, the short name is the StatefulSet's name.
    ...(base || podIndex !== undefined ? { base: base ?? short } : {}),
    ...(nameOrdinal === undefined ? {} : { nameOrdinal }),
    ...(ordinal === undefined ? {} : { ordinal }),
    ...(domain ? { domain } : {}),
  };
}

function domainInHostsFile(host: Host, short: string): string {
  const fullName = normalize(host.fullName ?? '');
  return fullName.startsWith(`${short}.`) ? fullName.slice(short.length + 1) : '';
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}

/** Returns the fully qualified name, or the short name if the domain is unknown. */
export function fullNameOf({ short, domain }: Hostname): string {
  return domain === undefined ? short : `${short}.${domain}`;
}

/** True if `host` is `fullName` or its leading labels, such as POD.SERVICE.NAMESPACE. Both must be in lower case. */
export function isNameOf(host: string, fullName: string): boolean {
  return `${fullName}.`.startsWith(`${host}.`);
}

/** Defaults to one replica if neither the settings nor the host name suggest an ensemble, as after a plain `docker run`. */
export function withSingleServer(settings: Settings, host: Host): Settings {
  const { origins, invalid } = settings;
  const { ordinal, domain = '' } = resolveHostname(host, settings);
  const looksLikePod = host.isPod || ordinal !== undefined || domain.split('.').includes('svc');
  // An invalid value also shows that the operator intended an ensemble.
  const isConfigured = ensembleAndIdentitySettings.some(
    (name) => invalid.has(name) || (origins[name]?.source ?? 'default') !== 'default',
  );
  if (looksLikePod || isConfigured) return settings;
  const subject = settingsTable.replicas.env;
  return {
    ...settings,
    values: { ...settings.values, replicas: 1 },
    origins: { ...origins, replicas: { source: 'default', displayName: subject, text: '1' } },
    problems: [
      ...settings.problems,
      withEmptyMemberFile(settings, {
        id: 'single-server-assumed',
        severity: 'note',
        subject,
        message: `${subject} is not set, so this is a single server`,
        fix: `set ${subject}=1 to suppress this note; for an ensemble, list its members in ${nativeName(settings, 'members')}`,
      }),
    ],
  };
}
