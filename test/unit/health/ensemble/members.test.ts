// Tests how zk-ok finds the members of an ensemble, and the address to query each on, in zoo.cfg.
//
// A server line is `server.ID=HOST:QUORUM_PORT:ELECTION_PORT[:ROLE][;[ADDRESS:]CLIENT_PORT[;[ADDRESS:]SECURE_PORT]]`.
// Many cases shorten its first part to `a:1:2`. `localId` is the ID of the server on which zk-ok runs.

import { describe, expect, it } from 'vitest';
import { membersFromConfiguration, membersFromTargets } from '../../../../src/health/ensemble/members.ts';
import { parseMemberLines } from '../../../../src/zookeeper/member.ts';
import { parseProperties } from '../../../../src/zookeeper/zoo-cfg.ts';

function listedLines(text: string) {
  const lines = parseMemberLines(text);
  return new Map(lines.ok ? lines.value : []);
}

function membersOf(text: string, { isTls = false, localId = undefined as number | undefined } = {}) {
  const ensemble = membersFromConfiguration(new Map(parseProperties(text)), isTls, localId);
  if (!('members' in ensemble)) throw new Error(JSON.stringify(ensemble));
  return ensemble;
}

/** Formats each member as `NAME HOST:PORT [tls] [observer]`. A target without a host is queried on loopback. */
const formatMembers = (text: string, options = {}) =>
  membersOf(text, options).members.map(({ name, target, role }) => {
    const parts = [
      name,
      `${target.host ?? 'loopback'}:${target.port}`,
      target.isTls ? 'tls' : '',
      role === 'observer' ? role : '',
    ];
    return parts.filter(Boolean).join(' ');
  });

const twoServers = 'server.1=zk-0.zk:2888:3888\nserver.2=zk-1.zk:2888:3888\n';

