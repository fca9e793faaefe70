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

/** Matches a key or variable whose name suggests a secret, such as ssl.keyStore.password. */
const secretKey =
  '[\\w.-]{0,200}?(?:password|passwd|passphrase|(?:key|store)pass|secret|token|superdigest|credential|(?:api|access|license)[._-]?key)[\\w.-]{0,200}';

/** Matches a JVM flag in quotes, such as `"-Dkey=two words"`. */
const quotedFlag = String.raw`(?<!\S)(?:"-[a-z][^"\n]*"|'-[a-z][^'\n]*')\S*`;
/** Matches a JVM flag up to the next space outside a quoted value, such as `-Dkey="two words"`. */
const bareFlag = String.raw`(?<![^\s"'=(])-[a-z](?:=\\?"[^"\n]*"|='[^'\n]*'|\S)*`;
const jvmFlag = `${quotedFlag}|${bareFlag}`;
/**
 * Matches a property or variable anywhere in a line, such as a comment. A dotted key can also end at a space, as in a
 * Properties file. The value is the rest of the line, including spaces and continuation lines. The one capture group holds the
 * key and its separator.
 */
const assignment = String.raw`(?<![\w./-])(${secretKey}(?:["']?[ \t]*[=:][ \t]*|(?<=\.\w{0,40}password)[ \t]+))\S(?:\\\r?\n|.)*`;

/** Hides the user information and the query of a URL. An AWS secret key can contain slashes. */
function redactUrls(text: string): string {
  return text
    .replace(/(?<=:\/\/)(?:[^\s/:]*:\S*|[^\s/]+)(?=@)/g, '[hidden]')
    .replace(/(:\/\/[^\s?]{0,2000}\?)[^\s"'=]*=[^\s"']*/g, '$1[hidden]');
}

/** Hides everything after `SECRET_KEY=` in a flag, except a closing quote. The key can be a property or a Java agent's option. */
function redactFlag(flag: string): string {
  return flag.replace(new RegExp(`(?<![\\w./-])(${secretKey}=).+?("?)$`, 'i'), '$1[hidden]$2');
}

/** Replaces the passwords, secrets, tokens, digests and URL credentials in a value or file with `[hidden]`. */
export function redact(text: string): string {
  return redactUrls(text).replace(new RegExp(`${jvmFlag}|${assignment}`, 'gi'), (match, key?: string) =>
    key === undefined ? redactFlag(match) : `${key}[hidden]`,
  );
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
 * Returns the invalid part of an input for a message, or `[hidden]` if the part is a fragment of a secret's value. `redact`
 * recognizes a secret by its key, so it would miss such a fragment.
 */
export function visiblePart(input: string, part = input): string {
  // This part includes the secret's key, so `quote` redacts it later.
  if (hasSecret(part)) return part;
  // A part that disappears when the whole input is redacted belongs to a secret's value.
  const isSecretFragment = hasSecret(input) && !redact(input).includes(part);
  return isSecretFragment ? '[hidden]' : part;
}
