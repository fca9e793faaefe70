// Stores the request that `zk-member resync` leaves on the volume. It asks the next startup to set the data aside and copy it
// from the leader. The file has one line: `resync`, `ensemble <ID>` or `force [<expiry>]`.

import { existsSync } from 'node:fs';
import { readText, removeFile, writeFile } from '../../base/files.ts';
import { resyncRequestPath } from '../paths.ts';
import type { DataDirs } from '../volume.ts';
import { type Expiry, parseExpiry, renderExpiry } from './expiry.ts';

interface ResyncRequest {
  /** The ensemble ID from `--ensemble`. */
  readonly ensemble?: string | undefined;
  readonly force?: boolean | undefined;
  /** Only a forced request expires, because startup checks any other request against the peers. */
  readonly expiry?: Expiry | undefined;
}

export function writeResyncRequest({ dataDir }: DataDirs, request: ResyncRequest): void {
  writeFile(resyncRequestPath(dataDir), `${encodeResyncRequest(request)}\n`);
}

function encodeResyncRequest({ ensemble, force, expiry }: ResyncRequest): string {
  if (force) return expiry ? `force ${renderExpiry(expiry)}` : 'force';
  return ensemble ? `ensemble ${ensemble}` : 'resync';
}

export function readResyncRequest({ dataDir }: DataDirs): ResyncRequest | undefined {
  if (!existsSync(resyncRequestPath(dataDir))) return undefined;
  const [keyword, argument] = readText(resyncRequestPath(dataDir)).trim().split(' ');
  return keyword === 'force' ? { force: true, expiry: parseExpiry(argument ?? '') } : { ensemble: argument };
}

export function removeResyncRequest({ dataDir }: DataDirs): void {
  removeFile(resyncRequestPath(dataDir));
}
