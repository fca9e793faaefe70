// Lists the settings for TLS and authentication, for clients and between servers.

import { authSchemes, oneOf, password, path, superUser, userList, username } from '../../base/parsers.ts';
import type { SettingGroup } from '../definition.ts';

/** The first release that supports PEM files and quorum TLS. */
const tlsSince = ['3.5.5'];
const quorumSaslSince = ['3.4.10', '3.5.4'];

export const securitySettings = {
  // TLS
  tlsDir: {
    env: 'ZK_TLS_DIR',
    description:
      'Directory with ca.crt and either tls.crt and tls.key or tls-combined.pem; enables client TLS on ZK_SECURE_CLIENT_PORT and binds the plaintext port to loopback',
    parser: path,
    example: '/etc/zookeeper/tls',
    writtenTo: { file: 'zoo.cfg', location: 'ssl.keyStore.*, ssl.trustStore.*, authProvider.x509' },
    since: tlsSince,
  },
  clientTls: {
    env: 'ZK_CLIENT_TLS',
    description:
      'Client TLS mode with ZK_TLS_DIR: require TLS, or also allow plaintext clients during a migration',
    parser: oneOf('require', 'allow'),
    default: 'require',
    writtenTo: { file: 'zoo.cfg', location: 'clientPortAddress' },
  },
  tlsClientAuth: {
    env: 'ZK_TLS_CLIENT_AUTH',
    description:
      'Client certificate (mTLS) policy with ZK_TLS_DIR: required (need), optional (want) or not requested (none)',
    parser: oneOf('need', 'want', 'none'),
    default: 'need',
    writtenTo: { file: 'zoo.cfg', location: 'ssl.clientAuth' },
  },
  quorumTlsDir: {
    env: 'ZK_QUORUM_TLS_DIR',
    description:
      'Directory with the quorum certificate, in the same layout as ZK_TLS_DIR; enables mTLS between servers',
    parser: path,
    example: '/etc/zookeeper/quorum-tls',
    writtenTo: { file: 'zoo.cfg', location: 'ssl.quorum.*' },
    since: tlsSince,
  },
  quorumTls: {
    env: 'ZK_QUORUM_TLS',
    // In the modes `accept` and `prefer`, a server accepts both plaintext and TLS connections.
    description:
      'Quorum TLS mode with ZK_QUORUM_TLS_DIR: require allows only TLS; the migration modes allow both inbound, and connect with plaintext (accept) or TLS (prefer)',
    parser: oneOf('require', 'accept', 'prefer'),
    default: 'require',
    writtenTo: { file: 'zoo.cfg', location: 'sslQuorum, portUnification' },
  },
  quorumTlsNames: {
    env: 'ZK_QUORUM_TLS_NAMES',
    description: 'Hostname verification between servers; when unset, enabled on ZooKeeper 3.9.4 and later',
    parser: oneOf('check', 'ignore'),
    example: 'check',
    // FIPS mode skips quorum hostname verification before ZooKeeper 3.9.6, so checking names turns that mode off.
    // config/security.ts lists all the keys.
    writtenTo: { file: 'zoo.cfg', location: 'fips-mode, ssl.quorum.hostnameVerification and others' },
    since: tlsSince,
  },
  tlsPassphrase: {
    env: 'ZK_TLS_PASSPHRASE',
    description: 'Passphrase for encrypted private keys in ZK_TLS_DIR and ZK_QUORUM_TLS_DIR',
    parser: password,
    example: 'secret',
    isSecret: true,
  },

  // Authentication between servers
  quorumPassword: {
    env: 'ZK_QUORUM_PASSWORD',
    description:
      'Password for authentication between servers (SASL DIGEST-MD5); must be the same on every server',
    parser: password,
    example: 'secret',
    isSecret: true,
    writtenTo: { file: 'jaas.conf', location: 'QuorumServer, QuorumLearner' },
    since: quorumSaslSince,
  },
  quorumUser: {
    env: 'ZK_QUORUM_USER',
    description: 'Username for ZK_QUORUM_PASSWORD; change it only to rotate the password',
    parser: username,
    default: 'zkquorum',
    writtenTo: { file: 'jaas.conf', location: 'QuorumServer, QuorumLearner' },
  },
  quorumOtherUsers: {
    env: 'ZK_QUORUM_OTHER_USERS',
    description:
      'Additional quorum credentials accepted during password rotation, one NAME:PASSWORD per line',
    parser: userList,
    example: 'zkquorum2:secret',
    isSecret: true,
    writtenTo: { file: 'jaas.conf', location: 'QuorumServer' },
    since: quorumSaslSince,
  },
  quorumSasl: {
    env: 'ZK_QUORUM_SASL',
    // Roll out `accept` (answer authentication), then `send` (also authenticate to peers), and finally `require`.
    description:
      'Quorum authentication mode with ZK_QUORUM_PASSWORD: require enforces it; to enable it on a running ensemble, roll out accept and then send first',
    parser: oneOf('require', 'accept', 'send'),
    default: 'require',
    writtenTo: { file: 'zoo.cfg', location: 'quorum.auth.*' },
  },

  // Client authentication
  saslUsers: {
    env: 'ZK_SASL_USERS',
    description: 'Client credentials (SASL DIGEST-MD5), one NAME:PASSWORD per line',
    parser: userList,
    example: 'app:secret',
    isSecret: true,
    writtenTo: { file: 'jaas.conf', location: 'Server' },
  },
  requireAuth: {
    env: 'ZK_REQUIRE_AUTH',
    description: 'Reject clients that do not authenticate with one of the listed schemes: sasl, x509, digest',
    parser: authSchemes,
    example: 'x509',
    writtenTo: { file: 'zoo.cfg', location: 'enforce.auth.*, or sessionRequireClientSASLAuth' },
    since: ['3.5.9', '3.6.0'],
  },
  superUser: {
    env: 'ZK_SUPER_USER',
    description:
      'Client identity that bypasses all ACLs: x509:SUBJECT, with the subject as Java formats it, or sasl:USER',
    parser: superUser,
    example: 'x509:CN=admin',
    writtenTo: { file: 'zoo.cfg', location: 'X509AuthenticationProvider.superUser, or superUser' },
  },
} as const satisfies SettingGroup;
