// Runs the startup stages that repair and validate a volume in this process, because a command for each of thousands of states
// would take too long.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { OperationalError, type Problem } from '../../../src/base/problem.ts';
import { loadServer, reloadServer } from '../../../src/server/load.ts';
import type { Server } from '../../../src/server/server.ts';
import { acquireVolume } from '../../../src/startup/acquire-volume.ts';
import { configure } from '../../../src/startup/configure.ts';
import { repairVolume } from '../../../src/startup/repair.ts';
import { StartupProcess } from '../../../src/startup/startup-process.ts';
import { validate } from '../../../src/startup/validate.ts';
import { writeOutcome } from '../../../src/startup/write-outcome.ts';
import { printedIds } from '../process/run.ts';
import type { WrittenVolume } from './volumes.ts';

export type StartupResult =
  | { readonly kind: 'refused'; readonly errors: readonly Problem[] }
  | {
      readonly kind: 'accepted';
      /** The IDs of the warnings and notes. */
      readonly printed: readonly string[];
      /** Records the startup in the history, as the last stage does. */
      record(): Promise<unknown>;
    };

/** Returns a function that runs a startup on the volume's current files. */
export function prepareStartup({ environment }: WrittenVolume): () => Promise<StartupResult> {
  const loaded = loadServer(new Map(), environment);
  return () => start(loaded);
}

async function start(loaded: Server): Promise<StartupResult> {
  const startup = new StartupProcess('zk-entrypoint', { shouldLock: false });
  // Nothing else uses the volume, so the pass that only takes the lock is skipped.
  startup.hasAcquiredVolume = true;
  using output = captureStderr();
  try {
    let server = reloadServer(loaded);
    while (await repairVolume(startup, server)) server = reloadServer(server);
    const validated = validate(startup, server);
    // The decision, which is a later stage, lets such a volume neither vote nor serve before it has new data.
    if (server.volumeState.content === 'lost') return { kind: 'refused', errors: [] };
    const record = async () => {
      using _ = captureStderr();
      const configured = configure(startup, acquireVolume(startup, validated));
      return await writeOutcome(startup.program, configured, { kind: 'joined' });
    };
    return { kind: 'accepted', printed: printedIds(output.text()), record };
  } catch (error) {
    if (error instanceof OperationalError) return { kind: 'refused', errors: error.problems };
    throw error;
  }
}

function captureStderr(): { text(): string } & Disposable {
  const { writeSync } = fs;
  let text = '';
  fs.writeSync = new Proxy(writeSync, {
    apply(target, self, args: readonly unknown[]) {
      const [descriptor, data] = args;
      if (descriptor !== 2 || !Buffer.isBuffer(data)) return Reflect.apply(target, self, args);
      text += data.toString();
      return data.length;
    },
  });
  syncBuiltinESMExports();
  return {
    text: () => text,
    [Symbol.dispose]() {
      fs.writeSync = writeSync;
      syncBuiltinESMExports();
    },
  };
}
