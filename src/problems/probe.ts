// The reasons that zk-ok gives for its answer no, and the problems that zk-ok and zk-metrics have before they ask.
import type { ProblemPages } from './page.ts';

const reasons = {
  refused: {
    severity: 'reason',
    title: 'No process listens on this address and port',
    meaning: 'The server is not running, or it listens on a different port or address.',
    fix: 'During startup, wait with zk-ok --wait 60. Otherwise, check the server log, ZK_CLIENT_PORT and ZK_CLIENT_PORT_ADDRESS.',
  },
  timeout: {
    severity: 'reason',
    title: 'The server did not reply within --timeout (default 4000 ms)',
    meaning: 'The JVM is frozen or overloaded, packets are being dropped, or the port expects TLS.',
    fix: 'Look for long garbage collections, swapping and a full disk on the server. From another host, look for network policies and firewalls that drop packets. If the port expects TLS, use --tls.',
  },
  unreachable: {
    severity: 'reason',
    title: 'The hostname does not resolve, or there is no route to the host',
    fix: 'Check DNS with getent hosts HOST. On Kubernetes, an unready pod has a DNS record only if its headless Service sets publishNotReadyAddresses: true.',
  },
  silent: {
    severity: 'reason',
    title: 'The server closed the connection without a reply',
    meaning: "The client's IP address has reached maxClientCnxns, or the port expects TLS.",
    fix: 'Raise maxClientCnxns (ZK_MAX_CLIENT_CNXNS), or close connections: probes share the limit with all clients on their address. If the port expects TLS, use --tls.',
  },
  unexpected: {
    severity: 'reason',
    title: 'The reply is not the expected ZooKeeper response',
    meaning:
      'Another process is listening on the port, the command is not whitelisted, or the TLS handshake or session check failed. The message shows which.',
    fix: 'Add a missing command to 4lw.commands.whitelist (ZK_4LW_COMMANDS_WHITELIST). If TLS failed, check --ca, --cert and --server-name. Otherwise check which program listens on the port: ss -ltnp.',
  },
  'port-unknown': {
    severity: 'reason',
    title: 'The member is running, but its client port is unknown',
    meaning:
      "zk-ok --all found its election port open, but the member does not reply on this server's client port number.",
    fix: 'List the servers with zk-ok --host HOST:PORT,HOST:PORT, or add ;CLIENT_PORT to each entry of ZK_SERVERS.',
  },
  'not-serving': {
    severity: 'reason',
    title: 'The server is running but is not part of a quorum',
    meaning: 'This is normal during an election. The liveness check still passes.',
    fix: 'Wait for the election. After a minute, check that the other servers are running and that their quorum and election ports are reachable. Restarting this server only delays the election.',
  },
  'read-only': {
    severity: 'reason',
    title: 'The server has no quorum and serves only reads (readonlymode.enabled)',
    fix: 'Restore the quorum: start the other servers. If reads are enough for the clients of this server, use --allow-read-only.',
  },
  'not-synced': {
    severity: 'reason',
    title: 'The server is not in sync',
    meaning:
      'A follower is still syncing from the leader, or a leader has too few synced followers for a quorum. With several hosts, at least one is not in sync.',
    fix: 'Run zk-ok --synced --wait 300 before you stop another server, or the ensemble can lose its quorum.',
  },
} as const satisfies ProblemPages;

/** Why the answer is no: the first word of the line that zk-ok prints. */
export type Reason = keyof typeof reasons;

export const probe = {
  ...reasons,
  'tls-file-unreadable': {
    severity: 'error',
    title: 'The probe cannot read a TLS file specified in a flag or in zoo.cfg',
    fix: 'Check the path and the permissions with ls -l FILE, as the user that runs the probe.',
  },
  'tls-store-needs-java': {
    severity: 'error',
    title: 'The key store is in a format that only Java reads, such as JKS',
    meaning:
      'zk-ok and zk-metrics do not use Java. The format is detected from the file content, not the extension.',
    fix: 'Pass PEM files with --ca, --cert and --key. Or convert the store to PKCS12, which the server also reads: keytool -importkeystore -srckeystore OLD -destkeystore NEW.p12 -deststoretype PKCS12.',
  },
  'tls-files-unusable': {
    severity: 'error',
    title: 'OpenSSL cannot load the certificate and the key',
    meaning:
      'The passphrase is wrong, the key is missing or does not match the certificate, or a file is corrupt.',
    fix: 'Check the files with openssl pkcs12 -in FILE -noout or openssl pkey -in FILE -noout. Without --key, the --cert file must also contain the key.',
  },
  'zoo-cfg-unreadable': {
    severity: 'error',
    title: 'zk-ok --all cannot read zoo.cfg or its dynamicConfigFile',
    fix: 'Set ZK_CONF_DIR to the directory that contains zoo.cfg, and check the permissions. On other machines, list the servers: zk-ok --host zk-0.zk-headless,zk-1.zk-headless,zk-2.zk-headless.',
  },
  'member-address-shared': {
    severity: 'error',
    title: 'Two members in zoo.cfg have the same host and no separate client port',
    meaning: 'zk-ok --all would query the same server twice.',
    fix: 'List the servers: zk-ok --host 127.0.0.1:2181,127.0.0.1:2182. Or point ZK_CONF_DIR at a zoo.cfg whose server lines include client ports, such as server.1=127.0.0.1:2888:3888;2181.',
  },
  'metrics-missing': {
    severity: 'note',
    title: 'The server is serving but returns no mntr metrics',
    meaning:
      'ZooKeeper 3.5.3 and later disable mntr by default. Uptime, watches, data size and sync state are then unavailable.',
    fix: 'Add mntr to 4lw.commands.whitelist (ZK_4LW_COMMANDS_WHITELIST) and restart the server. For details, run zk-ok --synced --host SERVER.',
  },
} as const satisfies ProblemPages;
