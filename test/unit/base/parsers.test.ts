// Tests the parsers for setting values, with one table of valid input and one of invalid input.
import { describe, expect, it } from 'vitest';
import {
  account,
  address,
  authSchemes,
  boolean,
  directory,
  fourLetterCommands,
  heap,
  hostName,
  idGroups,
  idWeights,
  jvmFlags,
  keywordOr,
  maxJavaInt,
  oneOf,
  type Parser,
  password,
  path,
  port,
  superUser,
  userList,
  version,
  wholeNumber,
} from '../../../src/base/parsers.ts';

/** Returns the parsed value, or the description of the expected input. */
function parse(parser: Parser<unknown>, text: string): unknown {
  const result = parser.parse(text);
  return result.ok ? result.value : { expected: result.expected };
}

const label63 = 'a'.repeat(63);
const label64 = 'a'.repeat(64);
const name253 = `${label63}.${label63}.${label63}.${'b'.repeat(61)}`;
const gibibyte = 1024 ** 3;
const number = wholeNumber(0, maxJavaInt);
const choice = oneOf('INFO', 'WARN');

describe('valid input', () => {
  it.each<[title: string, parser: Parser<unknown>, text: string, value: unknown]>([
    ['a whole number', number, '0', 0],
    ['a whole number', number, '2147483647', 2_147_483_647],
    ['a whole number with leading zeros', number, '0010', 10],
    ['a port', port, '1', 1],
    ['a port', port, '65535', 65_535],
    ['a keyword or directory', keywordOr(['auto', 'off'], directory), 'Auto', 'auto'],
    ['a keyword or directory', keywordOr(['auto', 'off'], directory), '/opt/archive/', '/opt/archive'],
    ['a keyword or number', keywordOr(['off'], number), '5', 5],
    ['false for the keyword off', keywordOr(['off'], number), 'false', 'off'],
    ['false for the choice OFF', oneOf('OFF', 'INFO'), 'False', 'OFF'],
    ['a boolean', boolean, 'true', true],
    ['a boolean', boolean, 'Yes', true],
    ['a boolean', boolean, '1', true],
    ['a boolean', boolean, 'false', false],
    ['a boolean', boolean, 'OFF', false],
    ['a boolean', boolean, '0', false],
    ['a choice', choice, 'WARN', 'WARN'],
    ['a lowercase choice', choice, 'warn', 'WARN'],
    ['a directory', directory, '/var/lib/zookeeper', '/var/lib/zookeeper'],
    ['a directory with trailing slashes', directory, '/data//', '/data'],
    ['a host name', hostName, 'zk-0', 'zk-0'],
    ['a host name in upper case', hostName, 'ZK-0.Example.COM', 'zk-0.example.com'],
    ['a host name with a trailing dot', hostName, 'zk-0.example.com.', 'zk-0.example.com'],
    ['a host name with an underscore', hostName, 'my_zk', 'my_zk'],
    ['a label of 63 characters', hostName, label63, label63],
    ['a name of 253 characters', hostName, name253, name253],
    ['a name of 253 characters with a trailing dot', hostName, `${name253}.`, name253],
    ['an address', address, '127.0.0.1', '127.0.0.1'],
    ['an address', address, 'zk.example.com', 'zk.example.com'],
    ['an IPv6 address', address, '::1', '::1'],
    ['an IPv6 address in brackets', address, '[fd00::1]', 'fd00::1'],
    ['a heap in bytes', heap, '1073741824', { text: '1073741824', bytes: gibibyte }],
    ['a heap', heap, '512m', { text: '512m', bytes: gibibyte / 2 }],
    ['a heap', heap, '2G', { text: '2G', bytes: 2 * gibibyte }],
    ['a heap', heap, '1t', { text: '1t', bytes: 1024 * gibibyte }],
    ['a percentage of the limit', heap, '60%', { percent: 60 }],
    ['the whole limit', heap, '100%', { percent: 100 }],
    [
      'a percentage with a fallback size',
      heap,
      '60% or 2G',
      { percent: 60, otherwise: { text: '2G', bytes: 2 * gibibyte } },
    ],
    ['JVM flags', jvmFlags, '-XX:+UseG1GC  -Dkey=a=b', ['-XX:+UseG1GC', '-Dkey=a=b']],
    ['4lw commands', fourLetterCommands, 'ruok', 'ruok'],
    ['4lw commands', fourLetterCommands, 'ruok,srvr ,  mntr', 'ruok, srvr, mntr'],
    ['4lw commands', fourLetterCommands, '*', '*'],
    ['a user name', account, 'zookeeper', { name: 'zookeeper' }],
    ['a UID', account, '1000', { uid: 1000, gid: 1000 }],
    ['the largest UID', account, '4294967294:1000650000', { uid: 4_294_967_294, gid: 1_000_650_000 }],
    ['a UID and GID', account, '1000:0', { uid: 1000, gid: 0 }],
    ['a version', version, '3.9.4', '3.9.4'],
    [
      'users',
      userList,
      'app:a:b\n\r\nadmin:c ',
      [
        { name: 'app', password: 'a:b' },
        { name: 'admin', password: 'c ' },
      ],
    ],
    ['a version', version, '3.5.4-beta', '3.5.4-beta'],
    ['a password', password, ' a b ', ' a b '],
    ['schemes', authSchemes, 'sasl , x509,sasl', ['sasl', 'x509']],
    ['a super user', superUser, 'x509: CN=admin', { scheme: 'x509', name: 'CN=admin' }],
    ['a super user', superUser, 'sasl:admin', { scheme: 'sasl', name: 'admin' }],
    ['a path', path, '/etc/my files//', '/etc/my files'],
    ['the root', path, '/', '/'],
    ['a path with two slashes inside', path, '/a//b', '/a//b'],
    ['groups', idGroups, '1:2, 3', [[1, 2], [3]]],
    [
      'weights',
      idWeights,
      '1=2, 3=0',
      [
        [1, 2],
        [3, 0],
      ],
    ],
    ['the minimum heap', heap, '2m', { text: '2m', bytes: 2 * 1024 ** 2 }],
  ])('parses %s (case %#)', (_title, parser, text, value) => {
    expect(parse(parser, text)).toEqual(value);
  });

  it('skips blank lines in a user list', () => {
    expect(parse(userList, 'a:b\n \n')).toEqual([{ name: 'a', password: 'b' }]);
  });

  it('accepts a tiny fallback heap, which is unused under a memory limit', () => {
    expect(parse(heap, '60% or 512')).toMatchObject({ percent: 60 });
  });

  it('reads a heap without a unit as bytes', () => {
    expect(parse(heap, String(gibibyte))).toMatchObject({ bytes: gibibyte });
  });
});

