// Checks that the configured client and quorum authentication can work. Each rule is keyed by the ID of the problem that it
// reports. A rule is skipped if a setting in its `reads` is invalid. `withCustomConfig` specifies how the rule applies to a
// user-supplied zoo.cfg (see rule.ts).

import { quote } from '../../base/problem.ts';
import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { isAtLeast, rejectsPasswordsInFips } from '../../zookeeper/version.ts';
import { saslProvider, saslProviderLine } from '../../zookeeper/zoo-cfg.ts';
import type { ConfigContext } from '../context.ts';
import { findRejectedPasswordModule, isFipsRequested } from '../fips.ts';
import { jaasProperty } from '../jaas.ts';
import { findProperty } from '../jvm/flags.ts';
import { describeSaslSource } from '../require-auth.ts';
import { findSaslProvider } from '../security.ts';
import { describeExtraConfig, type Finding, fipsMode, type Rules } from './rule.ts';

/** The settings that cause jaas.conf to be generated. */
const passwordSettings = ['quorumPassword', 'saslUsers'] as const;

const kerberosExport = '--add-exports=java.security.jgss/sun.security.krb5=';

const withoutSchemes = 'which admits anonymous clients if no scheme remains';

const passJaasFile = (settings: Settings): string =>
  `pass a JAAS file as -D${jaasProperty}=FILE in ${nativeName(settings, 'jvmFlags')}`;

