// Reports the lines of a user-supplied zoo.cfg that the installed ZooKeeper version rejects or ignores. The version is itself a
// setting, so this check runs after the file has been translated into settings.

import { type Problem, redact } from '../../base/problem.ts';
import type { ExtraLine } from '../../settings/extra-config.ts';
import type { Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { checkValue } from '../../zookeeper/key-values.ts';
import { lookUpKey } from '../../zookeeper/known-keys.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import { parseProperties } from '../../zookeeper/zoo-cfg.ts';
import type { CustomConfig } from './file.ts';

export function checkCustomConfig(
  { path, text, hasByteOrderMark }: CustomConfig,
  settings: Settings,
  version: string | undefined,
): readonly Problem[] {
  return [
    ...checkSecurePorts(path, settings, version),
    ...(hasByteOrderMark ? [unsupportedEncoding(path)] : []),
    ...checkAdminSwitch(text, path, version),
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

/** The key belongs to the setting `adminPort`, so it is not in `extraConfig`, and the port's parser does not check it. */
function checkAdminSwitch(text: string, path: string, version: string | undefined): readonly Problem[] {
  const key = 'admin.enableServer';
  const value = new Map(parseProperties(text)).get(key)?.trim();
  if (value === undefined || lookUpKey(key, version).kind !== 'known') return [];
  const problem = checkValue(`${key} in ${path}`, [key, value], version);
  return problem ? [problem] : [];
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
        : noEffect('is not a ZooKeeper key', `write ${redact(`${lookup.nearest}=${value}`)} in ${path}`);
  }
}
