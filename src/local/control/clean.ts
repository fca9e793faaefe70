// Finds what ensembles have left behind whose zk-local was killed, and removes it.
import { rmSync } from 'node:fs';
import { execaSync } from 'execa';
import { findProcesses } from '../../system/processes.ts';
import { abandonedFolders } from '../folder.ts';

export interface Removal {
  readonly folder: string;
  /** The processes that were ended. */
  readonly processes: readonly number[];
}

/** Removes the folders of ensembles that do not run, after ending the processes that still use them. */
export function cleanUp(includesKept: boolean): readonly Removal[] {
  return abandonedFolders(includesKept).map((folder) => {
    const processes =
      process.platform === 'linux'
        ? findProcesses((variable) => variable.startsWith(`ZK_DATA_DIR=${folder}/`))
        : findServersWithPs(folder);
    for (const pid of processes) endProcess(pid);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 });
    return { folder, processes };
  });
}

/** For systems without /proc: the JVMs whose configuration file is in the directory. */
export function findServersWithPs(directory: string): readonly number[] {
  return execaSync('ps', ['-A', '-ww', '-o', 'pid=', '-o', 'args='], { lines: true })
    .stdout.filter((line) => line.includes(`.QuorumPeerMain ${directory}/`))
    .map((line) => Number.parseInt(line, 10));
}

function endProcess(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended.
  }
}
