// Defines the problems that zk-backup reports when it creates a backup.
import type { Problem } from '../../../base/problem.ts';
import { quoteForShell } from '../../../base/shell.ts';
import type { MissingRange } from '../../../volume/checks/damage/recorded-zxids.ts';
import { zxidText } from '../../../zookeeper/data/zxid.ts';

export function logsMissing(dataDir: string, dataLogDir: string, actual = 'DIR'): Problem {
  return {
    id: 'transaction-logs-missing',
    severity: 'error',
    subject: dataLogDir,
    message: `${dataLogDir} does not hold the transaction logs of ${dataDir}; a backup would lack every write since the last snapshot`,
    fix: `mount the server's log volume, and pass its directory with --data-log-dir=${quoteForShell(actual)}`,
  };
}

export function loggedTransactionsMissing(subject: string, { reached, lastLogged }: MissingRange): Problem {
  return {
    id: 'backup-of-damaged-data',
    severity: 'error',
    subject,
    message: `the data in ${subject} is incomplete: it lacks transactions after zxid ${zxidText(reached)}, and the server had logged up to zxid ${zxidText(lastLogged)}`,
    fix: 'back up another member, and then run zk-member resync here; if there is none and the server has stopped, zk-restore --salvage keeps what remains',
  };
}

export function onlyCopyInMemory(dataDir: string): Problem {
  return {
    id: 'only-copy-in-memory',
    severity: 'warning',
    subject: dataDir,
    message: `if the server is still running, do not restart it: it has no peer, so only its memory may have the writes that ${dataDir} lacks`,
    fix: "check that its version-2 directories exist and have free space; then repeat this, which makes it write a snapshot, until zk-backup succeeds: yes 'delete /zookeeper/none' | head -n 100000 | CLIENT_JVMFLAGS=-Xmx32m zkCli.sh -server HOST:PORT > /dev/null 2>&1",
  };
}

export function changedDuringBackup(name: string): Problem {
  return {
    id: 'backup-changed-meanwhile',
    severity: 'error',
    subject: name,
    message: `${name} was truncated or rewritten during the backup, which can happen after an election`,
    fix: 'discard the output and run zk-backup again',
  };
}

export function outputIsTerminal(): Problem {
  return {
    id: 'backup-to-terminal',
    severity: 'error',
    subject: 'standard output',
    message: 'standard output is a terminal, and a backup is a tar archive',
    fix: 'zk-backup > FILE, or --output=FILE; with kubectl exec, omit -t',
  };
}

export function notCompressed(location: string): Problem {
  return {
    id: 'backup-not-compressed',
    severity: 'warning',
    subject: location,
    message: `${location} has the name of a compressed file, but a backup is a plain tar archive`,
    fix: 'use a name that ends in .tar, or compress the output: zk-backup | gzip > FILE.tar.gz',
  };
}

export function sourceRemoved(dataDir: string): Problem {
  return {
    id: 'backup-source-stale',
    severity: 'warning',
    subject: dataDir,
    message: `${dataDir} belongs to a server that is not a member of the ensemble; the backup lacks any writes since its removal`,
    fix: 'back up a current member; zk-member status lists them',
  };
}

export function sourceStale(dataDir: string, activeMs: number): Problem {
  return {
    id: 'backup-source-stale',
    severity: 'warning',
    subject: dataDir,
    message: `${dataDir} has recorded no transaction or election since ${new Date(activeMs).toISOString()}; unless the ensemble is idle, the backup is out of date`,
    fix: 'check the server with zk-ok --ready, or back up another member',
  };
}

export function ensembleUnconfirmed(id: string): Problem {
  return {
    id: 'backup-ensemble-unconfirmed',
    severity: 'warning',
    subject: id,
    message: `this volume records ensemble ${id}, but its epoch suggests a later recovery, and no other member reports the new ID; the backup is filed under ${id}`,
    fix: 'restart this server while its peers are running, so that it records the new ID; or back up another member',
  };
}

export function notRotated(path: string, reason: string): Problem {
  return {
    id: 'backup-not-rotated',
    severity: 'warning',
    subject: path,
    message: `--keep does not delete ${path}, because ${reason}`,
    fix: 'check that the server has not lost data, and that no copy of it backs up here; delete the file yourself when you no longer need it',
  };
}

export function podSkipped(pod: string, reason: string): Problem {
  return {
    id: 'backup-pod-skipped',
    severity: 'warning',
    subject: pod,
    message: `${pod} was not backed up: ${reason}`,
    fix: `check the server with kubectl describe pod ${quoteForShell(pod)}; for status 403, allow this ServiceAccount to get and create pods/exec`,
  };
}

export function noPodBackedUp(pods: readonly string[]): Problem {
  return {
    id: 'backup-pods-unavailable',
    severity: 'error',
    subject: pods.join(', '),
    message: `none of the pods ${pods.join(', ')} could be backed up`,
    fix: 'see the warning for each pod; to save the data of a server without a quorum, run kubectl exec POD -- zk-backup > FILE',
  };
}

export function noApiAccess(): Problem {
  return {
    id: 'backup-pods-unavailable',
    severity: 'error',
    subject: '--pods',
    message: '--pods works only in a Kubernetes pod that has a ServiceAccount token',
    fix: 'set automountServiceAccountToken: true; from a workstation, run kubectl exec POD -- zk-backup > FILE',
  };
}
