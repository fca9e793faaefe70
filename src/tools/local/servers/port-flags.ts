// Checks the port flags for conflicts with each other, with --client-port 0, and with the ports of an existing ensemble.

import type { Problem } from '../../../base/problem.ts';
import type { Ports } from '../document.ts';

export const portFlags = ['client-port', 'secure-client-port', 'server-port', 'election-port'] as const;
type PortFlag = (typeof portFlags)[number];

/** Rejects flags that would change an existing ensemble's ports, which every server has stored in its member list. */
export function checkSavedPorts(
  flags: ReadonlyMap<string, string>,
  [firstPorts]: readonly Ports[],
): readonly Problem[] {
  if (firstPorts === undefined) return [];
  const hadTls = firstPorts.secureClient !== undefined;
  const existing = `the existing ensemble in this directory, which uses client ports from ${firstPorts.client}, ${hadTls ? 'with' : 'without'} TLS`;
  const problem = (flag: string, message: string, fix: string): Problem => ({
    id: 'members-keep-ports',
    severity: 'error',
    subject: `--${flag}`,
    message,
    fix: `${fix}, or use a new directory`,
  });
  const saved: Readonly<Record<PortFlag, number | undefined>> = {
    'client-port': firstPorts.client,
    'secure-client-port': firstPorts.secureClient,
    'server-port': firstPorts.server,
    'election-port': firstPorts.election,
  };
  const anyPort = 0;
  const changesPort = (flag: PortFlag): boolean => {
    const requested = Number(flags.get(flag) ?? anyPort);
    return saved[flag] !== undefined && requested !== anyPort && requested !== saved[flag];
  };
  const addsTls = !hadTls && flags.has('tls');
  // Only ensembles without observers save their ports.
  const addsObservers = Number(flags.get('observers')) > 0;
  const conflictingFlags = [
    ...portFlags.filter(changesPort),
    ...(addsTls ? ['tls'] : []),
    ...(addsObservers ? ['observers'] : []),
  ];
  const problems = conflictingFlags.map((flag) =>
    problem(flag, `--${flag} conflicts with ${existing}`, `remove --${flag}`),
  );
  if (hadTls && !flags.has('tls'))
    problems.push(problem('tls', `--tls is missing for ${existing}`, 'add --tls'));
  return problems;
}

/** Rejects the port flags that --client-port 0 would ignore. */
export function checkIgnoredPortFlags(flags: ReadonlyMap<string, string>): readonly Problem[] {
  return portFlags
    .filter((flag) => flag !== 'client-port' && flags.has(flag))
    .map((flag) => ({
      id: 'conflicting-flags',
      severity: 'error',
      subject: `--${flag}`,
      message: `--${flag} has no effect with --client-port 0, which uses free ports for every role`,
      fix: `remove --${flag}, or set --client-port to a port`,
    }));
}

/** Checks that the port ranges, which have one port per server, neither overlap nor exceed 65535. */
export function checkPortRanges(
  { tls: hasTls, ...firstPortByFlag }: Readonly<Record<PortFlag, number> & { tls: boolean }>,
  serverCount: number,
): readonly Problem[] {
  const usedFlags = portFlags.filter((flag) => hasTls || flag !== 'secure-client-port');
  // The last server's port, which is the first port plus `serverCount - 1`, must not exceed 65535.
  const maxFirstPort = 65_536 - serverCount;
  const tooHigh = usedFlags
    .filter((flag) => firstPortByFlag[flag] > maxFirstPort)
    .map(
      (flag): Problem => ({
        id: 'ports-above-range',
        severity: 'error',
        subject: `--${flag}`,
        message: `--${flag} ${firstPortByFlag[flag]} is too high: ${serverCount} servers use the ports up to ${firstPortByFlag[flag] + serverCount - 1}, and 65535 is the last`,
        fix: `set --${flag} to at most ${maxFirstPort}`,
      }),
    );
  const pairs = usedFlags.flatMap((a, index) => usedFlags.slice(index + 1).map((b) => [a, b] as const));
  const overlapping = pairs
    .filter(([a, b]) => Math.abs(firstPortByFlag[a] - firstPortByFlag[b]) < serverCount)
    .map(
      ([a, b]): Problem => ({
        id: 'port-ranges-overlap',
        severity: 'error',
        subject: `--${b}`,
        message: `--${b} ${firstPortByFlag[b]} and --${a} ${firstPortByFlag[a]} overlap: each is the first of ${serverCount} consecutive ports`,
        fix: `set them at least ${serverCount} apart, or use --client-port 0 for any free ports`,
      }),
    );
  return [...tooHigh, ...overlapping];
}
