// Checks that the TLS settings provide the protection that the operator expects, and that no setting is silently ignored
// because its prerequisite is missing. A rule with `withCustomConfig: 'skipped'` does not apply to a user-supplied zoo.cfg.

import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { type SettingName, settingsTable } from '../../settings/table.ts';
import { verifiesQuorumNamesInFips, verifiesSidesSeparately } from '../../zookeeper/version.ts';
import { isFipsOn, isFipsRequested } from '../fips.ts';
import { findKeyOrFlag } from '../jvm/flags.ts';
import { resolveNameCheck } from '../security.ts';
import { describeExtraConfig, fipsMode, formatAssignment, type Rules, unsetInstruction } from './rule.ts';

/** The zoo.cfg keys that give the server a certificate, through a key store or a provider class. */
const certificateKeys = ['ssl.keyStore.location', 'ssl.context.supplier.class', 'ssl.authProvider'];

/** Settings that have no effect unless at least one of their prerequisites is set. */
const dependents: readonly {
  readonly settings: readonly SettingName[];
  readonly prerequisites: readonly SettingName[];
}[] = [
  { settings: ['clientTls', 'tlsClientAuth'], prerequisites: ['tlsDir'] },
  { settings: ['quorumTls', 'quorumTlsNames'], prerequisites: ['quorumTlsDir'] },
  { settings: ['tlsPassphrase'], prerequisites: ['tlsDir', 'quorumTlsDir'] },
  { settings: ['quorumUser', 'quorumOtherUsers', 'quorumSasl'], prerequisites: ['quorumPassword'] },
  { settings: ['restoreToTime'], prerequisites: ['restoreFrom'] },
];

function isSetByUser({ origins }: Settings, name: SettingName): boolean {
  return (origins[name]?.source ?? 'default') !== 'default';
}

export const tlsRules = {
  'setting-without-effect': {
    severity: 'error',
    reads: ['tlsDir', 'quorumTlsDir', 'quorumPassword', 'restoreFrom'],
    withCustomConfig: 'unchanged',
    find({ settings }) {
      return dependents
        .filter(({ prerequisites }) => prerequisites.every((name) => settings.values[name] === undefined))
        .flatMap(({ settings: names, prerequisites }) => {
          const needed = prerequisites.map((name) => nativeName(settings, name)).join(' or ');
          return names
            .filter((name) => isSetByUser(settings, name))
            .map((name) => ({
              subject: displayName(settings, name),
              message: `${displayName(settings, name)} has no effect without ${needed}`,
              fix: `set ${needed}, or unset ${displayName(settings, name)}`,
            }));
        });
    },
  },
  'secure-port-without-key-store': {
    severity: 'error',
    reads: ['secureClientPort', 'tlsDir', 'extraConfig', 'jvmFlags'],
    withCustomConfig: ({ path }) =>
      `add ssl.keyStore.location=FILE to ${path}, or remove secureClientPort, which leaves only plaintext clients`,
    find({ settings, allJvmFlags }) {
      const { secureClientPort, tlsDir, extraConfig = [] } = settings.values;
      const hasCertificate = certificateKeys.some(
        (key) =>
          extraConfig.some(([extraKey, value]) => extraKey === key && value !== '') ||
          allJvmFlags.some(({ flag }) => flag.startsWith(`-Dzookeeper.${key}=`)),
      );
      if (secureClientPort === undefined || tlsDir !== undefined || hasCertificate) return undefined;
      return {
        subject: displayName(settings, 'secureClientPort'),
        message: `${formatAssignment(settings, 'secureClientPort')} has no key store; the server would start and reset every TLS connection`,
        fix: `set ${nativeName(settings, 'tlsDir')}, or add ssl.keyStore.location=FILE to ${settingsTable.extraConfig.env}, or ${unsetInstruction(settings, 'secureClientPort')}, which leaves only plaintext clients`,
      };
    },
  },
  'fips-mode-checks-addresses': {
    severity: 'warning',
    // It appears after a ZooKeeper upgrade, and may not apply to the certificates.
    isExemptFromStrict: true,
    reads: ['quorumTlsDir', 'extraConfig', 'jvmFlags'],
    withCustomConfig: 'unchanged',
    find(context) {
      const { settings, allJvmFlags, version } = context;
      const read = (key: string): string | undefined =>
        findKeyOrFlag(settings, allJvmFlags, key)?.value.trim().toLowerCase();
      const usesCustomStores = settings.values.quorumTlsDir === undefined && read('sslQuorum') === 'true';
      if (!usesCustomStores || !isFipsOn(context) || !verifiesQuorumNamesInFips(version)) return undefined;
      const bothSidesKey = 'ssl.quorum.hostnameVerification';
      const key = verifiesSidesSeparately(version) ? 'ssl.quorum.clientHostnameVerification' : bothSidesKey;
      // Either value of that key shows that the operator has decided.
      if (read(bothSidesKey) === 'false' || read(key) !== undefined) return undefined;
      const remainder =
        key === bothSidesKey
          ? 'which accepts any certificate from the CA'
          : 'and check that each has its host from the member list';
      return {
        subject: 'sslQuorum',
        message: `sslQuorum=true: since ZooKeeper 3.8.7 and 3.9.6, FIPS mode rejects a peer whose certificate lacks its IP address, so the ensemble can lose its quorum`,
        fix: `if the certificates have only DNS names, add ${key}=false to ${describeExtraConfig(context)}, ${remainder}; if they have the addresses too, set that key to true`,
      };
    },
  },
  'fips-mode-checks-no-names': {
    severity: 'error',
    reads: ['quorumTlsNames', 'extraConfig', 'jvmFlags'],
    withCustomConfig: 'skipped',
    find(context) {
      const { settings } = context;
      const subject = displayName(settings, 'quorumTlsNames');
      if (settings.values.quorumTlsNames !== 'check' || !isFipsRequested(context)) return undefined;
      return {
        subject,
        message: `${subject}=check has no effect with ${fipsMode}, because the toolkit disables hostname verification in FIPS mode`,
        fix: `remove ${fipsMode}, or set ${subject}=ignore, which accepts any certificate from the quorum CA`,
      };
    },
  },
  'quorum-names-not-checked': {
    severity: 'note',
    reads: ['quorumTlsDir', 'quorumTlsNames'],
    withCustomConfig: 'skipped',
    find(context) {
      const { settings } = context;
      const { quorumTlsDir, quorumTlsNames } = settings.values;
      const subject = displayName(settings, 'quorumTlsDir');
      if (quorumTlsDir === undefined || quorumTlsNames !== undefined) return undefined;
      if (resolveNameCheck(context) !== 'none') return undefined;
      return {
        subject,
        message: `${subject}: hostname verification between servers is disabled; any certificate from the quorum CA is accepted`,
        fix: isFipsRequested(context)
          ? `use a dedicated quorum CA, or remove ${fipsMode}, with which the toolkit disables hostname verification`
          : `upgrade to ZooKeeper 3.9.4 or newer, use a dedicated quorum CA, or set ${nativeName(settings, 'quorumTlsNames')}=check if reverse DNS returns the pod hostnames`,
      };
    },
  },
} as const satisfies Rules;
