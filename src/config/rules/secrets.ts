// Warns about passwords that are probably mistyped, and about secrets in places where other users can read them.

import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { readsPasswordFiles } from '../../zookeeper/version.ts';
import type { Finding, Rules } from './rule.ts';

const secretSettings = ['tlsPassphrase', 'quorumPassword', 'quorumOtherUsers', 'saslUsers'] as const;

/** Matches a JVM flag with a password or digest. A flag with the path of a password file does not match. */
const secretFlag = /^-D[\w.-]*(?:password|superdigest)=./i;

/** Matches the zoo.cfg keys for store passwords, which newer ZooKeeper versions can read from a file instead. */
const storePasswordKey = /^ssl\.(?:quorum\.)?(?:key|trust)Store\.password$/;

export const secretRules = {
  'secret-has-whitespace': {
    severity: 'warning',
    reads: [...secretSettings],
    withCustomConfig: 'unchanged',
    find: ({ settings }) => secretSettings.flatMap((name) => checkWhitespace(settings, name)),
  },
  'secret-in-jvm-flags': {
    severity: 'warning',
    reads: [],
    withCustomConfig: 'unchanged',
    find: ({ jvmFlags, customConfig, version }) =>
      jvmFlags
        .filter(({ flag }) => secretFlag.test(flag))
        .map(({ flag, from }) => {
          const property = flag.slice('-D'.length, flag.indexOf('='));
          return {
            subject: from,
            message: `${from} contains the secret ${property}, which is visible to every user in the process list`,
            fix: suggestSaferLocation(property, customConfig?.path, version),
          };
        }),
  },
  'secret-in-extra-config': {
    severity: 'warning',
    reads: ['extraConfig'],
    withCustomConfig: 'skipped',
    find({ settings, version }) {
      if (version === undefined || !readsPasswordFiles(version)) return [];
      const subject = displayName(settings, 'extraConfig');
      return (settings.values.extraConfig ?? [])
        .filter(([key, value]) => storePasswordKey.test(key) && value !== '')
        .map(([key]) => ({
          subject,
          message: `${subject} contains the secret ${key}, which exposes it in the container environment and in zoo.cfg`,
          fix: `write the password to a file and set ${key}Path=FILE, or use ${nativeName(settings, 'tlsDir')} with PEM files`,
        }));
    },
  },
} as const satisfies Rules;

/** Checks a setting that holds either a list of users or a single password. */
function checkWhitespace(settings: Settings, name: (typeof secretSettings)[number]): readonly Finding[] {
  const subject = displayName(settings, name);
  const value = settings.values[name] ?? [];
  if (typeof value !== 'string')
    return value.flatMap((user) => checkPadding(user.password, `the password of user ${user.name}`, subject));
  const findings = checkPadding(value, 'the password', subject);
  // Parsing a password changes the raw text only by removing empty lines from its end.
  const endsWithEmptyLines = value !== settings.origins[name]?.text;
  if (!endsWithEmptyLines) return findings;
  const message = `${subject} ends with empty lines, which are ignored`;
  return [...findings, { subject, message, fix: 'remove the empty lines' }];
}

function checkPadding(password: string, description: string, subject: string): readonly Finding[] {
  if (password === password.trim()) return [];
  const message = `${description} in ${subject} starts or ends with whitespace, which is part of the password`;
  const fix = 'if this is unintended, remove the whitespace everywhere the password is used';
  return [{ subject, message, fix }];
}

/**
 * Returns the fix for a secret in a JVM flag.
 * @param customZooCfg the path of a user-supplied zoo.cfg. With such a file, ZK_TLS_DIR and ZK_EXTRA_CONFIG are not options.
 */
function suggestSaferLocation(
  property: string,
  customZooCfg: string | undefined,
  version: string | undefined,
): string {
  const { tlsDir, extraConfig } = settingsTable;
  const zooCfgKey = /^zookeeper\.(.*)/.exec(property)?.[1] ?? '';
  if (storePasswordKey.test(zooCfgKey) && readsPasswordFiles(version))
    return customZooCfg
      ? `use ${zooCfgKey}Path=FILE in ${customZooCfg}`
      : `use ${tlsDir.env}, or ${zooCfgKey}Path=FILE in ${extraConfig.env}`;
  if (/superdigest$/i.test(property) && !customZooCfg)
    return `move it to ${extraConfig.env}; zoo.cfg is then readable only by the server user`;
  return 'write the flag to a file that only the server user can read, and set JDK_JAVA_OPTIONS=@FILE (Java 9 or newer)';
}
