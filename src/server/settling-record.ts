// Stores when a pod has settled (zookeeper/settling.ts), so that its probes and its later containers agree on that time.
//
// The record is in /dev/shm, which every pod has, and which lasts as long as the pod's address does. It is one line: the
// uptime, the Unix time and the pod. bin/zk-ok reads the first field.

import { networkInterfaces } from 'node:os';
import { ignoreErrors, readText, writeFile } from '../base/files.ts';
import { readBootId, readMountSource } from '../base/host.ts';

export interface SettlingRecord {
  /** Seconds since boot, which a correction of the system clock does not affect. 0 if the pod did not have to wait. */
  readonly readyAtUptime: number;
  /** The same moment as a Unix time, for servers on other machines. 0 if the pod did not have to wait. */
  readonly readyAtSeconds: number;
}

const settlingRecordPath = '/dev/shm/zk-bootstrap-settling';

/** Returns undefined if there is no record, or if another pod wrote it, as is possible if /dev/shm is a shared volume. */
export function readSettlingRecord(): SettlingRecord | undefined {
  const text = ignoreErrors(() => readText(settlingRecordPath)) ?? '';
  const [, readyAtUptime, readyAtSeconds, pod] = /^(\d+) (\d+) (.*)\n$/.exec(text) ?? [];
  if (pod === undefined || pod !== identifyPod()) return undefined;
  return { readyAtUptime: Number(readyAtUptime), readyAtSeconds: Number(readyAtSeconds) };
}

/** @throws {OperationalError} if the record cannot be written */
export function writeSettlingRecord({ readyAtUptime, readyAtSeconds }: SettlingRecord): void {
  writeFile(settlingRecordPath, `${readyAtUptime} ${readyAtSeconds} ${identifyPod()}\n`, {
    isDurable: false,
  });
}

/** The kubelet mounts the hosts file from a directory that is named after the pod's UID. */
function identifyPod(): string {
  const addresses = Object.values(ignoreErrors(networkInterfaces) ?? {})
    .flatMap((entries = []) => entries)
    // A link-local address has a scope, and can appear a moment after the container has started.
    .filter(({ internal, scopeid }) => !internal && !scopeid)
    .map(({ address }) => address);
  return [readBootId(), readMountSource('/etc/hosts'), ...addresses.toSorted()].join(' ');
}
