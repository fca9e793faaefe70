// Usage: node test/support/last-release/record.ts [COMMIT]
//
// Builds a release from the git history and records the behavior of its commands in recorded.json, which
// test/program/last-release.test.ts compares with this checkout. COMMIT defaults to the recorded commit.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { SettingDefinition } from '../../../src/settings/definition.ts';
import { buildRelease } from './build.ts';
import { observeChart } from './chart.ts';
import { type Observation, observe } from './observe.ts';
import { listUses, type Use } from './uses.ts';

export interface Recording {
  readonly commit: string;
  readonly chart: readonly string[];
  readonly uses: Readonly<Record<string, { readonly use: Use; readonly observed: Observation }>>;
}

const file = join(import.meta.dirname, 'recorded.json');

export function readRecording(): Recording {
  return JSON.parse(readFileSync(file, 'utf8')) as Recording;
}

if (import.meta.main) {
  const commit = process.argv[2] ?? readRecording().commit;
  const root = await buildRelease(commit);
  const table = await import(join(root, 'src/settings/table.ts'));
  const rows: readonly (readonly [string, SettingDefinition])[] = table.settingEntries;
  const uses: Record<string, Recording['uses'][string]> = {};
  for (const [name, use] of Object.entries(listUses(rows.map(([, row]) => row))))
    uses[name] = { use, observed: await observe(root, use) };
  writeFileSync(
    file,
    `${JSON.stringify({ commit, chart: observeChart(root), uses } satisfies Recording, null, 2)}\n`,
  );
  await execa('biome', ['format', '--write', file], { preferLocal: true });
  console.log(`${file}: ${Object.keys(uses).length} uses of ${commit}`);
}
