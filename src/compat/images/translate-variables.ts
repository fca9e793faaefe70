// Translates the environment variables of the official, Bitnami or Confluent image into zk-bootstrap's settings, if the
// user has not supplied a zoo.cfg. It reconstructs the zoo.cfg that the image would have written, converts its lines to
// settings, and determines which member this server is. `Origins` maps each setting to its unparsed text and its source.

import { fourLetterCommands } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import { describeDefault } from '../../settings/defaults.ts';
import { isSetNatively } from '../../settings/sources.ts';
import { settingsTable } from '../../settings/table.ts';
import { type ConfigLine, disablesStandalone } from '../lines/line.ts';
import { identifyServer } from '../lines/members.ts';
import { linesToSettings } from '../lines/to-settings.ts';
import type { Machine } from '../machine.ts';
import { defaultOrigin, isDefault, type Origins, variableOrigin } from '../origins.ts';
import { mapSettingsToVariables } from '../setting-keys.ts';
import type { Translation } from '../translation.ts';
import type { Dialect } from './dialects/dialect.ts';
import {
  findOtherImagesVariables,
  findUntranslatedVariables,
  findUnusedValues,
} from './ineffective-variables.ts';
import {
  buildServerEnvironment,
  findMaxHeapFlag,
  findUnreadFileVariables,
  jvmFlagsToSettings,
} from './jvm-variables.ts';
import { noKafkaLauncher, readKafkaLauncher } from './kafka-launcher.ts';
import { layouts } from './layout.ts';
import { findDisabledPurging } from './official-defaults.ts';
import { checkUnreadableFiles, defaultsChanged, tlsOnlyNotSupported, variablesIgnored } from './problems.ts';
import type { ImageVariables } from './read-variables.ts';
import { reconstructZooCfg } from './reconstruct-zoo-cfg.ts';

interface DetectedImage extends ImageVariables {
  readonly dialect: Dialect;
}

export function translateVariables(image: DetectedImage, machine: Machine): Translation {
  const { dialect, sources, configuredVariables } = image;
  const { origins, errorBySetting, problems, ignoredVariables } = deriveSettings(image, machine);
  return {
    dialectName: dialect.name,
    settings: new Map([...origins, ...detectedDialect(image)]),
    errors: new Map([...errorBySetting, ...image.errorBySetting]),
    variables: mapSettingsToVariables(dialect),
    problems: [
      ...image.unsupportedErrors,
      ...checkUnreadableFiles(dialect, sources),
      ...problems,
      ...noteIgnoredVariables(image, ignoredVariables),
      ...noteReplacedDefaults(image, origins),
    ],
    serverEnvironment: buildServerEnvironment(dialect, configuredVariables),
  };
}

function deriveSettings(image: DetectedImage, machine: Machine) {
  const { dialect, sources, configuredVariables } = image;
  const zooCfg = reconstructZooCfg(dialect, configuredVariables, sources.environment);
  const converted = linesToSettings(zooCfg.lines.map(withProbeCommands), dialect.title);
  const errorBySetting = zooCfg.errors;
  const findIgnored = (origins: Origins): readonly string[] => [
    ...zooCfg.ignoredVariables,
    ...findUnusedValues(origins, zooCfg.lines, converted.unusedLines, sources),
  ];
  const launcher =
    dialect.name === 'confluent' ? readKafkaLauncher(sources.environment, machine) : noKafkaLauncher;
  const fromJvmFlags = jvmFlagsToSettings([...configuredVariables, ...launcher.variables], dialect.title);
  const configuredOrigins = withDetectedDirectories(
    new Map([...findDisabledPurging(sources), ...converted.settings, ...fromJvmFlags, ...image.origins]),
    image,
  );
  // Without a valid member list, this server cannot be identified.
  if (errorBySetting.has('members'))
    return {
      origins: configuredOrigins,
      errorBySetting,
      problems: launcher.problems,
      ignoredVariables: findIgnored(configuredOrigins),
    };

  const list = {
    members: converted.members,
    listName: dialect.membersVariable,
    imageTitle: dialect.title,
    isStandaloneDisabled: disablesStandalone(zooCfg.lines),
  };
  const identity = identifyServer(list, configuredOrigins, machine, sources);
  const origins = new Map([...configuredOrigins, ...identity.settings]);
  const problems = [...identity.problems, ...checkPlaintextPort(origins, dialect), ...launcher.problems];
  return { origins, errorBySetting, problems, ignoredVariables: findIgnored(origins) };
}

