// Tests that the memory guard anticipates the copies of a large value.
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MemoryGuard } from '../../../../../src/tools/backup/undelete/memory.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

it('stops a scanner whose value would not fit once it is copied, but not one that skips as many bytes', () => {
  using cgroup = temporaryDirectory();
  writeFileSync(`${cgroup.path}/memory.max`, String(process.memoryUsage.rss() + 2 * 1024 ** 3));
  const chunk = Buffer.alloc(1024 ** 2);
  const scanOneGibibyte = (isBuffering: boolean): void => {
    const scanner = new MemoryGuard(cgroup.path).watch(
      { write: () => true, end: () => {} },
      () => isBuffering,
    );
    for (let count = 0; count < 1024; count += 1) scanner.write(chunk);
  };
  expect(() => scanOneGibibyte(false)).not.toThrow();
  expect(() => scanOneGibibyte(true)).toThrow(/memory limit/);
});
