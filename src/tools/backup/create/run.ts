// Creates a backup of the local volume or, with --pods, of a server in another pod.

import { join } from 'node:path';
import { readText } from '../../../base/files.ts';
import type { Host } from '../../../base/host.ts';
import { logProblems } from '../../../base/log.ts';
import { errorCode } from '../../../base/problem.ts';
import { defaultMaxBuffer } from '../../../config/jvm/max-buffer.ts';
import type { LocalTarget } from '../../../server/target/directories.ts';
import { parseOption, type RawOptions } from '../../../settings/cli/option-values.ts';
import { fullNameOf, resolveHostname } from '../../../settings/hostname.ts';
import type { Settings } from '../../../settings/resolve.ts';
import { historyName } from '../../../volume/paths.ts';
import { parseHistory } from '../../../volume/records/history-json.ts';
import type { Volume } from '../../../volume/volume.ts';
import type { DataState } from '../../../zookeeper/data/state.ts';
import { findInstallation } from '../../../zookeeper/installation.ts';
import { formatMemberList } from '../../../zookeeper/member-list.ts';
import type { Manifest } from '../archive/manifest.ts';
import { parseProvenance } from '../archive/provenance.ts';
import { findDataWarnings } from '../check.ts';
import { startProgress } from '../diagnostics.ts';
import { formatDirs, requireSourceDirs } from '../directories.ts';
import { encodePoint } from '../format.ts';
import { findMaxBuffer } from '../max-buffer.ts';
import { backupSpec } from '../options.ts';
import { rejection, unreadable } from '../problems.ts';
import type { SurveyPeers } from '../survey.ts';
import { readCurrentHistory } from './current-ensemble.ts';
import { type Archive, type Output, openOutput, saveArchive } from './output.ts';
import { readApiAccess } from './pod-exec.ts';
import { backUpPods, selectPodFlags } from './pods.ts';
import { noApiAccess } from './problems.ts';
import { readSource } from './read-source.ts';
import { querySource } from './source-state.ts';
import { findSourceWarnings } from './source-volume.ts';
import { writeArchive } from './write.ts';

declare const TOOLKIT_VERSION: string;

const { name } = backupSpec;

export async function backUp(
  options: RawOptions,
  target: LocalTarget,
  host: Host,
  surveyPeers: SurveyPeers,
): Promise<Manifest> {
  const pods = parseOption('pods', backupSpec.options.pods, options.get('pods'));
  const output = await openOutput(options);
  if (!pods) return backUpVolume(options, output, target, host, surveyPeers);
  const api = readApiAccess(process.env);
  if (!api) throw rejection(noApiAccess());
  return backUpPods(api, pods, selectPodFlags(options), output);
}

async function backUpVolume(
  options: RawOptions,
  output: Output,
  target: LocalTarget,
  host: Host,
  surveyPeers: SurveyPeers,
): Promise<Manifest> {
  // The time is taken before the logs are read, so the backup contains everything that was logged up to this time.
  const time = new Date();
  const { settings } = target;
  const dirs = requireSourceDirs(target);
  const resolveSourceState = await querySource(dirs, settings);
  using source = await readSource(dirs, settings, { includeOlder: options.has('all') });
  const { volume, state, files } = source;
  const maxBuffer = findMaxBuffer(settings);
  logProblems(name, findDataWarnings(formatDirs(dirs), state, maxBuffer));

  const manifest = {
    ...buildManifest(time, volume, state, settings, host),
    ...(maxBuffer !== defaultMaxBuffer && { maxBuffer }),
    sourceState: resolveSourceState(volume, state.last.zxid),
  };
  logProblems(name, findSourceWarnings(volume, dirs.dataDir, manifest));
  const totalBytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const history = await readCurrentHistory(volume, state.last.zxid, surveyPeers);
  const read = (file: string): string | undefined =>
    file === historyName ? history : readIfPresent(join(dirs.dataDir, file));
  const archive: Archive = {
    description: { manifest, provenance: parseProvenance(history) },
    async writeTo(write) {
      using progress = startProgress();
      await writeArchive(files, read, manifest, async (chunk) => {
        await write(chunk);
        progress.add(chunk.length, totalBytes);
      });
    },
  };
  await saveArchive(archive, output);
  return manifest;
}

function buildManifest(
  time: Date,
  volume: Volume,
  state: DataState,
  settings: Settings,
  host: Host,
): Manifest {
  const started = parseHistory(volume.history)?.started;
  return {
    format: 1,
    time: time.toISOString(),
    toolkit: TOOLKIT_VERSION,
    zookeeper: started?.zookeeper ?? findInstallation(settings.values.home, process.env).version ?? null,
    host: fullNameOf(resolveHostname(host, settings)),
    id: volume.myId?.trim() ?? null,
    members: started ? formatMemberList(started.members) : [],
    snapshot: state.snapshot?.name ?? null,
    last: encodePoint(state.last),
  };
}

function readIfPresent(path: string): string | undefined {
  try {
    return readText(path);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw unreadable(path, error);
  }
}
