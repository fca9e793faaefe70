// The .cache directory, which keeps downloads and built tools between test runs.
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const cachePath = (...names: readonly string[]): string =>
  join(fileURLToPath(new URL('../../.cache', import.meta.url)), ...names);

/** Creates the directory atomically unless it exists, so an interrupted download never looks complete. */
export async function fillOnce(
  directory: string,
  fill: (staging: string) => Promise<unknown>,
): Promise<string> {
  if (existsSync(directory)) return directory;
  mkdirSync(dirname(directory), { recursive: true });
  using staging = mkdtempDisposableSync(`${directory}-`);
  await fill(staging.path);
  if (!existsSync(directory)) renameSync(staging.path, directory);
  return directory;
}