describe('invalid input', () => {
  const notNumbers = [
    '',
    ' ',
    'three',
    '-1',
    '+1',
    '2147483648',
    '9'.repeat(400),
    '1.0',
    '1e3',
    '0x10',
    '1 2',
  ];
  const cases: readonly (readonly [title: string, parser: Parser<unknown>, texts: readonly string[]])[] = [
    ['a whole number', number, notNumbers],
    ['a port', port, [...notNumbers, '0', '65536', '999999', 'tcp://10.0.0.1:2181']],
    ['a boolean', boolean, ['', ' ', 'maybe', '-1', '2', '1.0', '0x1', 'truee', 'not true']],
    ['a keyword or directory', keywordOr(['auto', 'off'], directory), ['', 'on', 'auto off', 'data', '/']],
    [
      'users',
      userList,
      ['', '\n', 'app', ':secret', 'app:', 'app: ', 'a b:secret', 'app:one\napp:two', 'app:secret\nadmin'],
    ],
    ['a password', password, ['', ' ', 'a\nb', 'a${b}', 'a\ud800']],
    ['schemes', authSchemes, ['', 'basic', 'sasl x509', 'sasl,basic', 'basic,sasl']],
    ['a super user', superUser, ['', 'admin', 'digest:admin', 'sasl:', 'my sasl:admin', 'sasl:a\nb']],
    ['a path', path, ['', 'etc', './etc', 'a/b', '/a\nb']],
    ['groups', idGroups, ['', '1:', '1:2 a', 'a 1:2', '1=2']],
    ['weights', idWeights, ['', '1', '1=', '1=2 a', 'a 1=2', '1:2']],
    ['a choice', choice, ['', ' ', 'LOUD', 'false', '-1', '99', '1.5', '0x10', 'INFO WARN']],
    [
      'a directory',
      directory,
      [
        '',
        ' ',
        'data',
        './data',
        '/',
        '//',
        '/my data',
        '/a:b',
        "/a'b",
        '/a"b',
        '/a\nb',
        '/ä',
        '/$HOME',
        '-1',
      ],
    ],
    [
      'a host name',
      hostName,
      ['', ' ', '.', '-zk', 'zk-', 'zk..b', 'zk 0', 'zk/0', 'zk:2888', 'zäk', label64, `${name253}b`, '-1'],
    ],
    ['an address', address, ['', ' ', '-1', 'a b', '10.0.0.1/8', 'x::1', '::1 b', label64]],
    [
      'a heap',
      heap,
      [
        '',
        ' ',
        'big',
        '-1',
        '-2G',
        '0',
        '0m',
        '1.5G',
        '0x10',
        '2GB',
        '2 G',
        '0%',
        '101%',
        '60%or2G',
        '2047k',
        '512',
        '9'.repeat(400),
      ],
    ],
    [
      'JVM flags',
      jvmFlags,
      ['', ' ', 'server', '99', '1.5', '0x10', 'a-b', '-Xss1m server', '-Da=\u0000', '-Da=\u007f'],
    ],
    [
      '4lw commands',
      fourLetterCommands,
      ['', ' ', 'ruokk', 'ruo', '-1', '1234', 'ruok;srvr', '*, ruok', 'ruok,'],
    ],
    [
      'an account',
      account,
      [
        '',
        ' ',
        '-1',
        '1.5',
        '0x10',
        ':0',
        '1000:',
        '1000:staff',
        '4294967295',
        '1000:4294967296',
        'a b',
        'a:b',
        '9'.repeat(400),
        'a'.repeat(33),
      ],
    ],
    [
      'a version',
      version,
      ['', ' ', 'latest', '-1', '3', '4.0.0', 'v3.9.4', '3.9.4.1', '0x3', '3.9999', '3.9.4 '],
    ],
  ];
  it.each(cases)('rejects malformed input for %s', (_description, parser, inputs) => {
    const results = inputs.map((input) => ({ input, result: parse(parser, input) }));
    expect(results).toEqual(inputs.map((input) => ({ input, result: { expected: parser.expected } })));
  });

  it.each(['zk:2181', 'db:2181', '10.0.0.1:2181'])('does not mistake %s for an IPv6 address', (text) => {
    expect(address.parse(text).ok).toBe(false);
  });
});

describe('Parser.expected', () => {
  it.each([
    [wholeNumber(1, 255), /from 1 to 255/],
    [port, /port.*1.*65535/],
    [choice, /INFO.*WARN/],
    [boolean, /true.*false/],
  ])('states the accepted range or choices (case %#)', (parser, pattern) => {
    expect(parser.expected).toMatch(pattern);
  });
});
