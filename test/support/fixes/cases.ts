// Lists the cases that carry out the fixes that docs/problems.md marks as affecting data.

import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { damageCases } from './damage.ts';
import { directoryCases } from './directories.ts';
import { ensembleCases } from './ensembles.ts';
import { fileCases } from './files.ts';
import type { FixCase } from './fix-case.ts';
import { memberCases } from './members.ts';

/** The cases that need no JVM. */
export const fixCases: readonly FixCase[] = [...directoryCases, ...memberCases, ...fileCases, ...damageCases];

/** test/server/follow-fixes.test.ts converts the archives. */
export const followedIds: readonly ProblemId[] = [
  ...[...fixCases, ...ensembleCases].map(({ id }) => id),
  'backup-format-unsupported',
];
