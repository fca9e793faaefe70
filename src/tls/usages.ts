// For what a certificate may be used: by its key usages, and by the limits of its CAs, at which OpenSSL looks and Java does not.
import type { Ensemble } from '../ensemble/ensemble.ts';
import type { Problem } from '../problem.ts';
import type { Settings } from '../settings/resolve.ts';
import type { Certificate, Material } from './certificate.ts';
import type { Purpose } from './paths.ts';

const serverAuth = '1.3.6.1.5.5.7.3.1';
const clientAuth = '1.3.6.1.5.5.7.3.2';
const anyUsage = '2.5.29.37.0';

function allows({ usages }: Certificate, usage: string): boolean {
  return usages.length === 0 || usages.includes(usage) || usages.includes(anyUsage);
}

/** Whether a server that demands a certificate takes it. */
export function allowsClientAuth(certificate: Certificate): boolean {
  return certificate.signs && allows(certificate, clientAuth);
}

export function checkUsages(
  certificate: Certificate,
  folder: string,
  purpose: Purpose,
  { settings, ensemble }: { readonly settings: Settings; readonly ensemble: Ensemble | undefined },
): readonly Problem[] {
  const { subject: holder } = certificate;
  const subject = `${folder}/tls.crt`;
  const needed = [
    { usage: serverAuth, word: 'server auth' },
    ...(purpose === 'quorum' ? [{ usage: clientAuth, word: 'client auth' }] : []),
  ];
  const missing = [
    ...(certificate.signs ? [] : ['digital signature']),
    ...needed.filter(({ usage }) => !allows(certificate, usage)).map(({ word }) => word),
  ];
  if (missing.length > 0)
    return [
      {
        id: 'certificate-lacks-usage',
        severity: 'error',
        subject,
        message: `${subject}: certificate ${holder} lacks the usage ${missing.join(' and ')}; ${purpose === 'quorum' ? 'servers' : 'clients'} would reject it`,
        fix: `reissue it with the usages ${['digital signature', ...needed.map(({ word }) => word)].join(', ')}`,
      },
    ];
  const isAsked = settings.values.tlsClientAuth === 'need' && (ensemble?.members.length ?? 1) > 1;
  if (purpose === 'quorum' || allowsClientAuth(certificate) || !isAsked) return [];
  return [
    {
      id: 'certificate-cannot-ask-peers',
      severity: 'warning',
      subject,
      message: `${subject}: certificate ${holder} lacks the usage client auth; a server with an empty volume could not query its peers over TLS and would wait indefinitely`,
      fix: 'reissue it with the usages server auth and client auth',
    },
  ];
}

/** For Java a CA that it trusts is a name and a key; OpenSSL, by which servers ask each other, looks at the rest of it. */
export function checkForOpenSsl(
  own: Certificate,
  { chain, anchor, folder }: Material,
  time: string,
): readonly Problem[] {
  if (anchor === undefined) return [];
  const needed = [serverAuth, clientAuth];
  const isLimited = ({ usages }: Certificate) =>
    usages.length > 0 && !needed.every((usage) => usages.includes(usage));
  const authorities = [...chain.slice(1), anchor].filter(({ pem }) => pem !== own.pem);
  const limited = authorities.find(isLimited);
  const between = authorities.filter(({ pem }) => pem !== anchor.pem).length;
  const reasons = [
    ...(own.usages.includes(anyUsage) && isLimited(own)
      ? ['it has anyExtendedKeyUsage but not serverAuth or clientAuth']
      : []),
    ...(limited ? [`its CA ${limited.subject} does not allow both server auth and client auth`] : []),
    ...(Date.parse(anchor.notAfter) < Date.parse(time)
      ? [`its CA ${anchor.subject} expired on ${anchor.notAfter}`]
      : []),
    ...(between > (anchor.pathLength ?? between)
      ? [`the chain exceeds the path length limit of its CA ${anchor.subject}`]
      : []),
  ];
  if (reasons.length === 0) return [];
  const subject = `${folder}/tls.crt`;
  return [
    {
      id: 'certificate-for-java-alone',
      severity: 'warning',
      subject,
      message: `${subject}: Java accepts certificate ${own.subject}, but OpenSSL rejects it because ${reasons.join(', and ')}; startup checks and non-Java clients would fail to connect`,
      fix: 'reissue it with the usages server auth and client auth, from an unexpired CA whose constraints allow it',
    },
  ];
}
