// Tests how a server that uses another image's variables finds its ID and client ports in the member list. A member has
// the form HOST:SERVER_PORT:ELECTION_PORT[;[ADDRESS:]CLIENT_PORT[;[ADDRESS:]TLS_PORT]].
import { describe, expect, it } from 'vitest';
import { identifyServer } from '../../../../src/compat/lines/members.ts';
import { unknownMachine } from '../../../../src/compat/machine.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import {
  buildCustomConfigServer,
  buildImageServer,
  translateEnvironment,
} from '../../../support/fixtures/dialects.ts';
import { errorIds } from '../../../support/fixtures/settings.ts';

const volumeWithId = (myId: string) => ({ volume: { path: '/data', myId } });

// An invalid myid falls back to 1.
it.each([
  ['3\r\n', 3],
  ['x3', 1],
  ['3x', 1],
])('gives a standalone server with myid %j the ID %i', (text, myId) => {
  const { settings } = translateEnvironment({ ZK_DIALECT: 'official' }, volumeWithId(text));
  expect(settings).toMatchObject({
    values: { myId },
    origins: { myId: { image: 'official' } },
    problems: [],
  });
});

it.each([
  ['3', 'ZOO_MY_ID'],
  ['x', '/data/myid'],
])('with ZOO_MY_ID=%s and a myid of 3, takes the ID from %s without an error', (text, displayName) => {
  const { settings, translation } = translateEnvironment({ ZOO_MY_ID: text }, volumeWithId('3\n'));
  expect(errorIds(translation.problems)).toEqual([]);
  expect(settings.origins.myId).toMatchObject({ displayName, text: '3' });
});

it("prefers ZK_MY_ID to the image's variable when selecting the local member in zoo.cfg", () => {
  const text = 'dataDir=/data\ninitLimit=5\nsyncLimit=2\nserver.1=a:1:2;2191\nserver.2=b:1:2;2192';
  const server = buildCustomConfigServer(
    { ZK_DIALECT: 'official', ZOO_MY_ID: '1', ZK_MY_ID: '2' },
    text,
    volumeWithId('2\n'),
  );
  expect(server).toMatchObject({
    settings: { values: { clientPort: 2192 } },
    variableProblems: [{ id: 'zoo-cfg-adopted' }],
  });
});

it.each<[string, Readonly<Record<string, string>>, object]>([
  // The only member with the host 0.0.0.0 is the local one. With two such members, the default port applies.
  ['server.1=10.0.0.0:1:2;2191 server.2=0.0.0.0:1:2;2192', {}, { clientPort: 2192 }],
  ['server.1=0.0.0.0:1:2;2191 server.2=0.0.0.0:1:2;2192', {}, { clientPort: 2181 }],
  ['server.5=a:1:2;10.0.0.1:2191', {}, { clientPort: 2191, clientPortAddress: '10.0.0.1' }],
  ['server.1=a:1:2;2191', { ZOO_PORT: '2199' }, { clientPort: 2199 }],
  [
    'server.1=a:1:2;2191;10.0.0.1:2291 server.2=b:1:2;2191;2291',
    {},
    { clientPort: 2191, secureClientPort: 2291 },
  ],
  ['server.1=a:1:2;2191;2291', { ZOO_CFG_EXTRA: 'secureClientPort=2299' }, { secureClientPort: 2299 }],
])('derives the client ports from %s with %j', (list, environment, values) => {
  expect(translateEnvironment({ ZOO_SERVERS: list, ...environment }).settings).toMatchObject({
    values,
    // The port is attributed to a variable (ZOO_… or ZK_…).
    origins: { clientPort: { displayName: expect.stringMatching(/^Z/) } },
    problems: [],
  });
});

it.each([
  [{}, 'server.1=localhost:2888:3888'],
  [{ ZOO_MY_ID: '2', ZOO_SERVERS: 'server.2=zoo:2999:3999;2181' }, 'server.2=zoo:2999:3999'],
])('writes the line of a single server that is not standalone: %j', (environment, line) => {
  const { plan } = buildPlan(buildImageServer({ ZOO_STANDALONE_ENABLED: 'false', ...environment }));
  expect(plan?.files[0]?.text.split('\n')).toContain(line);
});

describe('identifyServer without a hostname', () => {
  const identify = (...values: readonly string[]) => {
    const members = values.map((value, index) => ({
      key: `server.${index + 1}`,
      value,
      from: `LINE_${index + 1}`,
    }));
    const list = { imageTitle: 'test', listName: 'LIST', members };
    const sources = { flags: new Map(), environment: {}, files: new Map() };
    return identifyServer(list, new Map(), unknownMachine, sources).settings;
  };

  it('uses localhost for a standalone server', () => {
    expect(identify().get('members')?.text).toBe('server.1=localhost:2888:3888');
  });

  it('takes no client port from lines that disagree, even if a line without a port is between them', () => {
    expect(identify('a:1:2;2191', 'b:1:2', 'c:1:2;2191').get('clientPort')?.text).toBe('2191');
    expect(identify('a:1:2;2191', 'b:1:2', 'c:1:2;2192').has('clientPort')).toBe(false);
  });

  it('attributes the client port to all lines unless the local member is known', () => {
    expect(identify('a:1:2;3', 'b:1:2;3').get('clientPort')?.displayName).toBe('LINE_1 and LINE_2');
    const withWildcard = Object.fromEntries(identify('a:1:2;3', '0.0.0.0:1:2;b:3'));
    expect(withWildcard).toMatchObject({
      clientPort: { displayName: 'LINE_2' },
      clientPortAddress: { displayName: 'LINE_2' },
    });
  });
});
