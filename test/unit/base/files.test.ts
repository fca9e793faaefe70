// Tests reading text files and replacing files atomically. Exit code 74 reports a file system error.
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { actAs } from '../../../src/base/accounts.ts';
import { readText, readTextIfExists, writeFailure, writeFile } from '../../../src/base/files.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { catchOperationalError } from './operational-error.ts';

const longAgo = new Date('2001-01-01');

describe('readText', () => {
  it('reads a 1 MiB file, and a /proc file that reports no size', () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'value');
    const text = 'x'.repeat(1024 ** 2);
    writeFileSync(path, text);
    expect(readText(path)).toBe(text);
    expect(readText('/proc/self/status')).toMatch(/^Name:/);
  });

  it.each([
    ['/dev/null', 'not a regular file'],
    ['/dev', 'EISDIR'],
    ['/nowhere', 'ENOENT'],
  ])('rejects %s with %s', (path, code) => {
    expect(() => readText(path)).toThrow(expect.objectContaining({ code }));
  });

  it.each([
    ['UTF-8 with a byte-order mark', Buffer.from('\uFEFFa=é\r\n')],
    ['little-endian UTF-16', Buffer.from('\uFEFFa=é\r\n', 'utf16le')],
    ['big-endian UTF-16', Buffer.from('\uFEFFa=é\r\n', 'utf16le').swap16()],
  ])('decodes %s', (_encoding, bytes) => {
    using directory = temporaryDirectory();
    const path = `${directory.path}/text`;
    writeFileSync(path, bytes);
    expect(readText(path)).toBe('a=é\r\n');
  });
});

describe('readTextIfExists', () => {
  it.each(['/nowhere', '/dev/null/child'])('returns undefined for the missing file %s', (path) => {
    expect(readTextIfExists(path)).toBeUndefined();
  });

  it('throws if the path exists but cannot be read', () => {
    expect(() => readTextIfExists('/dev')).toThrow('EISDIR');
  });
});

describe('writeFile', () => {
  it('creates a world-readable file', () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'zoo.cfg');
    expect(writeFile(path, 'a=1\n')).toBe('written');
    expect(readFileSync(path, 'utf8')).toBe('a=1\n');
    expect(statSync(path).mode & 0o777).toBe(0o644);
  });

  it('ignores the umask', () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'myid');
    const umask = process.umask(0o077);
    try {
      writeFile(path, '1\n');
    } finally {
      process.umask(umask);
    }
    expect(statSync(path).mode & 0o777).toBe(0o644);
  });

  it('does not touch a file that already has the content', () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'zoo.cfg');
    writeFileSync(path, 'a=1\n');
    utimesSync(path, longAgo, longAgo);
    const { ino } = statSync(path);
    expect(writeFile(path, 'a=1\n')).toBe('unchanged');
    expect(statSync(path)).toMatchObject({ ino, mtime: longAgo });
  });

  it.each([
    ['different content', 'a=2\n'],
    ['longer content', 'a=1\nb=2\n'],
    ['no content', ''],
  ])('replaces a file with %s', (_title, before) => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'zoo.cfg');
    writeFileSync(path, before);
    expect(writeFile(path, 'a=1\n')).toBe('written');
    expect(readFileSync(path, 'utf8')).toBe('a=1\n');
  });

  it('replaces a symbolic link instead of writing through it', () => {
    using directory = temporaryDirectory();
    const [path, target] = [join(directory.path, 'zoo.cfg'), join(directory.path, 'elsewhere')];
    writeFileSync(target, 'mine');
    symlinkSync(target, path);
    writeFile(path, 'a=1\n');
    expect(readFileSync(target, 'utf8')).toBe('mine');
  });

  it('leaves no temporary file, even from an interrupted run', () => {
    using directory = temporaryDirectory();
    writeFileSync(join(directory.path, '.zoo.cfg.new'), 'half of an old te');
    writeFile(join(directory.path, 'zoo.cfg'), 'a=1\n');
    writeFile(join(directory.path, 'zoo.cfg'), 'a=2\n');
    expect(readdirSync(directory.path)).toEqual(['zoo.cfg']);
  });

  it('fails and cleans up if the path is a directory', () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'zoo.cfg');
    mkdirSync(path);
    const error = catchOperationalError(() => writeFile(path, 'a=1\n'));
    expect(error).toMatchObject({ status: 74, problems: [{ id: 'file-not-writable', subject: path }] });
    expect(error.message).toMatch(/EISDIR/);
    expect(error.problems[0]?.fix).toContain('names a directory');
    expect(readdirSync(directory.path)).toEqual(['zoo.cfg']);
  });

  it.each([
    ['does not exist', 'none', 'ENOENT'],
    ['is a file', 'file', 'ENOTDIR'],
  ])('fails if the parent %s', (_title, name, code) => {
    using directory = temporaryDirectory();
    writeFileSync(join(directory.path, 'file'), '');
    const path = join(directory.path, name, 'zoo.cfg');
    const error = catchOperationalError(() => writeFile(path, 'a=1\n'));
    expect(error.status).toBe(74);
    expect(error.message).toContain(code);
  });
});

describe.runIf(process.getuid?.() === 0)('writeFile with a secret, in a read-only directory', () => {
  const user = { uid: 12_345, gid: 12_345 };

  function createSharedFile(directory: string, uid: number): string {
    const path = join(directory, 'zoo.cfg');
    chmodSync(directory, 0o555);
    writeFileSync(path, 'a=1\n');
    chmodSync(path, 0o666);
    chownSync(path, uid, uid);
    return path;
  }

  it('makes the file private', () => {
    using directory = temporaryDirectory();
    const path = createSharedFile(directory.path, user.uid);
    expect(actAs(user, () => writeFile(path, 'password=a\n', { mode: 0o600 }))).toMatch(/in place/);
    expect([statSync(path).mode & 0o777, readText(path)]).toEqual([0o600, 'password=a\n']);
  });

  it("keeps the secret out of another user's file", () => {
    using directory = temporaryDirectory();
    const path = createSharedFile(directory.path, 0);
    const write = () => actAs(user, () => writeFile(path, 'password=a\n', { mode: 0o600 }));
    expect(catchOperationalError(write).status).toBe(74);
    expect(readText(path)).toBe('a=1\n');
  });
});

it('does not blame permissions for too many open files', () => {
  expect(writeFailure('/data/myid', 'EMFILE').problems[0]?.fix).toContain('ulimit -n');
});

it('does not blame permissions for a directory that is a mount point', () => {
  using directory = temporaryDirectory();
  const path = join(directory.path, 'version-2');
  mkdirSync(path);
  expect(writeFailure(path, 'EBUSY').problems[0]?.fix).toContain(`mount it at ${directory.path} instead`);
});
