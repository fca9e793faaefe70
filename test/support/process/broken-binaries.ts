// Creates binaries that pass every check before execve, but that the kernel cannot run.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Maps each kind of binary to a function that returns its content. */
const contents = {
  'with an unknown format': () => '\x7fELF'.padEnd(200, '\0'),
  // A binary for musl fails in the same way.
  'without its loader': () => readFileSync('/bin/true', 'latin1').replace('/ld-', '/no-'),
} as const;

type BrokenBinary = keyof typeof contents;
// Object.keys does not preserve the key type.
export const brokenBinaries = Object.keys(contents) as readonly BrokenBinary[];

/** Returns the path of the new file. */
export function writeBrokenBinary(directory: string, kind: BrokenBinary): string {
  const path = join(directory, 'broken-binary');
  writeFileSync(path, contents[kind](), { encoding: 'latin1', mode: 0o755 });
  return path;
}
