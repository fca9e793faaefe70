// Cases that trigger the problems of the volume rules.

import type { Problem } from '../../../src/base/problem.ts';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { checkReadable } from '../../../src/volume/checks/rules/files.ts';
import { buildRestoredHistory } from '../../../src/volume/records/history.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import { emptyFingerprint, emptyVolume, type Volume } from '../../../src/volume/volume.ts';
import { parseMemberList } from '../../../src/zookeeper/member-list.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import { validateVolume as checkVolume } from '../../support/fixtures/volume.ts';
import type { ProblemCase } from './case.ts';

type Environment = Readonly<Record<string, string>>;

const data: Partial<Volume> = { myId: '1\n', hasValidSnapshot: true, hasTransactionLogs: true };

const orphaned: Partial<Volume> = { ...data, hasValidSnapshot: false, tornSnapshots: ['snapshot.0'] };

function buildHistory(count: number, zookeeper = '3.9.4', service = 'zk', before = emptyFingerprint): string {
  const members = Array.from(
    { length: count },
    (_, index) => `server.${index + 1}=zk-${index}.${service}:2888:3888`,
  );
  const start = {
    members: parseMemberList(members),
    id: 1,
    zookeeper,
    toolkit: '0.1.0',
    time: '2026-01-01T00:00:00.000Z',
  };
  return renderHistory({
    volumeId: 'b2b7',
    origin: 'bootstrapped',
    first: start,
    served: start,
    started: { ...start, before },
  });
}

/** Marks a history as superseded by server `id`, which continued without this volume. */
function markSuperseded(id: number, history: string): string {
  return JSON.stringify({ ...JSON.parse(history), leftBy: id });
}

/** Returns the volume problems of server 1 in a three-server ensemble. */
function check(environment: Environment, volume: Partial<Volume>, version: string): readonly Problem[] {
  return checkVolume(environment, volume, version).problems;
}

function volumeCase(
  id: ProblemId,
  environment: Environment,
  volume: Partial<Volume>,
  version = '3.9.4',
): ProblemCase {
  return { id, problems: () => check(environment, volume, version) };
}

function logsWithoutVolumeCase(replicas: string): ProblemCase {
  const server = buildServer({ ZK_REPLICAS: replicas }, buildHost('zk-0.zk'), {
    volume: { ...emptyVolume, ...data, lacksLogDirectory: true },
    containerMounts: [{ path: '/var/lib/zookeeper/data', kind: 'explicit' }],
  });
  return { id: 'transaction-logs-missing', problems: () => buildPlan(server).problems };
}

function scratchLogsCase(replicas: string, scratch: 'tmpfs' | 'emptyDir'): ProblemCase {
  const server = buildServer({ ZK_REPLICAS: replicas }, buildHost('zk-0.zk'), {
    containerMounts: [
      { path: '/var/lib/zookeeper/data', kind: 'explicit' },
      { path: '/var/lib/zookeeper/log', kind: 'explicit', scratch },
    ],
  });
  return { id: 'logs-not-persistent', problems: () => buildPlan(server).problems };
}

function unreadableCase(code: string, ownerId = 0, uid = 1000, startedAsRoot = uid === 0): ProblemCase {
  const path = '/var/lib/zookeeper/data/version-2';
  const user = { uid, gid: uid, startedAsRoot };
  const denial = { path, owner: { uid: ownerId, gid: ownerId }, user, isVolume: true };
  return { id: 'volume-unreadable', problems: () => checkReadable([{ path, code, denial }], uid) };
}

