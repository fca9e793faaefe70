// Prepares a server's configuration and volume, after which zk-entrypoint executes ZooKeeper. `runPass` lists the stages,
// and each stage is a file of the same name.
//
// A pass that changes the volume or the membership mode ends early. The pipeline then reloads the server and starts over,
// so that no stage acts on stale state. A restart after a crash takes the same path.

import { errorCode, errorPath } from '../base/problem.ts';
import { beginResumableWork } from '../base/signals.ts';
import { reloadServer } from '../server/load.ts';
import { findRootCause } from '../server/load-volume.ts';
import { toOperationalError } from '../server/report.ts';
import type { Server } from '../server/server.ts';
import { checkReadable } from '../volume/checks/rules/files.ts';
import { suggestChown } from '../volume/ownership.ts';
import { distinctDirs } from '../volume/volume.ts';
import { type Acquired, acquireVolume } from './acquire-volume.ts';
import { applyChange } from './apply-change.ts';
import { applyPendingRestore, isInterruptedByRestore } from './apply-pending-restore.ts';
import { type Configured, configure } from './configure.ts';
import { decideStartup, isOutcome, type StartupDecision } from './decide-startup.ts';
import { VolumeErrorHold } from './hold.ts';
import { ignoreOldCopies } from './ignore-old-copies.ts';
import { Announcements } from './peers/announcements.ts';
import { EarlierPeers } from './peers/earlier-peers.ts';
import { repairVolume } from './repair.ts';
import { settle } from './settle.ts';
import { StartupProcess } from './startup-process.ts';
import { type Validated, validate } from './validate.ts';
import { type PreparedServer, writeOutcome } from './write-outcome.ts';

/** The state that all passes share. */
interface Pipeline {
  readonly startup: StartupProcess;
  readonly hold: VolumeErrorHold;
  readonly announcements: Announcements;
  readonly earlierPeers: EarlierPeers;
  readonly startedAt: string;
  readonly load: () => Server;
}

interface PipelineOptions {
  /** Reads all of the server's inputs again, where `reloadServer` reads only the volume's state. */
  readonly load: () => Server;
  /** The command-line flags, which are recorded for later commands in this container. */
  readonly flags?: readonly string[];
}

type PassResult =
  | { readonly kind: 'ready'; readonly prepared: PreparedServer }
  | { readonly kind: 'start-over'; readonly server: Server };

const startOver = (server: Server): PassResult => ({ kind: 'start-over', server });

/** @throws {OperationalError} if the server must not start */
export async function prepareServer(
  program: string,
  initialServer: Server,
  { load, flags }: PipelineOptions,
): Promise<PreparedServer> {
  const startup = new StartupProcess(program, { flags });
  const hold = new VolumeErrorHold(startup);
  const announcements = new Announcements();
  const earlierPeers = new EarlierPeers();
  const pipeline = { startup, hold, announcements, earlierPeers, load, startedAt: initialServer.time };
  let server = initialServer;
  for (;;) {
    await beginResumableWork(() => 'startup is incomplete, and continues when the command runs again');
    const result = await runPass(pipeline, server).catch(async (error: unknown) => {
      // A server on hold does not query its peers, so it would not notice that a voter has restarted with other data.
      announcements.forget();
      if (!isInterruptedByRestore(error, server))
        await hold.waitOrRethrow(
          suggestChown(nameUnreadableFile(error, server), server.settings.values),
          server,
        );
      return startOver(reloadServer(server));
    });
    if (result.kind === 'ready') {
      await hold.freeClientPort();
      return result.prepared;
    }
    server = result.server;
  }
}

async function runPass(pipeline: Pipeline, server: Server): Promise<PassResult> {
  const { startup } = pipeline;
  const restored = await applyPendingRestore(pipeline, server);
  if (restored) return startOver(restored);
  const withoutOldCopies = await ignoreOldCopies(startup.program, server);
  if (withoutOldCopies) return startOver(withoutOldCopies);
  if (await repairVolume(startup, server)) return startOver(reloadServer(server));

  const validated: Validated = validate(startup, server);
  const acquired: Acquired = acquireVolume(startup, validated);
  const configured: Configured = configure(startup, acquired);
  const decision: StartupDecision = await decideStartup(pipeline, configured);
  if (!isOutcome(decision)) return startOver(await applyChange(pipeline, configured, decision));
  const settled: Configured = await settle(startup.program, configured, pipeline.earlierPeers);
  return { kind: 'ready', prepared: await writeOutcome(startup.program, settled, decision) };
}

/** Some files on the volume are read only by the stage that needs them, so validation cannot report them. */
function nameUnreadableFile(error: unknown, { settings }: Server): unknown {
  const path = errorPath(error) ?? '';
  const isOnVolume = distinctDirs(settings.values).some((directory) => path.startsWith(`${directory}/`));
  if (!isOnVolume || errorCode(error) !== 'EACCES') return error;
  return toOperationalError(checkReadable([findRootCause(path, 'EACCES')], process.getuid?.()));
}
