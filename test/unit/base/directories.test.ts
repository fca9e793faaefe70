// Tests how directories are created and handed to the server's user. ZooKeeper keeps its data in the subdirectory
// version-2. Exit code 74 reports a file system error.
import {
  chmodSync,
  chownSync,
  existsSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { makeDirectory } from '../../../src/base/directories.ts';
import { volumeContent } from '../../../src/volume/ownership.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { catchOperationalError } from './operational-error.ts';

const isRoot = process.getuid?.() === 0;
const owner = { uid: 12_345, gid: 12_346 };

describe('makeDirectory', () => {
  it('creates parents, and leaves an existing directory unchanged', () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'a/b/c');
    makeDirectory(path, undefined);
    chmodSync(path, 0o700);
    makeDirectory(path, undefined);
    expect(statSync(path).mode & 0o777).toBe(0o700);
  });

  it.skipIf(!isRoot)('chowns new and existing directories and the files in version-2', () => {
    using directory = temporaryDirectory();
    const [created, existing] = [join(directory.path, 'made'), join(directory.path, 'existing')];
    mkdirSync(join(existing, 'version-2'), { recursive: true });
    writeFileSync(join(existing, 'version-2', 'log.1'), '');
    writeFileSync(join(existing, 'other'), '');
    for (const path of [created, existing]) {
      makeDirectory(path, owner, volumeContent);
      expect(statSync(path)).toMatchObject(owner);
    }
    for (const data of ['version-2', 'version-2/log.1'])
      expect(statSync(join(existing, data))).toMatchObject(owner);
    expect(statSync(join(existing, 'other')).uid).toBe(0);
  });

  it.each([
    ['the path is a file', 'file', 'EEXIST'],
    ['the parent is a file', 'file/folder', 'ENOTDIR'],
  ])('fails if %s', (_title, name, code) => {
    using directory = temporaryDirectory();
    writeFileSync(join(directory.path, 'file'), 'mine');
    const path = join(directory.path, name);
    const error = catchOperationalError(() => makeDirectory(path, undefined));
    expect(error).toMatchObject({ status: 74, problems: [{ id: 'folder-not-writable', subject: path }] });
    expect(error.message).toContain(code);
    expect(existsSync(join(directory.path, 'file'))).toBe(true);
  });

  it('does not suggest a new volume for an unexplained error, because it could hide data', () => {
    using directory = temporaryDirectory();
    const error = catchOperationalError(() =>
      makeDirectory(join(directory.path, 'a'.repeat(300)), undefined),
    );
    expect(error.problems).toMatchObject([
      { fix: `check the path, and the storage that holds ${directory.path}` },
    ]);
  });
});

// The server's user can plant links in its directories before root runs the next startup.
describe.skipIf(!isRoot)('makeDirectory as root', () => {
  /** Creates a directory for the server's user, and a directory that must remain owned by root. */
  function createDirectories() {
    const directory = temporaryDirectory();
    const [userDir, rootDir] = [join(directory.path, 'own'), join(directory.path, 'secret')];
    mkdirSync(userDir);
    chownSync(userDir, owner.uid, owner.gid);
    mkdirSync(rootDir);
    writeFileSync(join(rootDir, 'shadow'), 'root:');
    return { userDir, rootDir, [Symbol.dispose]: directory[Symbol.dispose] };
  }

  // Columns: title, name of the link, path to create.
  it.each([
    ['in place of the directory', 'data', 'data'],
    ['in place of a parent directory', 'a', 'a/data'],
    ['to a directory without data', 'data', 'data'],
  ])('rejects a user-owned link %s', (_title, link, name) => {
    using directories = createDirectories();
    symlinkSync(directories.rootDir, join(directories.userDir, link));
    lchownSync(join(directories.userDir, link), owner.uid, owner.gid);
    const error = catchOperationalError(() => makeDirectory(join(directories.userDir, name), owner));
    expect(error).toMatchObject({ status: 74, problems: [{ id: 'link-not-followed' }] });
    expect(statSync(directories.rootDir).uid).toBe(0);
    expect(existsSync(join(directories.rootDir, 'data'))).toBe(false);
  });

  it('does not chown symbolic links, hard links or subdirectories in version-2', () => {
    using directories = createDirectories();
    const data = join(directories.userDir, 'version-2');
    mkdirSync(data);
    const shadow = join(directories.rootDir, 'shadow');
    symlinkSync(shadow, join(data, 'log.1'));
    linkSync(shadow, join(data, 'log.2'));
    mkdirSync(join(data, 'log.3'));
    writeFileSync(join(data, 'log.4'), '');
    makeDirectory(directories.userDir, owner, volumeContent);
    expect(statSync(shadow).uid).toBe(0);
    expect(lstatSync(join(data, 'log.1')).uid).toBe(0);
    expect(statSync(join(data, 'log.3')).uid).toBe(0);
    for (const path of [data, join(data, 'log.4')]) expect(statSync(path)).toMatchObject(owner);
  });

  it('does not follow a version-2 that is a symbolic link', () => {
    using directories = createDirectories();
    symlinkSync(directories.rootDir, join(directories.userDir, 'version-2'));
    makeDirectory(directories.userDir, owner, volumeContent);
    expect(statSync(directories.rootDir).uid).toBe(0);
    expect(statSync(join(directories.rootDir, 'shadow')).uid).toBe(0);
  });

  it('follows a link that root owns', () => {
    using directory = temporaryDirectory();
    mkdirSync(join(directory.path, 'disk'));
    symlinkSync('disk', join(directory.path, 'link'));
    makeDirectory(join(directory.path, 'link/data'), owner);
    expect(statSync(join(directory.path, 'disk/data'))).toMatchObject(owner);
    expect(statSync(join(directory.path, 'disk')).uid).toBe(0);
  });

  it('fails on a symbolic link loop', () => {
    using directory = temporaryDirectory();
    symlinkSync('b', join(directory.path, 'a'));
    symlinkSync('a', join(directory.path, 'b'));
    expect(catchOperationalError(() => makeDirectory(join(directory.path, 'a'), owner)).status).toBe(74);
  });
});

it.each(['file', 'file/data'])('does not blame permissions if a file is in the way of %s', (name) => {
  using directory = temporaryDirectory();
  writeFileSync(join(directory.path, 'file'), '');
  const { problems } = catchOperationalError(() => makeDirectory(join(directory.path, name), undefined));
  expect(problems[0]?.fix).toContain('not a directory');
});
