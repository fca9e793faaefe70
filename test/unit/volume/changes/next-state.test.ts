// Tests which step precedes a server's startup, and which files startup then writes to the volume.
//
// The marker lets an empty volume vote. `bootstrap 2 of 1 2 3` records that this server and server 2 have agreed to
// bootstrap with the voters 1, 2 and 3. `chosen of 1 2 3` is a request to recover those voters from this volume. An empty
// marker was made by hand.
import { describe, expect, it } from 'vitest';
import { renderVolume } from '../../../../src/server/render.ts';
import { hasEnsemble } from '../../../../src/server/server.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { planVolumeFiles, type WaitProgress } from '../../../../src/volume/changes/next-state.ts';
import { checkNotBootstrapped } from '../../../../src/volume/changes/without-wait.ts';
import { buildRestoredHistory } from '../../../../src/volume/records/history.ts';
import { parseHistory, renderHistory } from '../../../../src/volume/records/history-json.ts';
import { parseRequest, renderRequest } from '../../../../src/volume/records/marker.ts';
import { emptyFingerprint, emptyVolume, type Volume } from '../../../../src/volume/volume.ts';
import { renderIdentity } from '../../../../src/zookeeper/ensemble-id.ts';
import { buildMemberList } from '../../../../src/zookeeper/member-list.ts';
import { originalIdentity, recoveredIdentity } from '../../../support/fixtures/peer-states.ts';
import { buildHost, buildServer } from '../../../support/fixtures/settings.ts';
import { buildHistory, historyOf, servers } from '../../../support/fixtures/volume.ts';

const host = buildHost('zk-0.zk');
const data: Partial<Volume> = { myId: '1\n', hasValidSnapshot: true, hasTransactionLogs: true };
const markerFile = '/var/lib/zookeeper/log/initialize';
const historyFile = '/var/lib/zookeeper/data/zk-bootstrap.json';
const logIdFile = '/var/lib/zookeeper/log/zk-bootstrap-volume';
const volumeIdText = '00000000-0000-4000-8000-000000000000\n';
const epochFile = '/var/lib/zookeeper/data/version-2/currentEpoch';

function planFor(
  environment: Readonly<Record<string, string>>,
  volume: Partial<Volume>,
  progress?: WaitProgress,
) {
  const server = buildServer({ ZK_REPLICAS: '3', ...environment }, host, {
    version: '3.9.4',
    volume: { ...emptyVolume, ...volume },
  });
  const { plan } = buildPlan(server);
  if (!plan) throw new Error('expected a plan');
  return { ...plan, ...renderVolume({ ...server, ensemble: plan.ensemble }, progress) };
}

/** Maps each planned path to its content, or to false if it is removed. The history maps to its origin. */
function plannedFiles(
  ...args: Parameters<typeof planFor>
): Readonly<Record<string, string | false | undefined>> {
  return Object.fromEntries(
    planFor(...args).volumeFiles.map(({ path, text, isRemoved }) => [
      path,
      path === historyFile ? parseHistory(text)?.origin : !isRemoved && text,
    ]),
  );
}

describe('findPrerequisite', () => {
  // Columns: title, environment, volume, expected step.
  it.each<[string, Readonly<Record<string, string>>, Partial<Volume>, string]>([
    ['queries the peers for an empty volume', {}, {}, 'consult-peers'],
    ['bootstraps an empty standalone server', { ZK_REPLICAS: '1' }, {}, 'bootstrap-alone'],
    ['queries the peers even with ZK_ENSEMBLE_STATE=new', { ZK_ENSEMBLE_STATE: 'new' }, {}, 'consult-peers'],
    [
      'queries the peers with ZK_ENSEMBLE_STATE=existing',
      { ZK_ENSEMBLE_STATE: 'existing' },
      {},
      'consult-peers',
    ],
    ['queries the peers despite a bootstrap marker', {}, { marker: 'bootstrap 2\n' }, 'consult-peers'],
    ['queries the peers despite a hand-made marker', {}, { marker: '' }, 'consult-peers'],
    ['queries the peers despite the marker of an earlier attempt', {}, { marker: 'new\n' }, 'consult-peers'],
    [
      'bootstraps a standalone volume that has a hand-made marker',
      { ZK_REPLICAS: '1' },
      { marker: '' },
      'bootstrap-alone',
    ],
    ['queries the peers for a volume with data', {}, data, 'consult-peers'],
    ['queries the peers for a recovery source', {}, { ...data, marker: '' }, 'consult-peers'],
    ['needs no step for a standalone volume with data', { ZK_REPLICAS: '1' }, data, 'none'],
    [
      'queries the peers for a volume with data before ZooKeeper 3.6',
      { ZK_VERSION: '3.5.10' },
      data,
      'consult-peers',
    ],
    ['needs no step for an empty volume before ZooKeeper 3.6', { ZK_VERSION: '3.5.10' }, {}, 'none'],
    [
      'needs no step for an empty standalone volume before ZooKeeper 3.6',
      { ZK_VERSION: '3.5.10', ZK_REPLICAS: '1' },
      {},
      'none',
    ],
    [
      'queries the peers for the empty volume of an observer',
      { ZK_REPLICAS: '4', ZK_OBSERVERS: '1', ZK_HOST_NAME: 'zk-3.zk' },
      {},
      'consult-peers',
    ],
  ])('%s', (_name, environment, volume, step) => {
    expect(planFor(environment, volume).prerequisite).toBe(step);
  });
});

