// Defines the command lines and help texts of `zk-backup deletes` and `zk-backup undelete`. An incident is a series of deletes
// by one session under one top-level znode, and is identified by its range of zxids.
import { matching, maxJavaInt, wholeNumber } from '../../../base/parsers.ts';
import { targetOptions } from '../../../health/options.ts';
import type { CommandSpec } from '../../../settings/cli/command.ts';
import type { OptionValues } from '../../../settings/cli/option-values.ts';
import type { ZxidRange } from '../../../zookeeper/data/zxid.ts';
import { directorySettings, logSpec, pathValue, timeOption } from '../options.ts';

const rangesParser = matching<readonly ZxidRange[]>(
  'ranges of zxids as zk-backup deletes prints them, separated by commas',
  /^.+$/s,
  ([text]) => {
    const ranges = text.split(',').map(parseRange);
    return ranges.every((range) => range !== undefined) ? ranges : undefined;
  },
);

function parseRange(text: string): ZxidRange | undefined {
  const [, first, last = first] = /^(0x[0-9a-f]{1,16})(?:-(0x[0-9a-f]{1,16}))?$/i.exec(text) ?? [];
  if (first === undefined || last === undefined || BigInt(first) > BigInt(last)) return undefined;
  return { first: BigInt(first), last: BigInt(last) };
}

export const deletesSpec = {
  name: 'zk-backup deletes',
  usage:
    'zk-backup deletes [flags] [FILE]\n\nLists the deletes in a backup or, without FILE, on the local volume, grouped by incident. Use - for standard input.',
  options: {
    path: { about: 'Consider only this znode and its descendants', ...pathValue },
    since: timeOption('since', 'List only incidents that ended at or after this time'),
    until: timeOption('until', 'List only incidents that began at or before this time'),
    json: { about: 'Print one JSON object per line' },
  },
  examples: [
    { about: 'List the recent deletes', command: 'zk-backup deletes --since=30m' },
    { about: 'Search a backup', command: 'zk-backup deletes --path=/app zookeeper.tar' },
  ],
  positionals: ['FILE'],
  ...directorySettings,
  // The suggested undelete command repeats these flags.
  usedSettings: [...directorySettings.usedSettings, 'clientPort', 'superUser'],
  epilogue: logSpec.epilogue,
} satisfies CommandSpec;

export const undeleteSpec = {
  name: 'zk-backup undelete',
  usage:
    'zk-backup undelete --incident=RANGE --path=PATH [--apply] [flags] [FILE]\n\nRecreates deleted znodes in the serving ensemble, from a backup or, without FILE, from the local volume. It never changes an existing znode, and only previews without --apply.',
  options: {
    incident: {
      about: 'The incident, from zk-backup deletes; separate several with commas',
      value: 'RANGE',
      parser: rangesParser,
    },
    path: { about: 'The path that contains the incidents, or a part of it to restore', ...pathValue },
    apply: { about: 'Create the znodes' },
    'beneath-recreated': {
      about: 'Also restore the children and sequence counters of znodes that an application has recreated',
    },
    'max-counter-increments': {
      about: 'Refuse to advance the sequence counters by more than this in total',
      value: 'N',
      parser: wholeNumber(0, maxJavaInt),
      default: '1000000',
    },
    'allow-lower-counters': {
      about:
        'Stay within that limit by leaving the largest counters lower than before. Sequence numbers are then issued twice, which can corrupt data: ClickHouse acknowledges inserts and discards them',
    },
    'max-version-increments': {
      about: 'Restore data versions up to this total. Beyond it, the highest versions restart at 0',
      value: 'N',
      parser: wholeNumber(0, maxJavaInt),
      default: '1000000',
    },
    'allow-lower-versions': {
      about:
        'Exit 0 although some data versions are lower than before. Kafka and Solr ignore such znodes until they restart',
    },
    'from-ensemble': {
      about: 'Accept data from the unrelated ensemble with this ID',
      value: 'ID',
    },
    json: { about: 'Print the result as JSON, with every path' },
    ...targetOptions,
    host: {
      ...targetOptions.host,
      about: 'The server to write to, as HOST or HOST:PORT [default the local server]',
    },
    timeout: {
      ...targetOptions.timeout,
      about: 'Timeout of each request in milliseconds, or with a unit',
      default: '30000',
    },
    'digest-file': {
      group: targetOptions.host.group,
      about:
        'Authenticate with the digest credentials in this file, one NAME:PASSWORD per line; - is standard input',
      value: 'FILE',
    },
    'sasl-user': {
      group: targetOptions.host.group,
      about: 'Authenticate as this user from ZK_SASL_USERS [default the SASL user in ZK_SUPER_USER]',
      value: 'NAME',
    },
  },
  examples: [
    { about: 'Preview', command: 'zk-backup undelete --incident=0x200000009-0x200000013 --path=/app' },
    {
      about: 'Restore',
      command: 'zk-backup undelete --incident=0x200000009-0x200000013 --path=/app --apply',
    },
  ],
  positionals: ['FILE'],
  ...directorySettings,
  usedSettings: [...directorySettings.usedSettings, 'clientPort', 'superUser', 'saslUsers'],
  epilogue:
    'Exit codes: 0 success, 1 some znodes, counters or versions were left out, 64 usage error, 69 server unavailable, 70 internal error, 74 I/O error or corrupt archive, 78 refused, 129 SIGHUP, 130 SIGINT, 143 SIGTERM.',
} satisfies CommandSpec;

export type UndeleteOptions = OptionValues<typeof undeleteSpec.options>;
