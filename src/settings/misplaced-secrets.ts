// Keeps errors from repeating a secret that the operator has put in the wrong place.

import { hasSecret, quote } from '../base/problem.ts';

/** True if a variable or flag is named like a secret, or like a list of users with their passwords. */
export function isSecretName(name: string): boolean {
  return hasSecret(`${name.replace(/^-+/, '')}=value`) || /(?:sasl|other)[_-]users/i.test(name);
}

/** Quotes the value of NAME_FILE. Unless that value is clearly a path, it may be the secret itself. */
export function quoteFilePath(name: string, path: string): string {
  return isSecretName(name) && !/^\.{0,2}\//.test(path)
    ? 'a relative path or the secret itself ([hidden])'
    : quote(path);
}

/** Hides the value in a single argument such as `--password VALUE` or `ZK_SASL_USERS=VALUE`. */
export function redactArgument(arg: string): string {
  return arg.replace(/^([\w.-]+)([\s:=]).+/s, (whole, name: string, separator: string) =>
    isSecretName(name) ? `${name}${separator}[hidden]` : whole,
  );
}
