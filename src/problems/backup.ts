// The problems of zk-backup and zk-restore.
import type { ProblemPages } from './page.ts';

export const backup = {
  'backup-without-data': {
    severity: 'error',
    title: 'The directories or the archive contain no ZooKeeper data',
    fix: "Pass the server's directories with --data-dir and --data-log-dir. Files in an archive must keep their original names, such as snapshot.100000001.",
  },
  'backup-of-damaged-data': {
    severity: 'error',
    title: 'A snapshot or transaction log is corrupt or missing, and no other file has its transactions',
    meaning: 'A snapshot is consistent only together with all transactions after it.',
    without: 'the backup looks complete, but the restored server lacks writes or does not start.',
    fix: "Back up another server, then check this server's disk. If no other copy exists, zk-restore --to-zxid restores the transactions before the damage.",
  },
  'backup-file-suspect': {
    severity: 'warning',
    title: 'The data restores, but one file is corrupt or does not match the others',
    meaning:
      'A corrupt file is harmless if other files cover its transactions. A digest mismatch, or a snapshot that is ahead of the logs, suggests that a log is missing.',
    fix: 'A snapshot that the server was still writing needs no action. Otherwise, prefer a backup of another server.',
  },
  'backup-snapshot-only': {
    severity: 'warning',
    title: 'The backup has a snapshot but no transaction log',
    meaning: 'Later writes are missing. Writes made during the snapshot may be partly included.',
    fix: 'This is expected if there was no write since the snapshot started. Otherwise, run zk-backup with the log directory.',
  },
  'backup-large-record': {
    severity: 'warning',
    title: 'A znode or transaction exceeds the default jute.maxbuffer',
    without: 'the restored server can fail with "Unreasonable length".',
    fix: 'Set jute.maxbuffer on the restored servers to the value of the original servers, or at least to the size in the message.',
  },
  'backup-source-stale': {
    severity: 'warning',
    title: 'The server was removed from the ensemble, or has recorded nothing for 24 hours',
    fix: 'Back up a member that is serving. An idle ensemble also causes this warning and needs no action.',
  },
  'backup-not-rotated': {
    severity: 'warning',
    title: '--keep preserved a backup that the new one does not supersede',
    meaning: 'It comes from a different ensemble or volume, has a higher zxid, or cannot be read.',
    without: 'backups of a server that restarted empty replace the only copies of the data.',
    fix: 'This is expected after a restore or a volume replacement. Otherwise, check the server for data loss. Delete the file manually when you no longer need it.',
  },
  'backup-listing-incomplete': {
    severity: 'warning',
    title: 'zk-backup log found a gap or a corrupt log',
    meaning: 'A gap is normal on a follower that received a snapshot from its leader.',
    fix: 'Run zk-backup log on another server.',
  },
  'backup-changed-meanwhile': {
    severity: 'error',
    title: 'A file was truncated or rewritten while it was copied',
    meaning:
      'After an election, a server removes transactions that the new leader lacks, and may rewrite its snapshot.',
    fix: 'Run the backup again.',
  },
  'backup-to-terminal': {
    severity: 'error',
    title: 'The tar archive would be written to a terminal',
    fix: 'Redirect standard output, or use --output. Run kubectl exec without -t.',
  },
  'backup-damaged': {
    severity: 'error',
    title: 'The archive is truncated or corrupt',
    fix: 'Copy the file again, or use another backup. The volume is unchanged.',
  },
  'backup-format-unsupported': {
    severity: 'error',
    title: 'The backup has an unsupported format',
    meaning:
      'Supported inputs are directories, tar archives and bare snapshots. Files can be compressed with gzip or zstd.',
    fix: 'Convert it with the command in the message.',
  },
  'backup-without-manifest': {
    severity: 'error',
    title: 'Another tool created the archive, so it has no checksums',
    fix: 'Run zk-restore --dry-run FILE, which validates the snapshots and transaction logs and changes nothing.',
  },
  'backup-unreadable': {
    severity: 'error',
    title: 'A data file, directory or backup cannot be read',
    fix: "ENOENT: check the path. EACCES: run the command as the server's user or as root. In Kubernetes, use the server's securityContext.",
  },
  'backup-of-several-servers': {
    severity: 'error',
    title: 'The archive has snapshots, or transaction logs, in more than one directory',
    without: "one server's transactions are replayed over another server's snapshot.",
    fix: "Extract the archive and restore the directory that holds one server's data.",
  },
  'restore-over-data': {
    severity: 'error',
    title: 'The volume has data, which may be newer than the backup',
    fix: 'Restore onto an empty volume, or repeat the command with the flag from the message. The current data is kept on the volume in version-2.before-TIME.',
  },
  'restore-in-progress': {
    severity: 'error',
    title: 'Another zk-restore is running on the volume',
    fix: 'Wait for it to exit. The message shows its process ID and start time.',
  },
  'restore-already-applied': {
    severity: 'error',
    title: 'The backup is already on the volume and waits for the other members',
    meaning:
      'After zk-restore --replace-ensemble and a restart, every other member that restarts waits for this server and then sets its data aside.',
    fix: 'To keep the current ensemble, run the zk-member resync command from the message on this server. Otherwise restart the other members.',
  },
  'restore-pending': {
    severity: 'error',
    title: 'An earlier restore has not been applied yet',
    fix: 'Discard it with zk-restore --cancel, or restart the server to apply it. A partly applied restore cannot be canceled.',
  },
  'restore-target-unreachable': {
    severity: 'error',
    title: 'The backup cannot be restored to the requested zxid or time',
    meaning:
      'A restore point needs a snapshot that contains no later change, and logs without a gap from that snapshot to the point.',
    fix: "Choose a point in the range from the message, or use an older backup, another server's backup, or one created with zk-backup --all.",
  },
  'restore-epoch-exhausted': {
    severity: 'error',
    title: 'The epoch for the restored data would be too high',
    meaning:
      'The epoch must exceed all known epochs and the number of seconds since 2020, and must fit in 31 bits.',
    fix: 'Correct the system clock, or the corrupt currentEpoch or acceptedEpoch file.',
  },
  'restore-ensemble-mismatch': {
    severity: 'error',
    title: '--replace-ensemble names a different ensemble',
    fix: 'Check the cluster and namespace, then use the ID that zk-member status shows. An ensemble created by an earlier toolkit version has the ID none.',
  },
  'restore-peers-have-data': {
    severity: 'warning',
    title: 'The restore covers one volume, but other members still have data',
    meaning: 'The restored server waits in startup, and the other members are not affected.',
    fix: 'To replace the data of every member, restore with --replace-ensemble=ID. A single lost volume needs no backup, because it syncs from its peers.',
  },
} as const satisfies ProblemPages;
