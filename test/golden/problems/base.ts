// Cases that trigger the problems of src/base: file system, privilege and exec failures.
import { lchownSync, openSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { dropPrivileges } from '../../../src/base/accounts.ts';
import { makeDirectory } from '../../../src/base/directories.ts';
import { execCommand } from '../../../src/base/exec.ts';
import { writeFile } from '../../../src/base/files.ts';
import type { Problem } from '../../../src/base/problem.ts';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { writeStdout } from '../../../src/base/streams.ts';
import { checkCustomCommand } from '../../../src/server/custom-command.ts';
import { editsDiscarded } from '../../../src/startup/configure.ts';
import { logDirectoryUnavailable } from '../../../src/startup/startup-process.ts';
import { linkTargetMissing } from '../../../src/volume/dangling-link.ts';
import { ImageRoot, imageEntrypoint, official } from '../../support/process/image-root.ts';
import { launcherPath, temporaryDirectory } from '../../support/process/run.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

const receiver = launcherPath('internal/receive-command.sh');

/** A stub that fails with EPERM, as the kernel does when the process lacks the capabilities. */
const noCapabilities = {
  initgroups() {
    throw Object.assign(new Error('not permitted'), { code: 'EPERM' });
  },
};

export const baseProblems: readonly ProblemCase[] = [
  {
    id: 'folder-not-writable',
    problems: () => problemsThrown(() => makeDirectory('/dev/null/data', undefined)),
  },
  {
    id: 'log-directory-unavailable',
    problems: async () =>
      (await problemsThrown(() => makeDirectory('/dev/null/logs', undefined))).map(logDirectoryUnavailable),
  },
  {
    id: 'file-not-writable',
    problems: () => problemsThrown(() => writeFile('/dev/null/zoo.cfg', 'tickTime=2000\n')),
  },
  {
    id: 'link-target-missing',
    problems: () => [linkTargetMissing({ path: '/var/lib/zookeeper/data', target: '/disk/data' })],
  },
  { id: 'link-not-followed', problems: () => problemsThrown(followPlantedLink) },
  {
    id: 'cannot-drop-privileges',
    problems: () =>
      problemsThrown(() => dropPrivileges({ name: 'zookeeper', uid: 1000, gid: 1000 }, noCapabilities)),
  },
  {
    id: 'stdout-not-writable',
    problems: () => problemsThrown(() => writeStdout('tickTime=2000\n', openSync('/dev/full', 'w'))),
  },
  { id: 'start-script-skipped', problems: () => startWithScript('zk-entrypoint') },
  {
    id: 'entrypoint-does-not-return',
    async problems() {
      using root = new ImageRoot();
      const { stderr } = await root.run(['sh', '-c', `${official}; true`]);
      return parseProblem(stderr.replaceAll('@', ''), '/docker-entrypoint.sh');
    },
  },
  { id: 'start-script-changes-data', problems: () => startWithScript() },
  {
    id: 'zoo-cfg-edits-discarded',
    problems: () => [
      editsDiscarded('/conf/zoo.cfg', '/conf/zoo.cfg.edited'),
      editsDiscarded('/conf/java.env', undefined),
    ],
  },
  { id: 'start-stalled', problems: () => receivePartialCommand('3\\0/bin/internal/run-server\\0/opt/zoo') },
  {
    id: 'program-not-found',
    problems: () => problemsThrown(() => execCommand(['zkserver.sh'], { PATH: '/opt/zookeeper/bin:/bin' })),
  },
  { id: 'program-not-found', problems: () => problemsThrown(() => execCommand(['/opt/run.sh'], {})) },
  {
    id: 'kafka-start-script-missing',
    problems: () => {
      const command = 'zookeeper-server-start /etc/kafka/zookeeper.properties';
      const problem = checkCustomCommand(['sh', '-c', command], {});
      return problem ? [problem] : [];
    },
  },
  {
    id: 'command-lacks-configuration',
    problems: () => {
      const problem = checkCustomCommand(['sh', '-c', 'zkServer.sh start-foreground'], {
        ZK_CONF_DIR: '/nowhere',
      });
      return problem ? [problem] : [];
    },
  },
  { id: 'program-not-executable', problems: () => problemsThrown(() => execCommand(['/etc/passwd'], {})) },
];

/** Simulates root creating a directory that the server user has replaced with a symlink. */
function followPlantedLink(): void {
  using directory = temporaryDirectory();
  const link = join(directory.path, 'data');
  symlinkSync(directory.path, link);
  if (process.getuid?.() === 0) lchownSync(link, 12_345, 12_345);
  makeDirectory(link, { uid: 12_345, gid: 12_345 });
}

/** Returns the problem that bin/internal/receive-command.sh prints when it receives part of a command and the sender stalls. */
async function receivePartialCommand(part: string): Promise<readonly Problem[]> {
  const source = `exec 3< <(printf '${part}'; exec sleep 60); trap "kill $!" EXIT; . "$0" $! 1`;
  const { stderr } = await execa('bash', ['-c', source, receiver], { reject: false });
  return parseProblem(stderr, 'the Node startup process');
}

/** Starts the compat image on served data, with a start script that omits the log directory. */
async function startWithScript(...command: readonly string[]): Promise<readonly Problem[]> {
  using root = new ImageRoot();
  root.addServedData(0);
  root.replace(official, 'echo dataDir=@/data >@/conf/zoo.cfg; exec "$@"');
  const { stderr } = await root.run([...imageEntrypoint, ...command]);
  return parseProblem(stderr.replaceAll('@', ''), '/docker-entrypoint.sh');
}

function parseProblem(stderr: string, subject: string): readonly Problem[] {
  const [, level, id, message = '', fix = ''] = /(\w+)\[([\w-]+)\]: (.*)\n {2}fix: (.*)/.exec(stderr) ?? [];
  return [{ id: id as ProblemId, severity: level === 'error' ? 'error' : 'warning', subject, message, fix }];
}
