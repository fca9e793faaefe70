// Tests the directory into which a backup is extracted.
import { expect, it, onTestFinished, vi } from 'vitest';
import { scratchDirectory } from '../../../../../src/tools/backup/archive/extract.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

it('names TMPDIR if the directory cannot be created', () => {
  using directory = temporaryDirectory();
  vi.stubEnv('TMPDIR', `${directory.path}/missing`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const problem = expect.objectContaining({
    id: 'file-not-writable',
    fix: expect.stringContaining('TMPDIR'),
  });
  expect(scratchDirectory).toThrow(expect.objectContaining({ problems: [problem] }));
});
