// Reads zk-bootstrap's settings from a user-supplied zoo.cfg, with ZooKeeper's defaults for the keys that the file omits.
// Each setting is an `Origin`: its unparsed text, and a name for messages such as "tickTime in /conf/zoo.cfg".

import type { Problem } from '../../base/problem.ts';
import type { Origin } from '../../settings/sources.ts';
import { type SettingName, settingEntries } from '../../settings/table.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import type { ImageVariables } from '../images/read-variables.ts';
import { linesFromJvmFlags } from '../images/reconstruct-zoo-cfg.ts';
import { type ConfigLine, disablesStandalone, toLines } from '../lines/line.ts';
import { identifyServer } from '../lines/members.ts';
import { linesToSettings } from '../lines/to-settings.ts';
import type { Machine } from '../machine.ts';
import { defaultOrigin, type Origins } from '../origins.ts';
import { findOwningSetting } from '../setting-keys.ts';
import { type EffectiveZooCfg, isMembershipEntry } from './file.ts';

/**
 * Returns the settings in the file, and those derived from them: the server ID, the members and the client ports.
 * @param fromVariables the settings from another image's variables, such as ZOO_MY_ID. They only help to identify the server.
 */
export function readFileSettings(
  zooCfg: EffectiveZooCfg,
  image: ImageVariables,
  fromVariables: Origins,
  machine: Machine,
): { readonly settings: Origins; readonly problems: readonly Problem[] } {
  const imageTitle = image.dialect?.title;
  const lines = collectLines(zooCfg, image);
  const parsed = linesToSettings(lines);
  const fromFile = withZooKeeperDefaults(parsed.settings);
  const identity = identifyServer(
    {
      members: parsed.members,
      listName: zooCfg.path,
      imageTitle,
      isStandaloneDisabled: disablesStandalone(lines),
      isUsedUnchanged: true,
    },
    new Map([...fromVariables, ...fromFile]),
    machine,
    image.sources,
  );
  const settings = [...fromFile, ...identity.settings];
  return {
    settings: new Map(settings.map(([name, origin]) => [name, attributeToFile(name, origin, zooCfg.path)])),
    problems: identity.problems,
  };
}

/**
 * ZooKeeper's defaults, which replace zk-bootstrap's defaults for the keys that the file omits. initLimit and syncLimit are
 * only placeholders: a standalone server does not use them, and check-entries.ts rejects an ensemble without them.
 */
const defaultEntries: readonly ConfigEntry[] = [
  ['tickTime', '3000'],
  ['initLimit', '10'],
  ['syncLimit', '5'],
  ['maxClientCnxns', '60'],
  ['autopurge.snapRetainCount', '3'],
  ['autopurge.purgeInterval', '0'],
  ['admin.enableServer', 'true'],
];

/** Returns the defaults, the JVM flags that stand for keys, and the entries of the file. The last line of a key wins. */
function collectLines(
  { path, entries }: EffectiveZooCfg,
  { dialect, sources }: ImageVariables,
): readonly ConfigLine[] {
  const jvmVariables = dialect?.jvmVariables ?? ['SERVER_JVMFLAGS', 'JVMFLAGS'];
  return [
    ...toLines(defaultEntries),
    ...linesFromJvmFlags(jvmVariables, sources.environment),
    ...entries.filter(canBecomeSetting).flatMap((entry) => toLines([entry], entryDisplayName(entry, path))),
  ];
}

function canBecomeSetting([key, text]: ConfigEntry): boolean {
  // The parser of ZK_EXTRA_CONFIG accepts only plain keys, and values without control characters other than tabs.
  const isRepresentable = /^[A-Za-z0-9][\w.-]{0,199}$/.test(key) && /^(?:\t|\P{Cc})*$/u.test(text);
  // Two keys are not settings: check-entries.ts validates db.autocreate, and `version` numbers a dynamic configuration.
  return isRepresentable && key !== 'db.autocreate' && key !== 'version';
}

/** Returns a name such as `tickTime in /conf/zoo.cfg`, or only the path if several lines make up one setting. */
function entryDisplayName(entry: ConfigEntry, path: string): string {
  const [key] = entry;
  // The membership entries form the member list, and all keys without a dedicated setting form `extraConfig`.
  const sharesSetting = isMembershipEntry(entry) || findOwningSetting(key) === undefined;
  return sharesSetting ? path : `${key} in ${path}`;
}

/** True for a result of `entryDisplayName`, as opposed to the name of a variable or of the myid file. */
function isEntryDisplayName(displayName: string, path: string): boolean {
  return displayName.endsWith(path);
}

/** Makes messages point at the file: names a default after its key, and gives an entry's value the source `file`. */
function attributeToFile(name: SettingName, origin: Origin, path: string): Origin {
  if (origin.source === 'default')
    return { ...origin, displayName: displayNamesInFile(path)[name] ?? origin.displayName };
  return isEntryDisplayName(origin.displayName, path) ? { ...origin, source: 'file' } : origin;
}

/** Adds the defaults that `defaultEntries` cannot express as a fixed line. */
function withZooKeeperDefaults(origins: Origins): Origins {
  const completed = new Map(origins);
  const setDefault = (name: SettingName, text: string | undefined) => {
    if (text !== undefined && !completed.has(name)) completed.set(name, defaultOrigin(name, text));
  };
  setDefault('dataLogDir', origins.get('dataDir')?.text);
  // zk-bootstrap normally tunes DNS caching and election retries. `off` leaves both to the JVM and ZooKeeper.
  setDefault('negativeNameTtl', 'off');
  setDefault('maxNotificationInterval', 'off');
  return completed;
}

/** Maps each setting to its name in the file, such as `tickTime in /conf/zoo.cfg`. */
export function displayNamesInFile(path: string): Readonly<Partial<Record<SettingName, string>>> {
  return Object.fromEntries(
    settingEntries.flatMap(([name, { writtenTo }]) => {
      // ZK_ENSEMBLE_STATE keeps its name: it writes a key to a generated zoo.cfg, but is never read from a user-supplied one.
      if (writtenTo?.file !== 'zoo.cfg' || name === 'ensembleState') return [];
      return [[name, 'key' in writtenTo ? `${writtenTo.key} in ${path}` : path]];
    }),
  );
}
