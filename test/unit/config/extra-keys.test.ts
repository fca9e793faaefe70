// Tests how each line of ZK_EXTRA_CONFIG is written to zoo.cfg, passed as a JVM flag, or rejected. A key is "managed" if
// the toolkit generates it from a setting. A "companion key" is an additional key that such a setting needs.
import { describe, expect, it } from 'vitest';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { classifyExtraKeys } from '../../../src/config/extra-keys.ts';
import { resolveSettings } from '../../../src/settings/resolve.ts';
import { buildSettings } from '../../support/fixtures/settings.ts';

const classify = (
  lines: string,
  version: string | undefined = '3.9.4',
  environment: Record<string, string> = {},
) => classifyExtraKeys(buildSettings({ ZK_EXTRA_CONFIG: lines, ...environment }), version);

describe('valid entries', () => {
  it.each([
    ['a key that this version reads', 'globalOutstandingLimit=2000', ['globalOutstandingLimit', '2000']],
    [
      'a key from a numbered family',
      'authProvider.1=org.example.Provider',
      ['authProvider.1', 'org.example.Provider'],
    ],
    [
      'a value with spaces, equals signs and hashes',
      'ssl.ciphersuites = a=b # c',
      ['ssl.ciphersuites', 'a=b # c'],
    ],
    [
      'the companion key of a setting that is not set',
      'serverCnxnFactory=x.Netty',
      ['serverCnxnFactory', 'x.Netty'],
    ],
    [
      'a custom key store if ZK_TLS_DIR is not set',
      'ssl.keyStore.location=/store.p12',
      ['ssl.keyStore.location', '/store.p12'],
    ],
  ])('writes %s to zoo.cfg', (_title, text, line) => {
    expect(classify(text)).toEqual({ lines: [line], jvmFlags: [], problems: [] });
  });

  it.each([
    ['jute.maxbuffer=4194304', '-Djute.maxbuffer=4194304'],
    ['readonlymode.enabled=true', '-Dreadonlymode.enabled=true'],
  ])('passes %s as a JVM flag', (text, flag) => {
    expect(classify(text)).toEqual({ lines: [], jvmFlags: [flag], problems: [] });
  });
});

describe('invalid entries', () => {
  it.each<[title: string, text: string, version: string, id: ProblemId, key: string]>([
    ['an invalid value for a managed key', 'tickTime=3s', '3.9.4', 'managed-key', 'tickTime'],
    ['a misspelled key', 'autopurge.purgeInteval=1', '3.9.4', 'misspelt-key', 'autopurge.purgeInteval'],
    [
      'a key that is newer than the server',
      'maxResponseCacheSize=1',
      '3.4.14',
      'key-needs-newer-zookeeper',
      'maxResponseCacheSize',
    ],
    [
      'a key that the server no longer reads',
      'ipReachableTimeout=1',
      '3.9.4',
      'key-of-older-zookeeper',
      'ipReachableTimeout',
    ],
    ['whitespace in a JVM flag', 'jute.maxbuffer=4 194', '3.9.4', 'blanks-in-jvm-flag', 'jute.maxbuffer'],
  ])('rejects %s', (_title, text, version, id, key) => {
    expect(classify(text, version)).toEqual({
      lines: [],
      jvmFlags: [],
      problems: [
        expect.objectContaining({
          id,
          severity: 'error',
          subject: 'ZK_EXTRA_CONFIG',
          message: expect.stringContaining(key),
        }),
      ],
    });
  });

  it('rejects a duplicate key', () => {
    expect(classify('snapCount=1000\nsnapCount=2000')).toMatchObject({
      lines: [['snapCount', '1000']],
      problems: [{ id: 'duplicate-extra-key', severity: 'error', fix: 'keep only one' }],
    });
  });

  it('names --set as the source if the entry came from that flag', () => {
    const flags = new Map([['set', ['tickTime=3000']]]);
    const settings = resolveSettings({ flags, environment: {}, files: new Map() });
    expect(classifyExtraKeys(settings, '3.9.4').problems).toMatchObject([
      { subject: '--set', message: expect.stringContaining('--set') },
    ]);
  });

  it('suggests the intended key', () => {
    const [problem] = classify('autopurge.purgeInteval=1').problems;
    expect(problem?.fix).toBe('did you mean autopurge.purgeInterval?');
  });
});

