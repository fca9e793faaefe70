import { describe, expect, it } from 'vitest';
import { hostInAddress } from '../../../src/zookeeper/address.ts';
import { type Member, parseMembers, reportedMemberList } from '../../../src/zookeeper/member.ts';
import { formatListedServer, toListedServer } from '../../../src/zookeeper/member-list.ts';

const member = (id: number, host: string, overrides: Partial<Member> = {}): Member => ({
  id,
  host,
  serverPort: 2888,
  electionPort: 3888,
  role: 'participant',
  ...overrides,
});

const three = [member(1, 'zk1'), member(2, 'zk2'), member(3, 'zk3')];

describe('parseMembers', () => {
  it.each<[notation: string, text: string, members: readonly Member[]]>([
    ['one member', 'zk1:2888:3888', [member(1, 'zk1')]],
    ['spaces', 'zk1:2888:3888 zk2:2888:3888  zk3:2888:3888', three],
    ['line breaks', '\nzk1:2888:3888\nzk2:2888:3888\r\nzk3:2888:3888\n', three],
    ['commas', 'zk1:2888:3888,zk2:2888:3888, zk3:2888:3888', three],
    ['semicolons', 'zk1:2888:3888;zk2:2888:3888;zk3:2888:3888', three],
    [
      'zoo.cfg server lines',
      'server.3=zk3:2888:3888 server.1=zk1:2888:3888',
      [member(3, 'zk3'), member(1, 'zk1')],
    ],
    ['::ID suffixes', 'zk1:2888:3888::7,zk2:2888:3888::8', [member(7, 'zk1'), member(8, 'zk2')]],
    [
      'client ports',
      'server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2182',
      [member(1, 'zk1', { clientPort: 2181 }), member(2, 'zk2', { clientPort: 2182 })],
    ],
    [
      'client ports with an address',
      'zk1:2888:3888;0.0.0.0:2181 zk2:2888:3888;[::]:2181',
      [member(1, 'zk1', { clientPort: 2181 }), member(2, 'zk2', { clientPort: 2181 })],
    ],
    [
      'client ports, separated by semicolons',
      'zk1:2888:3888;2181;zk2:2888:3888;2181',
      [member(1, 'zk1', { clientPort: 2181 }), member(2, 'zk2', { clientPort: 2181 })],
    ],
    [
      'ZooKeeper 3.10 lines with a TLS client port',
      'zk1:2888:3888;zk1:2181;zk1:2281 zk2:2888:3888;;2281 zk3:2888:3888:participant;2181;[::]:2282',
      [
        member(1, 'zk1', { clientPort: 2181, secureClientPort: 2281 }),
        member(2, 'zk2', { secureClientPort: 2281 }),
        member(3, 'zk3', { clientPort: 2181, secureClientPort: 2282 }),
      ],
    ],
    [
      'roles',
      'zk1:2888:3888:participant zk2:2888:3888:OBSERVER;2181',
      [member(1, 'zk1'), member(2, 'zk2', { role: 'observer', clientPort: 2181 })],
    ],
    [
      'different ports on one host',
      '127.0.0.1:2888:3888 127.0.0.1:2889:3889',
      [member(1, '127.0.0.1'), member(2, '127.0.0.1', { serverPort: 2889, electionPort: 3889 })],
    ],
    ['upper case and a trailing dot', 'ZK1.Example.COM.:2888:3888', [member(1, 'zk1.example.com')]],
    ['IPv6 in brackets', '[fd00::A]:2888:3888', [member(1, 'fd00::a')]],
    ['the id 0', 'server.0=zk0:2888:3888', [member(0, 'zk0')]],
  ])('accepts %s', (_notation, text, value) => {
    expect(parseMembers(text)).toEqual({ ok: true, value });
  });

  it.each([
    ['an empty list', ''],
    ['only separators', ' , ;'],
    ['a host without ports', 'zk1'],
    ['a negative number', '-1'],
    ['a missing election port', 'zk1:2888'],
    ['a missing host', ':2888:3888'],
    ['the port 0', 'zk1:0:3888'],
    ['a port out of range', 'zk1:2888:65536'],
    ['a huge port', `zk1:2888:${'9'.repeat(50)}`],
    ['a float for a port', 'zk1:2888.5:3888'],
    ['a hexadecimal port', 'zk1:0xB48:3888'],
    ['a client port out of range', 'zk1:2888:3888;70000'],
    ['an unknown role', 'zk1:2888:3888:leader'],
    ['IPv6 without brackets', 'fd00::a:2888:3888'],
    ['a bad member among good ones', 'zk1:2888:3888 zk2:2888 zk3:2888:3888'],
    ['a non-numeric ID', 'server.one=zk1:2888:3888'],
    ['two ids for one member', 'server.1=zk1:2888:3888::2'],
  ])('rejects %s', (_what, text) => {
    expect(parseMembers(text)).toMatchObject({ ok: false, expected: expect.stringMatching(/^members/) });
  });

  it('identifies the invalid entry', () => {
    expect(parseMembers('zk1:2888:3888 zk2:2888')).toMatchObject({ ok: false, part: 'zk2:2888' });
  });
});

