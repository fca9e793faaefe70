// zk-bootstrap normally generates zoo.cfg, but uses a user-supplied one unchanged. This file reports the lines in it that
// the ZooKeeper version rejects or ignores. It also builds JVM flags for the few keys that zk-bootstrap depends on, because
// they cannot be added to the file. By now, the file has been parsed into `Settings` (translate-zoo-cfg.ts).

import type { Problem } from '../../base/problem.ts';
import type { ExtraLine } from '../../settings/extra-config.ts';
import type { Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { checkValue } from '../../zookeeper/key-values.ts';
import { lookUpKey } from '../../zookeeper/known-keys.ts';
import { isAtLeast } from '../../zookeeper/version.ts';

export interface CustomConfig {
  readonly path: string;
  readonly text: string;
  /** True if the file starts with a byte order mark, which ZooKeeper would read as part of the first key. */
  readonly hasByteOrderMark?: boolean;
}

/** Reports keys and values that this ZooKeeper version does not accept. */
export function checkCustomConfig(
  { path, hasByteOrderMark }: CustomConfig,
  settings: Settings,
  version: string | undefined,
): readonly Problem[] {
  return [
    ...checkSecurePorts(path, settings, version),
    ...(hasByteOrderMark ? [unsupportedEncoding(path)] : []),
    // `extraConfig` holds the file's lines whose keys have no dedicated setting.
    ...(settings.values.extraConfig ?? []).flatMap((line) => checkExtraLine(line, path, version) ?? []),
  ];
}

/** ZooKeeper before 3.10 exits if a server.N line has both a plaintext and a TLS client port. */
function checkSecurePorts(
  path: string,
  { values }: Settings,
  version: string | undefined,
): readonly Problem[] {
  const member = values.members?.find(({ secureClientPort }) => secureClientPort !== undefined);
  if (member === undefined || version === undefined || isAtLeast(version, '3.10.0')) return [];
  const subject = `server.${member.id} in ${path}`;
  return [
    {
      id: 'setting-needs-newer-zookeeper',
      severity: 'error',
      subject,
      message: `${subject} has a second port for clients, which needs ZooKeeper 3.10.0 or newer; this is ${version}`,
      fix: `write secureClientPort=${member.secureClientPort} in ${path} instead`,
    },
  ];
}

function unsupportedEncoding(path: string): Problem {
  return {
    id: 'zoo-cfg-encoding',
    severity: 'error',
    subject: path,
    message: `${path} is in UTF-16, or begins with a byte-order mark, as Windows saves files; the server would not find its keys`,
    fix: 'save it as UTF-8 without a byte-order mark (in PowerShell: Set-Content -Encoding ascii)',
  };
}

/**
 * Returns the JVM flags that stand in for lines of a generated zoo.cfg; a line in the user's file overrides its flag.
 * db.autocreate=false stops a server with an empty volume from voting, and the whitelist allows the probes' commands.
 * A file with db.autocreate=true would defeat the first flag, so entries.ts reports that line as an error.
 */
export function customConfigFlags({ values, origins }: Settings): readonly string[] {
  const commands = settingsTable.commandWhitelist.default.replaceAll(' ', '');
  const flags = ['-Dzookeeper.db.autocreate=false'];
  if (values.snapshotTrustEmpty === true) flags.push('-Dzookeeper.snapshot.trust.empty=true');
  if (origins.commandWhitelist?.source === 'default')
    flags.push(`-Dzookeeper.4lw.commands.whitelist=${commands}`);
  return flags;
}

/**
 * Adapts problems that were worded for a generated zoo.cfg. Their fixes say to change a ZK_ variable, which has no effect on
 * a user-supplied file, so each error now says to correct the file. Only errors are kept.
 */
export function toCustomConfigErrors(
  { path }: CustomConfig,
  problems: readonly Problem[],
): readonly Problem[] {
  return problems
    .filter(({ severity }) => severity === 'error')
    .map((problem) => ({ ...problem, fix: `correct ${path}, which is used as it is` }));
}

/** Warns that zk-gen-config cannot pass `customConfigFlags`: it neither starts the server nor edits the user's files. */
export function flagsNotPassed(path: string): Problem {
  return {
    id: 'flags-not-given',
    severity: 'warning',
    subject: path,
    message: `${path} is user-supplied, so zk-gen-config cannot pass -Dzookeeper.db.autocreate=false; a server that lost its volume could vote`,
    fix: 'start the server with zk-entrypoint instead',
  };
}

/** Validates a line whose key has no dedicated setting. */
function checkExtraLine(
  [key, value]: ExtraLine,
  path: string,
  version: string | undefined,
): Problem | undefined {
  const label = `${key} in ${path}`;
  const lookup = lookUpKey(key, version);
  if (lookup.kind === 'known') return checkValue(label, [key, value], version);
  const noEffect = (reason: string, fix: string): Problem => ({
    id: 'zoo-cfg-keys-without-effect',
    severity: 'warning',
    subject: label,
    message: `${label} ${reason}`,
    fix,
  });
  switch (lookup.kind) {
    case 'jvm':
      return noEffect(
        'has no effect: the server reads it only from a JVM flag',
        `remove the line and add -D${lookup.property}=${value} to ${settingsTable.jvmFlags.env}`,
      );
    case 'newer':
      return noEffect(`needs ZooKeeper ${lookup.since} or newer; this is ${version}`, 'remove the line');
    case 'gone':
      return noEffect(`is not read since ZooKeeper ${lookup.until}`, 'remove the line');
    case 'unknown':
      return lookup.nearest === undefined
        ? noEffect(
            'is not a ZooKeeper key; it becomes a system property, which only a plug-in would read',
            'check its spelling',
          )
        : noEffect('is not a ZooKeeper key', `write ${lookup.nearest}=${value} in ${path}`);
  }
}
