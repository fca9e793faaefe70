// Problems of migrating from another image: its variables, its configuration file and its data directories.
import type { ProblemPages } from './page.ts';

export const dialects = {
  'dialect-ambiguous': {
    severity: 'error',
    title: 'The environment variables belong to more than one image',
    meaning:
      'The previous image ignored some of them, and the volumes do not show which. Applying all of them could change the server ID or the member list.',
    fix: "Set ZK_DIALECT to the previous image (official, bitnami or confluent), or remove the other image's variables. ZK_DIALECT=none ignores all of them.",
  },
  'dialect-differs': {
    severity: 'note',
    title: "Another image's environment variables are in use",
    meaning: "The note shows how the image was detected, and which defaults differ from that image's.",
    fix: 'Nothing to do. To restore a previous default, set it explicitly, for example ZK_PURGE_INTERVAL=0. If the wrong image was detected, set ZK_DIALECT.',
  },
  'foreign-variables-ignored': {
    severity: 'note',
    title: "Some of another image's variables have no effect",
    meaning:
      'The previous image also ignored them, the feature is unavailable or disabled, or a ZK_ variable overrides them.',
    fix: 'Nothing to do. You can remove them after the migration.',
  },
  'foreign-variables-not-read': {
    severity: 'warning',
    title: "Another image's variables (ZOO_..., ZOOKEEPER_..., KAFKA_...) are ignored",
    meaning:
      'Either ZK_REPLICAS, ZK_SERVERS or ZK_MY_ID is set, or the previous image could not be detected.',
    fix: 'Replace them with ZK_ variables, or set ZK_DIALECT to official, bitnami or confluent.',
  },
  'foreign-file-unreadable': {
    severity: 'warning',
    title: 'The file in a Bitnami NAME_FILE variable cannot be read',
    meaning: 'As in the Bitnami image, NAME or its default is used instead.',
    fix: "Check the path, and that the container's user can read the mounted ConfigMap or Secret. Otherwise unset NAME_FILE.",
  },
  'security-not-supported': {
    severity: 'error',
    title: "Another image's TLS or SASL variable is not supported",
    without: 'the server starts without authentication or encryption.',
    fix: 'Configure PEM certificates with ZK_TLS_DIR and ZK_QUORUM_TLS_DIR, and passwords with ZK_SASL_USERS and ZK_QUORUM_PASSWORD. Then disable or remove the variable. To keep Java keystores, set ZK_SECURE_CLIENT_PORT and add ssl.keyStore.location and related keys to ZK_EXTRA_CONFIG.',
  },
  'login-module-not-found': {
    severity: 'error',
    title: 'The JAAS file requires a Kafka login module that is not installed',
    meaning: "The Confluent image includes Kafka's jars. This image includes only ZooKeeper's.",
    without: 'the server exits with "No LoginModule found".',
    fix: 'Replace the class name with org.apache.zookeeper.server.auth.DigestLoginModule in the section that the message names. Keep the options. If ZooKeeper then rejects DIGEST-MD5 in FIPS mode, add fips-mode=false to ZK_EXTRA_CONFIG.',
  },
  'variable-misleads-server': {
    severity: 'error',
    title: 'ZOOCFG makes zkServer.sh ignore the generated zoo.cfg',
    fix: 'Unset ZOOCFG.',
  },
  'id-differs-from-volume': {
    severity: 'error',
    title: "The server ID in another image's variable does not match myid on the volume",
    meaning:
      'The official and Bitnami images used myid and ignored the variable. The Confluent image overwrote myid.',
    without: 'two servers can run with the same ID and lose acknowledged writes.',
    fix: 'If the volume belongs to another server, attach the correct volume. If this server has always used it, set the variable to the ID in myid.',
  },
  'wildcard-of-other-member': {
    severity: 'error',
    title: "A peer's host in the member list is 0.0.0.0",
    meaning: 'A server can use 0.0.0.0 only for its own entry.',
    without:
      'the server connects to itself instead of the peer, and the ensemble loses its fault tolerance or never elects a leader.',
    fix: "Replace 0.0.0.0 with the peer's hostname.",
  },
  'existing-zoo-cfg': {
    severity: 'error',
    title: 'Settings conflict with a user-supplied zoo.cfg',
    meaning:
      'A user-supplied zoo.cfg is never modified. Either a setting differs from the file, or Confluent variables are set; that image always generated its configuration.',
    fix: 'To keep the file, add the value to it and unset the setting. To generate the file, remove it, set ZK_SERVERS or ZK_REPLICAS, and move keys that have no setting to ZK_EXTRA_CONFIG. Heap, JVM, server ID, user and ensemble state settings can be combined with a file.',
  },
  'zoo-cfg-adopted': {
    severity: 'note',
    title: 'A user-supplied zoo.cfg is used unchanged',
    meaning:
      'Its members, ports and directories are validated against the volume. The flag -Dzookeeper.db.autocreate=false prevents a server that lost its volume from voting.',
    fix: 'Nothing to do. You can remove the variables that the note lists. zk-gen-config --explain shows the settings read from the file.',
  },
  'zoo-cfg-incomplete': {
    severity: 'error',
    title: 'A user-supplied zoo.cfg lacks a required key',
    meaning:
      "ZooKeeper requires dataDir, and an ensemble also requires initLimit and syncLimit. The client port must be in clientPort or after the semicolon in this server's line.",
    fix: 'Add the key to the file.',
  },
  'zoo-cfg-unprotected': {
    severity: 'error',
    title: 'A user-supplied zoo.cfg sets db.autocreate=true, which lets empty servers vote',
    without: 'servers that lost their volumes can outvote the server with the data, which causes data loss.',
    fix: 'Remove the line. It overrides the JVM flag that protects the data.',
  },
  'zoo-cfg-keys-without-effect': {
    severity: 'warning',
    title: 'ZooKeeper ignores some keys in a user-supplied zoo.cfg',
    meaning: 'They are misspelled, belong to a different version, or work only as JVM flags.',
    fix: 'Correct or remove them. Put JVM flags, such as -Djute.maxbuffer=4194304, in ZK_JVM_FLAGS.',
  },
  'zoo-cfg-encoding': {
    severity: 'error',
    title: 'A user-supplied zoo.cfg has a byte-order mark or is encoded as UTF-16',
    meaning: 'Some Windows tools save files this way.',
    without: 'the server misreads the first key or the whole file.',
    fix: 'Save the file as UTF-8 without a byte-order mark. Files in NAME_FILE variables may have one.',
  },
  'java-env-drops-flags': {
    severity: 'error',
    title: 'A user-supplied java.env overwrites SERVER_JVMFLAGS',
    without: 'the server starts without db.autocreate=false and without the configured heap size.',
    fix: 'Append to the variable (SERVER_JVMFLAGS="$SERVER_JVMFLAGS -XX:+UseG1GC") or set JVMFLAGS instead. Alternatively, remove java.env and use ZK_JVM_FLAGS.',
  },
  'flags-not-given': {
    severity: 'warning',
    title: 'A user-supplied zoo.cfg needs zk-entrypoint for data loss protection',
    meaning:
      'zk-gen-config does not write to a directory with such a file, so it cannot pass JVM flags. Without them, a server with an empty volume can vote.',
    fix: 'Start the server with zk-entrypoint, or add db.autocreate=false to the file.',
  },
  'sasl-users-missing': {
    severity: 'warning',
    title: 'ACLs in the data refer to SASL users that are not configured',
    meaning:
      'The Bitnami image sets such an ACL on the root znode when ZOO_ENABLE_AUTH is on. Clients get NoAuth on restricted znodes. The check reads the first megabyte of the latest snapshot, and is skipped for snappy snapshots and custom JAAS files.',
    fix: 'Add the users to ZK_SASL_USERS_FILE as NAME:PASSWORD lines, or pass a JAAS file with -Djava.security.auth.login.config=FILE in ZK_JVM_FLAGS. To remove the restriction, reset the ACLs as one of those users, or temporarily set skipACL=yes in ZK_EXTRA_CONFIG, which disables all ACL checks.',
  },
  'data-in-other-folder': {
    severity: 'error',
    title: 'The data directory is empty, but another directory contains ZooKeeper data',
    meaning: "The volume is probably mounted at another image's path, or one level too high or too low.",
    without: 'the server starts empty. If all servers do, they form a new, empty ensemble.',
    fix: 'Mount the volume so that version-2 is in the data directory, or set ZK_DATA_DIR and ZK_DATA_LOG_DIR to the existing directories. To ignore the data and start empty, set ZK_ENSEMBLE_STATE=new for one startup.',
  },
  'data-directory-ambiguous': {
    severity: 'error',
    title: 'The data directories of two images both contain data',
    without: 'the server might serve stale data.',
    fix: 'Compare the modification times in both version-2 directories. Set ZK_DATA_DIR and ZK_DATA_LOG_DIR to the directories with the current data, or unmount the other volume.',
  },
  'unused-data-directory': {
    severity: 'warning',
    title: 'A second directory contains ZooKeeper data that the server does not use',
    meaning: 'The server keeps the directory that it already runs on, or that its settings select.',
    fix: 'Set ZK_DATA_DIR and ZK_DATA_LOG_DIR to the directories with the current data, or unmount the other volume.',
  },
  'data-not-on-volume': {
    severity: 'warning',
    title: 'A volume is mounted, but the data directory is not on it',
    meaning:
      'The data is in the container or in an anonymous volume, which `docker compose down` or deleting the pod discards. Existing data is never moved automatically.',
    fix: 'Save the data with zk-backup, mount volumes at the directories in the message, and run zk-restore. If the volume is at /var/lib/zookeeper and already contains the data, use the compat image: the anonymous volumes of the confluent image hide it.',
  },
  'confluent-volumes-not-attached': {
    severity: 'warning',
    title: "The Confluent image's anonymous volumes are not attached",
    meaning:
      'Compose reattaches an anonymous volume only if the new image declares the same path. Only the build target confluent declares these paths. The warning does not apply to a new deployment.',
    fix: 'Do not prune volumes. Find the old ones with `docker volume ls --filter dangling=true` and mount them at /var/lib/zookeeper/data and /var/lib/zookeeper/log. Migrate the remaining servers with the confluent image.',
  },
} as const satisfies ProblemPages;
