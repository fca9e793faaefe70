// Recognizes the formats that the toolkit cannot read, and suggests a command that converts them. Each command writes to
// a new path, and fails if that path exists by the time it runs.

import { findUnusedPath } from '../../../base/files.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { shell } from '../../../base/shell.ts';
import { unsupportedFormat } from '../problems.ts';
import { isStoreUrl } from '../store/store.ts';

type Conversion = (path: string) => string;

function decompressWith(program: string): Conversion {
  return (path) => shell`${program} -dc < ${path} | (set -C; cat > ${findUnusedPath('converted', '.tar')})`;
}

function intoNewDirectory(extract: (path: string, directory: string) => string): Conversion {
  return (path) => {
    const directory = findUnusedPath('converted');
    return `${shell`mkdir ${directory}`} && ${extract(path, directory)}`;
  };
}

/** The magic bytes are in hexadecimal. */
const formats: readonly (readonly [magic: RegExp, name: string, convert: Conversion])[] = [
  [/^fd377a585a00/, 'an xz file', decompressWith('xz')],
  [/^425a683.3141/, 'a bzip2 file', decompressWith('bzip2')],
  [/^5.2a4d18/, 'a multi-frame zstd file', decompressWith('zstd')],
  [/^04224d18/, 'an lz4 file', decompressWith('lz4')],
  [/^504b0304/, 'a zip archive', intoNewDirectory((path, to) => shell`unzip ${path} -d ${to}`)],
  [/^377abcaf271c/, 'a 7z archive', intoNewDirectory((path, to) => shell`7z x -o${to} ${path}`)],
  [
    /^30373037303[127]/,
    'a cpio archive',
    intoNewDirectory((path, to) => shell`cpio -id --no-absolute-filenames -D ${to} < ${path}`),
  ],
  [
    /^5a4b4c47/,
    'a single transaction log',
    intoNewDirectory((path, to) => shell`cp SNAPSHOT_FILE ${path} ${to}`),
  ],
];

/** @param start the first bytes of the input */
export function rejectUnsupportedFormat(path: string, start: Buffer): void {
  const format = formats.find(([magic]) => magic.test(start.toString('hex')));
  if (!format) return;
  const [, name, convert] = format;
  // The command needs a local file. The ./ prefix keeps a name that starts with a dash from being parsed as a flag.
  const file = path === '-' || isStoreUrl(path) ? 'FILE' : path.replace(/^-/, './-');
  throw new OperationalError(exitCodes.files, unsupportedFormat(path, name, convert(file)));
}
