// Startup stage: writes myid, the configuration directory and the TLS stores.

import { writeConfiguration } from '../server/write.ts';
import type { Acquired } from './acquire-volume.ts';
import type { StartupProcess } from './startup-process.ts';

/** The configuration directory, myid and the TLS stores are written, so other commands can run in this container. */
export interface Configured extends Acquired {
  /** The text of each written file, by path. */
  readonly writtenFiles: ReadonlyMap<string, string>;
}

export function configure(startup: StartupProcess, acquired: Acquired): Configured {
  const { server, plan } = acquired;
  writeConfiguration(startup.program, plan, server, { logUnchanged: !startup.hasWrittenConfiguration });
  startup.hasWrittenConfiguration = true;
  return { ...acquired, writtenFiles: new Map(plan.files.map(({ path, text }) => [path, text])) };
}
