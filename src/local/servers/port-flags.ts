// What is wrong with the flags of the ports: beside the members that a folder has, beside free ports, and with each other.
import type { Problem } from '../../problem.ts';
import type { Ports } from '../document.ts';

const portFlags = ['client-port', 'secure-client-port', 'server-port', 'election-port'] as const;
type PortFlag = (typeof portFlags)[number];

/** Members have the ports of each other, so these cannot change while all are down. */
export function checkKeptPorts(
  texts: ReadonlyMap<string, string>,
  [first]: readonly Ports[],
): readonly Problem[] {
  if (first === undefined) return [];
  const hadTls = first.secureClient !== undefined;
  const members = `the existing ensemble in this directory, which uses client ports from ${first.client}, ${hadTls ? 'with' : 'without'} TLS`;
  const problem = (subject: string, message: string, fix: string): Problem => ({
    id: 'members-keep-ports',
    severity: 'error',
    subject,
    message: `${message} ${members}`,
    fix: `${fix}, or use a new directory`,
  });
  const flags = [...portFlags, ...(hadTls ? [] : ['tls'])].filter((flag) => texts.has(flag));
  return [
    ...flags.map((flag) => problem(`--${flag}`, `--${flag} conflicts with`, `remove --${flag}`)),
    ...(hadTls && !texts.has('tls') ? [problem('--tls', '--tls is missing for', 'add --tls')] : []),
  ];
}

export function checkFreePorts(texts: ReadonlyMap<string, string>): readonly Problem[] {
  return portFlags
    .filter((flag) => flag !== 'client-port' && texts.has(flag))
    .map((flag) => ({
      id: 'conflicting-flags',
      severity: 'error',
      subject: `--${flag}`,
      message: `--${flag} has no effect with --client-port 0, which uses free ports for every role`,
      fix: `remove --${flag}, or set --client-port to a port`,
    }));
}

/** Each role uses as many consecutive ports as there are servers. */
export function checkPortRanges(
  values: Readonly<Record<PortFlag, number>>,
  servers: number,
  hasTls: boolean,
): readonly Problem[] {
  const used = portFlags.filter((flag) => hasTls || flag !== 'secure-client-port');
  const highest = 65_536 - servers;
  const tooHigh = used
    .filter((flag) => values[flag] > highest)
    .map(
      (flag): Problem => ({
        id: 'ports-above-range',
        severity: 'error',
        subject: `--${flag}`,
        message: `--${flag} ${values[flag]} is too high: ${servers} servers use the ports up to ${values[flag] + servers - 1}, and 65535 is the last`,
        fix: `set --${flag} to at most ${highest}`,
      }),
    );
  const pairs = used.flatMap((one, place) => used.slice(place + 1).map((other) => [one, other] as const));
  const overlapping = pairs
    .filter(([one, other]) => Math.abs(values[one] - values[other]) < servers)
    .map(
      ([one, other]): Problem => ({
        id: 'port-ranges-overlap',
        severity: 'error',
        subject: `--${other}`,
        message: `--${other} ${values[other]} and --${one} ${values[one]} overlap: each is the first of ${servers} consecutive ports`,
        fix: `set them at least ${servers} apart, or use --client-port 0 for any free ports`,
      }),
    );
  return [...tooHigh, ...overlapping];
}
