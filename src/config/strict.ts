// What ZK_STRICT makes of warnings. They keep their severity, so that a message is the same with and without it.
import type { Problem } from '../problem.ts';
import { type Settings, spelling } from '../settings/resolve.ts';

/** The error that stands for the warnings of a start; undefined when they refuse nothing. */
export function refusedWarnings(settings: Settings, warnings: readonly Problem[]): Problem | undefined {
  // Data growth must not stop a server whose configuration has not changed.
  const refused = warnings.filter(({ id }) => id !== 'init-limit-too-short');
  if (!settings.values.strict || refused.length === 0) return undefined;
  const subject = spelling(settings, 'strict');
  const ids = [...new Set(refused.map(({ id }) => id))].join(', ');
  return {
    id: 'warnings-refused',
    severity: 'error',
    subject,
    message: `${subject} treats these warnings as errors: ${ids}`,
    fix: `fix each warning, or set ${subject}=false to start anyway`,
  };
}
