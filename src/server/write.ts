// Writes a plan's configuration files, myid and TLS stores, and logs one line for each file.

import { removeFile, type WriteOutcome, writeFile } from '../base/files.ts';
import { logDetail, logInfo, logProblems } from '../base/log.ts';
import { exitCodes } from '../base/problem.ts';
import { beginUninterruptibleWork } from '../base/signals.ts';
import { withChecksum } from '../config/conf-files.ts';
import { makeStoreDirectory, renderStores, renewStores, writeStore } from '../tls/stores.ts';
import { validateCertificates } from '../tls/validate.ts';
import type { PlannedFile } from '../volume/changes/next-state.ts';
import { reloadCertificates } from './load.ts';
import type { Plan } from './render.ts';
import { selectErrors } from './report.ts';
import type { Server } from './server.ts';

export function writeConfiguration(
  program: string,
  plan: Plan,
  server: Server,
  { logUnchanged }: { readonly logUnchanged: boolean },
): void {
  const { confDir } = server.settings.values;
  writeFiles(program, plan.files, { logUnchanged });
  const stores = renderStores(confDir, server.certificates);
  if (stores.length > 0) makeStoreDirectory(confDir);
  for (const store of stores) {
    const result = writeStore(store);
    if (logUnchanged || result !== 'unchanged') logResult(program, store.path, result);
  }
}

export function writeFiles(
  program: string,
  files: readonly PlannedFile[],
  { logUnchanged = true } = {},
): void {
  for (const { path, text, isRemoved, isDisposable, mode, mayBeExposed } of files) {
    // Every startup rewrites a disposable file, so it need not be durable. Its checksum lets a later startup detect an edit.
    const content = isDisposable ? withChecksum(text) : text;
    const result = isRemoved
      ? removeFile(path)
      : writeFile(path, content, { isDurable: !isDisposable, mode, mayBeExposed });
    if (logUnchanged || result !== 'unchanged') logResult(program, path, result);
  }
}

/** A removal or a write in place is unusual, so it appears even in the log of a healthy startup. */
function logResult(program: string, path: string, result: WriteOutcome | 'removed'): void {
  const log = result === 'written' || result === 'unchanged' ? logDetail : logInfo;
  log(program, `${path}: ${result}`);
}

/**
 * Installs the current certificates into the stores of a running server, and returns the exit code. If the certificates
 * are invalid or only partly written, it logs the errors and leaves the stores unchanged.
 */
export async function renewCertificates(program: string, server: Server): Promise<number> {
  const current = reloadCertificates(server);
  const errors = selectErrors(validateCertificates(current));
  logProblems(program, errors);
  await beginUninterruptibleWork('the renewal');
  const isInstalled = await renewStores(
    program,
    server.settings.values.confDir,
    current.certificates,
    errors,
  );
  return isInstalled ? exitCodes.done : exitCodes.unhealthy;
}
