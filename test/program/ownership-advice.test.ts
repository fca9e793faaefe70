// Follows the advice about ownership on volumes that ignore fsGroup. Root without the capabilities to chown and to override
// file modes stands in for NFS with root_squash.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { extract, findAssignments, findFix } from '../support/fixes/printed-fix.ts';
import { copyToolkitForAllUsers, run, temporaryDirectory } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

const toolkit = copyToolkitForAllUsers();
afterAll(() => toolkit[Symbol.dispose]());

const squashedRoot = ['setpriv', '--bounding-set', '-chown,-dac_override,-dac_read_search,-fowner'] as const;
/** @param user UID or UID:GID */
function switchUser(user: string): string {
  const [uid, gid = uid] = user.split(':');
  return `data:text/javascript,process.setgroups([]);process.setgid(${gid});process.setuid(${uid})`;
}

function createVolume(owner: string, mode: string, directories: readonly string[]) {
  const directory = temporaryDirectory();
  onTestFinished(() => directory[Symbol.dispose]());
  chmodSync(directory.path, 0o777);
  const volume = join(directory.path, 'volume');
  for (const name of directories) mkdirSync(join(volume, name), { recursive: true });
  const chown = (to: string): void => void execFileSync('chown', ['-R', to, volume]);
  chown(owner);
  execFileSync('chmod', ['-R', mode, volume]);
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_DATA_DIR: join(volume, 'data'),
    ZK_DATA_LOG_DIR: join(volume, 'log'),
    ZK_USER: '1000:1000',
    NODE_COMPILE_CACHE: undefined,
  };
  /** @param wrapper the command that runs Node */
  function start(wrapper: readonly string[], userId?: string, overrides = {}) {
    // A new container has new directories outside the volume.
    execFileSync('rm', ['-rf', 'conf', 'logs'], { cwd: directory.path });
    if (userId)
      execFileSync('install', ['-d', '-o1000', '-g0', '-m775', 'conf', 'logs'], { cwd: directory.path });
    const node = [process.execPath, ...(userId ? ['--import', switchUser(userId)] : [])];
    const command = [...wrapper, ...node, join(toolkit.path, 'dist/zk-gen-config.cjs'), '--wait'];
    return run('', command, { ...environment, ...overrides }, ['env']);
  }
  return { volume, chown, start };
}

describe.runIf(process.getuid?.() === 0)('on a volume that ignores fsGroup', () => {
  const used = ['data/version-2', 'log/version-2'];

  it('advises starting as root on a new hostPath volume', async () => {
    const { volume, start } = createVolume('0:0', '755', ['.']);
    const mounted = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      'mount -t tmpfs -o mode=755 none "$0" && "$@"',
      volume,
    ];
    const { stderr } = await start(mounted, '1000');
    expect(findFix(stderr, 'folder-not-writable')).toContain('security.enabled=false');
    expect(await start(mounted)).toMatchObject({ status: 0 });
  });

  it("advises the files' owner as ZK_USER after a failed chown", async () => {
    const { start } = createVolume('1001:1001', '755', used);
    const { stderr } = await start(squashedRoot);
    expect(stderr).not.toMatch(/as root|fsGroup/);
    const settings = findAssignments(findFix(stderr, 'file-not-writable'));
    expect(await start(squashedRoot, undefined, settings)).toMatchObject({ status: 0 });
  });

  it('advises starting as the owner if root cannot read the files', async () => {
    const { start } = createVolume('1001:1001', '700', used);
    const { stderr } = await start(squashedRoot);
    expect(stderr).not.toMatch(/as root|fsGroup/);
    const fix = findFix(stderr, 'volume-unreadable');
    const owner = `${extract(fix, /runAsUser: (\d+)/)}:${extract(fix, /runAsGroup: (\d+)/)}`;
    expect(fix).toContain(`--user ${owner}`);
    expect(await start([], owner)).toMatchObject({ status: 0 });
  });

  it('advises only a chown on the NFS server if root owns the export', async () => {
    // Without its write bit, the directory denies root as an export does.
    const { volume, start, chown } = createVolume('0:0', '555', ['.']);
    const fix = findFix((await start(squashedRoot)).stderr, 'folder-not-writable');
    expect(fix).not.toMatch(/as root|fsGroup|ZK_USER|runAsUser/);
    chown(extract(fix, /chown .* to (\d+:\d+) on the NFS server/));
    chmodSync(volume, 0o755);
    expect(await start(squashedRoot)).toMatchObject({ status: 0 });
  });
});
