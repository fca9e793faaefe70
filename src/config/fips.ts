// Decides whether the toolkit turns off ZooKeeper's FIPS mode, which is on by default since 3.9. Depending on the release, that
// mode skips quorum hostname verification or rejects passwords (DIGEST-MD5), or both. The toolkit turns it off only if the
// server is configured to verify hostnames or use passwords, and never against the operator's own choice.

import { isFipsByDefault, quorumNameCheck, rejectsPasswordsInFips } from '../zookeeper/version.ts';
import type { ConfigContext } from './context.ts';
import { type LoginModule, usesPasswords } from './jaas.ts';
import { hasPasswordSettings } from './jaas-file.ts';
import { findPropertyValue } from './jvm/flags.ts';

export function shouldDisableFips(context: ConfigContext): boolean {
  const { settings, version } = context;
  if (!isFipsByDefault(version)) return false;
  // The toolkit turns the mode off with a zoo.cfg entry, which would duplicate the operator's entry, whatever its value.
  if (new Map(settings.values.extraConfig).has('fips-mode')) return false;
  // That entry would also override a JVM flag that turns the mode on.
  if (isFipsRequested(context)) return false;
  return wantsQuorumHostnameCheck(context) || (rejectsPasswordsInFips(version) && wantsPasswords(context));
}

function wantsQuorumHostnameCheck({ settings: { values }, version }: ConfigContext): boolean {
  // The question is whether hostnames would be verified once FIPS mode is off.
  const isFips = false;
  return (
    values.quorumTlsDir !== undefined && quorumNameCheck(values.quorumTlsNames, version, isFips) !== 'none'
  );
}

function wantsPasswords(context: ConfigContext): boolean {
  if (hasPasswordSettings(context.settings.values)) return true;
  // Passwords in a user-supplied JAAS file count only without custom TLS. Turning off FIPS mode changes hostname
  // verification, which could break that TLS configuration.
  return findPasswordModule(context) !== undefined && !hasCustomTls(context);
}

/** Returns the module in the user's JAAS file whose passwords the server will reject, because FIPS mode stays on. */
export function findRejectedPasswordModule(context: ConfigContext): LoginModule | undefined {
  return isFipsOn(context) && rejectsPasswordsInFips(context.version)
    ? findPasswordModule(context)
    : undefined;
}

export function isFipsOn(context: ConfigContext): boolean {
  if (findOperatorValue(context) !== undefined) return isFipsRequested(context);
  return isFipsByDefault(context.version) && !shouldDisableFips(context);
}

export function isFipsRequested(context: ConfigContext): boolean {
  return findOperatorValue(context) === 'true';
}

/** Returns the operator's value for fips-mode. A zoo.cfg entry takes precedence over a JVM flag. */
function findOperatorValue({ settings, allJvmFlags }: ConfigContext): string | undefined {
  const zooCfgValue = new Map(settings.values.extraConfig).get('fips-mode');
  return (zooCfgValue ?? findPropertyValue(allJvmFlags, 'zookeeper.fips-mode'))?.toLowerCase();
}

function findPasswordModule({ loginModules = [] }: ConfigContext): LoginModule | undefined {
  return loginModules.find(usesPasswords);
}

/** True if the operator names a trust store in zoo.cfg or in a JVM flag, instead of using the TLS settings. */
function hasCustomTls({ settings, allJvmFlags }: ConfigContext): boolean {
  const keys = (settings.values.extraConfig ?? []).map(([key]) => key);
  const flags = allJvmFlags.map(({ flag }) => flag);
  return [...keys, ...flags].some((text) => /ssl\.(?:quorum\.)?trustStore\.location/.test(text));
}
