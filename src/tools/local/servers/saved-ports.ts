// Saves the ports of a local ensemble that has dynamic membership. ZooKeeper stores the ports in its member list, so the
// next run in the same directory must reuse them.

import { join } from 'node:path';
import { readTextIfExists, writeFile } from '../../../base/files.ts';
import { errorCode, exitCodes, OperationalError } from '../../../base/problem.ts';
import type { Ports } from '../document.ts';

const savedPortsPath = (directory: string) => join(directory, 'members.json');

export function savePorts(directory: string, servers: readonly { readonly ports: Ports }[]): void {
  writeFile(savedPortsPath(directory), `${JSON.stringify(servers.map(({ ports }) => ports))}\n`);
}

/** Returns the ports of each server, or an empty list if the directory is new or belongs to a static ensemble. */
export function readSavedPorts(directory: string): readonly Ports[] {
  const path = savedPortsPath(directory);
  try {
    const saved: unknown = JSON.parse(readTextIfExists(path) ?? '[]');
    if (Array.isArray(saved) && saved.every(isPorts)) return saved;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw unreadablePorts(path, errorCode(error));
  }
  throw unreadablePorts(path, 'not a list of ports');
}

function isPorts(value: Partial<Ports> | null): value is Ports {
  return [value?.client, value?.server, value?.election].every(Number.isInteger);
}

function unreadablePorts(path: string, reason: string): OperationalError {
  return new OperationalError(exitCodes.files, {
    id: 'file-unreadable',
    severity: 'error',
    subject: path,
    message: `${path}, where zk-local saves an ensemble's ports, cannot be read (${reason})`,
    fix: "set --data-dir to a new directory, or to the directory of one of this user's ensembles",
  });
}