describe('keys that a setting manages', () => {
  const adminPort = { ZK_ADMIN_PORT: '8080' };
  const securePort = { ZK_SECURE_CLIENT_PORT: '2281' };
  it.each<[line: string, more: Record<string, string>, owner: string, fix: string]>([
    ['tickTime=3000', {}, 'ZK_TICK_TIME', 'remove the line and set ZK_TICK_TIME=3000'],
    [
      'tickTime=3s',
      {},
      'ZK_TICK_TIME',
      'remove the line and set ZK_TICK_TIME to a whole number from 1 to 100000000',
    ],
    [
      'snapshot.trust.empty=true',
      {},
      'ZK_SNAPSHOT_TRUST_EMPTY',
      'remove the line and set ZK_SNAPSHOT_TRUST_EMPTY=true',
    ],
    ['admin.serverPort=8080', {}, 'ZK_ADMIN_PORT', 'remove the line and set ZK_ADMIN_PORT=8080'],
    [
      'admin.enableServer=false',
      {},
      'ZK_ADMIN_PORT',
      'remove the line; admin.enableServer=false is written while ZK_ADMIN_PORT is unset',
    ],
    [
      'admin.enableServer=true',
      {},
      'ZK_ADMIN_PORT',
      'remove the line and set ZK_ADMIN_PORT to a port from 0 to 65535',
    ],
    [
      'admin.enableServer=true',
      adminPort,
      'ZK_ADMIN_PORT',
      'remove the line; admin.enableServer=true is written while ZK_ADMIN_PORT is set',
    ],
    ['admin.enableServer=false', adminPort, 'ZK_ADMIN_PORT', 'remove the line and unset ZK_ADMIN_PORT'],
    [
      'db.autocreate=false',
      {},
      'ZK_ENSEMBLE_STATE',
      'remove the line; db.autocreate=false is always written',
    ],
    [
      'db.autocreate=true',
      {},
      'ZK_ENSEMBLE_STATE',
      'remove the line and set ZK_ENSEMBLE_STATE to one of auto, new, existing',
    ],
    [
      'serverCnxnFactory=x.Netty',
      securePort,
      'ZK_SECURE_CLIENT_PORT',
      'remove the line, or unset ZK_SECURE_CLIENT_PORT',
    ],
    ['server.9=a:1:2', {}, 'ZK_REPLICAS or ZK_SERVERS', 'remove the line and set ZK_REPLICAS or ZK_SERVERS'],
    ['group.1=1:2', {}, 'ZK_GROUPS', 'remove the line and set ZK_GROUPS'],
    ['group1=1:2', {}, 'ZK_GROUPS', 'remove the line and set ZK_GROUPS'],
    ['weight.1=2', {}, 'ZK_WEIGHTS', 'remove the line and set ZK_WEIGHTS'],
    ['weight1=2', {}, 'ZK_WEIGHTS', 'remove the line and set ZK_WEIGHTS'],
  ])('reports %s with %j as managed by %s', (line, environment, owner, fix) => {
    const { lines, problems } = classify(line, '3.9.4', environment);
    expect(lines).toEqual([]);
    expect(problems).toMatchObject([{ subject: 'ZK_EXTRA_CONFIG', fix }]);
    expect(problems[0]?.message).toContain(`${line.split('=')[0]} is managed by ${owner};`);
  });

  // setting-in-extra-config: the line can be applied as its setting. managed-key: it is invalid or conflicts with it.
  it.each<[line: string, more: Record<string, string>, id: ProblemId]>([
    ['tickTime=3000', {}, 'setting-in-extra-config'],
    ['tickTime=3000', { ZK_TICK_TIME: '3000' }, 'setting-in-extra-config'],
    ['tickTime=3000', { ZK_TICK_TIME: '2000' }, 'managed-key'],
    ['tickTime=3s', {}, 'managed-key'],
    ['fastleader.maxNotificationInterval=60000', {}, 'setting-in-extra-config'],
    ['admin.serverPort=8080', {}, 'setting-in-extra-config'],
    ['admin.enableServer=false', {}, 'setting-in-extra-config'],
    ['admin.enableServer=false', adminPort, 'managed-key'],
    ['db.autocreate=false', {}, 'setting-in-extra-config'],
    ['db.autocreate=true', {}, 'managed-key'],
    ['serverCnxnFactory=x.Netty', securePort, 'managed-key'],
    ['server.9=a:1:2', {}, 'managed-key'],
  ])('reports %s with %j as %s', (line, environment, id) => {
    expect(classify(line, '3.9.4', environment).problems.map((problem) => problem.id)).toEqual([id]);
  });

  it.each([
    { line: 'ssl.keyStore.location=/store.p12', environment: { ZK_TLS_DIR: '/tls' }, isManaged: true },
    {
      line: 'ssl.ciphersuites=TLS_AES_128_GCM_SHA256',
      environment: { ZK_TLS_DIR: '/tls' },
      isManaged: false,
    },
    {
      line: 'ssl.quorum.keyStore.location=/store.p12',
      environment: { ZK_TLS_DIR: '/tls' },
      isManaged: false,
    },
    {
      line: 'ssl.quorum.keyStore.location=/store.p12',
      environment: { ZK_QUORUM_TLS_DIR: '/tls' },
      isManaged: true,
    },
    { line: 'quorum.auth.enableSasl=true', environment: { ZK_QUORUM_PASSWORD: 'secret' }, isManaged: true },
    { line: 'quorum.auth.enableSasl=true', environment: {}, isManaged: false },
    {
      line: 'authProvider.sasl=org.example.Provider',
      environment: { ZK_SASL_USERS: 'app:secret' },
      isManaged: true,
    },
    { line: 'enforce.auth.enabled=true', environment: { ZK_REQUIRE_AUTH: 'sasl' }, isManaged: true },
    { line: 'superUser=admin', environment: { ZK_SUPER_USER: 'sasl:admin' }, isManaged: true },
  ])(
    'reports $line with $environment only if the key is managed (managed: $isManaged)',
    ({ line, environment, isManaged }) => {
      const { lines, jvmFlags, problems } = classify(line, '3.9.4', environment);
      expect(problems.map(({ id }) => id)).toEqual(isManaged ? ['managed-key'] : []);
      expect(lines.length + jvmFlags.length).toBe(isManaged ? 0 : 1);
    },
  );
});