describe('membersFromConfiguration', () => {
  it.each<[title: string, text: string, options: object, members: readonly string[]]>([
    ['uses clientPort', `clientPort=2182\n${twoServers}`, {}, ['zk-0 zk-0.zk:2182', 'zk-1 zk-1.zk:2182']],
    ['defaults to port 2181', twoServers, {}, ['zk-0 zk-0.zk:2181', 'zk-1 zk-1.zk:2181']],
    [
      'uses the client ports in the server lines',
      'clientPort=1\nserver.1=a:1:2;2181\nserver.2=b:1:2:participant;0.0.0.0:2182\nserver.3=c:1:2:observer;[::]:2183\n',
      {},
      ['a a:2181', 'b b:2182', 'c c:2183 observer'],
    ],
    [
      'uses the client addresses in the server lines',
      'server.1=a:1:2;10.0.0.1:2181\nserver.2=b:1:2;[fd00::2]:2181\n',
      {},
      ['a 10.0.0.1:2181', 'b fd00::2:2181'],
    ],
    [
      'accepts an uppercase role',
      'server.1=a:1:2\nserver.2=b:1:2:OBSERVER\n',
      {},
      ['a a:2181', 'b b:2181 observer'],
    ],
    [
      'uses the first of several addresses',
      'server.1=a:1:2|a2:1:2;2181\nserver.2=b:1:2:observer|b2:1:2:observer;2181\n',
      {},
      ['a a:2181', 'b b:2181 observer'],
    ],
    [
      'uses secureClientPort if there is no plaintext port',
      `secureClientPort=2281\n${twoServers}`,
      {},
      ['zk-0 zk-0.zk:2281 tls', 'zk-1 zk-1.zk:2281 tls'],
    ],
    [
      'uses secureClientPort with --tls',
      `clientPort=2181\nsecureClientPort=2281\n${twoServers}`,
      { isTls: true },
      ['zk-0 zk-0.zk:2281 tls', 'zk-1 zk-1.zk:2281 tls'],
    ],
    [
      'uses secureClientPort if the plaintext ports are bound to loopback',
      'secureClientPort=2281\nserver.1=a:1:2;127.0.0.1:2181\nserver.2=b:1:2;127.0.0.1:2181\n',
      {},
      ['a a:2281 tls', 'b b:2281 tls'],
    ],
    [
      'uses the only client port with --tls',
      'server.1=a:1:2;2181\nserver.2=b:1:2;2181\n',
      { isTls: true },
      ['a a:2181 tls', 'b b:2181 tls'],
    ],
    [
      'uses the secure ports in server lines without plaintext ports',
      'server.1=a:1:2;;2281\nserver.2=b:1:2:observer;;10.0.0.2:2282\n',
      {},
      ['a a:2281 tls', 'b 10.0.0.2:2282 tls observer'],
    ],
    [
      'prefers the plaintext ports in the server lines',
      'server.1=a:1:2;2181;2281\nserver.2=b:1:2;0.0.0.0:2182;0.0.0.0:2282\n',
      {},
      ['a a:2181', 'b b:2182'],
    ],
    [
      'uses the secure ports in the server lines with --tls',
      'server.1=a:1:2;10.0.0.1:2181;2281\nserver.2=b:1:2;2182;10.0.0.2:2282\n',
      { isTls: true },
      ['a 10.0.0.1:2281 tls', 'b 10.0.0.2:2282 tls'],
    ],
    [
      'queries the local server on loopback',
      `clientPort=2181\nclientPortAddress=0.0.0.0\n${twoServers}`,
      { localId: 2 },
      ['zk-0 zk-0.zk:2181', 'zk-1 loopback:2181'],
    ],
    [
      'queries the local server on its bind address',
      `clientPort=2181\nclientPortAddress=10.0.0.2\n${twoServers}`,
      { localId: 2 },
      ['zk-0 zk-0.zk:2181', 'zk-1 10.0.0.2:2181'],
    ],
    [
      'uses full hostnames if the first labels are equal',
      'server.1=zk.one:1:2\nserver.2=zk.two:1:2\n',
      {},
      ['zk.one zk.one:2181', 'zk.two zk.two:2181'],
    ],
    [
      'names members by their IP addresses',
      'server.1=10.0.0.1:1:2\nserver.2=10.0.0.2:1:2\nserver.3=[fd00::3]:1:2\n',
      {},
      ['10.0.0.1 10.0.0.1:2181', '10.0.0.2 10.0.0.2:2181', 'fd00::3 fd00::3:2181'],
    ],
    [
      'adds the port to the names of servers on one host',
      'server.1=127.0.0.1:1:2;2181\nserver.2=127.0.0.1:3:4;2182\n',
      {},
      ['127.0.0.1:2181 127.0.0.1:2181', '127.0.0.1:2182 127.0.0.1:2182'],
    ],
    ['returns a standalone server if there are no server lines', 'clientPort=2182\n', {}, ['loopback:2182']],
    [
      'queries a standalone server on its bind address',
      'clientPort=2181\nclientPortAddress=10.0.0.1\n',
      {},
      ['10.0.0.1:2181 10.0.0.1:2181'],
    ],
  ])('%s', (_title, text, options, members) => {
    expect(formatMembers(text, options)).toEqual(members);
  });

  it('reads groups and weights', () => {
    const lines = 'group.1=1:2\ngroup.2=3\nweight.2=0\nweight.3=2\n';
    const { members, hasGroups } = membersOf(`${twoServers}server.3=zk-2.zk:2888:3888\n${lines}`);
    expect(hasGroups).toBe(true);
    expect(members.map(({ id, group, weight }) => [id, group, weight])).toEqual([
      [1, 1, 1],
      [2, 1, 0],
      [3, 2, 2],
    ]);
    expect(membersOf(twoServers).hasGroups).toBe(false);
  });

  it('expects the hostnames in the certificates', () => {
    const names = membersOf(twoServers, { localId: 1 }).members.map(({ target }) => target.certificateName);
    expect(names).toEqual(['zk-0.zk', 'zk-1.zk']);
  });

  it.each(['', 'zk-0', 'zk-0:2888', 'zk-0:a:b', '::1:2888:3888', 'zk 0:1:2'])(
    'rejects the server line %j',
    (value) => {
      const ensemble = membersFromConfiguration(new Map([['server.1', value]]), false, undefined);
      expect(ensemble).toMatchObject([{ id: 'invalid-value', subject: 'server.1' }]);
    },
  );
});

describe('membersFromConfiguration with members on one host without client ports', () => {
  const configuration = new Map(parseProperties('server.1=10.0.0.1:1:2\nserver.2=10.0.0.1:3:4\n'));

  it('rejects the members if none is the local server', () => {
    expect(membersFromConfiguration(configuration, false, undefined)).toMatchObject([
      { id: 'member-address-shared', subject: 'server.2' },
    ]);
  });

  it('checks the quorum ports if one member is the local server', () => {
    expect(membersFromConfiguration(configuration, false, 1)).toMatchObject({
      members: [
        { id: 1 },
        { name: 'server.2', assumedPort: { isHostShared: true, quorum: { electionPort: 4 } } },
      ],
    });
  });

  it('uses the client ports from the member list', () => {
    expect(
      membersFromConfiguration(configuration, false, 1, listedLines('10.0.0.1:1:2 10.0.0.1:3:4;2182')),
    ).toMatchObject({
      members: [{ target: { port: 2181 } }, { target: { port: 2182 } }],
    });
  });
});