export const volumeProblems: readonly ProblemCase[] = [
  unreadableCase('EACCES'),
  unreadableCase('EACCES', 1000),
  ...[0, 65_534].flatMap((ownerId) => [
    unreadableCase('EACCES', ownerId, 1000, true),
    unreadableCase('EACCES', ownerId, 0),
  ]),
  unreadableCase('EIO'),
  volumeCase('myid-differs', {}, { ...data, myId: '2\n' }),
  volumeCase('myid-rewritten', {}, { myId: '2\n' }),
  volumeCase('myid-has-blanks', {}, { ...data, myId: '1 \n' }),
  volumeCase('first-start-may-have-data', { ZK_REPLICAS: '1' }, { marker: 'bootstrap 2 3 of 1 2 3' }),
  volumeCase('files-in-wrong-folder', {}, { ...data, misplaced: 'transaction logs' }),
  volumeCase('files-in-wrong-folder', {}, { ...data, misplaced: 'snapshots' }),
  {
    id: 'logs-on-anonymous-volume',
    problems: () => {
      const directories = { ZK_REPLICAS: '1', ZK_DATA_DIR: '/data', ZK_DATA_LOG_DIR: '/datalog' };
      const containerMounts = [
        { path: '/data', kind: 'explicit' },
        { path: '/datalog', kind: 'anonymous' },
      ] as const;
      return buildPlan(buildServer(directories, buildHost('zk-0'), { containerMounts })).problems;
    },
  },
  scratchLogsCase('1', 'tmpfs'),
  scratchLogsCase('3', 'emptyDir'),
  volumeCase('transaction-logs-missing', {}, { ...data, lacksLogDirectory: true }),
  ...['1', '3'].map(logsWithoutVolumeCase),
  volumeCase('snapshot-trust-not-needed', { ZK_SNAPSHOT_TRUST_EMPTY: 'true' }, data),
  volumeCase('snapshots-missing', {}, { ...data, hasValidSnapshot: false, isReplayComplete: false }),
  volumeCase('snapshots-missing', {}, { ...orphaned, isReplayComplete: false }),
  volumeCase('snapshot-torn', {}, { ...data, tornSnapshots: ['snapshot.500'], isReplayComplete: false }),
  volumeCase('snapshot-rebuilt', {}, { ...orphaned, isReplayComplete: true }),
  volumeCase('restore-not-finished', {}, { hasPendingRestore: true }),
  volumeCase('snapshot-not-rebuilt', {}, { ...orphaned, tornSnapshots: [], isReplayComplete: true }, '3.5.5'),
  volumeCase('snapshots-missing', {}, { ...orphaned, tornSnapshots: [], isReplayComplete: false }, '3.5.5'),
  volumeCase('existing-standalone-empty', { ZK_REPLICAS: '1', ZK_ENSEMBLE_STATE: 'existing' }, {}),
  volumeCase('history-invalid', {}, { ...data, history: 'text' }),
  volumeCase('members-step-too-large', {}, { ...data, history: buildHistory(5) }),
  volumeCase('members-step-too-large', { ZK_REPLICAS: '1' }, { ...data, history: buildHistory(3) }),
  volumeCase('volume-of-another-ensemble', {}, { ...data, history: buildHistory(3, '3.9.4', 'other') }),
  volumeCase(
    'member-hosts-changed',
    { ZK_REPLICAS: '2' },
    {
      ...data,
      history: buildHistory(2).replaceAll('zk-1.zk', 'other'),
    },
  ),
  volumeCase('folders-of-two-volumes', {}, { ...data, history: buildHistory(3), logVolumeId: '5f1c' }),
  volumeCase(
    'transaction-logs-older',
    {},
    {
      ...data,
      history: buildHistory(3, '3.9.4', 'zk', { ...emptyFingerprint, newestLog: 0x200000001n }),
    },
  ),
  volumeCase(
    'transaction-logs-older',
    {},
    {
      ...data,
      history: buildHistory(3, '3.9.4', 'zk', { ...emptyFingerprint, logDirModifiedMs: 1 }),
    },
  ),
  volumeCase(
    'transaction-logs-older',
    { ZK_REPLICAS: '1' },
    {
      ...data,
      history: renderHistory(
        buildRestoredHistory({ id: 1, zookeeper: null, toolkit: '0.1.0', time: '' }, [], 0x700000001n),
      ),
      fingerprint: { ...emptyFingerprint, epoch: { value: 7, writtenMs: 0 } },
    },
  ),
  volumeCase('peer-ran-alone', {}, { ...data, history: markSuperseded(2, buildHistory(3)) }),
  volumeCase('standalone-volume-in-ensemble', {}, { ...data, history: markSuperseded(2, buildHistory(0)) }),
  volumeCase('data-missing', { ZK_REPLICAS: '1' }, { history: buildHistory(0) }),
  volumeCase('new-counts-as-auto', { ZK_ENSEMBLE_STATE: 'new' }, {}),
  volumeCase('zookeeper-downgrade', {}, { ...data, history: buildHistory(3, '3.9.4') }, '3.8.4'),
  volumeCase('volume-loss-unprotected', {}, {}, '3.5.10'),
];
