// Tests how zk-ok chooses the servers to query. The arguments of readTargets are the value of --host, the port
// argument, whether --tls is set, and the environment. A target without a host is queried on loopback.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readTopology } from '../../../src/health/ensemble/discover.ts';
import { readServerConfiguration } from '../../../src/health/server-config.ts';
import { readTargets } from '../../../src/health/targets.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const loopback = { host: undefined, port: 2181, mayTryZooCfgPort: true };

/** Without a configuration directory, the machine's own zoo.cfg would apply. */
const localTargets = (
  port: string | undefined,
  isTls: boolean,
  environment: Record<string, string | undefined>,
) => readTargets(undefined, port, isTls, { ZK_CONF_DIR: '/nowhere', ...environment });

describe('readTargets for the local server', () => {
  it.each<[title: string, port: string | undefined, environment: Record<string, string>, target: object]>([
    ['defaults to port 2181 on loopback', undefined, {}, loopback],
    [
      'prefers the port argument to ZK_CLIENT_PORT',
      '2182',
      { ZK_CLIENT_PORT: '1' },
      { ...loopback, port: 2182, mayTryZooCfgPort: false },
    ],
    [
      'reads the port from ZK_CLIENT_PORT',
      undefined,
      { ZK_CLIENT_PORT: ' 2182 ' },
      { ...loopback, port: 2182, mayTryZooCfgPort: false },
    ],
    [
      'ignores a Kubernetes service link in ZK_CLIENT_PORT',
      undefined,
      { ZK_CLIENT_PORT: 'tcp://10.0.0.1:2181' },
      loopback,
    ],
    ['ignores a blank ZK_CLIENT_PORT', undefined, { ZK_CLIENT_PORT: ' ' }, loopback],
  ])('%s', (_, port, environment, target) => {
    expect(localTargets(port, false, environment)).toEqual([target]);
  });

  it('uses ZK_SECURE_CLIENT_PORT or 2281 with TLS', () => {
    expect(localTargets(undefined, true, { ZK_CLIENT_PORT: '1' })).toEqual([{ ...loopback, port: 2281 }]);
    expect(localTargets(undefined, true, { ZK_SECURE_CLIENT_PORT: '2' })[0]?.port).toBe(2);
  });

  it.each([
    ['127.0.0.2', '127.0.0.2'],
    ['[fd00::1]', 'fd00::1'],
    ['zk-0', 'zk-0'],
    ['0.0.0.0', undefined],
    ['::', undefined],
    ['[::]', undefined],
    ['0:0:0:0:0:0:0:0', undefined],
    [' 0.0.0.0 ', undefined],
    ['', undefined],
  ])('maps the bind address %j to the host %s', (address, host) => {
    expect(localTargets(undefined, false, { ZK_CLIENT_PORT_ADDRESS: address })[0]?.host).toBe(host);
  });
});

it.each([
  { title: 'the bind address with TLS', isTls: true, variables: {}, host: '10.0.0.1' },
  { title: 'loopback in plaintext', isTls: false, variables: {}, host: '127.0.0.1' },
  {
    title: 'the bind address if plaintext is allowed',
    isTls: false,
    variables: { ZK_CLIENT_TLS: 'allow' },
    host: '10.0.0.1',
  },
])('queries a server with ZK_TLS_DIR on $title', ({ isTls, variables, host }) => {
  const environment = { ZK_TLS_DIR: '/tls', ZK_CLIENT_PORT_ADDRESS: '10.0.0.1', ...variables };
  expect(localTargets(undefined, isTls, environment)).toMatchObject([{ host }]);
});

describe('readTargets with --host', () => {
  it.each([
    ['zk-0', ['zk-0:2181']],
    ['zk-0:2182', ['zk-0:2182']],
    ['a,b:3 c', ['a:2181', 'b:3', 'c:2181']],
    [' a b ', ['a:2181', 'b:2181']],
    ['fd00::1', ['fd00::1:2181']],
    ['[fd00::1]:3', ['fd00::1:3']],
    ['[fe80::1%eth0]', ['fe80::1%eth0:2181']],
  ])('parses %s', (text, expected) => {
    const targets = readTargets(text, undefined, false, { ZK_CLIENT_PORT_ADDRESS: '127.0.0.2' });
    expect(targets.map(({ host, port }) => `${host}:${port}`)).toEqual(expected);
    expect(targets.every(({ mayTryZooCfgPort }) => !mayTryZooCfgPort)).toBe(true);
  });

  it.each(['a:b:c', '', 'a:', ':1', 'a:0', 'a:65536', '[a', 'a,:,b'])('rejects %j', (text) => {
    expect(() => readTargets(text, undefined, false, {})).toThrow(
      expect.objectContaining({
        problems: [expect.objectContaining({ id: 'invalid-value', subject: '--host' })],
      }),
    );
  });
});

it.each([
  ['abc', {}, 'port'],
  ['0', {}, 'port'],
  ['65536', {}, 'port'],
  [undefined, { ZK_CLIENT_PORT: 'abc' }, 'ZK_CLIENT_PORT'],
])('rejects the port argument %s with the environment %j', (port, environment, subject) => {
  expect(() => readTargets(undefined, port, false, environment)).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ id: 'invalid-value', subject })] }),
  );
});

