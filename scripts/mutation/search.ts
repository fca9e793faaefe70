// Finds the mistakes that a test notices. It notices few of those that it reaches, so they are made together, and halved
// only if it fails (group testing).

export interface Attempt {
  readonly hasFailed: boolean;
  /** The mistakes whose place has run. One mistake can keep the test from reaching another. */
  readonly reached: ReadonlySet<number>;
}

/** Each of the result has failed the test alone. Two mistakes that cancel each other count as not noticed. */
export async function findNoticed(
  ids: readonly number[],
  attempt: (ids: readonly number[]) => Promise<Attempt>,
): Promise<readonly number[]> {
  if (ids.length === 0) return [];
  const { hasFailed, reached } = await attempt(ids);
  const made = ids.filter((id) => reached.has(id));
  const hidden = ids.filter((id) => !reached.has(id));
  if (made.length === 0) return [];
  if (!hasFailed) return findNoticed(hidden, attempt);
  if (made.length === 1) return [...made, ...(await findNoticed(hidden, attempt))];
  const half = Math.ceil(made.length / 2);
  return [
    ...(await findNoticed(made.slice(0, half), attempt)),
    ...(await findNoticed([...made.slice(half), ...hidden], attempt)),
  ];
}
