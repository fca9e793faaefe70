// The .cache directory, which keeps downloads and built tools between test runs.
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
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
  const staging = mkdtempSync(`${directory}-`);
  try {
    await fill(staging);
    if (!existsSync(directory)) renameSync(staging, directory);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return directory;
}
