import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readCpuLimit } from '../../../src/base/cpu-limit.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const v1 = (quota: number) => ({ 'cpu/cpu.cfs_quota_us': `${quota}\n`, 'cpu/cpu.cfs_period_us': '100000\n' });

it.each<[title: string, files: Record<string, string>, limit: number | undefined]>([
  ['reads a cgroup v2 limit', { 'cpu.max': '100000 100000\n' }, 1],
  ['reads a cgroup v1 limit', v1(50_000), 1],
  ['rounds up', v1(110_000), 2],
  ['treats "max" in cgroup v2 as unlimited', { 'cpu.max': 'max 100000\n' }, undefined],
  ['treats -1 in cgroup v1 as unlimited', v1(-1), undefined],
  ['returns undefined without cgroup files', {}, undefined],
])('%s', (_title, files, limit) => {
  using directory = temporaryDirectory();
  mkdirSync(join(directory.path, 'cpu'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory.path, name), text);
  expect(readCpuLimit(directory.path)).toBe(limit);
});
