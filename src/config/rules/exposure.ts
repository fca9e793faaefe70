// Warns about ports that expose more than the configuration suggests.

import type { Problem } from '../../base/problem.ts';
import { findListedLine } from '../../settings/members.ts';
import { displayName, nativeName } from '../../settings/resolve.ts';
import { canonicalHost, isLoopback, isWildcard } from '../../zookeeper/address.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import { findAdminAddress, findAdminPort } from '../admin-server.ts';
import type { ConfigContext } from '../context.ts';
import { chooseGuard } from '../jvm/guard.ts';
import { isSecretEntry } from '../private-entries.ts';
import { isPlaintextLoopbackOnly } from '../security.ts';
import { describeExtraConfig, type EnsembleContext, type Finding, type Rules } from './rule.ts';

export const exposureRules = {
  'admin-server-shows-secrets': {
    severity: 'warning',
    isExemptFromStrict: true,
    reads: ['adminPort', 'extraConfig', 'guard'],
    withCustomConfig: 'unchanged',
    find(context) {
      const { directory, reason } = chooseGuard(context, context.ensemble);
      return directory === undefined ? findShownSecrets(context, reason) : undefined;
    },
  },
  'client-address-not-bound': {
    severity: 'warning',
    isExemptFromStrict: true,
    reads: ['members', 'clientPortAddress', 'extraConfig'],
    // ZooKeeper reads the server lines of a user-supplied file itself.
    withCustomConfig: 'skipped',
    find(context) {
      const line = findListedLine(context.settings, context.ensemble.myId);
      return [
        ...checkPlaintextAddress(context, line?.client?.address),
        ...checkSecureAddress(context, line?.secureClient?.address),
      ];
    },
  },
} as const satisfies Rules<EnsembleContext>;

/** Returns the warning that java.env prints if the guard is enabled, but zkServer.sh is about to start a server without it. */
export function warnOfUnguardedStart(context: ConfigContext): Problem | undefined {
  const finding = findShownSecrets(context, "it needs zkServer.sh start-foreground and the toolkit's files");
  return finding && { ...finding, id: 'admin-server-shows-secrets', severity: 'warning' };
}

/** @param reason why the guard, which would hide the secrets, is off */
function findShownSecrets(context: ConfigContext, reason: string): Finding | undefined {
  const [port, address] = [findAdminPort(context), findAdminAddress(context)];
  const hasCommand = context.version === undefined || isAtLeast(context.version, '3.6.0');
  if (port === undefined || !hasCommand) return undefined;
  if (address && isLoopback(canonicalHost(address.replace(/^\[|\]$/g, '')))) return undefined;
  const secrets = listSecretProperties(context);
  if (secrets.length === 0) return undefined;
  const restrict =
    address === undefined
      ? `add admin.serverAddress=127.0.0.1 to ${describeExtraConfig(context)}`
      : `change the AdminServer's address from ${address} to 127.0.0.1`;
  return {
    subject: 'AdminServer',
    message: `the AdminServer's system_properties command shows ${secrets.join(', ')} to anyone who can reach ${port === 0 ? 'its port' : `port ${port}`}, because the server guard is off (${reason})`,
    fix: `${restrict}; first replace any HTTP probe of that port with zk-ok`,
  };
}

/** Names each secret that becomes a system property, with its source. A metrics provider gets its keys directly. */
function listSecretProperties({ settings, allJvmFlags, userScripts }: ConfigContext): readonly string[] {
  const describe = (entry: ConfigEntry, source: string): readonly string[] =>
    isSecretEntry(entry) ? [`${entry[0]} (${source})`] : [];
  const entries = (settings.values.extraConfig ?? []).filter(([key]) => !key.startsWith('metricsProvider.'));
  return [
    ...entries.flatMap((entry) => describe(entry, displayName(settings, 'extraConfig'))),
    ...allJvmFlags.flatMap(({ flag, from }) => {
      const [, key, value] = /^["']?-D([^=]+)=(.*)/.exec(flag) ?? [];
      // The flags of a script lack their quoted values, so an empty value proves nothing.
      const mayHaveValue = value !== '' || userScripts.some(({ path }) => path === from);
      return key !== undefined && mayHaveValue ? describe([key, value || 'unknown'], from) : [];
    }),
  ];
}

function checkPlaintextAddress(context: ConfigContext, listed: string | undefined): readonly Finding[] {
  const { settings, mode } = context;
  if (isPlaintextLoopbackOnly(settings.values)) return [];
  // loopback-address-not-bound reports this case.
  if (settings.values.clientPortAddress === undefined && isLoopback(canonicalHost(listed ?? ''))) return [];
  const fix =
    mode === 'static'
      ? `set ${nativeName(settings, 'clientPortAddress')}=${listed}`
      : 'restrict the port with a firewall, because members with dynamic membership share one bind address';
  return compareAddresses(context, 'client', listed, settings.values.clientPortAddress, fix);
}

function checkSecureAddress(context: ConfigContext, listed: string | undefined): readonly Finding[] {
  const { values } = context.settings;
  if (isPlaintextLoopbackOnly(values)) {
    const fix = `set ${nativeName(context.settings, 'clientPortAddress')}=${listed}`;
    return compareAddresses(context, 'secure client', listed, values.clientPortAddress, fix);
  }
  const key = 'secureClientPortAddress';
  // ZK_TLS_DIR reserves the key.
  const fix = values.tlsDir
    ? 'restrict the port with a firewall'
    : `set ${key}=${listed} in ${describeExtraConfig(context)}`;
  return compareAddresses(context, 'secure client', listed, new Map(values.extraConfig).get(key), fix);
}

function compareAddresses(
  { settings }: ConfigContext,
  portName: string,
  listed: string | undefined,
  bound: string | undefined,
  fix: string,
): readonly Finding[] {
  if (listed === undefined || isWildcard(canonicalHost(listed))) return [];
  if (bound !== undefined && canonicalHost(bound) === canonicalHost(listed)) return [];
  const subject = displayName(settings, 'members');
  const message = `${subject} has the ${portName} address ${listed} for this server, but the port listens on ${bound ?? 'all addresses'}`;
  return [{ subject, message, fix: `${fix}; or, to accept that, remove the client address from ${subject}` }];
}