export const authRules = {
  /**
   * To rotate the quorum password, the operator has the servers accept the old and the new login for a while. The JAAS
   * file has one password per username, so the two logins need different usernames.
   */
  'login-name-repeated': {
    severity: 'error',
    reads: ['quorumUser', 'quorumOtherUsers'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const { quorumUser, quorumOtherUsers = [] } = settings.values;
      const subject = displayName(settings, 'quorumOtherUsers');
      if (!quorumOtherUsers.some(({ name }) => name === quorumUser)) return undefined;
      return {
        subject,
        message: `${subject} repeats the user ${quorumUser}, whose password is set by ${settingsTable.quorumPassword.env}; only one password would work`,
        fix: `use a new username for the new password, such as ${nativeName(settings, 'quorumUser')}=${quorumUser}2`,
      };
    },
  },
  'auth-scheme-without-provider': {
    severity: 'error',
    reads: ['requireAuth', 'tlsDir', 'tlsClientAuth', 'saslUsers', 'extraConfig'],
    withCustomConfig: 'skipped',
    find: (context) => [checkRequiredSasl(context) ?? [], checkRequiredX509(context) ?? []].flat(),
  },
  'login-module-not-found': {
    severity: 'error',
    reads: [],
    withCustomConfig: 'unchanged',
    find: ({ missingLoginModules = [] }) =>
      missingLoginModules.map(({ path, section, className }) => ({
        subject: path,
        message: `section ${section} in ${path} requires Kafka's ${className}, which is not installed; the server would fail to start`,
        fix: 'replace the class name with org.apache.zookeeper.server.auth.DigestLoginModule and keep the options',
      })),
  },
  /** The JVM reads only one JAAS file. The toolkit generates one for passwords, so a JVM flag must not name another. */
  'login-file-given-twice': {
    severity: 'error',
    reads: [...passwordSettings],
    withCustomConfig: 'skipped',
    find(context) {
      const { settings, allJvmFlags } = context;
      const configFlag = findProperty(allJvmFlags, jaasProperty);
      const name = passwordSettings.find((setting) => settings.values[setting] !== undefined);
      if (configFlag === undefined || name === undefined) return undefined;
      const lines = [
        ...(name === 'quorumPassword' ? ['the quorum.auth keys'] : []),
        ...(hasSaslProvider(context) ? [] : [saslProviderLine]),
      ];
      const requirement =
        lines.length > 0 ? `, which needs ${lines.join(' and ')} in ${describeExtraConfig(context)}` : '';
      return {
        subject: configFlag.from,
        message: `${configFlag.from} sets -D${jaasProperty}, which overrides the JAAS file generated from ${displayName(settings, name)}`,
        fix: `remove the flag, or unset ${displayName(settings, name)} and keep the users in that file${requirement}`,
      };
    },
  },
  /** Only a warning, because ZooKeeper starts without the provider. */
  'sasl-provider-not-found': {
    severity: 'warning',
    isExemptFromStrict: true,
    reads: ['extraConfig'],
    withCustomConfig: 'unchanged',
    find: ({ missingSaslProvider }) =>
      missingSaslProvider === undefined
        ? undefined
        : {
            subject: 'authProvider.sasl',
            message: `authProvider.sasl specifies the class ${quote(missingSaslProvider)}, which is not in any installed JAR; clients would get NoAuth`,
            fix: `add its JAR to ZooKeeper's lib directory, or change the class to ${saslProvider[1]}`,
          },
  },
  'sasl-provider-without-jaas': {
    severity: 'warning',
    isExemptFromStrict: true,
    reads: ['saslUsers', 'extraConfig', 'jvmFlags'],
    withCustomConfig: (_files, { settings }) => passJaasFile(settings),
    find({ settings, allJvmFlags }) {
      const hasUsers = settings.values.saslUsers !== undefined || findProperty(allJvmFlags, jaasProperty);
      if (hasUsers || findSaslProvider(settings.values) === undefined) return undefined;
      // ZK_SASL_USERS would conflict with the entry, unless it comes from Confluent's variable.
      const alternative = `${settings.values.dialect === 'confluent' ? 'set' : 'replace the line with'} ${settingsTable.saslUsers.env}_FILE`;
      return {
        subject: 'authProvider.sasl',
        message:
          'authProvider.sasl is set, but no JAAS file defines its users; no client can authenticate with SASL',
        fix: `${passJaasFile(settings)}, or ${alternative}`,
      };
    },
  },
  'fips-mode-refuses-passwords': {
    severity: 'error',
    reads: [...passwordSettings, 'extraConfig', 'jvmFlags'],
    withCustomConfig: 'skipped',
    find(context) {
      const { settings, version } = context;
      if (!isFipsRequested(context) || !rejectsPasswordsInFips(version)) return [];
      return passwordSettings
        .filter((name) => settings.values[name] !== undefined)
        .map((name) => ({
          subject: displayName(settings, name),
          message: `${displayName(settings, name)} needs DIGEST-MD5, which ${version === undefined ? 'ZooKeeper' : `ZooKeeper ${version}`} disables with ${fipsMode}; authentication would always fail`,
          fix: `use certificates instead (${nativeName(settings, 'quorumTlsDir')}, ${nativeName(settings, 'tlsDir')}), or remove ${fipsMode}, which allows DIGEST-MD5`,
        }));
    },
  },
  /** Only a warning, because clients that do not use passwords can still connect. */
  'jaas-passwords-in-fips-mode': {
    severity: 'warning',
    reads: ['extraConfig', 'jvmFlags'],
    withCustomConfig: 'unchanged',
    find(context) {
      const rejected = findRejectedPasswordModule(context);
      if (rejected === undefined) return undefined;
      return {
        subject: rejected.path,
        message: `section ${rejected.section} in ${rejected.path} uses passwords, which ZooKeeper rejects in FIPS mode`,
        fix: `set fips-mode=false in ${context.customConfig?.path ?? settingsTable.extraConfig.env}; TLS connections then verify hostnames`,
      };
    },
  },
  'sasl-users-missing': {
    severity: 'warning',
    reads: ['saslUsers'],
    withCustomConfig: 'unchanged',
    find({ settings, saslUsersInAcls, allJvmFlags, customConfig }) {
      // The users in a custom JAAS file are unknown.
      if (findProperty(allJvmFlags, jaasProperty) !== undefined) return undefined;
      const { dataDir, saslUsers = [] } = settings.values;
      const missing = saslUsersInAcls.filter((user) => !saslUsers.some(({ name }) => name === user));
      if (missing.length === 0) return undefined;
      const names = missing.slice(0, 3).map(quote).join(', ');
      return {
        subject: dataDir,
        message: `${dataDir} has znodes restricted to the SASL user ${names}${missing.length > 3 ? ' and others' : ''}, for which no credentials are configured; clients would get NoAuth`,
        fix: customConfig
          ? passJaasFile(settings)
          : `add the credentials to ${settingsTable.saslUsers.env}_FILE, or ${passJaasFile(settings)}`,
      };
    },
  },
  /**
   * ZooKeeper 3.4 reads the default realm from a JDK class that Java 16 and newer do not export. Without the realm, no
   * name rule matches its principals, and authentication fails with KerberosName$NoMatchingRule.
   */
  'kerberos-needs-export': {
    severity: 'warning',
    reads: [],
    withCustomConfig: 'unchanged',
    find({ settings, installation: { java }, version, allJvmFlags }) {
      const hasFlag = (prefix: string) => allJvmFlags.some(({ flag }) => flag.startsWith(prefix));
      if (java?.release === undefined || java.release < 16) return undefined;
      if (version === undefined || isAtLeast(version, '3.5.0')) return undefined;
      // A java.security.krb5 property is the sign that the server uses Kerberos.
      if (!hasFlag('-Djava.security.krb5.') || hasFlag(kerberosExport)) return undefined;
      return {
        subject: java.path,
        message: `${java.path} is Java ${java.release}, on which ZooKeeper ${version} cannot read the default Kerberos realm; it would reject every Kerberos client`,
        fix: `add ${kerberosExport}ALL-UNNAMED to ${nativeName(settings, 'jvmFlags')}, or use ZooKeeper 3.5 or newer`,
      };
    },
  },
} as const satisfies Rules;

