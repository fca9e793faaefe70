// Types each documented value of each setting into a values file without quotes. Helm reads YAML 1.1, in which `off` is a boolean.
import { expect, it } from 'vitest';
import { isScalar, parseDocument } from 'yaml';
import type { SettingDefinition } from '../../src/settings/definition.ts';
import { settingsTable } from '../../src/settings/table.ts';
import {
  containerEnvironment,
  findManifest,
  helmTemplate,
  listErrors,
  parseManifests,
} from '../support/kubernetes/manifests.ts';

interface TypedValue {
  readonly setting: SettingDefinition;
  readonly text: string;
}

function isPlainScalar(text: string): boolean {
  const { contents, errors } = parseDocument(text);
  return errors.length === 0 && isScalar(contents) && contents.source === text;
}

/** Returns the default, the example, and the choices and keywords that the reference lists after "Expected". */
function listDocumentedValues(setting: SettingDefinition): TypedValue[] {
  const { parser, example } = setting;
  const keywords = parser.expected.match(/\b(?:auto|on|off|true|false)\b/g) ?? [];
  return [...new Set([setting.default, example, ...(parser.choices ?? []), ...keywords])]
    .filter((text) => typeof text === 'string')
    .filter((text) => isPlainScalar(text) && parser.parse(text).ok)
    .map((text) => ({ setting, text }));
}

/** Renders the values together, and again without those that the chart rejects. Returns what the pod gets for the others. */
async function render(
  batch: readonly TypedValue[],
): Promise<(TypedValue & { received?: string | undefined })[]> {
  if (batch.length === 0) return [];
  const lines = batch.map(({ setting, text }) => `  ${setting.env}: ${text}\n`);
  const { status, stdout, stderr } = await helmTemplate(`settings:\n${lines.join('')}`);
  if (status === 0) {
    const environment = containerEnvironment(findManifest(parseManifests(stdout), 'StatefulSet'));
    return batch.map((value) => ({ ...value, received: environment[value.setting.env] }));
  }
  const rejected: readonly string[] =
    listErrors(stderr)
      .join('\n')
      .match(/(?<=settings\.)\w+/g) ?? [];
  const remaining = batch.filter(({ setting }) => !rejected.includes(setting.env));
  if (remaining.length === batch.length) throw new Error(stderr);
  return await render(remaining);
}

it('passes each documented value to the server with its meaning, unless the chart rejects it', async () => {
  const values = Object.values(settingsTable).map(listDocumentedValues);
  // A values file has each setting once, so batch N has the Nth value of every setting.
  const batchCount = Math.max(...values.map(({ length }) => length));
  const batches = Array.from({ length: batchCount }, (_, index) =>
    values.flatMap((list) => list[index] ?? []),
  );
  const rendered = (await Promise.all(batches.map(render))).flat();

  for (const { setting, text, received = '' } of rendered)
    expect
      .soft(setting.parser.parse(received), `${setting.env}: ${text}`)
      .toEqual(setting.parser.parse(text));
  expect(rendered.length).toBeGreaterThan(40);
  expect(rendered.filter(({ text }) => text === 'off').map(({ setting }) => setting.env)).toEqual(
    expect.arrayContaining([
      'ZK_GUARD',
      'ZK_CLASS_ARCHIVE',
      'ZK_MAX_NOTIFICATION_INTERVAL',
      'ZK_NEGATIVE_NAME_TTL',
    ]),
  );
});
