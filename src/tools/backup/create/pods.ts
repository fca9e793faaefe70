// Implements `zk-backup --pods`, which the scheduled job runs. It runs zk-backup in the first pod that is ready, and
// saves the archive that it prints. The job therefore mounts no server's volume, and depends on no single server.
import { logProblems } from '../../../base/log.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { writeStderr } from '../../../base/streams.ts';
import type { CommandSpec } from '../../../settings/cli/command.ts';
import type { RawOptions } from '../../../settings/cli/option-values.ts';
import { ByteStream } from '../archive/byte-stream.ts';
import type { Manifest } from '../archive/manifest.ts';
import { readDescription } from '../archive/read-description.ts';
import { backupSpec } from '../options.ts';
import { hasProblemId } from '../problems.ts';
import type { Write } from '../store/store.ts';
import { type Output, saveArchive } from './output.ts';
import { type ApiAccess, execInPod } from './pod-exec.ts';
import { noPodBackedUp, podSkipped } from './problems.ts';

/** The metadata of an archive is within this distance of its start. */
const metadataBytes = 1024 ** 2;

/** Where each flag applies: in the pod that creates the archive, or in this process, which stores it. */
const flagScopes: Readonly<Record<keyof typeof backupSpec.options, 'pod' | 'local'>> = {
  all: 'pod',
  output: 'local',
  keep: 'local',
  pods: 'local',
  json: 'local',
};

export function selectPodFlags(options: RawOptions): readonly string[] {
  const { options: definitions }: CommandSpec = backupSpec;
  return Object.entries(flagScopes)
    .filter(([name, scope]) => scope === 'pod' && options.has(name))
    .map(([name]) => (definitions[name]?.value ? `--${name}=${options.get(name)}` : `--${name}`));
}

/**
 * Tries the pods in order. A failure of the destination ends the run, because it would affect every pod.
 * @param flags the flags for zk-backup in the pod
 * @throws {OperationalError} if no pod delivers a backup
 */
export async function backUpPods(
  api: ApiAccess,
  pods: readonly string[],
  flags: readonly string[],
  output: Output,
): Promise<Manifest> {
  for (const pod of pods) {
    try {
      return await backUpPod(api, pod, flags, output);
    } catch (error) {
      if (!hasProblemId(error, 'backup-pod-skipped')) throw error;
      logProblems(backupSpec.name, error.problems);
    }
  }
  throw new OperationalError(exitCodes.unavailable, noPodBackedUp(pods));
}

async function backUpPod(
  api: ApiAccess,
  pod: string,
  flags: readonly string[],
  output: Output,
): Promise<Manifest> {
  // Only a server in the quorum is current. Any other would yield a valid backup that lacks acknowledged writes.
  // If the server is not ready, this loop prints zk-ok's reason, and then `execOrSkip` throws.
  for await (const reason of execOrSkip(api, pod, ['zk-ok', '--ready'])) writeStderr(reason.toString());
  const chunks = execOrSkip(api, pod, ['zk-backup', ...flags]);
  try {
    const stream = new ByteStream(chunks);
    const start = await stream.peek(metadataBytes);
    const description = await readDescription(async (position, length) =>
      start.subarray(position, position + length),
    );
    if (!description) throw skipError(pod, 'its archive does not start with a manifest');
    const writeTo = async (write: Write): Promise<void> => {
      for await (const chunk of stream.read()) await write(chunk);
    };
    await saveArchive({ description, writeTo }, output);
    return description.manifest;
  } finally {
    await chunks.return(undefined);
  }
}

/** Yields the command's standard output. Any failure makes `backUpPods` continue with the next pod. */
async function* execOrSkip(api: ApiAccess, pod: string, command: readonly string[]): AsyncGenerator<Buffer> {
  try {
    yield* execInPod(api, pod, command);
  } catch (error) {
    throw skipError(pod, error instanceof Error ? error.message : String(error));
  }
}

function skipError(pod: string, reason: string): OperationalError {
  return new OperationalError(exitCodes.unavailable, podSkipped(pod, reason));
}
