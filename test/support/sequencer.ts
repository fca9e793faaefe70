// Starts long test files first, so that a tier does not end with one busy worker.
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** In a fresh checkout, Vitest estimates a file's duration from its size. These files take much longer than that suggests. */
export const longFiles: readonly string[] = [
  'test/program/follow-fixes.test.ts',
  'test/program/verify-memory.test.ts',
  'test/kubernetes/rendered.test.ts',
  'test/server/earlier-volumes.test.ts',
  'test/chaos/combinations.test.ts',
  'test/chaos/differential.test.ts',
];

const isLong = ({ moduleId }: TestSpecification): boolean =>
  longFiles.some((file) => moduleId.endsWith(file));

export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))];
  }
}
