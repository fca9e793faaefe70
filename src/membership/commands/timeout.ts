// The flag --timeout of the subcommands that wait.
import { OperationalError, status } from '../../problem.ts';
import { invalidValue } from '../../settings/kind.ts';
import { wholeNumber } from '../../settings/kinds.ts';
import type { ProgramOption } from '../../settings/program.ts';

export function timeoutOption(standard: string): ProgramOption {
  return { about: `Timeout in seconds [default ${standard}]`, value: 'SECONDS' };
}

/** In milliseconds. @throws {OperationalError} 64 */
export function readTimeout(options: ReadonlyMap<string, string>, standardSeconds: number): number {
  const text = options.get('timeout');
  if (text === undefined) return standardSeconds * 1000;
  const seconds = wholeNumber(1, 86_400).parse(text);
  if (seconds.ok) return seconds.value * 1000;
  throw new OperationalError(
    status.usage,
    invalidValue('--timeout', seconds.expected, text, `--timeout=${standardSeconds}`),
  );
}
