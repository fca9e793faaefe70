// Validates a server's certificates at startup and at renewal: dates, issuers, usages and names. With any of these errors,
// ZooKeeper would start and look alive but never serve, or would accept clients that it should reject. A server has up to
// two certificate directories ("bundles"), one for the client port and one for the quorum.

import type { Problem } from '../base/problem.ts';
import { advertisedHost, type Ensemble } from '../settings/members.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import { type NameCheck, reloadsClientCertificate } from '../zookeeper/version.ts';
import {
  type Certificate,
  type CertificateBundle,
  type Certificates,
  certificateProblem,
  isValidForHost,
  type Purpose,
} from './certificate.ts';

/** The parts of a resolved server that certificate validation needs. */
interface TlsServer {
  readonly settings: Settings;
  readonly certificates: Certificates;
  readonly ensemble: Ensemble | undefined;
  readonly version: string | undefined;
  /** Which side of a quorum connection verifies hostnames, if any. */
  readonly nameCheck: NameCheck;
  /** ISO 8601. */
  readonly time: string;
}

/** A bundle that was read without errors. */
interface ReadableBundle extends CertificateBundle {
  readonly purpose: Purpose;
  /** The server's own certificate, and the path of its file. */
  readonly leaf: Certificate;
  readonly path: string;
}

export function validateCertificates(server: TlsServer): readonly Problem[] {
  const { client, quorum } = server.certificates;
  const problems = [
    ...(client ? validateBundle(client, 'client', server) : []),
    ...(quorum ? validateBundle(quorum, 'quorum', server) : []),
    client && quorum && checkSharedAuthority(client, quorum, server.settings),
  ];
  return problems.filter((problem) => problem !== undefined);
}

function validateBundle(contents: CertificateBundle, purpose: Purpose, server: TlsServer) {
  const [leaf] = contents.chain;
  if (contents.problems.length > 0 || leaf === undefined) return contents.problems;
  const path = `${contents.directory}/${contents.certificateFile}`;
  const bundle: ReadableBundle = { ...contents, purpose, leaf, path };
  return [
    ...bundle.chain.map((certificate) => checkDates(certificate, bundle.path, server.time)),
    checkIssuer(bundle),
    checkUsages(bundle) ?? checkCanQueryPeers(bundle, server),
    checkOpenSslAccepts(bundle, server.time),
    checkHostname(bundle, server),
    checkReloadSupport(bundle, server),
  ];
}

const dayMs = 86_400_000;
const expiryWarningDays = 7;

function checkDates(certificate: Certificate, path: string, time: string): Problem | undefined {
  const { notBefore, notAfter } = certificate;
  const daysLeft = Math.floor((Date.parse(notAfter) - Date.parse(time)) / dayMs);
  const renewFix = 'renew it; with cert-manager, check kubectl describe certificate';
  if (daysLeft < 0)
    return certificateProblem(path, certificate, {
      id: 'certificate-expired',
      severity: 'error',
      finding: `expired on ${notAfter}; peers and clients would reject it`,
      fix: renewFix,
    });
  if (Date.parse(time) < Date.parse(notBefore))
    return certificateProblem(path, certificate, {
      id: 'certificate-not-yet-valid',
      severity: 'error',
      finding: `is not valid until ${notBefore}; the current time is ${time}`,
      fix: 'check the clocks on this machine and on the issuer',
    });
  if (daysLeft >= expiryWarningDays) return undefined;
  return certificateProblem(path, certificate, {
    id: 'certificate-expires-soon',
    severity: 'warning',
    finding: `expires on ${notAfter}, in ${daysLeft} days`,
    fix: renewFix,
  });
}

