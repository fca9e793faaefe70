// Tests the rules that compare the configured members with the members that the volume last served with. The server is
// server 1 of three, unless a case overrides the environment. Two fixtures need an explanation:
// - `historyOf([])` is the history of a standalone server, which has no member list.
// - `marker: ''` is an empty `initialize` file, as an operator creates it. On a volume with data, it requests a recovery.
import { describe, expect, it } from 'vitest';
import type { ProblemId } from '../../../../../src/base/problem-ids.ts';
import { emptyFingerprint, type Volume } from '../../../../../src/volume/volume.ts';
import {
  data,
  dataDir,
  type Environment,
  historyOf,
  servers,
  validateVolume,
  volumeProblemIds,
} from '../../../../support/fixtures/volume.ts';

describe('checkVolume on an empty volume', () => {
  it.each<[string, Environment]>([
    ['an ensemble member', {}],
    ['a standalone server', { ZK_REPLICAS: '1' }],
    ['an ensemble member with ZK_ENSEMBLE_STATE=existing', { ZK_ENSEMBLE_STATE: 'existing' }],
  ])('accepts %s', (_name, environment) => {
    expect(validateVolume(environment, {})).toEqual({ myId: '1\n', problems: [] });
  });

  it('rejects a standalone server with ZK_ENSEMBLE_STATE=existing', () => {
    const standalone = { ZK_REPLICAS: '1', ZK_ENSEMBLE_STATE: 'existing' };
    expect(validateVolume(standalone, {}).problems).toMatchObject([
      { id: 'existing-standalone-empty', severity: 'error', subject: 'ZK_ENSEMBLE_STATE' },
    ]);
    expect(volumeProblemIds(standalone, data)).toEqual([]);
  });

  it('rejects a standalone server with ZK_ENSEMBLE_STATE=existing that has only a truncated snapshot', () => {
    const standalone = { ZK_REPLICAS: '1', ZK_ENSEMBLE_STATE: 'existing' };
    expect(volumeProblemIds(standalone, { tornSnapshots: ['snapshot.2'] })).toEqual([
      'existing-standalone-empty',
    ]);
  });

  it('accepts ZK_ENSEMBLE_STATE=existing if the truncated snapshot never had a write', () => {
    const standalone = { ZK_REPLICAS: '1', ZK_ENSEMBLE_STATE: 'existing' };
    expect(volumeProblemIds(standalone, { tornSnapshots: ['snapshot.0'], history: historyOf([]) })).toEqual(
      [],
    );
  });
});

describe('checkVolumeLossProtection', () => {
  it.each<[string | null, Environment, readonly ProblemId[]]>([
    ['3.5.10', {}, ['volume-loss-unprotected']],
    ['3.6.0', {}, []],
    [null, {}, []],
    ['3.5.10', { ZK_REPLICAS: '1' }, []],
  ])(
    'warns only about an ensemble before ZooKeeper 3.6 (version %s, %j)',
    (version, environment, expected) => {
      expect(volumeProblemIds(environment, {}, version)).toEqual(expected);
    },
  );
});

