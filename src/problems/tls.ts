// The problems of certificates, keys and passwords.
import type { ProblemPages } from './page.ts';

/** What a ZooKeeper does that is given certificates which it cannot use. */
const neverServes = 'the server starts, answers imok to ruok, and never serves';

export const tls = {
  'certificate-folder-empty': {
    severity: 'error',
    title: 'The ZK_TLS_DIR or ZK_QUORUM_TLS_DIR directory is missing, empty or unreadable',
    meaning: 'Usually the mount path is wrong, or an optional Secret does not exist.',
    without: `${neverServes}; its log repeats NoSuchFileException or AccessDeniedException.`,
    fix: "Mount a Secret or CSI volume there with ca.crt and either tls.crt and tls.key or tls-combined.pem. For EACCES, set the pod's fsGroup to the server's group. With the cert-manager CSI driver, set csi.cert-manager.io/fs-group.",
  },
  'certificate-file-unreadable': {
    severity: 'error',
    title: 'A certificate or key file cannot be read',
    meaning: 'It must be a regular file of at most 1 MiB that the server user can read.',
    without: `${neverServes}; its log repeats NoSuchFileException or AccessDeniedException.`,
    fix: "Mount a Secret with ca.crt and either tls.crt and tls.key or tls-combined.pem. For EACCES, set the pod's fsGroup to the server's group and the volume's defaultMode to 0440.",
  },
  'certificate-file-damaged': {
    severity: 'error',
    title: 'A certificate or key file is corrupt or not in PEM format',
    without: `${neverServes}; every connection fails with a stack trace.`,
    fix: 'Inspect it with openssl x509 -noout -text -in FILE or openssl pkey -noout -in FILE, and reissue it.',
  },
  'certificate-extension-unknown': {
    severity: 'error',
    title: 'A certificate has a critical extension that Java does not support',
    meaning: 'Java supports the key usage, alternative name, constraint and policy extensions.',
    without: 'the server never becomes ready: "unrecognized critical extension(s)".',
    fix: 'Find the extension with openssl x509 -noout -text -in FILE. Reissue the certificate without it, or mark it non-critical.',
  },
  'certificate-name-not-permitted': {
    severity: 'error',
    title: 'A certificate violates the name constraints of a CA in its chain',
    without: 'the server never becomes ready: "name constraints check failed".',
    fix: 'Reissue it without that name, or use a CA that permits the name. To see the constraints, run openssl x509 -noout -text -in FILE.',
  },
  'certificate-for-java-alone': {
    severity: 'warning',
    title: 'Java accepts the certificate, but OpenSSL rejects it',
    meaning:
      "Unlike Java, OpenSSL checks a trusted CA's validity period, usages and path length, and does not accept anyExtendedKeyUsage. This affects C, Python and Node.js clients, and the toolkit's startup checks.",
    fix: 'Renew or correct the CA, and reissue the certificate with the server auth and client auth usages.',
  },
  'key-passphrase-wrong': {
    severity: 'error',
    title: 'tls.key is encrypted, and its passphrase is missing or wrong',
    without: 'the server never becomes ready: "PBES2 SecretKeyFactory not available".',
    fix: 'Set ZK_TLS_PASSPHRASE_FILE to a file that contains the passphrase. One trailing newline is ignored.',
  },
  'key-type-unusable': {
    severity: 'error',
    title: 'ZooKeeper or Java does not support a key type',
    meaning:
      'Ed25519, very short keys and uncommon curves are unsupported. A single CA on a curve such as secp256k1 or Brainpool makes the whole trust store unreadable.',
    without: `${neverServes}.`,
    fix: 'Issue the certificate with an RSA key of 2048 bits or more, or an EC key on prime256v1 (with cert-manager, privateKey.algorithm: RSA or ECDSA).',
  },
  'key-of-another-certificate': {
    severity: 'error',
    title: 'tls.key does not match any certificate in tls.crt',
    without:
      'every handshake fails with "Invalid CertificateVerify signature", and its peers log "Cannot open channel".',
    fix: 'Mount tls.crt and tls.key from the same Secret.',
  },
  'certificate-signature-outdated': {
    severity: 'error',
    title: 'A certificate is signed with MD5 or MD2, which Java rejects',
    without: 'every TLS handshake fails.',
    fix: 'Reissue it with SHA-256.',
  },
  'authority-missing': {
    severity: 'error',
    title: 'ca.crt is missing, empty or corrupt',
    meaning: 'ACME issuers do not provide this file.',
    without: 'the server never becomes ready: "the trustAnchors parameter must be non-empty".',
    fix: 'Use a private CA and put its certificate in ca.crt. For client TLS without mTLS, set ZK_TLS_CLIENT_AUTH=none, which needs no ca.crt.',
  },
  'certificate-expired': {
    severity: 'error',
    title: 'The server certificate or an intermediate certificate has expired',
    without: 'existing connections keep working, but the ensemble loses its quorum at the next election.',
    fix: 'Renew the certificate. Running servers reload it from the mounted directory.',
  },
  'certificate-not-yet-valid': {
    severity: 'error',
    title: 'A certificate is not yet valid',
    without: 'peers and clients reject it until its start date.',
    fix: 'Check the clocks on this machine and on the issuer.',
  },
  'certificate-expires-soon': {
    severity: 'warning',
    title: 'A certificate expires within a week',
    meaning: 'Automatic renewal may be failing.',
    fix: 'Renew it. With cert-manager, check kubectl describe certificate. Run zk-ok --certificates to see which certificates are in use.',
  },
  'certificate-untrusted': {
    severity: 'error',
    title: 'The quorum certificate is not signed by a CA in ca.crt',
    meaning: 'Peers with the same ca.crt would reject this server.',
    without: 'the server never becomes ready: "unable to find valid certification path to requested target".',
    fix: 'Mount tls.crt and ca.crt from the same Secret, with any intermediate certificates in tls.crt. During CA rotation, ca.crt must contain both CAs.',
  },
  'server-certificate-of-another-authority': {
    severity: 'warning',
    title: 'The client port certificate is not signed by a CA in ca.crt',
    meaning:
      'Clients that trust its issuer can connect, but zk-ok --tls and the startup checks trust only ca.crt.',
    fix: 'Mount tls.crt and ca.crt from the same Secret. If the separate issuer is intentional, configure clients to trust it.',
  },
  'certificate-lacks-usage': {
    severity: 'error',
    title: 'A certificate lacks a required key usage',
    meaning:
      'It needs digital signature and server auth. A quorum certificate also needs client auth, because servers connect to each other.',
    without: 'TLS handshakes fail.',
    fix: 'Issue it with these usages (with cert-manager, usages: [digital signature, server auth, client auth]).',
  },
  'certificate-cannot-ask-peers': {
    severity: 'warning',
    title: 'The client port certificate lacks the client auth usage',
    meaning:
      'With ZK_TLS_CLIENT_AUTH=need, the startup checks and zk-ok --tls present it as a client certificate. A server with a replaced volume would wait indefinitely.',
    fix: 'Reissue it with the server auth and client auth usages.',
  },
  'quorum-certificate-of-another-host': {
    severity: 'error',
    title: "The quorum certificate does not cover this server's hostname",
    without: 'peers reject the server, which stays alive but never becomes ready.',
    fix: 'Reissue it with a SAN for each server.N hostname, or with the wildcard *.zk-headless.NAMESPACE.svc.cluster.local. ZK_QUORUM_TLS_NAMES=ignore disables hostname verification, so any certificate from the CA is accepted.',
  },
  'certificate-of-another-host': {
    severity: 'warning',
    title: "A certificate does not cover this server's hostname",
    meaning:
      'Clients that connect by this hostname reject the certificate. With the current settings, peers accept it.',
    fix: 'Reissue it with SANs for every server and for the client Service.',
  },
  'certificate-needs-restart': {
    severity: 'note',
    title: 'This ZooKeeper version needs a restart to load a renewed client port certificate',
    meaning: 'This affects versions before 3.7.2, and 3.8.0 to 3.8.4.',
    fix: 'Perform a rolling restart after each renewal, before the expiry date in the message. Or upgrade ZooKeeper.',
  },
  'authority-shared-with-clients': {
    severity: 'warning',
    title: 'Client TLS and quorum TLS trust the same CA',
    meaning:
      'Servers verify only the issuer of inbound quorum connections, so any client certificate can impersonate a server.',
    fix: 'Use a dedicated quorum CA. If you cannot, also set ZK_QUORUM_PASSWORD.',
  },
  'peer-takes-no-tls': {
    severity: 'error',
    title: "This server would connect with TLS, but a peer's election port does not accept TLS",
    without: 'the server stays alive but never becomes ready, which stalls the rolling restart.',
    fix: 'Enable TLS in three rolling restarts: ZK_QUORUM_TLS=accept, then prefer, then require. If brief downtime is acceptable, restart all pods simultaneously instead.',
  },
  'reverse-name-not-in-certificate': {
    severity: 'error',
    title: "This server's reverse DNS name is not in its certificate",
    meaning:
      'With ZK_QUORUM_TLS_NAMES=check, versions before 3.9.4 verify inbound peers by reverse DNS, and the name must resolve back to the same address. Kubernetes can return a name under any Service that selects the pod.',
    without: 'peers reject the server with "Failed to verify hostname".',
    fix: 'Upgrade to ZooKeeper 3.9.4 or later, or set ZK_QUORUM_TLS_NAMES=ignore and use a dedicated quorum CA.',
  },
  'reverse-name-unknown': {
    severity: 'note',
    title: 'The reverse DNS lookup for this server failed',
    meaning:
      'With ZK_QUORUM_TLS_NAMES=check, versions before 3.9.4 verify inbound peers by reverse DNS. The server starts, but quorum connections fail with "Failed to verify hostname" until DNS responds.',
    fix: 'Check /etc/resolv.conf and run getent hosts ADDRESS. Or set ZK_QUORUM_TLS_NAMES=ignore and use a dedicated quorum CA.',
  },
  'setting-without-effect': {
    severity: 'error',
    title: 'A TLS or authentication option is set, but the feature is not enabled',
    meaning:
      'ZK_CLIENT_TLS and ZK_TLS_CLIENT_AUTH require ZK_TLS_DIR. ZK_QUORUM_TLS and ZK_QUORUM_TLS_NAMES require ZK_QUORUM_TLS_DIR. ZK_QUORUM_SASL and the quorum user settings require ZK_QUORUM_PASSWORD.',
    without: 'the server appears to be secured but is not.',
    fix: 'Set the required directory or password, or remove the option.',
  },
  'login-name-repeated': {
    severity: 'error',
    title: 'ZK_QUORUM_OTHER_USERS repeats the username in ZK_QUORUM_USER',
    without: 'only one of the two passwords works.',
    fix: 'Use a new username for the new password. Rotate in three rolling restarts: add the new user to ZK_QUORUM_OTHER_USERS, swap the old and new credentials, then remove the old user.',
  },
  'auth-scheme-without-provider': {
    severity: 'error',
    title: 'ZK_REQUIRE_AUTH lists a scheme that is not configured',
    meaning:
      'The sasl scheme needs users. The x509 scheme needs a TLS port that requests client certificates.',
    without:
      'ZooKeeper rejects every client, or exits with code 2 and "Authentication scheme x509 is not available".',
    fix: 'Set ZK_SASL_USERS_FILE for sasl or ZK_TLS_DIR for x509, or remove the scheme.',
  },
  'secret-in-jvm-flags': {
    severity: 'warning',
    title: 'A JVM flag contains a secret',
    meaning: 'JVM flags are visible in ps and are often logged.',
    fix: 'For TLS, use ZK_TLS_DIR with PEM files, or ssl.keyStore.passwordPath=FILE in ZK_EXTRA_CONFIG (ZooKeeper 3.8 and later). Move a superDigest to ZK_EXTRA_CONFIG, which sets zoo.cfg to mode 0600. Put other flags in a private file and set JDK_JAVA_OPTIONS=@FILE (Java 9 and later).',
  },
  'secret-has-whitespace': {
    severity: 'warning',
    title: 'A password has leading or trailing whitespace',
    meaning:
      'Spaces and tabs are part of the password, so a client that omits them fails to authenticate. Empty lines after a password are ignored.',
    fix: 'Remove unintended whitespace. Removing spaces or tabs changes the password, so update its clients and the other servers too.',
  },
  'secret-in-extra-config': {
    severity: 'warning',
    title: 'An extra zoo.cfg entry contains a key store or trust store password',
    meaning: "The password is visible in the container's environment, its spec and zoo.cfg.",
    fix: 'Replace ssl.keyStore.password with ssl.keyStore.passwordPath=FILE and mount the file from a Secret, or use ZK_TLS_DIR. Versions before 3.8 need the inline password; zoo.cfg then has mode 0600.',
  },
  'fips-mode-refuses-passwords': {
    severity: 'error',
    title: 'FIPS mode disables DIGEST-MD5 password authentication since ZooKeeper 3.8.5 and 3.9.4',
    without:
      'the servers never form a quorum ("sc is null" in the log), or clients get AuthFailed after seconds.',
    fix: 'Remove fips-mode=true from ZK_EXTRA_CONFIG, or use certificates instead of passwords.',
  },
  'fips-mode-checks-no-names': {
    severity: 'error',
    title: 'FIPS mode disables the hostname verification that ZK_QUORUM_TLS_NAMES=check requests',
    without: 'peers accept any certificate from the CA.',
    fix: 'Remove fips-mode=true, or set ZK_QUORUM_TLS_NAMES=ignore and use a dedicated quorum CA.',
  },
  'quorum-names-not-checked': {
    severity: 'note',
    title: 'Hostname verification between servers is disabled',
    meaning:
      'Before ZooKeeper 3.9.4 it relies on reverse DNS, which on Kubernetes often returns a name under the wrong Service.',
    fix: 'Upgrade to ZooKeeper 3.9.4 or later. Until then, use a dedicated quorum CA. If reverse DNS matches your certificates, set ZK_QUORUM_TLS_NAMES=check.',
  },
  'login-file-given-twice': {
    severity: 'error',
    title: 'A custom JAAS file conflicts with ZK_QUORUM_PASSWORD or ZK_SASL_USERS',
    meaning: 'Java would read only the custom file.',
    fix: 'Remove -Djava.security.auth.login.config, or keep all users in that file and unset the settings.',
  },
  'client-auth-scheme-ignored': {
    severity: 'warning',
    title: 'ZooKeeper ignores requireClientAuthScheme',
    meaning: 'Some images write this key, but anonymous clients can still connect.',
    fix: 'Remove the entry and set ZK_REQUIRE_AUTH=sasl.',
  },
} as const satisfies ProblemPages;
