// Warns if zk-restore writes to storage that is removed with its container, so that the server may never see the backup.
import { ignoreErrors, readText } from '../../../base/files.ts';
import { lacksMountedVolume, readContainerMounts, readHost } from '../../../base/host.ts';
import { editAdvice, type Problem } from '../../../base/problem.ts';
import { checkOnVolume } from '../../../server/load-settings.ts';
import { createStorageReader, resolveLayout } from '../../../server/read-storage.ts';
import type { LocalTarget } from '../../../server/target/directories.ts';

const repeatOnServerVolumes =
  "repeat the command with the server's volumes, --data-dir and --data-log-dir (docs/restore.md#use-a-temporary-container)";

/** The command cannot tell a temporary container from the server's, so each fix covers both. */
export function checkRestorePersists({ settings, dirs }: LocalTarget, isDryRun: boolean): readonly Problem[] {
  const host = readHost(process.env);
  // The settings can have the warning already, because startup has an additional check for an inferred directory.
  const problem =
    settings.problems.find(({ id, subject }) => id === 'data-not-on-volume' && subject === dirs.dataDir) ??
    checkOnVolume({ ...settings.values, ...dirs }, host)[0];
  const forBoth = (fix: string): string =>
    `in a temporary container, ${repeatOnServerVolumes}; in the server's own container, ${fix}`;
  if (problem) return [{ ...problem, ...editAdvice(problem, forBoth) }];
  const isContainerCommand = readContainerMounts(host).length > 0 && isStartedWithContainer();
  return isContainerCommand && !isDryRun ? checkUnusedStorage(resolveLayout(dirs).dataDir) : [];
}

/** A container's command descends from PID 1, through any init and shells. Under `exec`, the ancestry ends at PID 0 instead. */
function isStartedWithContainer(): boolean {
  // A container runtime makes PID 1 a session leader. Any other PID 1 can be a sandbox's agent, from which every process descends.
  if (readProcess(1).session !== 1) return [process.pid, process.ppid].includes(1);
  let pid = process.pid;
  while (pid > 1) pid = readProcess(pid).parent;
  return pid === 1;
}

/** Returns zeros for a process that has exited or is hidden. */
function readProcess(pid: number): { readonly parent: number; readonly session: number } {
  const stat = ignoreErrors(() => readText(`/proc/${pid}/stat`)) ?? '';
  // The line starts with `PID (NAME) STATE PARENT GROUP SESSION`, and NAME may contain anything.
  const [, parent = 0, session = 0] = /^.*\) \S (\d+) \d+ (\d+)/s.exec(stat) ?? [];
  return { parent: Number(parent), session: Number(session) };
}

/** Only a server's files show that the server's container shares an anonymous volume. */
function checkUnusedStorage(dataDir: string): readonly Problem[] {
  const { mount, isManaged, hasData } = createStorageReader()(dataDir);
  if (isManaged || hasData || !lacksMountedVolume(dataDir)) return [];
  const message = `${dataDir} is not on a mounted volume, and no server has used it; the restore may be lost with this container`;
  // --volumes-from does not share a container's own file system.
  const orShared =
    mount.kind === 'anonymous' ? ', or in the container specified by docker run --volumes-from' : '';
  const fix = `none needed if the server will use this directory in this container${orShared}; otherwise, ${repeatOnServerVolumes}`;
  return [{ id: 'data-not-on-volume', severity: 'warning', subject: dataDir, message, fix }];
}
