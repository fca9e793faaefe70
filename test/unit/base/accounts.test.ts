import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { dropPrivileges, findAccount } from '../../../src/base/accounts.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const passwdFile = `root:x:0:0:root:/root:/bin/bash
zookeeper:x:1000:1001:ZooKeeper:/nonexistent:/usr/sbin/nologin

broken
`;

describe('findAccount', () => {
  it.each([
    ['finds a user by name', { name: 'zookeeper' }, { name: 'zookeeper', uid: 1000, gid: 1001 }],
    [
      'finds a user by UID and keeps the requested GID',
      { uid: 1000, gid: 0 },
      { name: 'zookeeper', uid: 1000, gid: 0 },
    ],
    ['accepts an unknown UID', { uid: 12_345, gid: 12_346 }, { uid: 12_345, gid: 12_346 }],
    ['finds root', { name: 'root' }, { name: 'root', uid: 0, gid: 0 }],
    ['returns undefined for an unknown name', { name: 'stranger' }, undefined],
    ['does not match a name prefix', { name: 'zoo' }, undefined],
    ['skips a malformed line', { name: 'broken' }, undefined],
  ])('%s', (_title, account, expected) => {
    using directory = temporaryDirectory();
    const file = join(directory.path, 'passwd');
    writeFileSync(file, passwdFile);
    expect(findAccount(account, file)).toEqual(expected);
  });

  it('accepts a UID on a system without a password file', () => {
    expect(findAccount({ uid: 7, gid: 0 }, '/proc/none')).toEqual({ uid: 7, gid: 0 });
  });
});

describe('dropPrivileges', () => {
  /** Returns the credential calls that dropPrivileges makes, in order. */
  function callsFor(account: Parameters<typeof dropPrivileges>[0]): readonly string[] {
    const calls: string[] = [];
    const record =
      (call: string) =>
      (...args: readonly unknown[]) =>
        void calls.push(`${call} ${args.join(' ')}`);
    dropPrivileges(account, {
      initgroups: record('initgroups'),
      setgroups: record('setgroups'),
      setgid: record('setgid'),
      setuid: record('setuid'),
    });
    return calls;
  }

  it.each([
    [
      'sets the groups first, because setting the user gives up root',
      { name: 'zookeeper', uid: 1000, gid: 1001 },
      ['initgroups zookeeper 1001', 'setgid 1001', 'setuid 1000'],
    ],
    [
      'sets only the primary group for a UID without a name',
      { uid: 12_345, gid: 0 },
      ['setgroups 0', 'setgid 0', 'setuid 12345'],
    ],
    ['does nothing for root', { name: 'root', uid: 0, gid: 0 }, []],
  ])('%s', (_title, account, calls) => {
    expect(callsFor(account)).toEqual(calls);
  });
});
