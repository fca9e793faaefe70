// Reports the result of validation. All errors are thrown together, and warnings are logged, unless ZK_STRICT makes them
// fatal. Only selected notes are logged by default; `zk-gen-config --explain` shows them all.

import { logProblems } from '../base/log.ts';
import { exitCodes, OperationalError, type Problem, type Severity } from '../base/problem.ts';
import type { ProblemId } from '../base/problem-ids.ts';
import { displayName, type Settings, suggestSetting } from '../settings/resolve.ts';
import type { Plan } from './render.ts';
import type { PlanResult } from './validate.ts';

/**
 * Logs the warnings and returns the plan.
 * @throws {OperationalError} with all errors; with ZK_STRICT, also with the warnings
 */
export function requirePlan(
  program: string,
  { plan, problems }: PlanResult,
  settings: Settings,
  logWarnings = (warnings: readonly Problem[]) => logProblems(program, warnings),
): Plan {
  const errors = selectErrors(problems);
  const warnings = selectBySeverity(problems, 'warning');
  const strictError = strictModeError(settings, warnings);
  if (strictError) throw toOperationalError([...errors, ...warnings, strictError]);
  logWarnings(warnings);
  if (errors.length > 0 || !plan) throw toOperationalError(errors);
  return plan;
}

/** Returns the error that ZK_STRICT adds. The warnings keep their severity, so they read the same with and without it. */
export function strictModeError(settings: Settings, warnings: readonly Problem[]): Problem | undefined {
  const fatal = warnings.filter(({ isExemptFromStrict }) => !isExemptFromStrict);
  if (!settings.values.strict || fatal.length === 0) return undefined;
  const subject = displayName(settings, 'strict');
  const ids = [...new Set(fatal.map(({ id }) => id))].join(', ');
  return {
    id: 'warnings-refused',
    severity: 'error',
    subject,
    message: `${subject} treats these warnings as errors: ${ids}`,
    fix: `fix each warning, or set ${suggestSetting(settings, 'strict', 'false')} to start anyway`,
  };
}

export function toOperationalError(errors: readonly Problem[]): OperationalError {
  return new OperationalError(exitCodeForErrors(errors), errors);
}

const exitCodeByProblem: Readonly<Partial<Record<ProblemId, number>>> = {
  'zookeeper-not-found': exitCodes.unavailable,
  'java-not-found': exitCodes.unavailable,
  'java-too-old': exitCodes.unavailable,
  'file-unreadable': exitCodes.files,
  'volume-full': exitCodes.files,
  'volume-unreadable': exitCodes.files,
};

/**
 * Returns the exit code of the most important problem. Configuration errors take precedence over file errors, and file
 * errors over missing software. The codes happen to be numbered in that order, so the highest one wins.
 */
export function exitCodeForErrors(problems: readonly Problem[]): number {
  return Math.max(...problems.map(({ id }) => exitCodeByProblem[id] ?? exitCodes.configuration));
}

export function selectBySeverity(problems: readonly Problem[], severity: Severity): readonly Problem[] {
  return problems.filter((problem) => problem.severity === severity);
}

export function selectErrors(problems: readonly Problem[]): readonly Problem[] {
  return selectBySeverity(problems, 'error');
}

const compatibilityNoteIds: readonly ProblemId[] = [
  'dialect-differs',
  'zoo-cfg-adopted',
  'user-files-found',
  'foreign-variables-ignored',
  'single-member-address-assumed',
];

const startupNoteIds: readonly ProblemId[] = [
  ...compatibilityNoteIds,
  'single-server-assumed',
  'class-archive-missing',
  'class-archive-outdated',
  'class-archive-excluded',
  'name-cache-not-set',
  'snapshot-rebuilt',
  'certificate-needs-restart',
  'quorum-names-not-checked',
];

/** Returns the notes on how another image's variables and files were translated. --print shows these too. */
export function compatibilityNotes({ problems }: PlanResult): readonly Problem[] {
  return problems.filter(({ id }) => compatibilityNoteIds.includes(id));
}

/** Returns the notes that every startup logs. */
export function startupNotes({ problems }: PlanResult): readonly Problem[] {
  return problems.filter(({ id }) => startupNoteIds.includes(id));
}
