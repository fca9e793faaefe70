// The rules of logins: of clients, of the servers among themselves, and of what they need of the JVM.
import { quote } from '../../problem.ts';
import { spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { refusesPasswordsInFips } from '../../zookeeper/tls-support.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import { findProperty } from '../jvm-flags.ts';
import { loginProperty } from '../login-modules.ts';
import { demandsFips } from '../tls.ts';
import { fipsMode, type Rules } from './rule.ts';

/** Each needs a file of logins, which is made from it. */
const passwordSettings = ['quorumPassword', 'saslUsers'] as const;

const kerberosExport = '--add-exports=java.security.jgss/sun.security.krb5=';

export const loginRules = {
  'login-name-repeated': {
    severity: 'error',
    about: ['quorumUser', 'quorumOtherUsers'],
    find({ settings }) {
      const { quorumUser, quorumOtherUsers = [] } = settings.values;
      const subject = spelling(settings, 'quorumOtherUsers');
      return quorumOtherUsers.some(({ name }) => name === quorumUser)
        ? [
            {
              subject,
              message: `${subject} repeats the user ${quorumUser}, whose password is set by ${table.quorumPassword.env}; only one password would work`,
              fix: `use a new username for the new password, such as ${table.quorumUser.env}=${quorumUser}2`,
            },
          ]
        : [];
    },
  },
  'auth-scheme-without-provider': {
    severity: 'error',
    about: ['requireAuth', 'tlsDir', 'tlsClientAuth', 'saslUsers', 'extraConfig'],
    find({ settings, jvmFlags }) {
      const { requireAuth = [], tlsDir, tlsClientAuth, saslUsers, extraConfig = [] } = settings.values;
      const subject = spelling(settings, 'requireAuth');
      const hasProvider = (name: string) =>
        extraConfig.some(([key, value]) => key.startsWith('authProvider.') && value.includes(name));
      const hasLogins =
        saslUsers !== undefined ||
        (hasProvider('SASLAuthenticationProvider') &&
          jvmFlags.some(({ flag }) => flag.startsWith('-Djava.security.auth.login.config=')));
      const hasCertificates =
        (tlsDir !== undefined && tlsClientAuth !== 'none') ||
        (tlsDir === undefined && hasProvider('X509AuthenticationProvider'));
      return [
        ...(requireAuth.includes('sasl') && !hasLogins
          ? [
              {
                subject,
                message: `${subject} requires sasl, but no client can authenticate without ${table.saslUsers.env}`,
                fix: `set ${table.saslUsers.env}_FILE, or remove sasl from ${subject}`,
              },
            ]
          : []),
        ...(requireAuth.includes('x509') && !hasCertificates
          ? [
              {
                subject,
                message: `${subject} requires x509, but client certificates are not requested without ${table.tlsDir.env}${tlsClientAuth === 'none' ? ` or with ${table.tlsClientAuth.env}=none` : ''}`,
                fix: `set ${table.tlsDir.env}, with ${table.tlsClientAuth.env}=need or want, or remove x509 from ${subject}`,
              },
            ]
          : []),
      ];
    },
  },
  'login-module-not-found': {
    severity: 'error',
    about: [],
    withOwnFile: 'unchanged',
    find: ({ missingLoginModules = [] }) =>
      missingLoginModules.map(({ path, section, className }) => ({
        subject: path,
        message: `section ${section} in ${path} requires Kafka's ${className}, which is not installed; the server would fail to start`,
        fix: 'replace the class name with org.apache.zookeeper.server.auth.DigestLoginModule and keep the options',
      })),
  },
  'login-file-given-twice': {
    severity: 'error',
    about: [...passwordSettings],
    withOwnFile: 'skipped',
    find({ settings, allJvmFlags }) {
      const given = findProperty(allJvmFlags, loginProperty);
      const name = passwordSettings.find((each) => settings.values[each] !== undefined);
      return given !== undefined && name !== undefined
        ? [
            {
              subject: given.from,
              message: `${given.from} sets -D${loginProperty}, which overrides the JAAS file generated from ${spelling(settings, name)}`,
              fix: `remove the flag, or unset ${spelling(settings, name)} and keep the users in that file`,
            },
          ]
        : [];
    },
  },
  'fips-mode-refuses-passwords': {
    severity: 'error',
    about: [...passwordSettings, 'extraConfig', 'jvmFlags'],
    withOwnFile: 'skipped',
    find(situation) {
      const { settings, version } = situation;
      if (!demandsFips(situation) || !refusesPasswordsInFips(version)) return [];
      return passwordSettings
        .filter((name) => settings.values[name] !== undefined)
        .map((name) => ({
          subject: spelling(settings, name),
          message: `${spelling(settings, name)} needs DIGEST-MD5, which ${version === undefined ? 'ZooKeeper' : `ZooKeeper ${version}`} disables with ${fipsMode}; authentication would always fail`,
          fix: `remove ${fipsMode}, or use certificates instead: ${table.quorumTlsDir.env}, ${table.tlsDir.env}`,
        }));
    },
  },
  'sasl-users-missing': {
    severity: 'warning',
    about: ['saslUsers'],
    withOwnFile: 'unchanged',
    find({ settings, saslUsers: users, allJvmFlags }) {
      const { dataDir, saslUsers = [] } = settings.values;
      const missing = users.filter((user) => !saslUsers.some(({ name }) => name === user));
      const names = missing.slice(0, 3).map(quote).join(', ');
      return missing.length > 0 &&
        // The users in a JAAS file of the operator are not known.
        findProperty(allJvmFlags, loginProperty) === undefined
        ? [
            {
              subject: dataDir,
              message: `${dataDir} has znodes restricted to the SASL user ${names}${missing.length > 3 ? ' and others' : ''}, for which no credentials are configured; clients would get NoAuth`,
              fix: `add the credentials to ${table.saslUsers.env}_FILE, or pass a JAAS file as -D${loginProperty}=FILE in ${table.jvmFlags.env}`,
            },
          ]
        : [];
    },
  },
  /**
   * Up to 3.4, ZooKeeper reads the default realm from a class of the JDK that Java 16 and newer do not export; without
   * it no rule applies to a principal that has the default realm (KerberosName$NoMatchingRule).
   */
  'kerberos-needs-export': {
    severity: 'warning',
    about: [],
    withOwnFile: 'unchanged',
    find({ installation: { java }, version, allJvmFlags }) {
      const has = (start: string) => allJvmFlags.some(({ flag }) => flag.startsWith(start));
      return java?.release !== undefined &&
        java.release >= 16 &&
        version !== undefined &&
        !isAtLeast(version, '3.5.0') &&
        has('-Djava.security.krb5.') &&
        !has(kerberosExport)
        ? [
            {
              subject: java.path,
              message: `${java.path} is Java ${java.release}, on which ZooKeeper ${version} cannot read the default Kerberos realm; it would reject every Kerberos client`,
              fix: `add ${kerberosExport}ALL-UNNAMED to ${table.jvmFlags.env}, or use ZooKeeper 3.5 or newer`,
            },
          ]
        : [];
    },
  },
} as const satisfies Rules;
