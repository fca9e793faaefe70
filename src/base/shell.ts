// Quotes the values in the commands that the toolkit prints, which operators paste into a POSIX shell.

/** Characters that could control the terminal or forge a line. */
const controlCharacter = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/u;

/** Returns the text as one shell word, quoted only if necessary. The result contains no control characters. */
export function quoteForShell(text: string): string {
  return /^[\w.,:/%@+=-]+$/.test(text) ? text : `'${Array.from(text, escapeInQuotes).join('')}'`;
}

/** Escapes one character inside single quotes. A special character closes the quotes, and reopens them afterwards. */
function escapeInQuotes(character: string): string {
  if (character === "'") return "'\\''";
  // `$(printf '\n')` is empty, because the shell strips trailing newlines. `${IFS#??}` is a newline: IFS is a space, a tab
  // and a newline by default, and `#??` removes the first two.
  if (character === '\n') return `'"\${IFS#??}"'`;
  if (!controlCharacter.test(character)) return character;
  // encodeURIComponent yields the UTF-8 bytes as %XX. POSIX printf accepts bytes only in octal.
  const toOctal = (byte: string) => `\\${Number.parseInt(byte.slice(1), 16).toString(8).padStart(3, '0')}`;
  return `'"$(printf '${encodeURIComponent(character).replace(/%../g, toOctal)}')"'`;
}

/** A template tag for a printed command. It inserts each value as one word, and an array as one word per element. */
export function shell(
  literals: TemplateStringsArray,
  ...values: readonly (string | number | readonly string[])[]
): string {
  const words = values.map((value) => [value].flat().map(String).map(quoteForShell).join(' '));
  return String.raw({ raw: literals }, ...words);
}

/** Returns a command that renames a file or directory. If the target exists, mv keeps it under a numbered name. */
export function renameCommand(from: string, to: string): string {
  return shell`mv -T --backup=numbered ${from} ${to}`;
}
