// Refuses a plan as a whole, with every problem at once, or prints what is worth knowing about it.
import { refusedWarnings } from '../config/strict.ts';
import { OperationalError, type Problem, status } from '../problem.ts';
import type { ProblemId } from '../problems/index.ts';
import type { Severity } from '../problems/page.ts';
import type { Settings } from '../settings/resolve.ts';
import { logProblems } from '../system/log.ts';
import type { PlanResult } from './plan.ts';
import type { Plan } from './render.ts';

const statuses: Readonly<Partial<Record<ProblemId, number>>> = {
  'zookeeper-not-found': status.unavailable,
  'java-not-found': status.unavailable,
  'java-too-old': status.unavailable,
  'file-unreadable': status.files,
  'volume-full': status.files,
  'volume-unreadable': status.files,
};

/** The status for problems of several kinds: that of the configuration, else of files, else of what is not installed. */
export function refusalStatus(problems: readonly Problem[]): number {
  return Math.max(...problems.map(({ id }) => statuses[id] ?? status.configuration));
}

/**
 * The plan, with its warnings printed.
 * @throws {OperationalError} every problem that refuses it; with ZK_STRICT, warnings do
 */
export function planOrRefuse(
  program: string,
  result: PlanResult,
  settings: Settings,
  log = (warnings: readonly Problem[]) => logProblems(program, warnings),
): Plan {
  const warnings = problemsOf(result, 'warning');
  const refusal = refusedWarnings(settings, warnings);
  if (refusal === undefined) log(warnings);
  const refused = [...errorsOf(result), ...(refusal === undefined ? [] : [...warnings, refusal])];
  if (refused.length > 0 || !result.plan) throw new OperationalError(refusalStatus(refused), refused);
  return result.plan;
}

type Findings = Pick<PlanResult, 'problems'>;

export function problemsOf({ problems }: Findings, severity: Severity): readonly Problem[] {
  return problems.filter((problem) => problem.severity === severity);
}

export const errorsOf = (found: Findings) => problemsOf(found, 'error');

/** What became of the variables and files of another image, which is printed with the files too. */
export function notesOfImages({ problems }: PlanResult): readonly Problem[] {
  const ids: readonly ProblemId[] = ['dialect-differs', 'zoo-cfg-adopted', 'foreign-variables-ignored'];
  return problems.filter(({ id }) => ids.includes(id));
}

/** The notes about this start rather than about the configuration, which are printed at each start. */
export function startNotes({ problems }: PlanResult): readonly Problem[] {
  const ids: readonly ProblemId[] = [
    'single-server-assumed',
    'class-archive-missing',
    'class-archive-outdated',
    'class-archive-excluded',
    'name-cache-not-set',
    'dialect-differs',
    'zoo-cfg-adopted',
    'foreign-variables-ignored',
    'snapshot-rebuilt',
    'certificate-needs-restart',
    'quorum-names-not-checked',
  ];
  return problems.filter(({ id }) => ids.includes(id));
}
