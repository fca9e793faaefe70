// The rules of secrets: none is where others can read it.
import { spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { readsPasswordFiles } from '../../zookeeper/tls-support.ts';
import type { Rules } from './rule.ts';

/** A flag with a password or digest; the path of a file with one is none. */
const secretFlag = /^-D[\w.-]*(?:password|superdigest)=./i;

/** What else gives the server the secret of a system property. */
function secretElsewhere(property: string): string {
  const [, store] = /^zookeeper\.(ssl\.(?:quorum\.)?(?:key|trust)Store\.password)$/.exec(property) ?? [];
  if (store) return `use ${table.tlsDir.env}, or ${store}Path=FILE in ${table.extraConfig.env}`;
  return /superdigest$/i.test(property)
    ? `move it to ${table.extraConfig.env}; zoo.cfg is then readable only by the server user`
    : 'write the flag to a file that only the server user can read, and set JDK_JAVA_OPTIONS=@FILE (Java 9 or newer)';
}

/** In zoo.cfg; from some version on the password can be in a separate file. */
const storePassword = /^ssl\.(?:quorum\.)?(?:key|trust)Store\.password$/;

const secretSettings = ['tlsPassphrase', 'quorumPassword', 'quorumOtherUsers', 'saslUsers'] as const;

export const secretRules = {
  'secret-has-whitespace': {
    severity: 'warning',
    about: [...secretSettings],
    withOwnFile: 'unchanged',
    find: ({ settings }) =>
      secretSettings.flatMap((name) => {
        const subject = spelling(settings, name);
        const value = settings.values[name] ?? [];
        const isList = typeof value !== 'string';
        const findings = (isList ? value : [{ name: '', password: value }])
          .filter(({ password }) => password !== password.trim())
          .map((user) => ({
            subject,
            message: `the password ${isList ? `of user ${user.name} ` : ''}in ${subject} starts or ends with whitespace, which is part of the password`,
            fix: 'if this is unintended, remove the whitespace everywhere the password is used',
          }));
        if (!isList && value !== settings.origins[name]?.text)
          findings.push({
            subject,
            message: `${subject} ends with empty lines, which are ignored`,
            fix: 'remove the empty lines',
          });
        return findings;
      }),
  },
  'secret-in-jvm-flags': {
    severity: 'warning',
    about: [],
    withOwnFile: 'unchanged',
    find({ jvmFlags }) {
      return jvmFlags
        .filter(({ flag }) => secretFlag.test(flag))
        .map(({ flag, from }) => {
          const [name = ''] = flag.slice(2).split('=');
          return {
            subject: from,
            message: `${from} contains the secret ${name}, which is visible to every user in the process list`,
            fix: secretElsewhere(name),
          };
        });
    },
  },
  'secret-in-extra-config': {
    severity: 'warning',
    about: ['extraConfig'],
    withOwnFile: 'skipped',
    find({ settings, version }) {
      if (version === undefined || !readsPasswordFiles(version)) return [];
      const subject = spelling(settings, 'extraConfig');
      return (settings.values.extraConfig ?? [])
        .filter(([key, value]) => storePassword.test(key) && value !== '')
        .map(([key]) => ({
          subject,
          message: `${subject} contains the secret ${key}, which exposes it in the container environment and in zoo.cfg`,
          fix: `write the password to a file and set ${key}Path=FILE, or use ${table.tlsDir.env} with PEM files`,
        }));
    },
  },
} as const satisfies Rules;