/** Adds the commands that the probes need to a whitelist line. An invalid whitelist is left for validation to report. */
function withProbeCommands(line: ConfigLine): ConfigLine {
  if (line.key !== '4lw.commands.whitelist') return line;
  const whitelist = fourLetterCommands.parse(line.value);
  if (!whitelist.ok || whitelist.value === '*') return line;
  const allowed = whitelist.value.split(', ');
  const missing = ['ruok', 'srvr'].filter((command) => !allowed.includes(command));
  return { ...line, value: [...allowed, ...missing].join(', ') };
}

/** If the data was found in another image's directories, uses those in place of this image's defaults. */
function withDetectedDirectories(
  origins: Origins,
  { dialect, detectedLayout, customDataDir }: DetectedImage,
): Origins {
  // Bitnami's layout keeps the logs with the snapshots.
  if (customDataDir?.isUsed && isDefault(origins, 'dataLogDir'))
    return new Map(origins).set('dataLogDir', defaultOrigin('dataLogDir', customDataDir.path));
  const isElsewhere = detectedLayout !== undefined && detectedLayout !== layouts[dialect.name];
  if (!isElsewhere || !isDefault(origins, 'dataDir')) return origins;
  const moved = new Map(origins).set('dataDir', defaultOrigin('dataDir', detectedLayout.dataDir));
  if (isDefault(origins, 'dataLogDir'))
    moved.set('dataLogDir', defaultOrigin('dataLogDir', detectedLayout.dataLogDir));
  return moved;
}

function checkPlaintextPort(origins: Origins, dialect: Dialect): readonly Problem[] {
  const isTlsOnly = origins.has('secureClientPort') && !origins.has('clientPort');
  return isTlsOnly ? [tlsOnlyNotSupported(dialect)] : [];
}

/** Records a detected image as the value of ZK_DIALECT, so that --explain shows it with its evidence. */
function detectedDialect({ dialect, evidence }: DetectedImage): Origins {
  if (evidence.length === 0) return new Map();
  return new Map([['dialect', variableOrigin(evidence.slice(0, 3).join(', '), dialect.name, dialect.title)]]);
}

function noteIgnoredVariables(
  { dialect, sources, configuredVariables }: DetectedImage,
  ignoredInZooCfg: readonly string[],
): readonly Problem[] {
  const names = new Set([
    ...findUntranslatedVariables(dialect, configuredVariables),
    ...findUnreadFileVariables(dialect, configuredVariables),
    ...findOtherImagesVariables(dialect, sources),
    ...ignoredInZooCfg,
  ]);
  return names.size > 0 ? [variablesIgnored([...names], dialect)] : [];
}

/** Notes the defaults that differ from the image's, for the settings that the operator did not set. */
function noteReplacedDefaults(
  { dialect, sources, evidence }: DetectedImage,
  origins: Origins,
): readonly Problem[] {
  const heapFlag = findMaxHeapFlag(dialect, sources);
  const changes = dialect.replacedDefaults
    .filter(([name]) => !origins.has(name) && !isSetNatively(name, sources))
    .flatMap(([name, imageDefault]) => {
      const definition = settingsTable[name];
      if (name !== 'heapSize' || heapFlag === undefined)
        return `${definition.env}=${describeDefault(definition)} (was ${imageDefault})`;
      const { text, from, wasOverridden } = heapFlag;
      return wasOverridden ? `${text} in ${from} sets the heap (was ${imageDefault})` : [];
    });
  return changes.length > 0 ? [defaultsChanged(dialect, evidence, changes)] : [];
}
