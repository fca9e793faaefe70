// Tests which client address in this server's member line is bound, in each membership mode.
import { describe, expect, it } from 'vitest';
import { resolveOrdinal } from '../../../src/server/other-members.ts';
import { resolveServer, type Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { noDynamicConfig } from '../../../src/volume/membership/directory.ts';
import { parseDynamicConfig } from '../../../src/volume/membership/format.ts';
import { buildImageServer } from '../../support/fixtures/dialects.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

const warning = 'client-address-not-bound';
const error = 'loopback-address-not-bound';
const dynamic = { ZK_MEMBERSHIP: 'dynamic' };

type Case = [title: string, members: string, environment: object, bound: string | undefined, ids: string[]];

const three = (suffix: string) => `a:2888:3888${suffix} b:2888:3888${suffix} c:2888:3888${suffix}`;
const local = (...addresses: readonly string[]) =>
  addresses.map((address, index) => `localhost:288${index}:388${index};${address}:218${index + 1}`).join(' ');

function build(
  ZK_SERVERS: string,
  environment: object = {},
  machine: Parameters<typeof buildServer>[2] = {},
) {
  return buildServer({ ZK_SERVERS, ZK_MY_ID: '1', ...environment }, buildHost('a', false), machine);
}

function observe(server: Server) {
  const ids = buildPlan(server).problems.map(({ id }) => id);
  return [server.settings.values.clientPortAddress, ids.filter((id) => id === warning || id === error)];
}

it.each<Case>([
  ['binds loopback', three(';127.0.0.1:2181'), {}, '127.0.0.1', []],
  ['binds localhost', three(';localhost:2181'), {}, 'localhost', []],
  ['binds another IP address', three(';10.0.0.1:2181'), {}, '10.0.0.1', []],
  ['binds an IPv6 address', three(';[0:0:0:0:0:0:0:1]:2181'), {}, '::1', []],
  ['leaves a wildcard unbound', three(';0.0.0.0:2181'), {}, undefined, []],
  ['leaves a host name unbound', three(';a:2181'), {}, undefined, [warning]],
  ["ignores the other members' lines", 'a:1:2 b:1:2;127.0.0.1:2181 c:1:2', dynamic, undefined, []],
  [
    'prefers the setting',
    three(';127.0.0.1:2181'),
    { ZK_CLIENT_PORT_ADDRESS: '0.0.0.0' },
    '0.0.0.0',
    [warning],
  ],
  [
    'keeps the plaintext address off a required TLS port',
    three(';127.0.0.1:2181'),
    { ZK_TLS_DIR: '/tls', ...dynamic },
    undefined,
    [],
  ],
  [
    'binds a required TLS port to its own address',
    three(';2181;10.0.0.1:2281'),
    { ZK_TLS_DIR: '/tls' },
    '10.0.0.1',
    [],
  ],
  ['binds loopback for one dynamic member', 'a:2888:3888;127.0.0.1:2181', dynamic, '127.0.0.1', []],
  [
    'binds loopback for dynamic members on one machine',
    local('127.0.0.1', '127.0.0.1'),
    dynamic,
    '127.0.0.1',
    [],
  ],
  [
    'rejects different dynamic loopback addresses',
    local('127.0.0.1', '127.0.0.2'),
    dynamic,
    undefined,
    [error],
  ],
  ['rejects loopback for remote dynamic members', three(';127.0.0.1:2181'), dynamic, undefined, [error]],
  ['warns about another dynamic address', 'a:2888:3888;10.0.0.1:2181', dynamic, undefined, [warning]],
])('%s', (_, members, environment, bound, ids) => {
  expect(observe(build(members, environment))).toEqual([bound, ids]);
});

it("binds the address of the official image's only line next to clientPort, whatever its ID", () => {
  const variables = { ZOO_MY_ID: '2', ZOO_CFG_EXTRA: 'clientPort=2181' };
  const server = buildImageServer({ ...variables, ZOO_SERVERS: 'server.1=a:2888:3888;127.0.0.1:2181' });
  expect(buildPlan(server).plan?.zooCfg).toContainEqual(['clientPortAddress', '127.0.0.1']);
});

it.each([
  ['', '127.0.0.1', []],
  [';127.0.0.1:2181', '127.0.0.1', []],
  [';0.0.0.0:2181', undefined, [error]],
  [';2181', undefined, [error]],
])('follows a stored line that ends with %j', (suffix, bound, ids) => {
  const storedList = parseDynamicConfig(`server.1=a:2888:3888:participant${suffix}`);
  const machine = { mode: 'kept', dynamicConfig: { ...noDynamicConfig, storedList } } as const;
  expect(observe(build('a:2888:3888;127.0.0.1:2181', {}, machine))).toEqual([bound, ids]);
});

describe('a server that is resolved again', () => {
  const members = 'a:2888:3888;10.0.0.1:2181 b:2888:3888;10.0.0.2:2181 c:2888:3888';

  it("takes each previewed member's own address", () => {
    const addresses = [0, 1, 2].map((ordinal) => observe(resolveOrdinal(build(members), ordinal))[0]);
    expect(addresses).toEqual(['10.0.0.1', '10.0.0.2', undefined]);
  });

  it('follows the mode that its peers have revealed', () => {
    const asStatic = resolveServer(build(members, { ZK_MEMBERSHIP: 'auto' }), 'static');
    expect(observe(asStatic)).toEqual(['10.0.0.1', []]);
    expect(observe(resolveServer(asStatic, 'dynamic'))).toEqual([undefined, [warning]]);
  });
});
