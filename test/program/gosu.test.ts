// Tests the compat image's gosu script. The accounts are in a private mount namespace, so the machine's own do not matter.
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../support/process/run.ts';

const isRoot = process.getuid?.() === 0;

async function gosu(...args: readonly string[]) {
  using directory = temporaryDirectory();
  writeFileSync(join(directory.path, 'passwd'), 'root:x:0:0::/root:\napp:x:4000:4001::/srv/my app:\n');
  writeFileSync(join(directory.path, 'group'), 'root:x:0:\napp:x:4001:\nextra:x:4002:app\n');
  const script = 'for f in passwd group; do mount --bind "$0/$f" /etc/$f || exit; done; cd /; exec "$@"';
  const command = ['setpriv', '--groups=7', resolve('docker/compat/gosu'), ...args];
  return await execa('unshare', ['--mount', 'sh', '-c', script, directory.path, ...command], {
    reject: false,
  });
}

describe.skipIf(!isRoot)('gosu', () => {
  it.each([
    ['app', '4000 4001 4002 /srv/my app'],
    ['4000', '4000 4001 4002 /srv/my app'],
    ['app:extra', '4000 4002 /srv/my app'],
    ['app:0', '4000 0 /srv/my app'],
    ['5000', '5000 0 /'],
    ['5000:5001', '5000 5001 /'],
    [':extra', '0 4002 /root'],
  ])('runs as %s with the user, groups and home %s', async (user, expected) => {
    expect((await gosu(user, 'sh', '-c', 'echo $(id -u) $(id -G) "$HOME"')).stdout).toBe(expected);
  });

  it('replaces itself with the command, which gets its arguments and no capabilities', async () => {
    const script = 'echo "$PPID|$1|$2"; grep CapEff /proc/self/status; exit 7';
    expect(await gosu('app', 'sh', '-c', script, 'sh', '--help', 'a b')).toMatchObject({
      stdout: `${process.pid}|--help|a b\nCapEff:\t0000000000000000`,
      exitCode: 7,
    });
  });

  it.each([
    [['app'], 'usage'],
    [['nobody-here', 'id'], 'no such user: nobody-here'],
    [['4294967295', 'id'], 'is not an ID'],
    [['app:4294967296', 'id'], 'is not an ID'],
    [['app:none', 'id'], 'no such group: none'],
  ])('rejects %j', async (args, message) => {
    expect(await gosu(...args)).toMatchObject({
      exitCode: 1,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });
});
