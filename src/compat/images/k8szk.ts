// Translates ZK_ENSEMBLE, in which the first k8szk image lists the pods of its StatefulSet: `zk-0;zk-1;zk-2`. Later k8szk
// images have ZK_REPLICAS instead, and all of their other variables are native settings.

import { invalidValue } from '../../base/parsers.ts';
import type { Problem } from '../../base/problem.ts';
import type { Hostname } from '../../settings/hostname.ts';
import type { Settings } from '../../settings/resolve.ts';
import type { Environment, Origin } from '../../settings/sources.ts';
import { settingsTable } from '../../settings/table.ts';

export const podListVariable = 'ZK_ENSEMBLE';

const podListIgnored: Problem = {
  id: 'unknown-variable',
  severity: 'warning',
  subject: podListVariable,
  message: `${podListVariable} has no effect; it applies only to a StatefulSet's pod whose members are not otherwise set`,
  fix: `remove it, and use ${settingsTable.replicas.env} or ${settingsTable.members.env}`,
};

/** Sets `replicas` to the length of the list, unless other settings already define the members. */
export function withPodList(
  settings: Settings,
  environment: Environment,
  { base, ordinal }: Hostname,
): Settings {
  const text = environment[podListVariable]?.trim();
  const hasMembers = (['replicas', 'members'] as const).some(
    (name) => settings.origins[name] || settings.invalid.has(name),
  );
  if (!text) return settings;
  if (hasMembers || ordinal === undefined)
    return { ...settings, problems: [...settings.problems, podListIgnored] };
  const { env, parser } = settingsTable.replicas;
  const pods = text.split(/[;\s]+/).filter(Boolean);
  const count = String(pods.length);
  // k8szk derives server IDs from list positions, and zk-bootstrap from ordinals. They agree only for a complete list in order.
  if (parser.parse(count).ok && pods.every((pod, index) => pod === `${base}-${index}`)) {
    // The operator has not set ZK_REPLICAS, so the length of the list serves as its default.
    const origin: Origin = { source: 'default', displayName: env, text: count };
    return {
      ...settings,
      values: { ...settings.values, replicas: pods.length },
      origins: { ...settings.origins, replicas: origin },
    };
  }
  const expected = `this StatefulSet's pods in order, such as ${base}-0;${base}-1;${base}-2`;
  // A list with commas is invalid, but must not be counted as a single server.
  const intendedCount = text.split(/[;,\s]+/).filter(Boolean).length;
  const fix = `replace it with ${env}=${intendedCount}, or list the members with their IDs in ${settingsTable.members.env}`;
  return {
    ...settings,
    invalid: new Set([...settings.invalid, 'replicas']),
    problems: [...settings.problems, invalidValue(podListVariable, expected, text, fix)],
  };
}
