// Recognizes a fix that may affect data, and lists why some of those fixes have no case.

import type { ProblemId } from '../../../src/base/problem-ids.ts';

const fileCommand =
  /\b(?:mv|rm|cp|truncate|touch|mkdir|unzip|sed -i|tar -x\w*) | > |remove (?:\/|(?:the )?files?\b)/;
const toolkitCommand = /zk-member (?:resync|recover|leave)|zk-restore|zk-local wipe|--replace/;
const setting =
  /DATA(?:_LOG)?_DIR|dataDir=|(?:MY|SERVER)_ID|ID_OFFSET|ENSEMBLE_STATE=new|ZK_REPLICAS|_SERVERS/;

export const affectsData = new RegExp(
  [fileCommand, toolkitCommand, setting].map(({ source }) => source).join('|'),
);

/** The fix corrects an input, or writes a new file that the operator names. */
const changesNoData: readonly ProblemId[] = [
  'argument-missing',
  'backup-pods-unavailable',
  'backup-not-compressed',
  'backup-to-terminal',
  'setting-ignored',
  'backup-without-manifest',
  'client-address-not-bound',
  'client-port-differs-from-list',
  'file-requirements-lost',
  'foreign-file-unreadable',
  'invalid-value',
  'join-servers-left-over',
  'loopback-address-not-bound',
  'managed-key',
  'only-copy-in-memory',
  'undelete-memory-insufficient',
  'unknown-variable',
  'variable-requirements-lost',
  'volume-not-diagnosed',
];

/** The first alternative changes nothing that is stored: it starts a server, selects a backup or keeps a setting. */
const startsHarmless: readonly ProblemId[] = [
  'backup-ambiguous',
  'backup-damaged',
  'backup-of-damaged-data',
  'bootstrap-size-exceeds-replicas',
  'dynamic-with-own-zoo-cfg',
  'ensemble-has-served',
  'member-address-differs',
  'ordinal-missing',
  'restore-from-failed',
  'single-member-address-assumed',
  'transactions-may-be-lost',
  'volume-full',
  'waiting-for-members',
  'waiting-for-peers',
];

/** The fix starts a procedure on several servers or on a backup store. No test takes its steps from the printed text. */
const procedures: readonly ProblemId[] = [
  'backup-history-forked',
  'member-id-taken',
  'member-running',
  'members-are-static',
  'peer-ran-alone',
  'restore-already-applied',
  'restore-backup-superseded',
  'restore-peers-have-data',
  'resync-refused',
  'volume-not-chosen',
];

export const unmarkedIds: readonly string[] = [...changesNoData, ...startsHarmless, ...procedures];
