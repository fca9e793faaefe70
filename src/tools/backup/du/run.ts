// Implements `zk-backup du`, which shows what fills the tree. It reads only the data files, and never prints znode data.
import { writeStdout } from '../../../base/streams.ts';
import type { LocalTarget } from '../../../server/target/directories.ts';
import type { Invocation } from '../../../settings/cli/dispatch.ts';
import { parseOptionValues } from '../../../settings/cli/option-values.ts';
import { findDataWarnings } from '../check.ts';
import { logWarnings } from '../diagnostics.ts';
import { findMaxBuffer } from '../max-buffer.ts';
import { duSpec } from '../options.ts';
import { hasProblemId, rejection, znodeNotFound } from '../problems.ts';
import { type ReadFiles, withDataFiles } from '../read-data.ts';
import { keepHeapSmall, MemoryGuard, readLocalPod } from '../undelete/memory.ts';
import { measure } from './measure.ts';
import { formatAsJson, formatAsText, type Report } from './report.ts';

const maxSubtrees = { text: 30, json: 10_000 };
const maxVolumeAttempts = 5;

export async function printUsage({ options, args: [file] }: Invocation, target: LocalTarget): Promise<void> {
  const { path, depth, json } = parseOptionValues(duSpec.options, options);
  const { settings } = target;
  if (settings.invalid.has('maxBuffer')) throw rejection(settings.problems);
  const selection = { path, depth, maxSubtrees: json ? maxSubtrees.json : maxSubtrees.text };
  keepHeapSmall();
  const memory = new MemoryGuard(undefined, readLocalPod(settings));
  const read: ReadFiles<Report> = async (subject, data, _provenance, manifest) => {
    const { state, usage } = measure(subject, data, selection, memory);
    const maxBuffer = findMaxBuffer(settings, manifest);
    logWarnings(findDataWarnings(subject, state, maxBuffer));
    if (!usage) throw rejection(znodeNotFound(subject, path));
    return { ...usage, last: state.last, maxBuffer };
  };
  const attempt = (): Promise<Report> =>
    withDataFiles(file, target, 'snapshots and logs', read, { beforeEachChunk: memory.poll });
  const report = await (file === undefined ? retryOnVolume(attempt) : attempt());
  writeStdout(json ? formatAsJson(report) : formatAsText(report));
}

/** A running server can purge a file, or write a record while it is being read, which then looks corrupt. */
async function retryOnVolume(attempt: () => Promise<Report>): Promise<Report> {
  for (let count = 1; ; count += 1) {
    try {
      return await attempt();
    } catch (error) {
      const mayBeTransient =
        hasProblemId(error, 'backup-of-damaged-data') || hasProblemId(error, 'backup-unreadable');
      if (!mayBeTransient || count === maxVolumeAttempts) throw error;
    }
  }
}
