// What docs/problems.md and --explain-problem show of one problem. Prose for people: no program loads it to run.

/** An error refuses, a warning is printed and refuses only with ZK_STRICT, a note informs. */
export type Severity = 'error' | 'warning' | 'note';

export interface ProblemPage {
  /** Of the problem, or of a reason that zk-ok gives for its answer no. */
  readonly severity: Severity | 'reason';
  /** What is wrong, in one sentence without a full stop. */
  readonly title: string;
  /** What the title does not say: the usual cause, and what it leads to. */
  readonly meaning?: string;
  /** What a plain ZooKeeper does, where that is not obvious; begins in lower case. */
  readonly without?: string;
  /** How to fix it, more fully than the message's own fix; left out where nothing needs to be done. */
  readonly fix?: string;
}

export type ProblemPages = Readonly<Record<string, ProblemPage>>;

/** The paragraphs under the title. */
export function paragraphsOf({ meaning, without, fix }: ProblemPage): readonly string[] {
  return [
    ...(meaning ? [meaning] : []),
    ...(without ? [`If this went undetected, ${without}`] : []),
    `Fix: ${fix ?? 'No action is needed.'}`,
  ];
}
