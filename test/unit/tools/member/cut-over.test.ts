// Tests the checks of a cut-over from voter 1 and observer 2 to voter 11 and observer 12.
import { expect, it } from 'vitest';
import { hasAdopted } from '../../../../src/tools/member/cut-over/apply.ts';
import { type CutOver, checkCutOver, checkTrial } from '../../../../src/tools/member/cut-over/check.ts';
import type { ServerReport } from '../../../../src/tools/member/server-report.ts';
import type { EnsembleIdentity } from '../../../../src/zookeeper/ensemble-id.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import { parsePublishedState, publishedPath } from '../../../../src/zookeeper/published-state.ts';
import { originalIdentity, recoveredIdentity } from '../../../support/fixtures/peer-states.ts';

const current = parseMemberList(['server.1=old-0:2888:3888', 'server.2=old-1:2888:3888:observer'], 9n);
const next = parseMemberList(['server.11=zk-0:2888:3888', 'server.12=zk-1:2888:3888:observer'], 9n);
const published = (suffix: string) => ({
  startup: parsePublishedState(`/zk-bootstrap/voters/1/same${suffix}`),
});
const silent = { mode: undefined, list: undefined, startup: undefined };

function withReport(changedId: number, changes: Partial<ServerReport>): CutOver {
  const report: ServerReport = { mode: 'follower', list: current, startup: 'plain' };
  const reports = new Map(
    [1, 2, 11, 12].map((id) => [id, id === changedId ? { ...report, ...changes } : report]),
  );
  return { current, target: next.servers, reports };
}

it.each<[number, string, Partial<ServerReport>]>([
  [1, 'is not serving, although ZooKeeper is running', { mode: undefined }],
  [1, 'is not serving, or its client port', { startup: undefined }],
  [1, 'does not report its members', { list: undefined }],
  [1, 'reports version=0', { list: { ...current, version: 0n } }],
  [1, 'uses static membership', published('/kept')],
  [2, 'uses static membership', published('')],
  [11, 'is not serving', silent],
  [11, 'is an observer', { mode: 'observer' }],
  [11, 'serves with a different member list', { list: next }],
])('refuses if server %i %s', (id, reason, changes) => {
  expect(checkCutOver(withReport(id, changes))).toMatchObject([
    { id: 'cut-over-refused', message: expect.stringMatching(`^server ${id} \\S+ ${reason}`) },
  ]);
});

it('accepts a source with dynamic membership', () => {
  const startup = parsePublishedState(
    publishedPath({ voters: [1], startedAs: 'same', membershipMode: 'dynamic' }) ?? '',
  );
  expect(checkCutOver(withReport(1, { startup }))).toEqual([]);
});

it.each([
  ['an earlier', recoveredIdentity, originalIdentity, ['restart it']],
  ['no', recoveredIdentity, undefined, ['restart it']],
  ['the same', recoveredIdentity, recoveredIdentity, []],
  ['a later', originalIdentity, recoveredIdentity, []],
])('checks a future voter with %s ensemble ID', (_name, sourceIdentity, ownIdentity, fixes) => {
  const reportWith = (identity: EnsembleIdentity | undefined): ServerReport => ({
    mode: 'follower',
    list: current,
    startup: { voters: [1], startedAs: 'same', membershipMode: 'dynamic', identity },
  });
  const reports = new Map([
    [1, reportWith(sourceIdentity)],
    [11, reportWith(ownIdentity)],
  ]);
  expect(checkCutOver({ current, target: next.servers, reports }).map(({ fix }) => fix)).toEqual(fixes);
});

it.each([2, 12])('does not need observer %i', (id) => {
  expect([...checkCutOver(withReport(id, silent)), ...checkTrial(withReport(id, silent))]).toEqual([]);
});

it.each([1, 11])('fails the trial if voter %i keeps its version', (id) => {
  const cutOver = withReport(id, { list: { ...current, version: 5n } });
  expect(checkCutOver(cutOver)).toEqual([]);
  expect(checkTrial(cutOver)).toMatchObject([{ id: 'cut-over-refused' }]);
});

it.each([
  ['the new leader', true, 11, 'leader', next],
  ['a retired server that follows the new leader', true, 1, 'follower', next],
  ['a retired leader that has not stepped down', false, 1, 'leader', next],
  ['a demoted leader that has not stepped down', false, 12, 'leader', next],
  ['a server that has begun an election', false, 1, undefined, next],
  ['a server with the previous members', false, 11, 'follower', current],
])('counts the change as complete on %s: %s', (_server, isComplete, id, mode, list) => {
  expect(hasAdopted(id, { mode, list, startup: 'plain' }, next.servers)).toBe(isComplete);
});
