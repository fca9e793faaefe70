// The layers of src: what breaks them is found, and src has none of it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { findBreaches } from '../support/layers.ts';
import { temporaryFolder } from '../support/process/run.ts';

const allowed = [
  ['src/config/heap.ts', "export { table } from '../settings/table.ts';"],
  ['src/bootstrap/wait.ts', "export { setTimeout } from 'node:timers/promises';"],
  ['src/generate/gather.ts', "export { readFileSync } from 'node:fs';"],
  ['src/tls/paths.ts', "export type { Material } from './read.ts';"],
  ['src/config/tls.ts', "export const host = new URL('http://[::1]').host;"],
  ['src/zk-backup.ts', "export { gather } from './generate/gather.ts';"],
] as const;

const refused = [
  ['src/config/ports.ts', "export { readFileSync } from 'node:fs';"],
  ['src/config/rules/ports.ts', "export { writeFile } from '../../system/files.ts';"],
  ['src/settings/kinds.ts', "export { checkRules } from '../config/rules/index.ts';"],
  ['src/ensemble/identity.ts', 'export const pid = process.pid;'],
  ['src/tls/judge.ts', "export { readMaterial } from './read.ts';"],
  ['src/tls/flaws.ts', "export { readMaterial } from './read.ts';"],
  ['src/tls/stores.ts', "export { table } from '../config/tls.ts';"],
  ['src/volume/rules/files.ts', "export { readVolume } from '../read.ts';"],
  ['src/bootstrap/rules/fixed-list.ts', "export { setTimeout } from 'node:timers/promises';"],
  ['src/generate/plan.ts', "export { gather } from './gather.ts';"],
  ['src/generate/render.ts', "export { readFileSync } from 'node:fs';"],
  ['src/probe/ask.ts', "export { makePlan } from '../generate/plan.ts';"],
  ['src/problems/settings.ts', "export { table } from '../settings/table.ts';"],
  ['src/dialects/index.ts', "export type { Facts } from '../generate/facts.ts';"],
  ['src/local/pod.ts', "export const load = () => import('../probe/verdict.ts');"],
  ['src/config/heap-size.ts', 'export const later = setTimeout;'],
  ['src/config/account.ts', 'export const print = () => console.log();'],
  ['src/volume/start.ts', 'export const time = () => new Date().toISOString();'],
  ['src/unheard-of/file.ts', 'export const value = 1;'],
  ['src/system/log.ts', "export { run } from '../zk-ok.ts';"],
] as const;

using folder = temporaryFolder();
for (const [path, text] of [...allowed, ...refused]) {
  mkdirSync(join(folder.path, dirname(path)), { recursive: true });
  writeFileSync(join(folder.path, path), `${text}\n`);
}
const breaches = (await findBreaches(folder.path)).join('\n');

describe('the check of the layers', () => {
  it.each(allowed)('accepts in %s: %s', (path) => {
    expect(breaches).not.toMatch(new RegExp(`^${path}: `, 'm'));
  });

  it.each(refused)('refuses in %s: %s', (path) => {
    expect(breaches).toMatch(new RegExp(`^${path}: `, 'm'));
  });

  it('finds nothing in this repository', async () => {
    expect(await findBreaches(fileURLToPath(new URL('../..', import.meta.url)))).toEqual([]);
  }, 60_000);
});
