// Keeps errors from repeating a secret that the operator has put in the wrong place.

import { hasSecret, quote } from '../base/problem.ts';

/** True if a variable or flag is named like a secret, or like a list of users with their passwords. */
export function isSecretName(name: string): boolean {
  return hasSecret(`${name.replace(/^-+/, '')}=value`) || /(?:sasl|other)[_-]users/i.test(name);
}

/** A file that cannot be read. */
export interface ReadFailure {
  readonly path: string;
  /** The system error, such as `ENOENT`. */
  readonly code: string;
  /** True for an absolute path of which not even the first component exists. */
  readonly hasUnknownRoot?: boolean;
}

/**
 * Quotes the value of NAME_FILE. Unless that value is clearly a path, it may be the secret itself. A leading slash is no proof,
 * because one in 64 base64 values has it.
 */
export function quoteFilePath(name: string, { path, hasUnknownRoot }: ReadFailure): string {
  if (!isSecretName(name)) return quote(path);
  if (hasUnknownRoot) return 'a path whose top directory does not exist, or the secret itself ([hidden])';
  return /^\.{0,2}\//.test(path) ? quote(path) : 'a relative path or the secret itself ([hidden])';
}

/** Hides the value in a single argument such as `--password VALUE` or `ZK_SASL_USERS=VALUE`. */
export function redactArgument(arg: string): string {
  return arg.replace(/^([\w.-]+)([\s:=]).+/s, (whole, name: string, separator: string) =>
    isSecretName(name) ? `${name}${separator}[hidden]` : whole,
  );
}
