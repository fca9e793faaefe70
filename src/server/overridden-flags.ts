// Warns about a -Dzookeeper.KEY flag that the generated zoo.cfg overrides. ZooKeeper copies each key that it does not parse
// itself to that system property, so the line always wins.

import type { Problem } from '../base/problem.ts';
import { dialects } from '../compat/images/index.ts';
import { findImageVariable, findWritingSetting } from '../compat/setting-keys.ts';
import { asReadByJvm, findProperty, type JvmFlag } from '../config/jvm/flags.ts';
import { findOverwritingScript, findScript, isDecidedByScript } from '../config/jvm/scripts.ts';
import { peerCommands } from '../config/zoo-cfg.ts';
import { displayName, nativeName, type Settings } from '../settings/resolve.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import type { Server } from './server.ts';

export function checkOverriddenFlags(server: Server, zooCfg: readonly ConfigEntry[]): readonly Problem[] {
  if (server.customConfig) return [];
  const flags = listEffectiveFlags(server);
  return [...new Map(zooCfg)].flatMap(([key, generated]): readonly Problem[] => {
    const jvmFlag = findProperty(flags, `zookeeper.${key}`);
    if (!jvmFlag || isDecidedByScript(server.userScripts, jvmFlag)) return [];
    const source = findSource(server, jvmFlag);
    const subject = `-Dzookeeper.${key} in ${source}`;
    const isTranslated = Object.values(server.settings.origins).some(
      (origin) => origin.displayName === subject,
    );
    const value = jvmFlag.flag.slice(jvmFlag.flag.indexOf('=') + 1);
    if (isTranslated || isEquivalent(server, key, value, generated)) return [];
    const setting = findSettingName(server.settings, key);
    // Either value may be a secret, and the flag's value may not be safe in the setting.
    const message = `${subject} has no effect, because the generated zoo.cfg sets ${key} to a different value`;
    const fix = `remove the flag from ${source}${setting ? `; to change the value, use ${setting}` : ''}`;
    return [
      { id: 'jvm-flag-overridden', severity: 'warning', isExemptFromStrict: true, subject, message, fix },
    ];
  });
}

function listEffectiveFlags({
  jvmFlags,
  jvmEnvironment,
  userScripts,
  installation,
}: Server): readonly JvmFlag[] {
  const unused = ['SERVER_JVMFLAGS', 'JVMFLAGS'].filter((name) => findOverwritingScript(userScripts, name));
  if ((installation.java?.release ?? 9) < 9) unused.push('JDK_JAVA_OPTIONS');
  // zkServer.sh puts JVMFLAGS after the flags that a script adds to SERVER_JVMFLAGS.
  const isEdited = findScript(userScripts, /\bJVMFLAGS\+?=/) !== undefined;
  const last = jvmFlags.filter(({ from }) => from === 'JVMFLAGS' && !isEdited);
  return asReadByJvm([...jvmFlags, ...last], jvmEnvironment).filter(({ from }) => !unused.includes(from));
}

/** Confluent's variables are merged into one setting, whose name lists them all. */
function findSource({ jvmEnvironment }: Server, { flag, from }: JvmFlag): string {
  const texts = new Map<string, string | undefined>(Object.entries(jvmEnvironment));
  return from.split(' and ').findLast((name) => texts.get(name)?.split(/\s+/).includes(flag)) ?? from;
}

function isEquivalent({ isStandalone }: Server, key: string, value: string, generated: string): boolean {
  // No whitelist can omit the commands that the probes and the peers send.
  const implied =
    key === '4lw.commands.whitelist' ? ['ruok', 'srvr', ...(isStandalone ? [] : peerCommands)] : [];
  const normalize = (text: string): string => {
    const items = new Set([...(text.match(/[^\s,"']+/g) ?? []).map(normalizeItem), ...implied]);
    return items.has('*') ? '*' : [...items].sort().join();
  };
  return normalize(value) === normalize(generated);
}

function normalizeItem(item: string): string {
  if (/^(?:true|false|need|want|none)$/i.test(item)) return item.toLowerCase();
  return Number.isNaN(Number(item)) ? item : String(Number(item));
}

/** Prefers another image's variable for the key, because no ZK_ setting can turn off that image's AdminServer. */
function findSettingName(settings: Settings, key: string): string | undefined {
  const { values, origins } = settings;
  const name = new Map(values.extraConfig).has(key) ? 'extraConfig' : findWritingSetting(key);
  if (name === undefined) return undefined;
  const { source = 'default', image } = origins[name] ?? {};
  const current = displayName(settings, name);
  // A ZK_ setting and the raw lines in ZOO_CFG_EXTRA both override the image's variable.
  if (source !== 'default' && (image === undefined || current.startsWith('ZOO_CFG_'))) return current;
  const dialect = dialects.find((candidate) => candidate.name === values.dialect);
  const settingName = name === 'extraConfig' ? current : nativeName(settings, name);
  return (dialect && findImageVariable(dialect, key)) ?? settingName;
}
