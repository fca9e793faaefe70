// Compares a planned file with the one on disk, line by line.
import { diffArrays } from 'diff';

export interface Comparison {
  readonly path: string;
  readonly state: 'same' | 'different' | 'missing';
  /** The changed lines in file order: `-line` is on disk, `+line` is planned. */
  readonly lines: readonly string[];
}

/** @param existing the text on disk, undefined when there is no file */
export function compareTexts(path: string, planned: string, existing: string | undefined): Comparison {
  if (existing === planned) return { path, state: 'same', lines: [] };
  const changes = diffArrays(existing?.split('\n') ?? [], planned.split('\n'))
    .filter(({ added, removed }) => added || removed)
    .flatMap(({ added, value }) => value.map((line) => `${added ? '+' : '-'}${line}`));
  // Blank lines are shown only when nothing else differs.
  const nonBlank = changes.filter((line) => line.length > 1);
  const lines = nonBlank.length > 0 ? nonBlank : changes;
  return { path, state: existing === undefined ? 'missing' : 'different', lines };
}
