// Defines problems, the error that carries them and the exit codes, with helpers that make values safe to show in a
// message. docs/problems.md explains each problem. Any thrown value other than an OperationalError is a bug.
import type { ProblemId } from './problem-ids.ts';

/** An error stops the command, a warning does so only with ZK_STRICT, and a note is informational. */
export type Severity = 'error' | 'warning' | 'note';

/** The documented exit codes. Code 2 is never used, because Docker reserves it in health checks. */
export const exitCodes = Object.freeze({
  done: 0,
  unhealthy: 1,
  /** zk-gen-config compared the configuration and found differences. */
  different: 1,
  usage: 64,
  unavailable: 69,
  bug: 70,
  files: 74,
  configuration: 78,
  cannotExecute: 126,
  notFound: 127,
});

/** An error, warning or note for the operator. */
export interface Problem {
  /** The ID of the entry in docs/problems.md. */
  readonly id: ProblemId;
  readonly severity: Severity;
  /** The setting, file or server, spelled as the operator typed it. */
  readonly subject: string;
  /** One sentence without a final period. It names the subject, what is wrong and any consequence that is not obvious. */
  readonly message: string;
  /** The safest remedy, as a command or setting if possible. */
  readonly fix: string;
  readonly inPod?: PodAdvice;
  /**
   * Exempts this warning from ZK_STRICT. A server whose configuration has not changed must keep starting, both as its data
   * grows and after an upgrade that adds a warning.
   */
  readonly isExemptFromStrict?: true;
}

/** Replaces a problem's fix in a Kubernetes pod. Steps for StatefulSets, rollouts and GitOps belong here. */
interface PodAdvice {
  readonly fix: string;
  /** True if the fix says how to restart the pods, which the general advice in rollout.ts would contradict. */
  readonly hasRestartSteps?: true;
}

export type Advice = Pick<Problem, 'fix' | 'inPod'>;

/** Returns the problem with only the fix that applies where it is shown. */
export function selectFix({ inPod, ...problem }: Problem, isPod: boolean): Problem {
  return isPod && inPod ? { ...problem, fix: inPod.fix } : problem;
}

/** Applies the same edit to the fix and to its variant for a pod. */
export function editAdvice({ fix, inPod }: Advice, edit: (fix: string) => string): Advice {
  return { fix: edit(fix), ...(inPod && { inPod: { ...inPod, fix: edit(inPod.fix) } }) };
}

/** Narrows the result of a function that returns either a value or a problem. */
export function isProblem(result: object): result is Problem {
  return 'id' in result && 'severity' in result;
}

/** An expected failure, with all of its problems and the exit code. */
export class OperationalError extends Error {
  override readonly name = 'OperationalError';
  /** The exit code. The exported API throws this error, so the property name is a released interface. */
  readonly status: number;
  readonly problems: readonly Problem[];

  constructor(
    exitCode: number,
    problems: Problem | readonly Problem[],
    options?: { readonly cause: unknown },
  ) {
    const all = [problems].flat();
    super(all.map((problem) => redactSentence(problem.message)).join('; '), options);
    this.status = exitCode;
    this.problems = all;
  }

  /** Each lazily loaded bundle has its own copy of this class, so `instanceof` must not compare prototypes. */
  static override [Symbol.hasInstance](value: unknown): value is OperationalError {
    return value instanceof Error && value.name === 'OperationalError';
  }
}

/** Formats a problem as `program: severity[id]: message`, with the fix on the next line. */
export function formatProblem(program: string, problem: Problem): string {
  const { severity, id, message, fix } = redactProblem(problem);
  return `${program}: ${severity}[${id}]: ${message}\n  fix: ${fix}\n`;
}

/** Quotes input for a message. Hides secrets, escapes control characters and truncates it to 80 characters. */
export function quote(input: string): string {
  const text = redact(input);
  const truncated = text.length > 80 ? `${text.slice(0, 77)}...` : text;
  return JSON.stringify(truncated);
}

/** Returns the error's code, such as `EACCES`, or its text if it has no code. */
export function errorCode(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string'
    ? error.code
    : String(error);
}

/**
 * Hides the secrets in a value or file. A secret can appear in three forms:
 *
 *   URL         https://user:pass@host/path?key=value  ->  https://[hidden]@host/path?[hidden]
 *   JVM flag    -Dpassword=one -Xmx1g                  ->  -Dpassword=[hidden] -Xmx1g
 *   Assignment  password=one two                       ->  password=[hidden]
 *
 * A flag's value ends at the next unquoted space, whereas an assignment's value extends to the end of the line.
 */
export function redact(text: string): string {
  // A flag can also match `assignment`, so `jvmFlag` must come first.
  const flagOrAssignment = new RegExp(`${jvmFlag}|${assignment}`, 'gi');
  return redactUrls(text).replace(flagOrAssignment, (match, keyAndSeparator?: string) => {
    // Only `assignment` has a capture group.
    const isFlag = keyAndSeparator === undefined;
    return isFlag ? redactFlag(match) : `${keyAndSeparator}[hidden]`;
  });
}

/** Matches a key or variable whose name suggests a secret, such as ssl.keyStore.password. */
const secretKey =
  '[\\w.-]{0,200}?(?:password|passwd|passphrase|(?:key|store)pass|secret|token|superdigest|credential|(?:api|access|license)[._-]?key)[\\w.-]{0,200}';