describe('the rules that compare the members with the last served members', () => {
  // Columns: title, current environment, last served members (none for a standalone server), expected problems.
  it.each<[string, Environment, readonly string[], readonly ProblemId[]]>([
    ['accepts the same members', {}, servers(3), []],
    [
      'accepts another order and an explicit participant role',
      {},
      servers(3)
        .toReversed()
        .map((line) => `${line}:participant`),
      [],
    ],
    ['accepts adding one voter', { ZK_REPLICAS: '4' }, servers(3), []],
    ['accepts removing one voter', {}, servers(4), []],
    ['accepts growing from three to five voters', { ZK_REPLICAS: '5' }, servers(3), []],
    ['accepts growing from two to four voters', { ZK_REPLICAS: '4' }, servers(2), []],
    ['rejects removing two voters', {}, servers(5), ['members-step-too-large']],
    [
      'rejects replacing a voter',
      {},
      [...servers(2), 'server.9=zk-8.zk:2888:3888'],
      ['members-step-too-large'],
    ],
    ['accepts adding observers', { ZK_REPLICAS: '7', ZK_OBSERVERS: '4' }, servers(3), []],
    [
      'accepts promoting an observer to a voter',
      { ZK_REPLICAS: '3', ZK_OBSERVERS: '0' },
      [...servers(2), `${servers(3)[2]}:observer`],
      [],
    ],
    [
      'rejects shrinking from three servers to one',
      { ZK_REPLICAS: '1' },
      servers(3),
      ['members-step-too-large'],
    ],
    [
      'rejects shrinking from two servers to one',
      { ZK_REPLICAS: '1' },
      servers(2),
      ['members-step-too-large'],
    ],
    ['accepts growing a standalone server into an ensemble', {}, [], []],
    ['accepts a standalone server that stays standalone', { ZK_REPLICAS: '1' }, [], []],
    ['accepts removing a group that has the same quorums', {}, [...servers(3), 'group.1=1:2:3'], []],
    [
      'rejects removing weights that change the quorums',
      {},
      [...servers(3), 'group.1=1:2:3', 'weight.1=3'],
      ['members-step-too-large'],
    ],
    [
      'rejects entirely different hosts',
      {},
      servers(3).map((line) => line.replace('.zk:', '.other:')),
      ['volume-of-another-ensemble'],
    ],
    [
      'rejects the same hosts with entirely different ports',
      {},
      servers(3).map((line) => line.replace(':2888:3888', ':12888:13888')),
      ['volume-of-another-ensemble'],
    ],
    [
      'notes a single changed host',
      {},
      servers(3).map((line) => line.replace('zk-2.zk:', 'other:')),
      ['member-hosts-changed'],
    ],
  ])('%s', (_name, environment, before, expected) => {
    expect(volumeProblemIds(environment, { ...data, history: historyOf(before) })).toEqual(expected);
    // The same change is harmless on a volume without data.
    expect(
      volumeProblemIds(environment, { history: historyOf(before) }).filter((id) => id !== 'data-missing'),
    ).toEqual([]);
    const withRequest = volumeProblemIds(environment, { ...data, history: historyOf(before), marker: '' });
    expect(withRequest, 'a recovery request confirms any change').toEqual([]);
  });

  it('compares the members of the last startup only if the server served with them', () => {
    const history = JSON.parse(historyOf(servers(3)));
    const restarted = {
      ...history,
      started: { ...history.started, members: servers(7) },
    };
    const text = JSON.stringify(restarted);
    expect(volumeProblemIds({}, { ...data, history: text })).toEqual([]);
    // A new epoch file shows that the startup with seven members did serve.
    const fingerprint = { ...emptyFingerprint, epoch: { value: 1, writtenMs: 1 } };
    expect(volumeProblemIds({}, { ...data, history: text, fingerprint })).toEqual(['members-step-too-large']);
  });

  it('suggests intermediate steps', () => {
    const [problem] = validateVolume({}, { ...data, history: historyOf(servers(5)) }).problems;
    // The fix lists the voters of each step from five voters down to three.
    expect(problem?.fix).toContain('1 2 3 4, then 1 2 3; ');
  });

  it.each([
    { version: '3.9.4', before: servers(5), isSuggested: true },
    { version: null, before: servers(5), isSuggested: true },
    { version: '3.5.10', before: servers(5), isSuggested: false },
    { version: '3.9.4', before: [...servers(3), 'group.1=1:2:3', 'weight.1=3'], isSuggested: false },
  ])(
    'suggests dynamic membership only where it works (version $version: $isSuggested)',
    ({ version, before, isSuggested }) => {
      const { problems } = validateVolume({}, { ...data, history: historyOf(before, null) }, version);
      const fix = problems.find(({ id }) => id === 'members-step-too-large')?.fix;
      expect(fix?.includes('ZK_MEMBERSHIP=dynamic')).toBe(isSuggested);
    },
  );

  it.each<[string, Environment, Partial<Volume>, readonly ProblemId[]]>([
    ['rejects a large change on a volume with data', {}, data, ['members-step-too-large']],
    ['accepts a large change on a volume without data', {}, {}, []],
  ])('%s with ZK_MEMBERSHIP=auto', (_name, environment, volume, expected) => {
    const withAuto = { ZK_MEMBERSHIP: 'auto', ...environment };
    expect(volumeProblemIds(withAuto, { ...volume, history: historyOf(servers(5)) })).toEqual(expected);
  });

  it('skips the comparison if ZooKeeper maintains the member list', () => {
    const history = JSON.stringify({ ...JSON.parse(historyOf(servers(5))), membership: 'dynamic' });
    expect(volumeProblemIds({}, { ...data, history })).toEqual([]);
  });

  it.each<[string, readonly string[], ProblemId, string]>([
    ['an ensemble volume', servers(3), 'peer-ran-alone', 'server 2 (zk-1.zk)'],
    ['a standalone volume', [], 'standalone-volume-in-ensemble', dataDir],
  ])('rejects %s that a standalone peer has superseded', (_name, members, id, subject) => {
    // `leftBy` is the stored key for the ID of the server that continued alone.
    const history = JSON.stringify({ ...JSON.parse(historyOf(members)), leftBy: 2 });
    expect(validateVolume({}, { ...data, history }).problems).toMatchObject([{ id, subject }]);
    expect(
      volumeProblemIds({}, { ...data, history, marker: '' }),
      'a recovery request overrides this',
    ).toEqual([]);
  });

  it('accepts the volume of a standalone server that has run but never logged a write', () => {
    const fingerprint = { ...emptyFingerprint, newestSnapshot: 0x0n };
    const blank = { hasValidSnapshot: true, history: historyOf([]), fingerprint };
    expect(volumeProblemIds({}, blank)).toEqual([]);
  });

  it('rejects an invalid history', () => {
    expect(validateVolume({}, { ...data, history: 'text' }).problems).toMatchObject([
      { id: 'history-invalid', severity: 'error', subject: `${dataDir}/zk-bootstrap.json` },
    ]);
  });
});

