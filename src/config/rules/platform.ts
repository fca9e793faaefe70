// Checks the settings against what the machine has: the user account, the installed JARs, the Java release and the
// ZooKeeper version. Each rule is keyed by the ID of the problem that it reports. `withCustomConfig: 'unchanged'` means
// that the rule also applies if the user supplies zoo.cfg.

import { quote } from '../../base/problem.ts';
import { formatRemoval } from '../../settings/definition.ts';
import { displayName, nativeName, type Settings, suggestSetting } from '../../settings/resolve.ts';
import { settingEntries, settingsTable } from '../../settings/table.ts';
import { isNewerThanTested, newestTestedLine } from '../../zookeeper/release-lines.ts';
import { enforcesSchemes, isAtLeast, isKnownIn } from '../../zookeeper/version.ts';
import type { ConfigContext } from '../context.ts';
import { findJavaHomeScript } from '../jvm/scripts.ts';
import { suggestRequiredAuth } from '../require-auth.ts';
import { findRemovedFlags } from './removed-flags.ts';
import type { Finding, Rules } from './rule.ts';
import { checkZkServerVariables } from './zk-server-variables.ts';

const providerKey = 'metricsProvider.className';

/** Returns the metrics provider class in ZK_EXTRA_CONFIG, if there is one. */
export function findMetricsProvider({ values }: Settings): string | undefined {
  return values.extraConfig?.find(([name]) => name === providerKey)?.[1];
}

export const machineRules = {
  'unknown-user': {
    severity: 'error',
    reads: ['user'],
    withCustomConfig: 'unchanged',
    find({ settings, uid, account, isPreview }) {
      const subject = displayName(settings, 'user');
      // Only root switches to the account. A preview only prints the configuration, possibly on another machine.
      if (uid !== 0 || account !== undefined || isPreview) return undefined;
      return {
        subject,
        message: `${subject}=${settings.origins.user?.text ?? settingsTable.user.default}: no such user on this system`,
        fix: `create the user in the image, or set ${nativeName(settings, 'user')} to UID:GID, such as 1000:1000, or to root`,
      };
    },
  },
  'metrics-provider-not-found': {
    severity: 'error',
    reads: ['extraConfig'],
    withCustomConfig: 'unchanged',
    find({ settings, hasMetricsProvider, customConfig }) {
      const provider = findMetricsProvider(settings);
      const subject = displayName(settings, 'extraConfig');
      if (provider === undefined || hasMetricsProvider !== false) return undefined;
      const prometheus = customConfig
        ? ''
        : `; for Prometheus, set ${nativeName(settings, 'metricsPort')} instead`;
      return {
        subject,
        message: `${providerKey} in ${subject} specifies the class ${quote(provider)}, which is not in any installed JAR; the server would not start`,
        fix: `add its JAR to ZooKeeper's lib directory, or remove the line${prometheus}`,
      };
    },
  },
  'jvm-flag-removed': {
    severity: 'error',
    reads: [],
    withCustomConfig: 'unchanged',
    find({ startsServer, installation: { java }, certainJvmFlags, userScripts }) {
      // A script that sets JAVA_HOME may select a runtime that still has the flags.
      if (findJavaHomeScript(userScripts) !== undefined) return [];
      // Only zk-entrypoint starts the server; other commands may see a different Java.
      return findRemovedFlags(java, certainJvmFlags).map((finding) =>
        startsServer ? finding : { ...finding, severity: 'warning', isExemptFromStrict: true },
      );
    },
  },
  'invalid-value': {
    severity: 'error',
    reads: [],
    withCustomConfig: 'unchanged',
    find: checkZkServerVariables,
  },
} as const satisfies Rules;

export const versionRules = {
  'setting-needs-newer-zookeeper': {
    severity: 'error',
    reads: [],
    withCustomConfig: 'unchanged',
    find(context) {
      const { settings, version, customConfig } = context;
      if (version === undefined) return undefined;
      // The keys of a user-supplied zoo.cfg are checked separately, but the log configuration may still be generated.
      if (customConfig) return checkJsonLogging(settings, version);
      return [
        ...checkSettingVersions(settings, version),
        ...checkAuthSchemes(context, version),
        ...checkJsonLogging(settings, version),
      ];
    },
  },
  'zookeeper-not-tested': {
    severity: 'warning',
    reads: ['guard'],
    withCustomConfig: 'unchanged',
    find({ settings, version, installation }) {
      // Whether the guard runs depends on the installed release, even if ZK_VERSION names another.
      const release = installation.version ?? version;
      // Turning the guard off accepts the risk. It silences this warning, which would otherwise fail startup with ZK_STRICT.
      if (!isNewerThanTested(release) || settings.values.guard === 'off') return undefined;
      const subject = `ZooKeeper ${release}`;
      return {
        subject,
        message: `${subject} is newer than the tested releases, so the server guard is off: an ensemble member keeps running after a failed transaction log write, which can lose later writes, and lagging members sync from snapshots; misspelled zoo.cfg keys get no suggestion`,
        fix: `upgrade zk-bootstrap, or use ZooKeeper ${newestTestedLine}; to accept the risk, set ${suggestSetting(settings, 'guard', 'off')}`,
      };
    },
  },
} as const satisfies Rules;

function checkSettingVersions(settings: Settings, version: string): readonly Finding[] {
  return settingEntries.flatMap(([name, { since }]) => {
    const origin = settings.origins[name];
    if (!since || !origin || origin.source === 'default' || isKnownIn(version, since)) return [];
    // A backported setting has one first version for each release line.
    const needed = `ZooKeeper ${since.join(' or ')} or newer`;
    return {
      subject: origin.displayName,
      message: `${origin.displayName} needs ${needed}; this is ${version}`,
      fix: `use ${needed}, or ${formatRemoval(origin.displayName)} to run without that feature`,
    };
  });
}

function checkJsonLogging(settings: Settings, version: string): readonly Finding[] {
  if (settings.values.logFormat !== 'json' || isAtLeast(version, '3.8.0')) return [];
  const subject = displayName(settings, 'logFormat');
  const message = `${subject}=json needs ZooKeeper 3.8.0 or newer; this is ${version}, whose log4j cannot write JSON`;
  return [{ subject, message, fix: `unset ${subject}, or use ZooKeeper 3.8.0 or newer` }];
}

/** Before ZooKeeper 3.7, SASL is the only authentication scheme that a server can require. */
function checkAuthSchemes({ settings, mode }: ConfigContext, version: string): readonly Finding[] {
  const { requireAuth } = settings.values;
  const isSaslOnly = requireAuth?.length === 1 && requireAuth[0] === 'sasl';
  if (requireAuth === undefined || isSaslOnly || enforcesSchemes(version)) return [];
  const subject = displayName(settings, 'requireAuth');
  // Dynamic membership needs the digest scheme for the zk-member command, so the fix cannot require only sasl.
  const change =
    mode === 'dynamic'
      ? `set ${subject} to an empty string, which admits anonymous clients`
      : suggestRequiredAuth(settings, version, 'sasl');
  const message = `${subject}=${requireAuth.join(',')} needs ZooKeeper 3.7.0 or newer; this is ${version}, which can enforce only sasl`;
  return [{ subject, message, fix: `use ZooKeeper 3.7.0 or newer, or ${change}` }];
}
