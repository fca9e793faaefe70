// Writes what a plan holds, with a line for each file: the configuration, myid and the stores of TLS.
import { removeFile, writeFile } from '../system/files.ts';
import { logInfo } from '../system/log.ts';
import { makeStoreFolder, renderStores, writeStore } from '../tls/stores.ts';
import type { PlannedFile } from '../volume/start.ts';
import type { Facts } from './facts.ts';
import type { Plan } from './render.ts';

export function writeConfiguration(
  program: string,
  plan: Plan,
  facts: Facts,
  { logsUnchanged = true } = {},
): void {
  const { confDir } = facts.settings.values;
  writeFiles(program, plan.files, { logsUnchanged });
  const stores = renderStores(confDir, facts.certificates);
  if (stores.length > 0) makeStoreFolder(confDir);
  for (const store of stores) {
    const done = writeStore(store);
    if (logsUnchanged || done !== 'unchanged') logInfo(program, `${store.path}: ${done}`);
  }
}

export function writeFiles(
  program: string,
  files: readonly PlannedFile[],
  { logsUnchanged = true } = {},
): void {
  for (const { path, text, isRemoved, isRenewed, mode } of files) {
    const done = isRemoved ? removeFile(path) : writeFile(path, text, { isDurable: !isRenewed, mode });
    if (logsUnchanged || done !== 'unchanged') logInfo(program, `${path}: ${done}`);
  }
}
