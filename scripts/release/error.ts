// The expected failures of a release.
export interface ReleaseProblem {
  readonly message: string;
  readonly fix: string;
}

export class ReleaseError extends Error {
  constructor(...problems: readonly ReleaseProblem[]) {
    super(problems.map(({ message, fix }) => `error: ${message}\n  fix: ${fix}`).join('\n'));
  }
}