describe('planVolumeFiles', () => {
  // Columns: title, environment, volume, result of waiting for the peers (undefined if none yet), expected files.
  it.each<[string, Readonly<Record<string, string>>, Partial<Volume>, WaitProgress | undefined, object]>([
    ['writes nothing to an empty volume while it waits for peers', {}, {}, undefined, {}],
    [
      // The "bootstrap mark" is the marker file on the volume that records the decision to bootstrap.
      'writes the bootstrap mark when the server decides to bootstrap',
      {},
      {},
      { kind: 'prepared', preparedVoters: [2] },
      { [markerFile]: 'bootstrap 2 of 1 2 3\n' },
    ],
    [
      'adds the history when the bootstrap completes',
      {},
      {},
      { kind: 'bootstrapped' },
      { [markerFile]: 'bootstrap of 1 2 3\n', [logIdFile]: volumeIdText, [historyFile]: 'bootstrapped' },
    ],
    [
      'lists only voters in the bootstrap mark',
      { ZK_REPLICAS: '4', ZK_OBSERVERS: '1' },
      {},
      { kind: 'prepared', preparedVoters: [] },
      { [markerFile]: 'bootstrap of 1 2 3\n' },
    ],
    [
      'writes no marker before ZooKeeper 3.6',
      { ZK_VERSION: '3.5.10' },
      {},
      undefined,
      { [logIdFile]: volumeIdText, [historyFile]: 'joined' },
    ],
    [
      // The server has data, and starts by voting for a peer as leader.
      'writes no marker when a volume with data follows its peers',
      {},
      data,
      { kind: 'voting-for-peer' },
      { [logIdFile]: volumeIdText, [historyFile]: 'adopted' },
    ],
    [
      'writes no marker when an empty volume joins a serving ensemble',
      {},
      {},
      { kind: 'joined' },
      { [logIdFile]: volumeIdText, [historyFile]: 'joined' },
    ],
    [
      'writes the marker and the history for a standalone server',
      { ZK_REPLICAS: '1' },
      {},
      undefined,
      { [markerFile]: 'new\n', [logIdFile]: volumeIdText, [historyFile]: 'bootstrapped' },
    ],
    [
      'resets epoch files that contain -1 when it writes the marker',
      {},
      { epochFilesAtMinusOne: ['currentEpoch'] },
      { kind: 'voting-for-peer' },
      { [epochFile]: '0', [markerFile]: 'new\n', [logIdFile]: volumeIdText, [historyFile]: 'joined' },
    ],
    [
      'removes the marker of an earlier attempt when the server joins',
      {},
      { marker: 'new\n' },
      { kind: 'joined' },
      { [markerFile]: false, [logIdFile]: volumeIdText, [historyFile]: 'joined' },
    ],
    [
      'binds a hand-made recovery request to the current voters',
      {},
      { ...data, marker: '' },
      undefined,
      { [markerFile]: 'chosen of 1 2 3\n' },
    ],
    [
      'leaves a recovery request for the server to remove',
      {},
      { ...data, marker: 'chosen of 1 2 3\n' },
      { kind: 'voting-for-peer' },
      { [logIdFile]: volumeIdText, [historyFile]: 'adopted' },
    ],
    [
      'writes no separate volume ID if logs and snapshots share a directory',
      { ZK_DATA_LOG_DIR: '/var/lib/zookeeper/data' },
      data,
      { kind: 'joined' },
      { [historyFile]: 'adopted' },
    ],
    [
      'resets both epoch files after a power failure during a bootstrap',
      {},
      { history: historyOf(servers(3)), tornSnapshots: ['snapshot.0'] },
      { kind: 'prepared', preparedVoters: [] },
      {
        [epochFile]: '0',
        [epochFile.replace('current', 'accepted')]: '0',
        [markerFile]: 'bootstrap of 1 2 3\n',
      },
    ],
    [
      'writes the history and removes the marker when the volume is superseded',
      {},
      { ...data, marker: '' },
      { kind: 'superseded', peerId: 2 },
      { [markerFile]: false, [historyFile]: 'adopted' },
    ],
    [
      // The volume has data but no history file, so the toolkit did not create the data. Its origin is `adopted`.
      'records data without a history as adopted',
      {},
      data,
      { kind: 'joined' },
      { [logIdFile]: volumeIdText, [historyFile]: 'adopted' },
    ],
    ['writes no request that the operator has not made', {}, data, { kind: 'requested' }, {}],
    [
      'keeps an attaching volume from bootstrapping',
      {},
      { marker: 'new\n' },
      { kind: 'attaching' },
      { [markerFile]: false, [historyFile]: 'joined' },
    ],
    [
      'records no agreement when a single server bootstraps',
      { ZK_REPLICAS: '1' },
      {},
      { kind: 'bootstrapped' },
      { [markerFile]: 'new\n', [logIdFile]: volumeIdText, [historyFile]: 'bootstrapped' },
    ],
  ])('%s', (_name, environment, volume, progress, files) => {
    expect(plannedFiles(environment, volume, progress)).toStrictEqual(files);
  });
});

