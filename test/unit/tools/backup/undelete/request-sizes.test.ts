// Tests that high versions adapt to the available memory instead of causing a refusal.
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MemoryGuard } from '../../../../../src/tools/backup/undelete/memory.ts';
import type { Original } from '../../../../../src/tools/backup/undelete/plan.ts';
import { checkRequestMemory } from '../../../../../src/tools/backup/undelete/request-sizes.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const mebibyte = 1024 ** 2;

it.each([
  [4, 1000, { maxVersionIncrementBytes: 4 * mebibyte, desiredLimit: 8 * mebibyte }],
  [4, 48, { maxVersionIncrementBytes: mebibyte / 16, desiredLimit: mebibyte / 8 }],
  [5, 1000, { maxVersionIncrementBytes: 4 * mebibyte, desiredLimit: mebibyte / 8 }],
])('sizes the requests for %i MiB of increments with %i MiB free', (increments, free, expected) => {
  using cgroup = temporaryDirectory();
  writeFileSync(`${cgroup.path}/memory.max`, String(process.memoryUsage.rss() + free * mebibyte));
  // Only the sizes are read.
  const original = { createBytes: 100, versionIncrementBytes: increments * mebibyte } as Original;
  expect(checkRequestMemory({ rows: [0], original: () => original }, new MemoryGuard(cgroup.path))).toEqual(
    expected,
  );
});