describe('unknown keys and suggestions', () => {
  it('writes requireClientAuthScheme but warns that ZooKeeper ignores it', () => {
    expect(classify('requireClientAuthScheme=sasl')).toMatchObject({
      lines: [['requireClientAuthScheme', 'sasl']],
      problems: [{ id: 'client-auth-scheme-ignored', severity: 'warning' }],
    });
  });

  it('writes an unknown key with a warning if no known key is similar', () => {
    expect(classify('org.example.plugin=on')).toMatchObject({
      lines: [['org.example.plugin', 'on']],
      problems: [{ id: 'unknown-key', severity: 'warning', subject: 'ZK_EXTRA_CONFIG' }],
    });
  });

  it('stops suggesting corrections after 100 unknown keys', () => {
    const pluginKeys = Array.from({ length: 100 }, (_, index) => `org.example.key${index}=1`);
    expect(classify([...pluginKeys, 'snapCont=9'].join('\n')).problems.at(-1)?.id).toBe('unknown-key');
  });

  it.each([
    'plugin.server.1',
    'plugin.group',
    'plugin.weight',
    'plugin.quorum.auth.x',
    'quorum.cnxn.threads.size.of.a.plugin.here',
    'plugin.authProvider.sasl',
    'authProvider.sasl2',
    'plugin.enforce.auth.x',
    'sessionRequireClientSASLAuth.of.a.plugin.here',
    'plugin.superUser',
    'superUser.second',
  ])('does not mistake %s for a managed key', (key) => {
    const authSettings = {
      ZK_QUORUM_PASSWORD: 'a',
      ZK_SASL_USERS: 'a:b',
      ZK_REQUIRE_AUTH: 'sasl',
      ZK_SUPER_USER: 'sasl:a',
    };
    expect(classify(`${key}=1`, '3.11.0', authSettings).lines).toEqual([[key, '1']]);
  });

  it('still suggests a correction after 100 known keys', () => {
    const known = Array.from({ length: 100 }, (_, index) => `authProvider.${index}=a\n`).join('');
    expect(classify(`${known}snapCont=1`).problems).toMatchObject([
      { fix: expect.stringContaining('snapCount') },
    ]);
  });

  it.each([
    ['admin.enableServer=1', {}],
    ['admin.serverPort=x', { ZK_ADMIN_PORT: '8080' }],
  ])('states the expected value in the fix for %s', (line, environment) => {
    expect(classify(line, '3.9.4', environment).problems[0]?.fix).toContain('set ZK_ADMIN_PORT to a port');
  });
});

it('warns about a misread value that is passed as a JVM flag', () => {
  expect(classify('leader.nodelay=True')).toMatchObject({
    jvmFlags: ['-Dleader.nodelay=True'],
    problems: [{ id: 'value-ignored', fix: 'write leader.nodelay=true, or remove the line' }],
  });
});