/** Reports an issuer that is not in ca.crt. For the client port this is a warning, because clients may trust other CAs. */
function checkIssuer(bundle: ReadableBundle): Problem | undefined {
  const { untrusted, directory, certificateFile, authorities, purpose } = bundle;
  if (!untrusted) return undefined;
  const subject = `${directory}/ca.crt`;
  const trustedNames = authorities
    .map(({ subject: name }) =>
      name === untrusted.issuer ? `${name} with another key or without CA:TRUE and keyCertSign` : name,
    )
    .join('; ');
  const message = `${subject} does not contain the CA ${untrusted.issuer}, which issued ${untrusted.subject} in ${certificateFile}; it contains ${trustedNames}`;
  const completeChain = `append any missing intermediate CA to ${certificateFile}, or mount ${certificateFile} and ca.crt from the same Secret`;
  if (purpose === 'quorum') {
    const fix = `${completeChain}; during CA rotation, ca.crt must contain both CAs`;
    return { id: 'certificate-untrusted', severity: 'error', subject, message, fix };
  }
  const fix = `${completeChain}, or configure clients and zk-ok (--ca) to trust the issuer`;
  return { id: 'server-certificate-of-another-authority', severity: 'warning', subject, message, fix };
}

// The OIDs of the extended key usages.
const serverAuth = '1.3.6.1.5.5.7.3.1';
const clientAuth = '1.3.6.1.5.5.7.3.2';
const anyUsage = '2.5.29.37.0';

function checkUsages({ leaf, path, purpose }: ReadableBundle): Problem | undefined {
  const needed = [
    { name: 'digital signature', isAllowed: leaf.allowsSigning },
    { name: 'server auth', isAllowed: javaAllows(leaf, serverAuth) },
  ];
  // Between the servers, each is both a TLS server and a TLS client.
  if (purpose === 'quorum') needed.push({ name: 'client auth', isAllowed: javaAllows(leaf, clientAuth) });
  const missing = needed.filter(({ isAllowed }) => !isAllowed).map(({ name }) => name);
  if (missing.length === 0) return undefined;
  return certificateProblem(path, leaf, {
    id: 'certificate-lacks-usage',
    severity: 'error',
    finding: `lacks the usage ${missing.join(' and ')}; ${purpose === 'quorum' ? 'servers' : 'clients'} would reject it`,
    fix: `reissue it with the usages ${needed.map(({ name }) => name).join(', ')}`,
  });
}

/** At startup, a server also presents its client port certificate as a client, when it queries its peers' client ports. */
function checkCanQueryPeers({ leaf, path, purpose }: ReadableBundle, server: TlsServer): Problem | undefined {
  const peersRequireCertificate = hasPeers(server) && server.settings.values.tlsClientAuth === 'need';
  if (purpose !== 'client' || !peersRequireCertificate || allowsClientAuth(leaf)) return undefined;
  return certificateProblem(path, leaf, {
    id: 'certificate-cannot-ask-peers',
    severity: 'warning',
    finding:
      "lacks the usage client auth, so this server cannot query its peers over TLS; with an empty volume it would wait indefinitely, and with another ensemble's volume it would start and could overwrite this ensemble's data",
    fix: 'reissue it with the usages server auth and client auth',
  });
}

export function allowsClientAuth(certificate: Certificate): boolean {
  return certificate.allowsSigning && javaAllows(certificate, clientAuth);
}

function javaAllows({ usages }: Certificate, usage: string): boolean {
  return usages.length === 0 || usages.includes(usage) || usages.includes(anyUsage);
}

/** Unlike Java, OpenSSL does not let anyExtendedKeyUsage stand for the other usages. */
function openSslAllowsBothRoles({ usages }: Certificate): boolean {
  return usages.length === 0 || (usages.includes(serverAuth) && usages.includes(clientAuth));
}

/** Warns about a chain that Java accepts but OpenSSL rejects. Startup queries the peers with Node, which uses OpenSSL. */
function checkOpenSslAccepts(bundle: ReadableBundle, time: string): Problem | undefined {
  const reasons = listOpenSslObjections(bundle, time);
  if (reasons.length === 0) return undefined;
  return {
    id: 'certificate-for-java-alone',
    severity: 'warning',
    subject: bundle.path,
    message: `${bundle.path}: Java accepts certificate ${bundle.leaf.subject}, but OpenSSL rejects it because ${reasons.join(', and ')}; non-Java clients would fail to connect, and startup could not query the peers or detect another ensemble's volume`,
    fix: 'reissue it with the usages server auth and client auth, from an unexpired CA whose constraints allow it',
  };
}

