// Tests the explanation and the fix that are printed when the server's user cannot write to a directory.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explainPermissions, explainWriteFailure } from '../../../src/base/permissions.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

/** Returns the securityContext values, paths and chown command that a fix mentions, in order. */
const extractSuggestions = (fix: string) => fix.match(/(?:runAsUser|fsGroup): \d+|--user \S+|\/\w+|chown/g);

const userWithId = (id: number) => ({ uid: id, gid: id, startedAsRoot: false });

describe('explainPermissions', () => {
  // The server runs as UID 1000. Columns: title, the volume's UID, GID and mode, expected suggestions.
  it.each([
    ['owned by another user', 1001, 0, 0o755, 'runAsUser: 1001 or fsGroup: 1000'],
    ['owned by another user and group-writable', 1001, 1001, 0o775, 'runAsUser: 1001 or fsGroup: 1001'],
    ['owned by another user and read-only', 1001, 0, 0o555, 'fsGroup: 1000'],
    ['owned by root', 0, 0, 0o755, 'fsGroup: 1000'],
    ['owned by root and group-writable', 0, 1001, 0o2775, 'fsGroup: 1001'],
  ])('suggests securityContext values for a volume that is %s', (_title, uid, gid, mode, expected) => {
    // 0o40_000 is the file type bit of a directory, which the message must omit.
    const volume = { path: '/data', uid, gid, mode: mode | 0o40_000, isVolume: true };
    const { reason, fix } = explainPermissions('/data', volume, userWithId(1000));
    expect(extractSuggestions(fix)).toEqual([...expected.split(' or '), 'chown', 'chown']);
    expect(fix).toContain('start the container as root');
    expect(reason).toBe(`: /data belongs to ${uid}:${gid}, mode ${mode.toString(8).padStart(4, '0')}`);
  });

  // The server runs as UID 1001. Columns: path, its nearest existing directory, expected suggestions.
  it.each([
    ['/data', { path: '/', uid: 0, gid: 0, mode: 0o755 }, ['/data', 'fsGroup: 1001']],
    [
      '/conf',
      { path: '/conf', uid: 1000, gid: 0, mode: 0o775 },
      ['fsGroup: 0', '/conf', 'fsGroup: 1001', '--user 1001:0'],
    ],
    [
      '/conf',
      { path: '/conf', uid: 1000, gid: 0, mode: 0o755 },
      ['runAsUser: 1000', '/conf', 'fsGroup: 1001'],
    ],
  ])('suggests mounting a volume over the image directory %s', (path, nearest, suggestions) => {
    const { fix } = explainPermissions(path, { ...nearest, isVolume: false }, userWithId(1001));
    expect(extractSuggestions(fix)).toEqual([...suggestions, 'chown']);
  });
});

describe('explainWriteFailure', () => {
  it('describes the nearest existing ancestor', () => {
    using directory = temporaryDirectory();
    const existing = join(directory.path, 'there');
    mkdirSync(existing);
    chmodSync(existing, 0o750);
    const { reason } = explainWriteFailure(join(existing, 'a', 'b'), 'EACCES') ?? {};
    expect(reason).toBe(`: ${existing} belongs to ${process.getuid?.()}:${process.getgid?.()}, mode 0750`);
  });

  it('explains a relative path in a working directory that the user cannot enter', () => {
    using directory = temporaryDirectory();
    const source = new URL('../../../src/base/permissions.ts', import.meta.url);
    const script = `
      import { chmodSync } from 'node:fs';
      import { explainWriteFailure } from ${JSON.stringify(source)};
      chmodSync('.', 0o600);
      if (process.getuid() === 0) process.setuid(12345);
      console.log(explainWriteFailure('.', 'EACCES').reason);`;
    const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], {
      cwd: directory.path,
      encoding: 'utf8',
    });
    expect(output).toContain('belongs to');
  });

  it('suggests a volume for a read-only directory on the root file system', () => {
    expect(explainWriteFailure('/absent', 'EROFS')?.fix).toBe(
      'mount a separate volume or subPath at /absent: its file system is read-only',
    );
  });

  it.each([
    ['ENOSPC', 'free space on the volume that holds /data, or enlarge it'],
    ['ENOTDIR', undefined],
  ])('chooses the fix for %s', (code, fix) => {
    expect(explainWriteFailure('/data', code)?.fix).toBe(fix);
  });
});