describe('checkEnsembleState', () => {
  it.each<[string, Environment, Partial<Volume>, readonly ProblemId[]]>([
    [
      'warns that ZK_ENSEMBLE_STATE=new is treated as ZK_ENSEMBLE_STATE=auto in an ensemble',
      { ZK_ENSEMBLE_STATE: 'new' },
      data,
      ['new-counts-as-auto'],
    ],
    [
      'accepts ZK_ENSEMBLE_STATE=new for a standalone server',
      { ZK_ENSEMBLE_STATE: 'new', ZK_REPLICAS: '1' },
      data,
      [],
    ],
    [
      'accepts ZK_ENSEMBLE_STATE=existing on an empty volume with an initialize file',
      { ZK_ENSEMBLE_STATE: 'existing' },
      { marker: '' },
      [],
    ],
  ])('%s', (_name, environment, volume, expected) => {
    expect(volumeProblemIds(environment, volume)).toEqual(expected);
  });
});

it('treats two voters as an ensemble', () => {
  expect(volumeProblemIds({ ZK_REPLICAS: '2', ZK_ENSEMBLE_STATE: 'new' }, {})).toEqual([
    'new-counts-as-auto',
  ]);
  expect(volumeProblemIds({ ZK_REPLICAS: '2' }, {}, '3.5.10')).toEqual(['volume-loss-unprotected']);
});

describe('checkIncompleteBootstrap for a single server that had started to bootstrap with two peers', () => {
  it.each<[string, Environment, readonly ProblemId[]]>([
    ['rejects the volume', {}, ['first-start-may-have-data']],
    ['accepts the volume with ZK_ENSEMBLE_STATE=new', { ZK_ENSEMBLE_STATE: 'new' }, []],
    [
      'rejects the volume with dynamic membership too',
      { ZK_MEMBERSHIP: 'dynamic' },
      ['first-start-may-have-data'],
    ],
  ])('%s', (_name, environment, expected) => {
    expect(
      volumeProblemIds({ ZK_REPLICAS: '1', ...environment }, { marker: 'bootstrap of 1 2 3\n' }),
    ).toEqual(expected);
  });
});

it('does not mistake a standalone volume for the volume of another ensemble', () => {
  expect(volumeProblemIds({}, { ...data, history: historyOf([]) })).toEqual([]);
});

it('rejects weights that allow disjoint quorums, without suggesting dynamic membership', () => {
  const history = historyOf([...servers(3), 'group.1=1:2:3', 'weight.1=5']);
  const environment = { ZK_SERVERS: servers(3).join(' '), ZK_GROUPS: '1:2:3', ZK_WEIGHTS: '2=5' };
  const [problem] = validateVolume(environment, { ...data, history }).problems;
  expect(problem).toMatchObject({ id: 'members-step-too-large', subject: 'ZK_SERVERS' });
  expect(problem?.fix).toMatch(/^keep the groups and weights/);
  expect(problem?.fix).not.toContain('dynamic');
});

describe('a single server on a volume that last served with groups', () => {
  const fingerprint = { ...emptyFingerprint, epoch: { value: 2, writtenMs: 1 } };
  const validate = (membersInData: readonly string[]) =>
    validateVolume({ ZK_REPLICAS: '1' }, { ...data, fingerprint, membersInData }).problems;

  it('starts if it was the sole voter', () => {
    expect(validate([...servers(1), 'group.1=1', 'weight.1=5'])).toEqual([]);
  });

  it.each(['weight.1=1', 'weight.1=5'])('is told to recover if it had peers, with %s', (weight) => {
    expect(validate([...servers(3), 'group.1=1:2:3', weight])).toMatchObject([
      { id: 'members-step-too-large', fix: expect.stringContaining('zk-member recover') },
    ]);
  });
});

it("does not mistake another image's volume for the volume of another ensemble", () => {
  const fingerprint = { ...emptyFingerprint, epoch: { value: 2, writtenMs: 1 } };
  expect(volumeProblemIds({}, { ...data, fingerprint, membersInData: servers(3) })).toEqual([]);
});