it('keeps the volume ID, the origin and the record of the first startup when a restart updates the history file', () => {
  const first = planFor({}, {}, { kind: 'bootstrapped' }).volumeFiles.find(
    ({ path }) => path === historyFile,
  );
  const restarted = planFor({ ZK_REPLICAS: '1', ZK_ENSEMBLE_STATE: 'new' }, { history: first?.text });
  const updated = parseHistory(restarted.volumeFiles.find(({ path }) => path === historyFile)?.text);
  expect(updated).toMatchObject({
    volumeId: volumeIdText.trim(),
    origin: 'bootstrapped',
    first: { id: 1 },
    started: { members: buildMemberList([]) },
  });
  expect(updated?.first.members.servers.size).toBe(3);
});

it('replaces the origin in the history only if the volume has lost its data', () => {
  const first = planFor({}, {}, { kind: 'bootstrapped' }).volumeFiles.find(
    ({ path }) => path === historyFile,
  );
  const used = {
    history: first?.text,
    fingerprint: { ...emptyFingerprint, epoch: { value: 2, writtenMs: 1 } },
  };
  expect(plannedFiles({}, used, { kind: 'joined' })).toMatchObject({ [historyFile]: 'joined' });
  expect(plannedFiles({}, { ...used, ...data }, { kind: 'joined' })).toMatchObject({
    [historyFile]: 'bootstrapped',
  });
});

it('reads the members with which the server last served from the snapshot, if there is no history file yet', () => {
  const membersInData = ['server.1=a:2888:3888:participant;2181', 'server.2=b:2888:3888:participant;2181'];
  const fingerprint = { ...emptyFingerprint, epoch: { value: 2, writtenMs: 1 } };
  const { volumeFiles } = planFor({}, { ...data, membersInData, fingerprint }, { kind: 'joined' });
  const updated = parseHistory(volumeFiles.find(({ path }) => path === historyFile)?.text);
  expect(updated?.served?.members.servers.size).toBe(2);
  expect(updated?.started.members.servers.size).toBe(3);
});

describe('checkNotBootstrapped', () => {
  it.each<{ name: string; environment?: Record<string, string>; partial?: Partial<Volume>; warns: boolean }>([
    { name: 'warns about the empty volume of an ensemble member', warns: true },
    {
      name: 'accepts the empty volume of a standalone server',
      environment: { ZK_REPLICAS: '1' },
      warns: false,
    },
    { name: 'accepts a volume with data', partial: data, warns: false },
    { name: 'accepts a volume with a marker', partial: { marker: '' }, warns: false },
  ])('$name', ({ environment = {}, partial = {}, warns }) => {
    const volume = { ...emptyVolume, ...partial };
    const { settings } = buildServer({ ZK_REPLICAS: '3', ...environment }, host);
    const { prerequisite } = planFor(environment, partial);
    const subject = '/var/lib/zookeeper/data and /var/lib/zookeeper/log';
    expect(checkNotBootstrapped(prerequisite, volume, settings)).toMatchObject(
      warns ? [{ id: 'volume-not-bootstrapped', subject }] : [],
    );
  });
});

