// Chooses the server's log configuration: an existing file in the configuration directory, or else a generated one.
// A file that the user wrote always stays in use. A "stock" file is an unedited one from ZooKeeper or another image.
// `customConfig` is a user-supplied zoo.cfg; without one, the toolkit generates zoo.cfg and can write to its directory.

import { isAtLeast } from '../zookeeper/version.ts';
import type { ConfFile, ConfFileName } from './conf-files.ts';
import type { ConfigContext } from './context.ts';
import { findProperty } from './jvm/flags.ts';
import { renderLog4jProperties, renderLogbackXml, thresholdProperty } from './log-templates.ts';

export interface LoggingChoice {
  /** The files to generate. */
  readonly files: readonly { readonly path: string; readonly text: string }[];
  readonly flags: readonly string[];
  /** The existing files that the server uses instead of generated ones. */
  readonly existingFiles: readonly ConfFile[];
  /** The user's files for a logging library that this ZooKeeper version does not use. */
  readonly unusedFiles: readonly ConfFile[];
}

interface LoggingLibrary {
  readonly fileName: ConfFileName;
  /** The library also looks for this file on the class path, and prefers it to `fileName`. */
  readonly preferredFileName: ConfFileName;
  /** The system property that names a configuration file outside the class path. */
  readonly locationProperty: string;
  render(level: string, format: 'text' | 'json'): string;
}

const log4j: LoggingLibrary = {
  fileName: 'log4j.properties',
  preferredFileName: 'log4j.xml',
  locationProperty: 'log4j.configuration',
  render: renderLog4jProperties,
};

const logback: LoggingLibrary = {
  fileName: 'logback.xml',
  preferredFileName: 'logback-test.xml',
  locationProperty: 'logback.configurationFile',
  render: renderLogbackXml,
};

/**
 * Sets the console's log threshold to its default, TRACE, so that logback does not look it up in the environment.
 *
 * The JVM is PID 1, so it inherits the orphans of killed probes. The kernel reaps them because bin/internal/run-server
 * ignores SIGCHLD. If logback read the environment, Java 25 would stop ignoring SIGCHLD, and the orphans would stay zombies.
 */
const thresholdFlag = `-D${thresholdProperty}=TRACE`;

export function chooseLogging(context: ConfigContext): LoggingChoice {
  const libraries = findLibraries(context.version);
  const otherLibraries = [log4j, logback].filter((library) => !libraries.includes(library));
  const existingFiles = libraries.flatMap((library) => findExistingFileToUse(library, context) ?? []);
  const generated = libraries
    .filter((library) => needsGeneratedFile(library, context))
    .map((library) => generateFile(library, context));
  // An existing file may set its own console threshold through the same property, which the flag would override.
  const setsThreshold = generated.length > 0 && existingFiles.length === 0;
  return {
    files: generated.map(({ file }) => file),
    flags: [...(setsThreshold ? [thresholdFlag] : []), ...generated.flatMap(({ flags }) => flags)],
    existingFiles,
    unusedFiles: otherLibraries.flatMap((library) => findFiles(library, context)).filter(isFromUser),
  };
}

/** ZooKeeper 3.8 replaced log4j with logback. If the version is unknown, both are configured. */
function findLibraries(version: string | undefined): readonly LoggingLibrary[] {
  if (version === undefined) return [log4j, logback];
  return isAtLeast(version, '3.8.0') ? [logback] : [log4j];
}

function findFiles(library: LoggingLibrary, { confFiles }: ConfigContext): readonly ConfFile[] {
  return [library.preferredFileName, library.fileName].flatMap((name) => confFiles[name] ?? []);
}

function isFromUser({ author }: ConfFile): boolean {
  return author === 'user';
}

function findExistingFileToUse(library: LoggingLibrary, context: ConfigContext): ConfFile | undefined {
  return findFiles(library, context).find(
    (file) => isFromUser(file) || (file.author === 'stock' && usesStockFile(library, context)),
  );
}

/**
 * A stock file stays in use only next to a user-supplied zoo.cfg. Setting the log level or format replaces it, unless
 * ZOO_LOG4J_PROP configures it.
 */
function usesStockFile(library: LoggingLibrary, context: ConfigContext): boolean {
  if (context.customConfig === undefined) return false;
  // ZOO_LOG4J_PROP sets the level and the appenders of the stock log4j.properties.
  if (library === log4j && context.jvmEnvironment.ZOO_LOG4J_PROP) return true;
  return listLogSettings(context).length === 0;
}

/** Returns the names of the log settings that the operator has set. They apply only to a generated file. */
export function listLogSettings({ settings: { origins } }: ConfigContext): readonly string[] {
  return [origins.logLevel, origins.logFormat].flatMap((origin) =>
    origin && origin.source !== 'default' ? [origin.displayName] : [],
  );
}

function needsGeneratedFile(library: LoggingLibrary, context: ConfigContext): boolean {
  if (findExistingFileToUse(library, context)) return false;
  // zkCli.sh needs the file in the configuration directory, even if a flag selects another file for the server.
  if (context.customConfig === undefined) return true;
  // With a user-supplied zoo.cfg, a generated file is selected through `locationProperty`, unless the operator has set it.
  return findProperty(context.allJvmFlags, library.locationProperty) === undefined;
}

function generateFile(library: LoggingLibrary, { settings, customConfig }: ConfigContext) {
  const { confDir, dataDir, logLevel, logFormat } = settings.values;
  const text = library.render(logLevel, logFormat);
  // The configuration directory is on the class path, so the library finds the file there without a flag.
  if (customConfig === undefined)
    return { file: { path: `${confDir}/${library.fileName}`, text }, flags: [] };
  // The directory of a user-supplied zoo.cfg may be read-only or shared. The data directory is neither.
  const path = `${dataDir}/zk-${library.fileName}`;
  return { file: { path, text }, flags: [`-D${library.locationProperty}=file:${path}`] };
}
