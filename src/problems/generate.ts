// The problems of generating: what must be installed, the account, the members seen from another machine, the volume
// that is made ready.
import type { ProblemPages } from './page.ts';

export const generate = {
  'zookeeper-not-found': {
    severity: 'error',
    title: 'zkServer.sh was not found in ZK_HOME/bin, or on PATH if ZK_HOME is unset',
    fix: 'Set ZK_HOME to the ZooKeeper directory that contains bin and lib, or add that bin directory to PATH.',
  },
  'configuration-ignored': {
    severity: 'error',
    title: 'The installed zkServer.sh would ignore the generated configuration',
    meaning:
      'The Debian and Ubuntu packages replace zkEnv.sh with a script that always selects /etc/zookeeper/conf.',
    without: "the server runs with the package's zoo.cfg and stores its data outside ZK_DATA_DIR.",
    fix: "Unpack an Apache ZooKeeper release and set ZK_HOME to its directory. For development, zk-local can run Debian's package.",
  },
  'java-env-ignored': {
    severity: 'warning',
    title: 'The installed zkServer.sh does not read java.env',
    meaning: 'With the Debian and Ubuntu packages, the heap size, JVM flags and SASL users have no effect.',
    fix: 'Add the line `. "$ZOOCFGDIR/java.env"` to the end of zkEnv.sh, or set ZK_HOME to an Apache ZooKeeper release.',
  },
  'java-not-found': {
    severity: 'error',
    title: 'Java was not found in JAVA_HOME/bin, or on PATH if JAVA_HOME is unset',
    fix: 'Install Java 17 or later, or set JAVA_HOME to the installation directory (without /bin/java).',
  },
  'java-too-old': {
    severity: 'error',
    title: 'The Java runtime is too old for this ZooKeeper',
    meaning: 'The message shows the minimum version.',
    without: 'the JVM exits with UnsupportedClassVersionError.',
    fix: 'Upgrade Java, or point JAVA_HOME at a later version.',
  },
  'unknown-user': {
    severity: 'error',
    title: 'The user in ZK_USER does not exist',
    meaning: 'When the container starts as root, this user owns the directories and runs the server.',
    fix: 'Create the user in the image, or set ZK_USER to a numeric UID:GID, which needs no /etc/passwd entry. On Kubernetes, set runAsUser instead.',
  },
  'no-such-member': {
    severity: 'error',
    title: 'No member has the ordinal passed to --for-ordinal',
    fix: 'Pass a valid ordinal (the first is 0 by default), or use --all.',
  },
  'volume-not-bootstrapped': {
    severity: 'warning',
    title: 'The volume is empty and has not been bootstrapped',
    meaning:
      'Without --wait, zk-gen-config does not contact the peers. An empty server cannot vote until it has synced from a leader, so a new ensemble started this way never elects one. Standalone servers are not affected.',
    fix: 'Use zk-entrypoint, or run zk-gen-config --wait before starting the server (zkGenConfig.sh implies --wait). If the ensemble is already serving, no action is needed.',
  },
  'volume-in-use': {
    severity: 'error',
    title: 'Another server is using this volume',
    meaning:
      "This can happen when a pod is force-deleted while its container keeps running. The message shows the lock holder's host, PID and start time.",
    without: 'both servers write to the same transaction log, which causes data loss.',
    fix: 'Stop the other server, or wait for the force-deleted container to exit on its node. The PVC access mode ReadWriteOncePod prevents two pods from sharing a volume.',
  },
  'volume-not-locked': {
    severity: 'warning',
    title: 'The volume cannot be locked against a second server',
    meaning: 'The image lacks flock, or the file system does not support locks.',
    fix: 'Install flock (package util-linux), or use a file system that supports locks. Never run two pods on one volume.',
  },
  'lock-not-kept': {
    severity: 'note',
    title: 'The volume is not locked while the server runs',
    meaning: 'zk-gen-config --wait and zkGenConfig.sh release the lock when they exit.',
    fix: 'Use zk-entrypoint as the container command. It passes the lock to the server.',
  },
  'volume-changed-while-waiting': {
    severity: 'error',
    title: 'Data appeared on an empty volume while startup was waiting for peers',
    meaning: 'For example, a backup was restored into the running container.',
    without: 'the server votes as if it were empty.',
    fix: 'Restart the server.',
  },
} as const satisfies ProblemPages;