describe('readServerConfiguration', () => {
  it('reads zoo.cfg from ZK_CONF_DIR, or else from ZOOCFGDIR', () => {
    using directory = temporaryDirectory();
    writeFileSync(join(directory.path, 'zoo.cfg'), 'clientPort=2182\nssl.keyStore.location: /a b.pem\n');
    const expected = new Map([
      ['clientPort', '2182'],
      ['ssl.keyStore.location', '/a b.pem'],
    ]);
    expect(readServerConfiguration({ ZK_CONF_DIR: directory.path })).toEqual(expected);
    expect(readServerConfiguration({ ZK_CONF_DIR: ' ', ZOOCFGDIR: directory.path })).toEqual(expected);
    expect(readServerConfiguration({ ZK_CONF_DIR: '/nowhere' })).toEqual(new Map());
  });
});

describe("readTargets with another image's variables", () => {
  const withGeneratedZooCfg = (lines: string) => {
    const directory = temporaryDirectory();
    writeFileSync(
      join(directory.path, 'zoo.cfg'),
      `# Written by zk-gen-config at every start; changes are lost.\n${lines}`,
    );
    return directory;
  };

  it.each<[title: string, environment: Record<string, string>, zooCfgLines: string, target: object]>([
    [
      'takes the port from zoo.cfg',
      { ZOO_PORT_NUMBER: '2190' },
      'clientPort=2190\n',
      { host: undefined, port: 2190 },
    ],
    [
      'takes the address from zoo.cfg',
      { ZOOKEEPER_CLIENT_PORT: '2190' },
      'clientPort=2190\nclientPortAddress=127.0.0.2\n',
      { host: '127.0.0.2', port: 2190 },
    ],
    [
      'takes the address of ZK_CLIENT_PORT from zoo.cfg',
      { ZK_CLIENT_PORT: '2190' },
      'clientPort=2190\nclientPortAddress=127.0.0.2\n',
      { host: '127.0.0.2', port: 2190 },
    ],
    [
      'ignores the address of another port',
      { ZK_CLIENT_PORT: '2191' },
      'clientPort=2190\nclientPortAddress=127.0.0.2\n',
      { host: undefined, port: 2191 },
    ],
    [
      'prefers ZK_CLIENT_PORT to zoo.cfg',
      { ZOO_PORT_NUMBER: '2190', ZK_CLIENT_PORT: '2191' },
      'clientPort=2190\n',
      { port: 2191 },
    ],
    [
      'uses the default port if zoo.cfg has none',
      { ZOO_PORT_NUMBER: '2190' },
      '',
      { port: 2181, mayTryZooCfgPort: true },
    ],
  ])('%s', (_title, environment, lines, target) => {
    using directory = withGeneratedZooCfg(lines);
    expect(
      readTargets(undefined, undefined, false, { ...environment, ZOO_CONF_DIR: directory.path }),
    ).toEqual([expect.objectContaining(target)]);
  });

  it('prefers the port argument to zoo.cfg', () => {
    using directory = withGeneratedZooCfg('clientPort=2190\n');
    const environment = { ZOO_PORT_NUMBER: '2190', ZOO_CONF_DIR: directory.path };
    expect(readTargets(undefined, '2192', false, environment)[0]?.port).toBe(2192);
  });
});

it.each(['localhost:2181', 'zk-0'])('points from the port argument %s to --host', (text) => {
  expect(() => readTargets(undefined, text, false, {})).toThrow(
    expect.objectContaining({
      problems: [expect.objectContaining({ fix: expect.stringContaining('--host') })],
    }),
  );
});

it('takes the bind address from the server line of a user-supplied zoo.cfg', () => {
  using directory = temporaryDirectory();
  writeFileSync(join(directory.path, 'myid'), '1\n');
  writeFileSync(
    join(directory.path, 'zoo.cfg'),
    `dataDir=${directory.path}\nserver.1=a:1:2;127.0.0.2:2190\n`,
  );
  expect(readTargets(undefined, undefined, false, { ZK_CONF_DIR: directory.path })).toMatchObject([
    { host: '127.0.0.2', port: 2190 },
  ]);
});

it('trims the values in zoo.cfg, as ZooKeeper does', () => {
  using directory = temporaryDirectory();
  writeFileSync(join(directory.path, 'dynamic'), 'server.1=a:1:2\n');
  writeFileSync(
    join(directory.path, 'zoo.cfg'),
    `ssl.keyStore.location=/a.pem \ndynamicConfigFile=${directory.path}/dynamic \n`,
  );
  const environment = { ZK_CONF_DIR: directory.path };
  expect.soft(readServerConfiguration(environment).get('ssl.keyStore.location')).toBe('/a.pem');
  expect(readTopology(environment, false)).toMatchObject({ members: [{ id: 1 }] });
});

it("takes the peers' client ports from ZK_SERVERS_FILE", () => {
  using directory = temporaryDirectory();
  const ZK_SERVERS_FILE = join(directory.path, 'servers');
  writeFileSync(ZK_SERVERS_FILE, 'a:2888:3888;2191\nb:2888:3888;2192\n');
  writeFileSync(join(directory.path, 'zoo.cfg'), 'server.1=a:2888:3888\nserver.2=b:2888:3888\n');
  expect(readTopology({ ZK_CONF_DIR: directory.path, ZK_SERVERS_FILE }, false)).toMatchObject({
    members: [{ target: { port: 2191 } }, { target: { port: 2192 } }],
  });
});
