// The problems of a volume: what does not fit between it and the configuration that it is started with.
import type { ProblemPages } from './page.ts';

export const volume = {
  'volume-unreadable': {
    severity: 'error',
    title: 'A file or directory on the volume cannot be read',
    meaning: 'Treating the volume as empty could bootstrap a new ensemble without its data.',
    fix: 'For EACCES, grant the server user access with fsGroup or chown. For EIO, EISDIR, ELOOP, a special file or a metadata file over 1 MiB, check the storage and what is mounted at that path.',
  },
  'myid-differs': {
    severity: 'error',
    title: "The volume holds another server's data, according to myid",
    meaning:
      'The wrong volume is attached, or the IDs changed because ZK_ID_OFFSET or the member list order changed.',
    without: 'two servers can run with the same ID or the same voting history.',
    fix: 'Attach the correct volume. If every pod reports this error, set ZK_ID_OFFSET to match the volumes (0 if their IDs start at 0), or list the existing IDs in ZK_SERVERS. Do not erase the volume: it may hold the only copy of acknowledged writes.',
  },
  'myid-rewritten': {
    severity: 'warning',
    title: "An empty volume has another server's ID in myid",
    meaning: 'The file is rewritten for this server.',
    fix: 'If you expected data on this volume, stop the server and attach the correct one. Otherwise, no action is needed.',
  },
  'myid-has-blanks': {
    severity: 'warning',
    title: 'The ID in myid is surrounded by whitespace',
    meaning: 'The whitespace is removed automatically.',
    without: 'ZooKeeper exits with code 2.',
  },
  'standalone-volume-in-ensemble': {
    severity: 'error',
    title: "A standalone server's volume cannot join an ensemble that has different data",
    meaning:
      'Standalone writes have no distinct epoch, so ZooKeeper cannot detect the divergence. The conflict is recorded on the volume and blocks startup even while the peers are down.',
    without: 'the standalone writes are silently lost, or the replicas diverge.',
    fix: 'Choose the data to keep, and run zk-member resync --force on every server that has other data. Their data is set aside and is no longer served.',
  },
  'files-in-wrong-folder': {
    severity: 'error',
    title: 'Transaction logs are in the snapshot directory, or snapshots are in the log directory',
    meaning: 'The volume previously used one directory for both, or the two mounts are swapped.',
    without: 'ZooKeeper fails to start, or before 3.4.13 ignores the misplaced files.',
    fix: 'If the volume used one directory, set ZK_DATA_LOG_DIR to the same path as ZK_DATA_DIR. Otherwise, stop the server and move log.* to ZK_DATA_LOG_DIR/version-2 and snapshot.* to ZK_DATA_DIR/version-2.',
  },
  'transaction-logs-missing': {
    severity: 'error',
    title: 'Snapshots exist, but the transaction log directory does not',
    meaning: 'Every startup creates ZK_DATA_LOG_DIR/version-2, so the log volume is lost or not mounted.',
    without:
      'ZooKeeper silently drops all writes after the last snapshot. On a majority of servers, that is permanent data loss.',
    fix: 'Mount the log volume or correct ZK_DATA_LOG_DIR. If the logs are lost and the other servers have a quorum, run zk-member resync. As a last resort, create ZK_DATA_LOG_DIR/version-2 to start from the snapshot, which loses later writes that no other server has.',
  },
  'snapshot-trust-not-needed': {
    severity: 'error',
    title: 'ZK_SNAPSHOT_TRUST_EMPTY is set although there is a snapshot',
    meaning:
      'The setting is meant for one startup after an upgrade from 3.4. If it stays enabled, a later loss of all snapshots goes undetected.',
    fix: 'Unset ZK_SNAPSHOT_TRUST_EMPTY.',
  },
  'snapshots-missing': {
    severity: 'error',
    title: 'There is no valid snapshot, and the transaction logs are incomplete',
    meaning:
      'The snapshots are missing or corrupt. The logs cannot replace them because they start late, have a gap or fail a checksum.',
    without:
      'ZooKeeper 3.5.6 and later exit with "No snapshot found, but there are log entries". Older versions can start with partial data.',
    fix: 'If the other servers have a quorum, run zk-member resync. Otherwise, restore a backup with zk-restore. As a last resort, set ZK_SNAPSHOT_TRUST_EMPTY=true for one startup, which loses all data that is not in the logs.',
  },
  'snapshot-torn': {
    severity: 'error',
    title: 'The newest snapshot is corrupt, and the transaction logs cannot replace it',
    meaning:
      'The logs have a gap after the previous snapshot. Either logs were lost, or the server received that data as a snapshot from the leader.',
    without: 'ZooKeeper silently starts from the older snapshot without those writes.',
    fix: 'If the other servers have a quorum, run zk-member resync. Otherwise, restore a backup with zk-restore.',
  },
  'snapshot-rebuilt': {
    severity: 'note',
    title: 'The server is rebuilding its snapshot from complete transaction logs',
    meaning:
      'A 3.4 server never wrote a snapshot, or a power failure truncated the first one. The toolkit sets snapshot.trust.empty=true for this startup only.',
    without: 'ZooKeeper 3.5.6 and later exit with "No snapshot found, but there are log entries".',
  },
  'restore-not-finished': {
    severity: 'error',
    title: 'A restore is staged on the volume but has not been applied',
    meaning: 'zk-restore ran while the volume was in use, or was interrupted.',
    without: 'the server starts with old or partially restored data.',
    fix: 'Restart the server so that zk-entrypoint completes the restore. If you do not use zk-entrypoint, run zk-restore again.',
  },
  'snapshot-not-rebuilt': {
    severity: 'error',
    title: 'ZooKeeper 3.5.3 to 3.5.5 cannot start from transaction logs without a snapshot',
    meaning: 'The logs are complete, but these versions lack snapshot.trust.empty.',
    fix: 'Use ZooKeeper 3.5.6 or newer.',
  },
  'existing-standalone-empty': {
    severity: 'error',
    title: 'ZK_ENSEMBLE_STATE=existing on a standalone server without data',
    meaning: 'There is no leader to copy the data from.',
    without: 'ZooKeeper serves an empty tree.',
    fix: 'Attach or restore the volume with the data. For a new server that never had data, unset ZK_ENSEMBLE_STATE.',
  },
  'history-invalid': {
    severity: 'error',
    title: 'The volume history, zk-bootstrap.json, is corrupt',
    meaning: 'Without it, startup cannot detect a changed member list or a volume from another ensemble.',
    fix: 'Restore the file from a copy of the volume. If the volume belongs to this ensemble and the member list has not changed, move the file aside; startup creates a new one.',
  },
  'folders-of-two-volumes': {
    severity: 'error',
    title: 'The data and transaction log directories belong to different volumes',
    meaning: "Their volume IDs differ. Another server's log volume, or an old copy, is mounted.",
    without: 'ZooKeeper replays the wrong transactions or loses acknowledged writes.',
    fix: 'Mount the data and log volumes of the same server. If its logs are lost and the other servers have a quorum, run zk-member resync. Without another copy, the writes after the last snapshot are lost.',
  },
  'transaction-logs-older': {
    severity: 'error',
    title: 'Transaction logs that existed at the last startup are missing',
    meaning: 'No snapshot covers their transactions.',
    without: 'ZooKeeper starts without those writes. On a majority of servers, that is permanent data loss.',
    fix: 'Restore the logs. If they are lost and the other servers have a quorum, run zk-member resync. As a last resort, move zk-bootstrap.json aside to start without them, which loses the writes that only this server had.',
  },
  'data-missing': {
    severity: 'error',
    title: 'A previously used volume has no data',
    meaning: 'The volume history or an epoch file remains. A standalone server has no leader to sync from.',
    without: 'ZooKeeper serves an empty tree.',
    fix: 'Attach the correct volume or restore a backup. To accept the data loss and start empty, set ZK_ENSEMBLE_STATE=new for one startup.',
  },
  'volume-of-another-ensemble': {
    severity: 'error',
    title: 'The volume was last used with different member addresses',
    meaning:
      'All hostnames or all ports differ. Either the volume belongs to another ensemble, or the namespace, Service, domain or ports changed.',
    without: 'data from two ensembles can be mixed or overwritten.',
    fix: 'Attach the correct volume. If you renamed or copied the ensemble, confirm that by creating an empty file named initialize in ZK_DATA_LOG_DIR on every member. See docs/operations.md.',
  },
  'first-start-may-have-data': {
    severity: 'error',
    title: 'An earlier bootstrap may have completed without this server',
    meaning:
      'This volume took part in a bootstrap but never served. The current list omits a majority of those members, which may have accepted writes since.',
    without: 'a second ensemble starts (split brain).',
    fix: 'Restore the original member list. If those members have no data that you need, use new volumes, or ZK_ENSEMBLE_STATE=new for a standalone server.',
  },
  'members-step-too-large': {
    severity: 'error',
    title: 'The static member list changed by more than one voter',
    meaning:
      'The old and new lists could form separate quorums, such as two of three old servers and three of five new ones.',
    without: 'a split brain can cause silent data loss.',
    fix: 'Follow the steps in the message, one voter at a time, and wait for all servers to be ready after each. You can add several voters together if their volumes are empty. ZK_MEMBERSHIP=dynamic has no such limit. See docs/scaling.md.',
  },
  'member-hosts-changed': {
    severity: 'note',
    title: 'Some member hostnames changed since the last startup',
    meaning: 'Member lists are compared by ID and role.',
    fix: 'If you renamed the servers, no action is needed. If a hostname points to a different server, correct the list.',
  },
  'new-counts-as-auto': {
    severity: 'warning',
    title: 'ZK_ENSEMBLE_STATE=new has no effect in an ensemble',
    meaning:
      'It is treated as auto, which bootstraps only if all volumes are empty. Otherwise, a value left in a manifest would let a server vote after losing its volume.',
    fix: 'Unset ZK_ENSEMBLE_STATE.',
  },
  'zookeeper-downgrade': {
    severity: 'warning',
    title: 'The volume was last used by a later ZooKeeper version',
    meaning: 'The installed version may not be able to read its data.',
    fix: 'Use the newer version again, unless its release notes allow the downgrade.',
  },
  'volume-loss-unprotected': {
    severity: 'warning',
    title: 'ZooKeeper before 3.6 does not protect data from empty volumes',
    meaning: 'Servers that have lost their volumes can outvote one that has the data.',
    fix: 'Upgrade to ZooKeeper 3.6 or later. Until then, never start a majority of servers with empty volumes while another server has data.',
  },
} as const satisfies ProblemPages;