describe('toListedServer', () => {
  it.each<[string, Member, readonly [string, string]]>([
    ['renders the host and ports', member(1, 'zk-0.zk'), ['server.1', 'zk-0.zk:2888:3888']],
    [
      'renders the role of an observer',
      member(4, 'zk4', { role: 'observer' }),
      ['server.4', 'zk4:2888:3888:observer'],
    ],
    ['puts an IPv6 address in brackets', member(2, 'fd00::a'), ['server.2', '[fd00::a]:2888:3888']],
    ['omits the client port', member(1, 'zk1', { clientPort: 2181 }), ['server.1', 'zk1:2888:3888']],
  ])('%s', (_what, input, line) => {
    expect(formatListedServer(toListedServer(input))).toBe(line.join('='));
  });

  it('round-trips through parseMembers', () => {
    const input = member(5, 'fd00::5', { role: 'observer' });
    expect(parseMembers(formatListedServer(toListedServer(input)))).toEqual({ ok: true, value: [input] });
  });
});

it.each([
  ['zk1', 'zk1'],
  ['10.0.0.1', '10.0.0.1'],
  ['::1', '[::1]'],
])('formats the host %s as %s', (host, text) => {
  expect(hostInAddress(host)).toBe(text);
});

it.each([
  ['a:1:65535,', true],
  ['server.2=a:1:2::2', true],
  ['a:1:2;2181;65536', false],
])('decides whether %j is a valid member list: %s', (text, ok) => {
  expect(parseMembers(text).ok).toBe(ok);
});

describe('reportedMemberList', () => {
  const settings = 'clientPort=2181\ndataDir=/data/version-2\nserverId=1\npeerType=0\n';
  const members =
    'server.1=a:2888:3888:participant;0.0.0.0:2181\nserver.7=b:2888:3888:observer\nversion=1000000a0';
  const reply = `${settings}membership: \n${members}`;

  it.each([
    ['a conf reply', reply],
    ['a reply on one line', reply.replaceAll('\n', ' ')],
    ['a reply with Windows line endings', reply.replaceAll('\n', '\r\n')],
    ['the text of /zookeeper/config', members],
  ])('takes the server lines from %s', (_title, text) => {
    const value = [member(1, 'a', { clientPort: 2181 }), member(7, 'b', { role: 'observer' })];
    expect(reportedMemberList.parse(text)).toEqual({ ok: true, value });
  });

  it('names the lines to keep if the reply has no membership', () => {
    expect(reportedMemberList.parse(settings)).toMatchObject({
      expected: expect.stringContaining('only the server.ID= lines'),
    });
  });

  it('rejects a mistyped server line', () => {
    expect(reportedMemberList.parse(reply.replace('server.7', 'sever.7')).ok).toBe(false);
  });
});

it('rejects a list far above the limit before the rules compare its members', () => {
  expect(parseMembers('zk:2888:3888 '.repeat(20_000))).toEqual({
    ok: false,
    expected: 'at most 255 members instead of 20000',
  });
});
