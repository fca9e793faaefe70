// Finds the variables that have no effect although the operator may rely on them to restrict the server. Whether the server
// then lacks a restriction is decided in server/lost-requirements.ts.

import { isSetNatively } from '../../settings/sources.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import { bitnami } from './dialects/bitnami.ts';
import { confluent } from './dialects/confluent.ts';
import { dialects, findMisspelledVariables } from './known-variables.ts';
import type { ImageVariables } from './read-variables.ts';
import { parseEntries } from './reconstruct-zoo-cfg.ts';
import { readConfiguredVariables } from './variables.ts';

export type DroppedVariable = { readonly name: string } & (
  | { readonly kind: 'zoo.cfg lines'; readonly entries: readonly ConfigEntry[] }
  | { readonly kind: 'jvm flags'; readonly text: string }
  | { readonly kind: 'misspelled ZK_REQUIRE_AUTH' }
  | { readonly kind: 'unreadable member list' }
);

export function findDroppedVariables(image: ImageVariables, hasZooCfg: boolean): readonly DroppedVariable[] {
  const { dialect, isInferred, sources } = image;
  // If the variables identify an image, that image has not read the others' variables either.
  const isImageUnknown = !isSetNatively('dialect', sources) && (dialect === undefined || isInferred);
  const misspelled = findMisspelledVariables(sources.environment, 'requireAuth');
  return [
    // With a user-supplied zoo.cfg, no image turns its variables into lines.
    ...(isImageUnknown && !hasZooCfg ? findUnreadLines(image) : []),
    ...(isImageUnknown ? findUnreadFlags(image) : []),
    ...misspelled.map((name) => ({ kind: 'misspelled ZK_REQUIRE_AUTH', name }) as const),
    ...(hasZooCfg ? [] : findUnreadableMemberList(image)),
  ];
}

function findUnreadLines({ dialect: active, sources }: ImageVariables): readonly DroppedVariable[] {
  const applied = active ? readConfiguredVariables(active, sources).map(({ name }) => name) : [];
  return dialects
    .flatMap((dialect) => readConfiguredVariables(dialect, sources))
    .filter(({ name }) => !applied.includes(name))
    .flatMap((variable) => {
      const entries = parseEntries(variable);
      return entries?.ok ? { kind: 'zoo.cfg lines', name: variable.displayName, entries: entries.value } : [];
    });
}

/** zkServer.sh itself reads the JVM variables of the other images. */
function findUnreadFlags({ sources }: ImageVariables): readonly DroppedVariable[] {
  return confluent.jvmVariables.flatMap((name) => {
    const text = sources.environment[name];
    return text === undefined ? [] : { kind: 'jvm flags', name, text };
  });
}

function findUnreadableMemberList({ dialect, sources }: ImageVariables): readonly DroppedVariable[] {
  const name = `${bitnami.membersVariable}_FILE`;
  const file = sources.files.get(name);
  if (dialect === undefined || file === undefined || 'text' in file) return [];
  const hasOtherList =
    readConfiguredVariables(dialect, sources).some((variable) => variable.name === dialect.membersVariable) ||
    isSetNatively('members', sources) ||
    isSetNatively('replicas', sources);
  return hasOtherList ? [] : [{ kind: 'unreadable member list', name }];
}
