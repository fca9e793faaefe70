// The problems of zk-local.
import type { ProblemPages } from './page.ts';

export const local = {
  'ports-above-range': {
    severity: 'error',
    title: 'The last servers would need ports above 65535',
    meaning: 'Servers use consecutive ports, starting at the port that you specify.',
    fix: 'Set the flag to a lower port, start fewer servers with --servers, or use --client-port 0 for any free ports.',
  },
  'port-ranges-overlap': {
    severity: 'error',
    title: 'The client, quorum and election port ranges overlap',
    meaning: 'Each range has one consecutive port per server.',
    fix: 'Move --client-port, --server-port and --election-port further apart, or use --client-port 0 to pick free ports.',
  },
  'port-unavailable': {
    severity: 'error',
    title: 'A port cannot be used',
    meaning:
      'EADDRINUSE means that another process, often another zk-local, is listening on it. EACCES means that this user cannot bind it.',
    fix: 'Use --client-port 0 to pick free ports, or choose ports with --client-port, --server-port and --election-port. To find the other process, run ss -ltnp.',
  },
  'unknown-subcommand': {
    severity: 'error',
    title: 'Unknown subcommand',
    fix: 'See --help for the list. To run your own command against a local ensemble, use zk-local -- COMMAND.',
  },
  'argument-missing': {
    severity: 'error',
    title: 'A required argument is missing',
    fix: "See the command's --help. For zk-local, specify a server by name, ID or role (leader, follower, observer), and the ensemble directory with --dir or ZK_LOCAL_DIR. A command must follow --.",
  },
  'unknown-member': {
    severity: 'error',
    title: 'The argument is not a server name, ID or role',
    fix: 'Run zk-local status to list names and IDs. The roles leader, follower and observer select the first server in that role.',
  },
  'no-member-in-role': {
    severity: 'error',
    title: 'No server currently has the requested role',
    meaning: 'There is no leader during an election or without a quorum.',
    fix: 'Wait for the election, start enough servers for a quorum, or specify a server by name.',
  },
  'size-is-fixed': {
    severity: 'error',
    title: 'The number of servers cannot be changed',
    meaning: 'zk-local scale requires dynamic membership and does not support observers.',
    without: 'the other servers would keep using the old member list.',
    fix: 'Start the ensemble with --membership dynamic and without --observers, on ZooKeeper 3.6 or later.',
  },
  'members-keep-ports': {
    severity: 'error',
    title: 'The requested ports differ from the ports stored in the ensemble directory',
    meaning:
      'With dynamic membership, the ports are stored with the member list and are reused after a restart.',
    without: 'the servers would contact each other on the wrong ports.',
    fix: 'Omit the port flags, and pass --tls if the ensemble was created with it. Or use a new directory.',
  },
  'members-not-changed': {
    severity: 'error',
    title: 'A server did not join or leave the ensemble',
    meaning: 'zk-local scale timed out. Membership changes require a quorum.',
    without: 'a test would continue with the wrong number of servers.',
    fix: 'Check zk-local status. When a majority is serving, run the scale command again to resume.',
  },
  'member-running': {
    severity: 'error',
    title: 'A running server cannot be started or wiped',
    fix: 'To restart it, run zk-local restart. To wipe it, run zk-local stop or kill first. Wiping deletes any data that exists only on that server.',
  },
  'member-not-running': {
    severity: 'error',
    title: 'The server is not running',
    fix: 'Start the server first: zk-local start MEMBER --wait.',
  },
  'ensemble-not-running': {
    severity: 'error',
    title: 'No ensemble is running in the directory',
    meaning: 'The ensemble was stopped, or its zk-local process was killed.',
    fix: 'Start it again with --data-dir DIR to reuse the data. Run zk-local clean to remove leftover temporary directories.',
  },
  'not-a-local-ensemble': {
    severity: 'error',
    title: 'The directory does not contain zk-local.json',
    fix: 'Pass the directory that zk-local printed at startup. With --json, it is the folder field.',
  },
  'folder-in-use': {
    severity: 'error',
    title: 'Another zk-local process is using the directory',
    fix: 'Run zk-local stop DIR, choose another directory, or omit --data-dir to use a temporary one.',
  },
  'folder-path-too-long': {
    severity: 'error',
    title: 'The directory path exceeds the limit for a Unix socket (about 100 bytes)',
    fix: 'Use a shorter --data-dir. For temporary directories, set a shorter TMPDIR (default /tmp).',
  },
  'version-not-listed': {
    severity: 'error',
    title: 'zk-local cannot download this ZooKeeper release line',
    fix: 'Use a supported line, such as 3.9, or one of its releases. Or unpack the release yourself and pass --zookeeper DIR.',
  },
  'checksums-of-repository': {
    severity: 'note',
    title: 'zk-local has no pinned checksums for this release',
    meaning:
      "Only one release per line is pinned. Other releases use the pinned release's libraries and are verified against the repository's checksums, which does not detect a compromised repository.",
    fix: 'To use the pinned release, specify only the line, such as 3.9. Otherwise, no action is needed.',
  },
  'no-maven-repository': {
    severity: 'error',
    title: 'ZooKeeper is not installed and cannot be downloaded',
    meaning:
      "Maven is not on PATH, and no repository is configured in ZK_LOCAL_MIRROR, the project's package.json or ~/.m2/settings.xml.",
    fix: 'Install Maven, or set ZK_LOCAL_MIRROR to the URL of Maven Central or a mirror. Alternatively, install ZooKeeper or set ZK_HOME to an unpacked release.',
  },
  'download-failed': {
    severity: 'error',
    title: 'A ZooKeeper JAR could not be downloaded',
    meaning: 'The partial download was discarded.',
    fix: 'Test the URL with curl, or fix the error that Maven reports. Set HTTPS_PROXY for a proxy, ZK_LOCAL_MIRROR for another repository, or NODE_EXTRA_CA_CERTS for a private CA.',
  },
  'checksum-differs': {
    severity: 'error',
    title: 'A downloaded JAR has the wrong checksum',
    meaning: 'The file is corrupt, was modified, or is a proxy error page. It was discarded.',
    fix: 'Inspect what the URL returns. Fix the mirror or change ZK_LOCAL_MIRROR. Do not add the JAR manually.',
  },
  'not-enough-memory': {
    severity: 'error',
    title: 'There is not enough memory for the servers',
    meaning:
      'Each server needs its heap (ZK_HEAP_SIZE, default 256 MiB) plus 64 MiB. The total exceeds the free memory or the container limit.',
    fix: 'Reduce --servers or the heap. ZK_HEAP_SIZE=64m is enough for small tests.',
  },
  'server-ended': {
    severity: 'error',
    title: 'A server exited unexpectedly',
    meaning:
      'Exit code 78 means invalid configuration. Exit code 69 means a missing dependency, such as Java.',
    fix: 'Fix the error at the end of the log and run zk-local again. The directory is kept; pass it as --data-dir to reuse the data.',
  },
  'server-not-ready': {
    severity: 'error',
    title: 'A server did not become ready in time',
    fix: 'Check its log for election errors, such as unreachable peers. On a slow or busy machine, reduce --servers or ZK_HEAP_SIZE.',
  },
  'smoke-test-failed': {
    severity: 'error',
    title: 'A test client could not write /foo on one server and read it on the others',
    fix: 'Check the log of the server named in the message. To reproduce the failure, use zkCli.sh -server ADDRESS.',
  },
} as const satisfies ProblemPages;
