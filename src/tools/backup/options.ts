// Defines the command lines and help texts of zk-backup and zk-restore.
import { invalidValue, keywordOr, matching, type Parser, wholeNumber } from '../../base/parsers.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { expectedTime, parseTime } from '../../base/time.ts';
import type { CommandSpec } from '../../settings/cli/command.ts';
import { peerSettings, sizeLimitSettings, volumeSettings } from '../../settings/cli/used-settings.ts';
import { lifetimeOption } from '../../volume/records/expiry.ts';

const exitCodeHelp = (rejectionReason: string): string =>
  `Exit codes: 0 success, 64 usage error, 69 unreachable store or pods, 70 internal error, 74 I/O error or corrupt archive, 78 ${rejectionReason}, 129 SIGHUP, 130 SIGINT, 143 SIGTERM.`;
const epilogue = exitCodeHelp('missing or incomplete data, or access denied');
export const directorySettings = {
  takesSettings: true,
  usedSettings: volumeSettings,
  mainSettings: ['dataDir', 'dataLogDir'],
} as const;

const serverSettings = {
  ...directorySettings,
  usedSettings: [...volumeSettings, ...sizeLimitSettings, ...peerSettings],
};

/** Requires the 0x prefix, because bare digits are ambiguous: file names use hexadecimal, and metrics use decimal. */
export const zxidPattern = /^0x[0-9a-f]{1,16}$/i;

const zxidValue = {
  value: 'ZXID',
  parser: matching('a hexadecimal zxid with the prefix 0x', zxidPattern, ([text]) => BigInt(text)),
};

export const pathValue = {
  value: 'PATH',
  parser: matching('a znode path', /^\/.*/s, ([path]) => path.replace(/\/+$/, '') || '/'),
  example: '--path=/app',
};

const timeParser: Parser<number> = { expected: expectedTime, parse: (text) => parseTime(text, Date.now()) };

/** The example has no real date, because an operator who pasted it would select the wrong time. */
export function timeOption(name: string, about: string) {
  return {
    about: `${about}: a date with a zone, a Unix time, or an age such as 30m`,
    value: 'TIME',
    parser: timeParser,
    example: `--${name}=YYYY-MM-DDTHH:MM:SSZ, with the time in UTC`,
  };
}

type Period = Readonly<Record<'since' | 'until', number | undefined>>;

/** True if any time from `firstMs` to `lastMs` is within --since and --until. */
export function overlapsPeriod(firstMs: number, lastMs: number, { since, until }: Period): boolean {
  return (since === undefined || lastMs >= since) && (until === undefined || firstMs <= until);
}

/** Ages are easy to swap, because the larger age is the earlier time. */
export function adviseOnPeriod({ since, until }: Period): readonly string[] {
  const isReversed = since !== undefined && until !== undefined && since > until;
  return isReversed ? ['--since is later than --until; swap their values'] : [];
}

export const backupSpec = {
  name: 'zk-backup',
  usage:
    'zk-backup [flags] > FILE\nzk-backup SUBCOMMAND [flags]\n\nBacks up the latest snapshot and subsequent transaction logs to a tar archive. The server can be running.',
  options: {
    output: {
      about:
        'Write to this file (- is standard output), or to a timestamped file in this directory or under s3://BUCKET/PREFIX',
      value: 'PATH',
    },
    all: { about: 'Include every retained snapshot and log, for point-in-time recovery' },
    keep: {
      about:
        'Verify the backup, then keep only the newest N backups of this ensemble in --output; all deletes none',
      value: 'N',
      parser: keywordOr(['all'], wholeNumber(1, 10_000)),
      needs: ['output'],
      isDestructive: true,
    },
    pods: {
      about: 'Back up the first of these Kubernetes pods that is in the quorum, instead of the local volume',
      value: 'NAMES',
      parser: matching(
        'comma-separated pod names',
        /^[a-z0-9][a-z0-9.-]*(?:,[a-z0-9][a-z0-9.-]*)*$/,
        ([names]) => names.split(','),
      ),
      needs: ['keep'],
    },
    json: { about: 'Print the backup manifest on standard output', needs: ['output'] },
  },
  examples: [
    { about: 'Back up all retained history', command: 'zk-backup --all > zookeeper.tar' },
    { about: 'Keep the last seven backups', command: 'zk-backup --output=/backups --keep=7' },
    { about: 'Back up to object storage', command: 'zk-backup --output=s3://backups/zk --keep=7' },
    { about: 'Preview an undelete', command: 'zk-backup undelete --incident=0x200000009 --path=/app' },
  ],
  ...serverSettings,
  epilogue,
} satisfies CommandSpec;

export const listSpec = {
  name: 'zk-backup list',
  usage:
    'zk-backup list DESTINATION\n\nLists the backups in a directory or under s3://BUCKET/PREFIX, oldest first.',
  options: { json: { about: 'Print one JSON object per line' } },
  examples: [{ about: 'List the backups in object storage', command: 'zk-backup list s3://backups/zk' }],
  positionals: ['DESTINATION'],
  takesSettings: false,
  epilogue,
} satisfies CommandSpec;

export const verifySpec = {
  name: 'zk-backup verify',
  usage:
    'zk-backup verify FILE\n\nChecks the checksums, the snapshots and every transaction of a backup, and prints its znode count and restorable range. FILE can be an s3:// URL, or - for standard input.',
  options: { json: { about: 'Print the manifest, the znode count and the restorable range as JSON' } },
  examples: [
    { about: 'Verify a file', command: 'zk-backup verify zookeeper.tar' },
    { about: 'Verify standard input', command: 'zk-backup verify --json - < zookeeper.tar.gz' },
  ],
  positionals: ['FILE'],
  takesSettings: false,
  epilogue,
} satisfies CommandSpec;