describe('the ensemble identity', () => {
  const [original, recovered] = [originalIdentity, recoveredIdentity].map(renderIdentity);
  const memberOf = (ensemble: string | undefined, epoch = 2): Partial<Volume> => ({
    ...data,
    history: renderHistory({ ...buildHistory(servers(3)), ensemble }),
    fingerprint: { ...emptyFingerprint, epoch: { value: epoch, writtenMs: 1 } },
  });
  const identity = recoveredIdentity;

  it.each<[string, Partial<Volume>, WaitProgress, boolean]>([
    ['an empty volume that votes for a recovery', {}, { kind: 'voting-for-peer', identity }, true],
    ['the source of a recovery', memberOf(original), { kind: 'recovered', identity }, true],
    [
      'a volume that has reached that epoch',
      memberOf(original, identity.epoch),
      { kind: 'joined', identity },
      false,
    ],
    ['a member of the recovered ensemble', memberOf(recovered), { kind: 'joined', identity }, false],
    ['a new ensemble', {}, { kind: 'bootstrapped', identity: { ...identity, forkZxid: undefined } }, false],
  ])('decides whether to raise acceptedEpoch for %s', (_name, volume, progress, isRaised) => {
    const accepted = plannedFiles({}, volume, progress)[epochFile.replace('current', 'accepted')];
    expect(accepted).toBe(isRaised ? String(identity.epoch) : undefined);
  });

  it.each<[WaitProgress, object]>([
    [{ kind: 'joined' }, { ensemble: original, volumeId: 'b2b7' }],
    [{ kind: 'recovered', identity }, { ensemble: recovered }],
    [
      { kind: 'identity-updated', identity },
      { ensemble: recovered, started: { before: emptyFingerprint } },
    ],
    [
      { kind: 'superseded', peerId: 2, successor: identity },
      { ensemble: original, supersededByServer: 2, supersededByEnsemble: identity.id },
    ],
  ])('updates the history after $kind', (progress, expected) => {
    const { volumeFiles } = planFor({}, memberOf(original), progress);
    expect(parseHistory(volumeFiles.find(({ path }) => path === historyFile)?.text)).toMatchObject(expected);
  });
});

it('adds the progress to a recovery request, and keeps it across a restart', () => {
  const progress = { proposedIdentity: recoveredIdentity, replacedEpoch: 7, authorizedVoters: [2] };
  const requested = { ...data, marker: renderRequest({ lost: [3] }) };
  const marker = planFor({}, requested, { kind: 'requested', ...progress }).volumeFiles[0]?.text;
  expect(parseRequest(marker)).toMatchObject({ ...progress, lost: [3] });
  expect(plannedFiles({}, { ...data, marker })).toEqual({ [markerFile]: marker });
});

it('records dynamic membership and the stored member list', () => {
  const server = buildServer({ ZK_REPLICAS: '3' }, host);
  if (!hasEnsemble(server)) throw new Error('expected an ensemble');
  const { first } = buildHistory(servers(5));
  const files = planVolumeFiles('consult-peers', { kind: 'joined' }, server, {
    ...first,
    newVolumeId: 'a',
    membership: 'dynamic',
  });
  expect(parseHistory(files.at(-1)?.text)).toMatchObject({ membership: 'dynamic', started: first });
});

it('assumes that an unknown ZooKeeper version supports the marker', () => {
  expect(buildPlan(buildServer({ ZK_REPLICAS: '3' }, host)).plan?.prerequisite).toBe('consult-peers');
});

it('keeps the request of a restored backup when the member list changes', () => {
  const restored = renderHistory(
    buildRestoredHistory({ id: 1, zookeeper: null, toolkit: '0.1.0', time: '2026-01-01T00:00:00Z' }),
  );
  const volume = { ...data, history: restored, marker: 'chosen of 1 2 3 4 5\n' };
  expect(plannedFiles({}, volume, { kind: 'requested' })).toEqual({ [markerFile]: 'chosen of 1 2 3\n' });
});
