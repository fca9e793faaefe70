// Stops a server that would run without the authentication, TLS or members in a file whose content startup does not apply:
// an edited generated file, which is about to be overwritten, or Confluent's template.

import { basename } from 'node:path';
import { ignoreErrors, readText } from '../base/files.ts';
import { exitCodes, OperationalError, type Problem } from '../base/problem.ts';
import { confluentTemplatePath, readLiteralEntries } from '../compat/images/index.ts';
import { scriptNames } from '../config/conf-files.ts';
import { possibleFlags, type Script } from '../config/jvm/scripts.ts';
import { findLackingRequirements, requirementsInFlags } from '../config/requirements.ts';
import { describeExtraConfig } from '../config/rules/rule.ts';
import type { MemberServer } from '../server/server.ts';
import { nativeName, variableFor } from '../settings/resolve.ts';
import { serverIdOf } from '../zookeeper/server-line.ts';
import { type ConfigEntry, parseProperties } from '../zookeeper/zoo-cfg.ts';
import type { Validated } from './validate.ts';

interface IgnoredFile {
  readonly path: string;
  readonly kind: 'zoo.cfg' | 'script' | 'template';
  readonly entries: readonly ConfigEntry[];
}

/**
 * @param editedFiles the generated files that have been edited. An unedited file only has the previous settings.
 * @throws {OperationalError} for each file that requires something that the server would lack
 */
export function rejectIgnoredRequirements(validated: Validated, editedFiles: readonly Script[]): void {
  const files = [...editedFiles.flatMap(parseEditedFile), ...readTemplate()];
  const problems = files.flatMap((file) => checkIgnoredFile(file, validated) ?? []);
  if (problems.length > 0) throw new OperationalError(exitCodes.configuration, problems);
}

function parseEditedFile({ path, text }: Script): readonly IgnoredFile[] {
  const name = basename(path);
  if (scriptNames.some((script) => script === name))
    return [{ path, kind: 'script', entries: requirementsInFlags(possibleFlags({ path, text })) }];
  return name === 'zoo.cfg' ? [{ path, kind: 'zoo.cfg', entries: parseProperties(text) }] : [];
}

function readTemplate(): readonly IgnoredFile[] {
  const path = confluentTemplatePath;
  const text = ignoreErrors(() => readText(path));
  return text === undefined ? [] : [{ path, kind: 'template', entries: readLiteralEntries(text) }];
}

export function checkIgnoredFile(file: IgnoredFile, { server, plan }: Validated): Problem | undefined {
  const { path, kind, entries } = file;
  const { settings, customConfig, allJvmFlags, isStandalone } = server;
  const fromFlags = requirementsInFlags(allJvmFlags);
  const effective = [...fromFlags, ...(customConfig ? parseProperties(customConfig.text) : plan.zooCfg)];
  // Only zoo.cfg is known in full, so only there does a missing key mean anything.
  const desired = [...(kind === 'zoo.cfg' ? fromFlags : effective), ...entries];
  const lacking = findLackingRequirements(desired, effective, isStandalone);
  const memberCount = countMembers(entries);
  const losesMembers = memberCount > 1 && runsAlone(server);
  if (lacking.length === 0 && !losesMembers) return undefined;

  const destination =
    kind === 'script'
      ? `flags to ${nativeName(settings, 'jvmFlags')}`
      : `TLS and authentication lines to ${describeExtraConfig(server)}`;
  const losses = [
    lacking.length > 0 && { what: `requires ${lacking.join(', ')}`, step: `move its ${destination}` },
    losesMembers && {
      what: `lists ${memberCount} members`,
      step: `list the members in ${customConfig?.path ?? variableFor(settings, 'members')}`,
    },
  ].filter((loss) => loss !== false);
  const reason =
    kind === 'template' ? 'startup does not render the template' : 'startup would overwrite this edit';
  return {
    id: 'file-requirements-lost',
    severity: 'error',
    subject: path,
    message: `${path} ${losses.map(({ what }) => what).join(' and ')}, but ${reason}, so the server would run ${losesMembers ? 'alone' : 'without that'}`,
    fix: `${losses.map(({ step }) => step).join(', and ')}; only if the server needs none of that, remove ${path}`,
  };
}

function countMembers(entries: readonly ConfigEntry[]): number {
  const values = new Map(entries);
  const listPath = values.get('dynamicConfigFile')?.trim();
  const list = listPath ? parseProperties(ignoreErrors(() => readText(listPath)) ?? '') : [];
  return new Set([...entries, ...list].flatMap(([key]) => serverIdOf(key) ?? [])).size;
}

function runsAlone({ settings, ensemble, mode, dynamicConfig }: MemberServer): boolean {
  const storedServers = mode === 'static' ? undefined : dynamicConfig.storedList?.servers;
  return settings.values.joinServers === undefined && (storedServers?.size ?? ensemble.members.length) < 2;
}
