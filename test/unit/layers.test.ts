// Tests the layer check against sample files, and then runs it on src.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { findViolations } from '../support/layers.ts';
import { temporaryDirectory } from '../support/process/run.ts';

// Each sample is a file path and its content. The path determines which imports and globals the file may use.
const allowed = [
  ['src/config/jvm/heap.ts', "export { table } from '../../settings/table.ts';"],
  ['src/startup/peers/wait.ts', "export { setTimeout } from 'node:timers/promises';"],
  ['src/server/load.ts', "export { readFileSync } from 'node:fs';"],
  ['src/tls/certificate.ts', "export type { Material } from './read.ts';"],
  ['src/config/security.ts', "export const host = new URL('http://[::1]').host;"],
  ['src/tools/backup/zk-backup.ts', "export { load } from '../../server/load.ts';"],
] as const;

const forbidden = [
  ['src/config/ports.ts', "export { readFileSync } from 'node:fs';"],
  ['src/config/rules/members.ts', "export { writeFile } from '../../base/files.ts';"],
  ['src/settings/definition.ts', "export { checkRules } from '../config/rules/index.ts';"],
  ['src/settings/hostname.ts', 'export const pid = process.pid;'],
  ['src/tls/validate.ts', "export { readMaterial } from './read.ts';"],
  ['src/tls/stores.ts', "export { table } from '../config/security.ts';"],
  ['src/volume/checks/rules/files.ts', "export { readVolume } from '../read.ts';"],
  ['src/startup/decision/configured-list.ts', "export { setTimeout } from 'node:timers/promises';"],
  ['src/server/validate.ts', "export { load } from './load.ts';"],
  ['src/server/render.ts', "export { readFileSync } from 'node:fs';"],
  ['src/health/query.ts', "export { decide } from '../startup/decision/decide.ts';"],
  ['src/base/parsers.ts', "export { table } from '../settings/table.ts';"],
  ['src/compat/translate.ts', "export type { Server } from '../server/server.ts';"],
  ['src/tools/local/process.ts', "export const load = () => import('../backup/verify.ts');"],
  ['src/zk-entrypoint.ts', "export { join } from './tools/member/join.ts';"],
  ['src/config/heap-size.ts', 'export const later = setTimeout;'],
  ['src/config/account.ts', 'export const print = () => console.log();'],
  ['src/volume/changes/next-state.ts', 'export const time = () => new Date().toISOString();'],
  ['src/unheard-of/file.ts', 'export const value = 1;'],
  ['src/base/log.ts', "export { run } from '../zk-ok.ts';"],
] as const;

using directory = temporaryDirectory();
for (const [path, text] of [...allowed, ...forbidden]) {
  mkdirSync(join(directory.path, dirname(path)), { recursive: true });
  writeFileSync(join(directory.path, path), `${text}\n`);
}
const violations = (await findViolations(directory.path)).join('\n');

describe('findViolations', () => {
  it.each(allowed)('allows %s to contain: %s', (path) => {
    expect(violations).not.toMatch(new RegExp(`^${path}: `, 'm'));
  });

  it.each(forbidden)('forbids %s to contain: %s', (path) => {
    expect(violations).toMatch(new RegExp(`^${path}: `, 'm'));
  });

  it('finds no violations in this repository', async () => {
    expect(await findViolations(fileURLToPath(new URL('../..', import.meta.url)))).toEqual([]);
  }, 60_000);
});