export const duSpec = {
  name: 'zk-backup du',
  usage:
    'zk-backup du [flags] [FILE]\n\nShows the znodes and bytes per subtree, and the largest values and child lists as a share of jute.maxbuffer. It reads a backup or, without FILE, the local volume, so the server can be down. Znode data is not printed. FILE can be an s3:// URL, or - for standard input.',
  options: {
    path: { about: 'Consider only this znode and its descendants', ...pathValue, default: '/' },
    depth: {
      about: 'List the subtrees down to this many levels below --path; the totals include every level',
      value: 'N',
      parser: wholeNumber(0, 10_000),
      default: '3',
    },
    json: { about: 'Print the result as JSON' },
  },
  examples: [
    { about: 'Find what fills the tree', command: 'zk-backup du' },
    { about: 'Examine a subtree in a backup', command: 'zk-backup du --path=/app --depth=1 zookeeper.tar' },
  ],
  positionals: ['FILE'],
  takesSettings: true,
  usedSettings: [...volumeSettings, ...sizeLimitSettings],
  mainSettings: [...directorySettings.mainSettings, 'maxBuffer'],
  epilogue,
} satisfies CommandSpec;

export const logSpec = {
  name: 'zk-backup log',
  usage:
    'zk-backup log [flags] [FILE]\n\nLists the transactions in a backup or, without FILE, on the local volume. Znode data is not printed. FILE can be an s3:// URL, or - for standard input.',
  options: {
    path: {
      about: 'List only operations on paths that start with this prefix',
      value: 'PREFIX',
      parser: matching('a prefix that starts with /', /^\/.*/s, ([prefix]) => prefix),
      example: '--path=/app',
    },
    since: timeOption('since', 'List only transactions at or after this time'),
    until: timeOption('until', 'List only transactions at or before this time'),
    json: { about: 'Print one JSON object per line' },
  },
  examples: [
    { about: 'Find the deletion of /app', command: 'zk-backup log --path=/app' },
    {
      about: 'List recent writes in a backup',
      command: 'zk-backup log --since=2026-03-01T14:00:00Z zookeeper.tar',
    },
  ],
  positionals: ['FILE'],
  ...directorySettings,
  epilogue,
} satisfies CommandSpec;

export const restoreSpec = {
  name: 'zk-restore',
  usage:
    "zk-restore [flags] FILE\nzk-restore --salvage\nzk-restore --cancel\n\nRestores a backup onto a server's volume. FILE is a tar archive or a snapshot (optionally gzip or zstd), a directory, an s3:// URL, or - for standard input. An ensemble's prefix selects its backup with the highest zxid, and a destination selects its latest ensemble. If ZooKeeper is running, the restore stays pending until the server restarts. A server that is waiting in startup or on hold applies it without a restart.",
  options: {
    'to-zxid': {
      about: 'Restore up to and including this transaction',
      ...zxidValue,
      excludes: ['to-time'],
    },
    'to-time': timeOption('to-time', 'Stop before the first transaction after this time'),
    'dry-run': { about: 'Run every check without changing the volume' },
    replace: {
      about: "Replace this volume's data if its last zxid is at most ZXID; the old data is set aside",
      value: 'ZXID',
      isDestructive: true,
    },
    'replace-ensemble': {
      about: 'Replace the data on every member of ensemble ID; requires restarting all members',
      value: 'ID',
      excludes: ['if-empty', 'cancel'],
      isDestructive: true,
    },
    lost: {
      about: 'Do not wait for these servers: comma-separated IDs from myid, such as 2,3 for zk-1 and zk-2',
      value: 'IDS',
      excludes: ['cancel'],
      isDestructive: true,
    },
    'expire-after': {
      about: 'Cancel a restore over data if the servers have not restarted within this time',
      ...lifetimeOption,
      excludes: ['cancel'],
    },
    'if-empty': {
      about: 'Skip FILE and exit 0 if the volume has data or a pending restore',
      excludes: ['replace'],
    },
    'for-startup': {
      about:
        'Used for ZK_RESTORE_FROM: only stage the backup, and fail if a later ensemble with its data has backups',
      excludes: ['cancel', 'if-empty', 'replace', 'replace-ensemble'],
    },
    salvage: {
      about: "Restore this volume's own files up to the first missing transaction; the old data is set aside",
      excludes: ['to-zxid', 'to-time', 'replace', 'if-empty', 'for-startup', 'cancel'],
      isDestructive: true,
    },
    cancel: {
      about: 'Discard a pending restore',
      excludes: ['to-zxid', 'to-time', 'dry-run', 'replace', 'if-empty'],
    },
  },
  examples: [
    { about: 'Restore onto an empty volume', command: 'zk-restore zookeeper.tar' },
    { about: 'Test a restore point', command: 'zk-restore --dry-run --to-zxid=0x200000009 zookeeper.tar' },
  ],
  positionals: ['FILE'],
  ...serverSettings,
  epilogue: exitCodeHelp('restore refused'),
} satisfies CommandSpec;

export function invalidFlag(flag: string, expected: string, text: string, example: string): OperationalError {
  return new OperationalError(exitCodes.usage, invalidValue(flag, expected, text, `${flag}=${example}`));
}
