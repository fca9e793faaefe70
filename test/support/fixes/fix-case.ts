// Defines a case that carries out a printed fix. test/program/follow-fixes.test.ts runs the cases.

import type { ProblemId } from '../../../src/base/problem-ids.ts';
import type { Deployment } from './deployment.ts';

export interface FixCase {
  readonly id: ProblemId;
  /** Continues "the fix keeps the data". */
  readonly title: string;
  /** Causes the problem. */
  arrange(server: Deployment): unknown;
  /** The command that reports the problem. Defaults to the server's startup. */
  readonly command?: string;
  /** Defaults to pasting the first alternative. A case does by hand only what the fix describes in words. */
  follow?(fix: string, server: Deployment): unknown;
  /** The recorded znodes that the fix says it gives up. */
  readonly givesUp?: readonly string[];
}
