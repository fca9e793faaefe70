// Defines the problems that the checks of a volume report.
import type { Problem } from '../base/problem.ts';

export interface VolumeProblem extends Problem {
  /** True if an intact volume can leave the same files. The leader's copy may then be the wrong one. */
  readonly isOnlySign?: boolean;
}