describe('a peer with a client address', () => {
  const peerOf = (zooCfg: string, listed = '') => {
    const configuration = new Map(parseProperties(zooCfg.replaceAll(' ', '\n')));
    const topology = membersFromConfiguration(configuration, false, 1, listedLines(listed));
    return 'members' in topology ? topology.members[1] : topology;
  };

  it('is queried at its host if only the settings list the address, which may belong to a NAT', () => {
    expect(peerOf('server.1=a:1:2 server.2=b:1:2', 'a:1:2;10.0.0.1:2181 b:1:2;10.0.0.2:2181')).toMatchObject({
      target: { host: 'b' },
      assumedPort: { separateAddress: '10.0.0.2', isHostShared: false },
    });
  });

  it('is not confused with the local server if both list the same loopback address', () => {
    expect(peerOf('server.1=a:1:2;127.0.0.1:2181 server.2=b:1:2;127.0.0.1:2181')).toMatchObject({
      assumedPort: { separateAddress: '127.0.0.1', isHostShared: true },
    });
  });

  it('keeps its name and loopback address if it has its own port on the same machine', () => {
    expect(peerOf('server.1=a:1:2;127.0.0.1:2181 server.2=a:3:4;127.0.0.1:2182')).toMatchObject({
      name: 'a:2182',
      target: { host: '127.0.0.1' },
      assumedPort: { isHostShared: false },
    });
  });

  it('is rejected if it shares another address with the local server', () => {
    expect(peerOf('server.1=a:1:2;10.0.0.1:2181 server.2=b:1:2;10.0.0.1:2181')).toMatchObject([
      { id: 'member-address-shared' },
    ]);
  });
});

it('leaves the ID and role of a host from the command line unknown', () => {
  const target = { host: '::1', port: 2181, mayTryZooCfgPort: false };
  expect(membersFromTargets([target])).toEqual({
    members: [{ id: undefined, name: '[::1]:2181', target, role: undefined, group: 0, weight: 1 }],
    hasGroups: false,
  });
});

describe('membersFromConfiguration client addresses', () => {
  const bothPorts = 'clientPort=2181\nsecureClientPort=2281\n';

  it.each<[text: string, options: object, member: string]>([
    [`${bothPorts}server.1=a:1:2`, {}, 'a a:2181'],
    [`${bothPorts}clientPortAddress=127.0.0.1\nserver.1=a:1:2`, {}, 'a a:2281 tls'],
    [`${bothPorts}clientPortAddress=10.127.0.1\nserver.1=a:1:2`, {}, 'a a:2181'],
    ['clientPortAddress=127.0.0.1\nserver.1=a:1:2', {}, 'a a:2181'],
    [
      `${bothPorts}secureClientPortAddress=[::5]\nserver.1=a:1:2`,
      { isTls: true, localId: 1 },
      'a ::5:2281 tls',
    ],
    ['clientPortAddress=\nserver.1=a:1:2', { localId: 1 }, 'a loopback:2181'],
    ['server.1=a:1:2', { isTls: true }, 'a a:2281 tls'],
    ['server.1=a:1:2;127.0.0.1:2182', {}, 'a 127.0.0.1:2182'],
    ['server.1=a:1:2;10.0.0.10:2182 ', {}, 'a 10.0.0.10:2182'],
    [`${bothPorts}server.1=a:1:2;2182`, {}, 'a a:2182'],
    [`${bothPorts}server.1=127.0.0.1:1:2;127.0.0.1:2182`, {}, '127.0.0.1 127.0.0.1:2182'],
    ['secureClientPort=2281\nserver.1=a:1:2;2181', {}, 'a a:2281 tls'],
    ['secureClientPort=2281\nserver.1=a:1:2;2181;2282', {}, 'a a:2282 tls'],
    ['server.1=a.dc1:1:2\nobserver.2=x\nserver.3.old=x', {}, 'a a.dc1:2181'],
  ])('selects the address for %j with %j', (text, options, member) => {
    expect(formatMembers(text, options)).toEqual([member]);
  });

  it.each(['', 'server.1=a:1:2'])(
    'treats the port derived from the zoo.cfg %j as final, not as a default',
    (text) => {
      expect(membersOf(text).members).toMatchObject([
        { target: { mayTryZooCfgPort: false, isTls: false }, group: 0 },
      ]);
    },
  );
});

it.each(['a b:1:2', 'a:1:2x', 'a:1:2;x', 'a:1:2;x2181', 'a:1:2;2181x', 'a:1:2;1;2;3'])(
  'rejects the malformed server line %s',
  (line) => {
    expect(membersFromConfiguration(new Map([['server.1', line]]), false, 1)).toMatchObject([
      { id: 'invalid-value', severity: 'error', subject: 'server.1' },
    ]);
  },
);

it('ignores keys that only resemble group keys', () => {
  expect(membersOf(`${twoServers}subgroup.1=1\ngroup.1.old=2`).hasGroups).toBe(false);
});
