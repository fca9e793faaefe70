// Installs kazoo, the Python ZooKeeper client, from PyPI into .cache.
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { cachePath, fillOnce } from '../cache.ts';
import { installPythonPackages } from '../toolchain.ts';

const requirements = fileURLToPath(new URL('../../../examples/python/requirements.txt', import.meta.url));

/** Returns the directory to use as PYTHONPATH, and installs it atomically if it is missing. */
export function kazoo(): Promise<string> {
  const directory = cachePath(`kazoo-${hash('sha256', readFileSync(requirements)).slice(0, 8)}`);
  return fillOnce(directory, (staging) => installPythonPackages(requirements, staging));
}
