// Lets a liveness probe pass while the JVM loads its data, during which ZooKeeper does not answer (zk-ok --startup-seconds).
// A startup probe cannot cover that time, because a server that waits for its peers has already passed it.
//
// zk-entrypoint writes a start record just before it executes ZooKeeper, and the first probe that gets an answer removes
// the record. bin/zk-ok implements the same rule.

import { rmSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { ignoreErrors, readText } from '../base/files.ts';
import type { Server } from '../server/server.ts';
import type { Reply } from '../zookeeper/status.ts';
import { type CheckResult, toCheckResult } from './check.ts';

/** Stored as one line of numbers: the time, and then the ports. */
export interface StartRecord {
  readonly path: string;
  /** Seconds since boot, because the system clock is often corrected just after a power failure. */
  readonly startedAt: number;
  /** The client ports, the plaintext port first. */
  readonly ports: readonly number[];
}

const recordName = '.zk-starting';
/** Used with a user-supplied zoo.cfg, whose directory may be read-only or shared. */
const fallbackPath = `/tmp/${recordName}`;

/** If the record cannot be written, the server starts without a grace period. */
export function writeStartRecord({ settings, customConfig }: Server): void {
  const { confDir, clientPort, secureClientPort } = settings.values;
  const path = customConfig ? fallbackPath : join(confDir, recordName);
  const numbers = [Math.floor(uptime()), clientPort, secureClientPort].filter(
    (number) => number !== undefined,
  );
  ignoreErrors(() => {
    rmSync(path, { force: true });
    // The flag `wx` does not follow a symbolic link that another user may have put at this path.
    writeFileSync(path, `${numbers.join(' ')}\n`, { flag: 'wx' });
  });
}

export function findStartRecord(confDir: string): StartRecord | undefined {
  return readRecord(join(confDir, recordName)) ?? readRecord(fallbackPath);
}

function readRecord(path: string): StartRecord | undefined {
  const [startedAt, ...ports] = ignoreErrors(() => readText(path).split(' ').map(Number)) ?? [];
  return startedAt === undefined ? undefined : { path, startedAt, ports };
}

/**
 * Ends the grace period if the server has answered, and otherwise passes the check for up to `limitSeconds`.
 * The caller must read the record before it queries the server.
 */
export function applyStartupGrace(
  result: CheckResult,
  { port, reply }: { readonly port: number; readonly reply: Reply },
  { path, startedAt, ports }: StartRecord,
  limitSeconds = 0,
): CheckResult {
  if (!ports.includes(port)) return result;
  if (reply.kind === 'answer' || result.reason === 'ok') {
    // A waiting zk-entrypoint may have answered, and then started the JVM with a new record. That grace period must continue.
    const isSameRecord = readRecord(path)?.startedAt === startedAt;
    if (isSameRecord) ignoreErrors(() => rmSync(path));
    return result;
  }
  const elapsed = Math.floor(uptime()) - startedAt;
  const isStarting = elapsed >= 0 && elapsed < limitSeconds;
  return isStarting ? toCheckResult(result.address, { reason: 'ok', explanation: 'is starting' }) : result;
}
