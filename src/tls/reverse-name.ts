// Checks before startup that the quorum certificate covers this server's IP address, or that address's reverse DNS name.
//
// A peer that accepts a quorum connection knows only the address that it comes from. If hostnames are verified on both
// sides of a connection, the peer looks up the name of that address, and rejects a certificate that covers neither.

import { lookup, lookupService } from 'node:dns/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { errorCode, type Problem } from '../base/problem.ts';
import { advertisedHost, type Ensemble } from '../settings/members.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import type { NameCheck } from '../zookeeper/version.ts';
import {
  type Certificate,
  type CertificateBundle,
  certificateProblem,
  isValidForHost,
} from './certificate.ts';

interface DnsAnswer {
  readonly address: string;
  /** Undefined if the address has no reverse DNS name. */
  readonly name: string | undefined;
  /** True if the name resolves to the address again. Otherwise, Java ignores the name and uses the address. */
  readonly resolvesBack: boolean;
}

interface DnsFailure {
  readonly address: string;
  readonly code: string;
}

export type ReverseName = DnsAnswer | DnsFailure;

export async function checkReverseName(
  settings: Settings,
  ensemble: Ensemble,
  { chain: [leaf], directory, certificateFile }: CertificateBundle,
  nameCheck: NameCheck,
  lookUpReverseName = findReverseName,
): Promise<readonly Problem[]> {
  const host = advertisedHost(ensemble);
  if (nameCheck !== 'both sides' || ensemble.members.length < 2 || !host || !leaf) return [];
  const result = await lookUpReverseName(host);
  // If the hostname does not resolve, no peer can connect anyway.
  if (result === undefined || isValidForHost(result.address, leaf)) return [];
  const path = `${directory}/${certificateFile}`;
  const ignoreNamesFix = `use a dedicated quorum CA and set ${displayName(settings, 'quorumTlsNames')}=ignore, which accepts any certificate from that CA`;
  if ('code' in result) return [lookupFailed(result, path, ignoreNamesFix)];
  const isCovered = result.resolvesBack && result.name !== undefined && isValidForHost(result.name, leaf);
  return isCovered ? [] : [nameNotCovered(result, leaf, path, ignoreNamesFix)];
}

function lookupFailed({ address, code }: DnsFailure, path: string, ignoreNamesFix: string): Problem {
  return {
    id: 'reverse-name-unknown',
    severity: 'note',
    subject: path,
    message: `${path}: the reverse DNS lookup for this server's address ${address} failed (${code}); peers reject this server until it succeeds`,
    fix: `check the DNS resolver, or ${ignoreNamesFix}`,
  };
}

function nameNotCovered(answer: DnsAnswer, leaf: Certificate, path: string, ignoreNamesFix: string): Problem {
  const { address, name, resolvesBack } = answer;
  const remark = name !== undefined && !resolvesBack ? ' (which does not resolve back)' : '';
  const neededName = resolvesBack && name !== undefined ? name : address;
  return certificateProblem(path, leaf, {
    id: 'reverse-name-not-in-certificate',
    severity: 'error',
    finding: `is valid for ${leaf.names.join(', ')}, but reverse DNS returns ${name ?? 'no name'}${remark} for this server's address ${address}; peers would reject it`,
    fix: `use ZooKeeper 3.9.4 or newer, add the SAN ${neededName} to the certificate, or ${ignoreNamesFix}`,
  });
}

/** Exceeds the 5 seconds after which the resolver tries its next name server. */
const timeoutMs = 6_000;

/** Looks up the host's address and then its name, as Java does. Returns undefined if the host does not resolve. */
export async function findReverseName(host: string): Promise<ReverseName | undefined> {
  const resolved = await lookup(host).catch(() => undefined);
  if (resolved === undefined) return undefined;
  const { address } = resolved;
  const timedOut: DnsFailure = { address, code: 'timed out' };
  return Promise.race([lookUpName(address), pause(timeoutMs, timedOut, { ref: false })]);
}

async function lookUpName(address: string): Promise<ReverseName> {
  let name: string | undefined;
  try {
    name = (await lookupService(address, 0)).hostname;
    const addresses = await lookup(name, { all: true });
    return { address, name, resolvesBack: addresses.some((entry) => entry.address === address) };
  } catch (error) {
    const code = errorCode(error);
    // ENOTFOUND is an answer: either the address has no name, or the name has no address.
    return code === 'ENOTFOUND' ? { address, name, resolvesBack: false } : { address, code };
  }
}
