// Checks that the user's scripts and log configuration can take effect, and reports which of them are used.
//
// zkServer.sh sources two scripts from the configuration directory: zookeeper-env.sh and java.env. The toolkit normally
// generates java.env to pass its JVM flags. A user-supplied script can take that file's place, or overwrite the flags.

import type { Problem } from '../base/problem.ts';
import { quoteForShell } from '../base/shell.ts';
import { nativeName } from '../settings/resolve.ts';
import { type ConfFile, type ConfFiles, scriptNames } from './conf-files.ts';
import type { ConfigContext } from './context.ts';
import { findOverwritingScript } from './jvm/scripts.ts';
import { type LoggingChoice, listLogSettings } from './logging.ts';

export function checkUserFiles(context: ConfigContext, logging: LoggingChoice): readonly Problem[] {
  const scripts = scriptNames.flatMap((name) => context.confFiles[name] ?? []);
  const usedFiles = [...scripts, ...logging.existingFiles].filter(({ author }) => author === 'user');
  return [
    ...listFilesThatMustBeReadable(context, usedFiles).flatMap(checkReadable),
    ...scripts.flatMap(checkLineEndings),
    ...checkOverwrittenVariables(context),
    ...checkLinuxPackageStart(context),
    ...(usedFiles.length > 0 ? [usedFilesNote(usedFiles, logging, context)] : []),
    ...logging.unusedFiles.map(({ path }) => unusedLogConfigurationNote(path, context)),
  ];
}

function listFilesThatMustBeReadable(
  { confFiles, isPreview }: ConfigContext,
  usedFiles: readonly ConfFile[],
): readonly ConfFile[] {
  // A preview starts no server, and may run under an account that cannot read the server's files.
  if (isPreview) return [];
  // A generated zoo.cfg may be unreadable, because it is private if it contains a secret.
  const zooCfg = confFiles['zoo.cfg'];
  return zooCfg && isZooCfgUserSupplied(confFiles) ? [zooCfg, ...usedFiles] : usedFiles;
}

/** An unreadable zoo.cfg does not show who wrote it. It is taken to be the user's, unless a generated script is next to it. */
function isZooCfgUserSupplied(confFiles: ConfFiles): boolean {
  return scriptNames.every((name) => confFiles[name]?.author !== 'toolkit');
}

/** zkServer.sh skips a script that it cannot read, and would start a server without the user's authentication flags. */
function checkReadable({ path, readError }: ConfFile): readonly Problem[] {
  if (readError === undefined) return [];
  const message = `${path} cannot be read by the server's user (${readError}); the server cannot start as configured`;
  const fix = 'make it readable by that user, or remove it';
  return [{ id: 'file-unreadable', severity: 'error', subject: path, message, fix }];
}

function checkLineEndings({ path, text }: ConfFile): readonly Problem[] {
  if (!text.includes('\r\n')) return [];
  const message = `${path} has Windows line endings; the last flag on each line would end in a carriage return and be misread`;
  const fix = `convert it with: sed -i 's/\\r$//' ${quoteForShell(path)}`;
  return [{ id: 'script-has-carriage-returns', severity: 'warning', subject: path, message, fix }];
}

/** Warns if a script discards the flags in an environment variable. They might be those that require authentication. */
function checkOverwrittenVariables({ jvmEnvironment, userScripts }: ConfigContext): readonly Problem[] {
  return (['SERVER_JVMFLAGS', 'JVMFLAGS'] as const).flatMap((name) => {
    const flags = jvmEnvironment[name]?.trim() ?? '';
    if (flags === '') return [];
    // A script that repeats the flags in its own text loses nothing by overwriting the variable.
    const scriptsWithoutFlags = userScripts.filter(({ text }) => !text.includes(flags));
    const path = findOverwritingScript(scriptsWithoutFlags, name);
    if (path === undefined) return [];
    return {
      id: 'script-overwrites-variable',
      severity: 'warning',
      subject: path,
      message: `${path} overwrites ${name}, so the flags in that environment variable have no effect`,
      fix: `write ${name}="$${name} ..." in ${path}, or unset the variable`,
    };
  });
}

/** The directory of a user-supplied zoo.cfg may be read-only, so the JVM flags go in the environment, not in a script. */
function passesFlagsInEnvironment({ customConfig }: ConfigContext): boolean {
  return customConfig !== undefined;
}

/**
 * Checks that the generated flags reach the JVM with a Linux package, such as Debian's. The package's zkEnv.sh sources only
 * java.env. If the user wrote that file, the flags must arrive in the variable SERVER_JVMFLAGS instead.
 */
function checkLinuxPackageStart(context: ConfigContext): readonly Problem[] {
  const { settings, installation, confFiles } = context;
  const { packagedEnv } = installation;
  const javaEnv = confFiles['java.env'];
  if (!packagedEnv?.readsJavaEnv || javaEnv?.author !== 'user') return [];
  const flagsArriveInVariable =
    passesFlagsInEnvironment(context) && !findOverwritingScript([javaEnv], 'SERVER_JVMFLAGS');
  if (flagsArriveInVariable) return [];
  const fix = `move its flags to ${nativeName(settings, 'jvmFlags')} and remove it`;
  return [flagsDropped(javaEnv.path, `${packagedEnv.path} reads no other script`, fix)];
}

/**
 * Checks for zk-gen-config, after which the operator runs zkServer.sh directly. The generated flags must then be in one of
 * the two scripts, which is impossible if the user wrote both.
 */
export function checkDirectStart(context: ConfigContext): Problem | undefined {
  // zk-gen-config cannot set the server's environment, and has a separate warning for that (`flagsNotPassed`).
  if (passesFlagsInEnvironment(context)) return undefined;
  const { 'zookeeper-env.sh': zookeeperEnv, 'java.env': javaEnv } = context.confFiles;
  if (zookeeperEnv?.author !== 'user' || javaEnv?.author !== 'user') return undefined;
  const fix = 'start the server with zk-entrypoint instead, or merge the two scripts into one';
  return flagsDropped(javaEnv.path, `${zookeeperEnv.path} is user-supplied too`, fix);
}

/** The error for a server that would start without the generated JVM flags, because no generated script is sourced. */
function flagsDropped(path: string, reason: string, fix: string): Problem {
  const message = `the user-supplied ${path} leaves no place for the generated JVM flags, because ${reason}`;
  return { id: 'java-env-drops-flags', severity: 'error', subject: path, message, fix };
}

function usedFilesNote(files: readonly ConfFile[], logging: LoggingChoice, context: ConfigContext): Problem {
  const subject = files.map(({ path }) => path).join(', ');
  const ignored = logging.existingFiles.length > 0 ? listLogSettings(context) : [];
  const consequence = ignored.length > 0 ? `; the log configuration overrides ${ignored.join(' and ')}` : '';
  return {
    id: 'user-files-found',
    severity: 'note',
    subject,
    message: `using the user-supplied ${subject} unchanged${consequence}`,
    fix: 'none needed; remove a file to use the generated configuration only',
  };
}

function unusedLogConfigurationNote(path: string, { settings, version }: ConfigContext): Problem {
  return {
    id: 'user-files-found',
    severity: 'note',
    subject: path,
    message: `the user-supplied ${path} has no effect on ZooKeeper ${version}, which uses another logging library`,
    fix: `supply logback.xml for ZooKeeper 3.8 or newer and log4j.properties otherwise, or set ${nativeName(settings, 'logLevel')}`,
  };
}
