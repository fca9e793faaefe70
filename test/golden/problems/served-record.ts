// Triggers the problems of the served record.
import type { ConfigMapResult } from '../../../src/kubernetes.ts';
import { checkJoinServers } from '../../../src/server/protections.ts';
import { interpretRecord, recordNotWritten, startOverRefused } from '../../../src/server/served-record.ts';
import type { SeenRecord } from '../../../src/volume/records/seen-record.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import type { ProblemCase } from './case.ts';

const reader = { name: 'zk-served', podName: 'zk-0', namespace: 'data', retriesForbidden: false };
const reading = (
  id: ProblemCase['id'],
  results: readonly ConfigMapResult[],
  seen?: SeenRecord,
): ProblemCase => ({
  id,
  problems: () => results.flatMap((result) => interpretRecord({ ...reader, seen }, result).problem ?? []),
});
const forbidden = 'the API server answers 403';
const ensembleId = '3f9c2a7b5d1e4c08';

function checkAfterCutOver() {
  const server = buildServer({ ZK_REPLICAS: '3', ZK_JOIN_SERVERS: 'old-0:2888:3888' }, buildHost('zk-0.zk'));
  return [
    checkJoinServers({ ...server, volumeState: { ...server.volumeState, content: 'data' } }) ?? [],
  ].flat();
}

export const servedRecordProblems: readonly ProblemCase[] = [
  reading(
    'ensemble-has-served',
    [
      { kind: 'found', uid: 'first', data: { ensemble: ensembleId } },
      { kind: 'found', uid: 'second', data: {} },
      { kind: 'inaccessible', why: forbidden },
    ],
    { uid: 'first', ensembleId },
  ),
  reading('waiting-for-served-record', [{ kind: 'unknown', why: 'the API server answers 503' }]),
  reading('served-record-inaccessible', [{ kind: 'inaccessible', why: forbidden }]),
  { id: 'served-record-not-written', problems: () => [recordNotWritten('zk-served', forbidden)] },
  { id: 'start-over-refused', problems: () => [startOverRefused('/var/lib/zookeeper/data', 'data')] },
  { id: 'join-servers-left-over', problems: checkAfterCutOver },
];