function checkRequiredSasl(context: ConfigContext): Finding | undefined {
  const { settings, allJvmFlags } = context;
  const { requireAuth = [], saslUsers } = settings.values;
  const hasCustomSasl = hasSaslProvider(context) && findProperty(allJvmFlags, jaasProperty) !== undefined;
  if (!requireAuth.includes('sasl') || saslUsers !== undefined || hasCustomSasl) return undefined;
  const subject = displayName(settings, 'requireAuth');
  return {
    subject,
    message: `${subject} requires sasl, but no client can authenticate without ${settingsTable.saslUsers.env}`,
    fix: `set ${describeSaslSource(settings)}, or remove sasl from ${subject}, ${withoutSchemes}`,
  };
}

function checkRequiredX509(context: ConfigContext): Finding | undefined {
  const { settings } = context;
  const { requireAuth = [], tlsDir, tlsClientAuth } = settings.values;
  const requestsCertificates =
    tlsDir === undefined
      ? hasCustomProvider(context, 'X509AuthenticationProvider')
      : tlsClientAuth !== 'none';
  if (!requireAuth.includes('x509') || requestsCertificates) return undefined;
  const subject = displayName(settings, 'requireAuth');
  const otherCause = tlsClientAuth === 'none' ? ` or with ${nativeName(settings, 'tlsClientAuth')}=none` : '';
  return {
    subject,
    message: `${subject} requires x509, but client certificates are not requested without ${settingsTable.tlsDir.env}${otherCause}`,
    fix: `set ${nativeName(settings, 'tlsDir')}, with ${nativeName(settings, 'tlsClientAuth')}=need or want, or remove x509 from ${subject}, ${withoutSchemes}`,
  };
}

function hasSaslProvider(context: ConfigContext): boolean {
  return (
    findSaslProvider(context.settings.values) !== undefined ||
    hasCustomProvider(context, 'SASLAuthenticationProvider')
  );
}

function hasCustomProvider({ settings, allJvmFlags }: ConfigContext, className: string): boolean {
  const { extraConfig = [] } = settings.values;
  return (
    extraConfig.some(([key, value]) => key.startsWith('authProvider.') && value.includes(className)) ||
    allJvmFlags.some(({ flag }) => flag.startsWith('-Dzookeeper.authProvider.') && flag.includes(className))
  );
}
