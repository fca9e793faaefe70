// Tests how zk-local parses and validates its flags. Client port 0 selects free ports.
import { describe, expect, it } from 'vitest';
import { OperationalError } from '../../../../src/base/problem.ts';
import { flagDefinitions, parseOptions } from '../../../../src/tools/local/options.ts';

type Flags = Readonly<Record<string, string>>;

const parse = (flags: Flags, hasCommand = false) => parseOptions(new Map(Object.entries(flags)), hasCommand);

function captureError(flags: Flags, hasCommand = false): OperationalError {
  try {
    throw new Error(`expected an OperationalError, got ${JSON.stringify(parse(flags, hasCommand))}`);
  } catch (error) {
    if (error instanceof OperationalError) return error;
    throw error;
  }
}

it('defaults to three servers on the standard ports', () => {
  expect(parse({})).toEqual({
    servers: 3,
    observers: 0,
    savedPorts: [],
    firstPorts: { client: 2181, server: 2888, election: 3888 },
    listen: '127.0.0.1',
    membership: undefined,
    hasTls: false,
    hasSasl: false,
    zookeeper: undefined,
    dataDir: undefined,
    keepDirectory: false,
    printJson: false,
    isDetached: false,
    exitAfterCheck: false,
    exitOnFailure: false,
    isScripted: false,
  });
});

it('describes every flag, with its default', () => {
  expect(flagDefinitions['server-port']).toMatchObject({ about: 'First quorum port', default: '2888' });
  for (const { about } of Object.values(flagDefinitions)) expect(about).not.toBe('');
});

it.each<[flags: Record<string, string>, expected: object]>([
  [{ servers: '5' }, { servers: 5 }],
  [{ 'client-port': '0' }, { firstPorts: { client: 0 } }],
  [{ servers: '1', 'client-port': '2889' }, { firstPorts: { client: 2889, server: 2888 } }],
  [{ 'data-dir': '/tmp/zk' }, { dataDir: '/tmp/zk' }],
  [{ exit: 'true' }, { exitAfterCheck: true }],
  [{ keep: 'true' }, { keepDirectory: true }],
  [{ 'exit-on-failure': 'true' }, { exitOnFailure: true }],
  [{ observers: '2' }, { observers: 2 }],
  [{ membership: 'dynamic' }, { membership: 'dynamic' }],
  [{ listen: '0.0.0.0' }, { listen: '0.0.0.0' }],
  [{ listen: '[::]' }, { listen: '::' }],
  [{ json: 'true' }, { printJson: true, isScripted: true, firstPorts: { client: 0 } }],
  [{ detach: 'true' }, { isDetached: true, isScripted: true, firstPorts: { client: 0 } }],
  [{ detach: 'true', 'client-port': '2181' }, { firstPorts: { client: 2181 } }],
])('parses %j', (flags, expected) => {
  expect(parse(flags)).toMatchObject(expected);
});

it('defaults to free ports with a command', () => {
  expect(parse({}, true)).toMatchObject({ isScripted: true, firstPorts: { client: 0 } });
});

it.each(['detach', 'exit', 'json'])('rejects --%s with a command', (flag) => {
  expect(captureError({ [flag]: 'true' }, true).problems).toMatchObject([
    { id: 'conflicting-flags', subject: `--${flag}` },
  ]);
});

describe('invalid flags', () => {
  it.each<[flags: Record<string, string>, ...problems: (readonly [id: string, subject: string])[]]>([
    [{ servers: '0' }, ['invalid-value', '--servers']],
    [{ servers: '-1' }, ['invalid-value', '--servers']],
    [{ servers: '' }, ['invalid-value', '--servers']],
    [{ servers: '100' }, ['invalid-value', '--servers']],
    [{ 'client-port': '65536' }, ['invalid-value', '--client-port']],
    [{ 'server-port': '0' }, ['invalid-value', '--server-port']],
    [
      { servers: 'x', 'election-port': 'y' },
      ['invalid-value', '--servers'],
      ['invalid-value', '--election-port'],
    ],
    [{ listen: '' }, ['invalid-value', '--listen']],
    [{ observers: '-1' }, ['invalid-value', '--observers']],
    [{ servers: '1', observers: '1', 'client-port': '65535' }, ['ports-above-range', '--client-port']],
    [{ servers: '2', 'client-port': '65535' }, ['ports-above-range', '--client-port']],
    [{ servers: '1', 'server-port': '3888' }, ['port-ranges-overlap', '--election-port']],
    [{ 'election-port': '2890' }, ['port-ranges-overlap', '--election-port']],
    [{ 'server-port': '2179' }, ['port-ranges-overlap', '--server-port']],
    [{ 'client-port': '0', 'server-port': '2888' }, ['conflicting-flags', '--server-port']],
  ])('rejects %j with exit code 64 and %j', (flags, ...problems) => {
    const error = captureError(flags);
    expect(error.status).toBe(64);
    expect(error.problems.map(({ id, subject }) => [id, subject])).toEqual(problems);
  });
});

it.each<Record<string, string>>([
  { servers: '1', 'client-port': '65535' },
  { 'election-port': '2891' },
  { 'server-port': '2178' },
])('accepts the boundary values %j', (flags) => {
  expect(() => parse(flags)).not.toThrow();
});

it('allocates TLS client ports and checks them for overlaps only with --tls', () => {
  expect(parse({ tls: 'true' })).toMatchObject({
    hasTls: true,
    firstPorts: { client: 2181, secureClient: 2281, server: 2888, election: 3888 },
  });
  const overlapping = { 'client-port': '2280' };
  expect(parse(overlapping).firstPorts).toEqual({ client: 2280, server: 2888, election: 3888 });
  expect(captureError({ tls: 'true', ...overlapping }).problems).toMatchObject([
    { id: 'port-ranges-overlap', subject: '--secure-client-port' },
  ]);
});

it('requires --tls for --secure-client-port', () => {
  expect(flagDefinitions['secure-client-port']?.needs).toEqual(['tls']);
});

describe('a data directory with saved ports', () => {
  const saved = [24_001, 24_004, 24_007].map((client) => ({
    client,
    server: client + 1,
    election: client + 2,
  }));
  const parseWith = (flags: Flags) => parseOptions(new Map(Object.entries(flags)), false, saved);

  it('defaults to the saved number of servers, unless --servers is set', () => {
    expect(parseWith({ membership: 'dynamic' })).toMatchObject({ servers: 3, savedPorts: saved });
    expect(parseWith({ membership: 'dynamic', servers: '5' })).toMatchObject({ servers: 5 });
  });

  it.each<[flags: Flags]>([
    [{ 'client-port': '2181', 'server-port': '2888', 'election-port': '3888' }],
    [{ 'client-port': '2181', 'secure-client-port': '2281' }],
    [{ 'client-port': '0' }],
  ])('accepts %j a second time', (flags) => {
    const savedPorts = [{ client: 2181, server: 2888, election: 3888 }];
    expect(parseOptions(new Map(Object.entries(flags)), false, savedPorts)).toMatchObject({ savedPorts });
  });

  it.each<[flags: Flags]>([
    [{ 'client-port': '2181' }],
    [{ 'election-port': '3888' }],
    [{ tls: 'true' }],
    [{ observers: '1' }],
  ])('rejects %j, which conflicts with the saved ports', (flags) => {
    expect(() => parseWith(flags)).toThrow('conflicts with the existing ensemble');
  });
});
