// Startup stage: writes myid, the configuration directory and the TLS stores.

import { ignoreErrors, readText } from '../base/files.ts';
import type { Problem } from '../base/problem.ts';
import { isEdited } from '../config/conf-files.ts';
import { writeConfiguration } from '../server/write.ts';
import { isEditedK8szkFile } from '../zookeeper/zoo-cfg.ts';
import type { Acquired } from './acquire-volume.ts';
import type { StartupProcess } from './startup-process.ts';

/** The configuration directory, myid and the TLS stores are written, so other commands can run in this container. */
export interface Configured extends Acquired {
  /** The text of each written file, by path. */
  readonly writtenFiles: ReadonlyMap<string, string>;
}

export function configure(startup: StartupProcess, acquired: Acquired): Configured {
  const { server, plan } = acquired;
  // After zk-gen-config, a script can apply its edit again. After zk-entrypoint, nothing runs before the server.
  if (startup.program === 'zk-entrypoint') {
    const paths = plan.files.map(({ path }) => path).filter((path) => path.endsWith('/zoo.cfg'));
    const hasEdits = (text: string): boolean => isEdited(text) || isEditedK8szkFile(text);
    startup.logOnce(paths.filter((path) => ignoreErrors(() => hasEdits(readText(path)))).map(editsDiscarded));
  }
  writeConfiguration(startup.program, plan, server, { logUnchanged: !startup.hasWrittenConfiguration });
  startup.hasWrittenConfiguration = true;
  return { ...acquired, writtenFiles: new Map(plan.files.map(({ path, text }) => [path, text])) };
}

export function editsDiscarded(path: string): Problem {
  return {
    id: 'zoo-cfg-edits-discarded',
    severity: 'warning',
    subject: path,
    message: `${path} was edited after it was generated; startup generates it again, so the server starts without the edits`,
    fix: 'replace the edits with settings, or with lines in ZK_EXTRA_CONFIG',
  };
}