/** A flag starts at the start of the text, or after a space, a quote, `=` or `(`. */
const atFlagStart = String.raw`(?<=^|[\s"'=(])`;
/** Matches `="two words"` or `='two words'`. The opening double quote may be escaped. */
const quotedValue = String.raw`=\\?"[^"\n]*"|='[^'\n]*'`;
/** Matches a JVM flag up to the next space outside a quoted value, such as `-Dkey="two words"`. */
const bareFlag = String.raw`${atFlagStart}-[a-z](?:${quotedValue}|\S)*`;
/** Matches a JVM flag in quotes, such as `"-Dkey=two words"`. */
const quotedFlag = String.raw`(?<!\S)(?:"-[a-z][^"\n]*"|'-[a-z][^'\n]*')\S*`;
const jvmFlag = `${quotedFlag}|${bareFlag}`;

/** A key does not start in the middle of a word or a path. */
const atKeyStart = String.raw`(?<![\w./-])`;
/** Matches the separator in `key=value`, `key: value` or `"key": value`. */
const equalsOrColon = String.raw`["']?[ \t]*[=:][ \t]*`;
/** Matches the separator in `ssl.keyStore.password value`, which a Properties file allows. */
const spaceAfterDottedPassword = String.raw`(?<=\.\w{0,40}password)[ \t]+`;
/** Matches the ports of a member, whose host can be named like a secret: `token-zk-0:2888:3888`. */
const memberPorts = String.raw`:\d{4,5}:\d{4,5}\b`;
const separator = `(?!${memberPorts})(?:${equalsOrColon}|${spaceAfterDottedPassword})`;
/** Includes continuation lines, which follow a trailing backslash. */
const restOfLine = String.raw`(?=\S)(?:\\\r?\n|.)+`;
/** Matches a secret property or variable anywhere in a line, even in a comment. Captures the key with its separator. */
const assignment = `${atKeyStart}(${secretKey}${separator})${restOfLine}`;

/** The password may contain slashes, as an AWS secret key does. */
const userAndPassword = String.raw`[^\s/:]*:\S*`;
const userOnly = String.raw`[^\s/]+`;
const urlCredentials = new RegExp(`(?<=://)(?:${userAndPassword}|${userOnly})(?=@)`, 'g');
/** Matches a URL that has a query, and captures the part from `://` through `?`. */
const urlWithQuery = /(:\/\/[^\s?]{0,2000}\?)[^\s"'=]*=[^\s"']*/g;

/**
 * Finds a secret in any of the forms that `redact` hides, if case is ignored. The server guard uses it too, so it must be valid in
 * Java, and must not repeat a group, for which Java needs a stack frame each time.
 */
export const secretPattern = `${atKeyStart}${secretKey}${separator}|${urlCredentials.source}|${urlWithQuery.source}`;

function redactUrls(text: string): string {
  return text.replace(urlCredentials, '[hidden]').replace(urlWithQuery, '$1[hidden]');
}

/** Keeps a closing quote. The secret's key can be the flag's name or a Java agent's option. */
function redactFlag(flag: string): string {
  return flag.replace(new RegExp(`${atKeyStart}(${secretKey}=).+?("?)$`, 'i'), '$1[hidden]$2');
}

export function hasSecret(text: string): boolean {
  return redact(text) !== text;
}

/** Redacts only URLs and JVM flags. In a sentence, `redact` would mistake the prose after `password:` for a secret. */
export function redactSentence(text: string): string {
  return redactUrls(text).replace(new RegExp(jvmFlag, 'gi'), redactFlag);
}

/** Every problem passes through here before it is shown, because any message can repeat a URL or a JVM flag. */
export function redactProblem({ id, severity, subject, message, fix }: Problem): Problem {
  return {
    id,
    severity,
    subject: redactSentence(subject),
    message: redactSentence(message),
    fix: redactSentence(fix),
  };
}

/**
 * Returns the rejected `part` of `input` for `quote`, or `[hidden]` if it is a fragment of a secret's value. For example, a
 * parser may reject `two` in `-Dpassword="one two"`. Without the key, `quote` could not tell that this word is secret.
 * @param part omitted if the whole input was rejected
 */
export function visiblePart(input: string, part = input): string {
  const mayBeFragment = !hasSecret(part) && hasSecret(input);
  // A part that disappears when the whole input is redacted belongs to a secret's value.
  return mayBeFragment && !redact(input).includes(part) ? '[hidden]' : part;
}

/** Returns the path that a file system error names, if any. */
export function errorPath(error: unknown): string | undefined {
  return error instanceof Error && 'path' in error ? String(error.path) : undefined;
}

/**
 * Names the last JVM flag among the words, without its value. A message uses it to locate the next word, which it must not show,
 * because that word can be the rest of a secret under any name, as in `-Dheaders=Authorization=Bearer TOKEN`.
 */
export function findLastFlagName(words: readonly string[]): string | undefined {
  return words
    .map((word) => /^["']?((?:-XX:|-)[\w.+-]+)/.exec(word)?.[1])
    .findLast((name) => name !== undefined);
}