/** Java uses only the name and key of the trusted CA. OpenSSL also enforces that CA's dates and constraints. */
function listOpenSslObjections(
  { leaf, chain, anchor: trustedCa }: ReadableBundle,
  time: string,
): readonly string[] {
  if (trustedCa === undefined) return [];
  // A self-signed leaf is its own trusted CA, and has no issuers.
  const issuers = [...chain.slice(1), trustedCa].filter(({ pem }) => pem !== leaf.pem);
  const intermediates = issuers.filter(({ pem }) => pem !== trustedCa.pem);
  const restrictedCa = issuers.find((issuer) => !openSslAllowsBothRoles(issuer));
  const reasons: string[] = [];
  if (leaf.usages.includes(anyUsage) && !openSslAllowsBothRoles(leaf))
    reasons.push('it has anyExtendedKeyUsage but not serverAuth or clientAuth');
  if (restrictedCa)
    reasons.push(`its CA ${restrictedCa.subject} does not allow both server auth and client auth`);
  if (Date.parse(trustedCa.notAfter) < Date.parse(time))
    reasons.push(`its CA ${trustedCa.subject} expired on ${trustedCa.notAfter}`);
  if (trustedCa.pathLength !== undefined && intermediates.length > trustedCa.pathLength)
    reasons.push(`the chain exceeds the path length limit of its CA ${trustedCa.subject}`);
  return reasons;
}

/** Checks that the certificate covers this server's hostname. A mismatch is an error only if peers verify names. */
function checkHostname({ leaf, path, purpose }: ReadableBundle, server: TlsServer): Problem | undefined {
  const host = server.ensemble && advertisedHost(server.ensemble);
  if (host === undefined || !hasPeers(server) || isValidForHost(host, leaf)) return undefined;
  const finding = `is valid for ${leaf.names.join(', ') || 'no name'}, not for this server's hostname ${host}`;
  // The wildcard replaces the first label: zk-0.zk.svc becomes *.zk.svc.
  const wildcard = `*.${host.replace(/^[^.]*\./, '')}`;
  const alternative = isValidForHost(host, { ...leaf, names: [wildcard] }) ? ` or ${wildcard}` : '';
  const fix = `reissue it with the SAN ${host}${alternative}`;
  const peersVerifyName = purpose === 'quorum' && server.nameCheck !== 'none';
  if (!peersVerifyName)
    return certificateProblem(path, leaf, {
      id: 'certificate-of-another-host',
      severity: 'warning',
      finding,
      fix,
    });
  return certificateProblem(path, leaf, {
    id: 'quorum-certificate-of-another-host',
    severity: 'error',
    finding: `${finding}; the other servers would not connect`,
    fix,
  });
}

function checkReloadSupport(
  { leaf, path, purpose }: ReadableBundle,
  { version }: TlsServer,
): Problem | undefined {
  if (purpose !== 'client' || version === undefined || reloadsClientCertificate(version)) return undefined;
  return certificateProblem(path, leaf, {
    id: 'certificate-needs-restart',
    severity: 'note',
    finding: `expires on ${leaf.notAfter}; ZooKeeper ${version} needs a restart to load a renewed client port certificate`,
    fix: 'renew it and perform a rolling restart before that date, or use ZooKeeper 3.7.2, 3.8.5 or newer',
  });
}

/** Warns if the quorum trusts a client CA, because any client could then join as a server. */
function checkSharedAuthority(
  client: CertificateBundle,
  quorum: CertificateBundle,
  settings: Settings,
): Problem | undefined {
  const clientCas = client.authorities.map(({ pem }) => pem);
  const shared = quorum.authorities.find(({ pem }) => clientCas.includes(pem));
  if (shared === undefined) return undefined;
  const subject = displayName(settings, 'quorumTlsDir');
  return {
    id: 'authority-shared-with-clients',
    severity: 'warning',
    subject,
    message: `${subject} and ${displayName(settings, 'tlsDir')} trust the same CA, ${shared.subject}; any client certificate from it can impersonate a server`,
    fix: 'issue the quorum certificates from a dedicated CA (with cert-manager, a separate Issuer)',
  };
}

function hasPeers({ ensemble }: TlsServer): boolean {
  return ensemble !== undefined && ensemble.members.length > 1;
}
