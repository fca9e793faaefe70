// Tests how a hostname such as zk-2 splits into a base name and an ordinal.
import { describe, expect, it } from 'vitest';
import { resolveHostname } from '../../../src/settings/hostname.ts';
import { displayName } from '../../../src/settings/resolve.ts';
import { buildHost, buildSettings } from '../../support/fixtures/settings.ts';

describe('resolveHostname', () => {
  const name63 = `${'a'.repeat(61)}-0`;
  const none = { base: undefined, ordinal: undefined };
  it.each([
    ['an ordinal', 'zk-0', { short: 'zk-0', base: 'zk', ordinal: 0 }],
    ['two digits', 'zk-10', { base: 'zk', ordinal: 10 }],
    ['a leading zero, which is not octal', 'zk-08', { base: 'zk', ordinal: 8 }],
    ['hyphens in the name', 'my-zk-2', { base: 'my-zk', ordinal: 2 }],
    ['digits in the name', 'zk-1-2', { base: 'zk-1', ordinal: 2 }],
    ['upper case', 'ZK-1', { short: 'zk-1', base: 'zk', ordinal: 1 }],
    ['a trailing dot', 'zk-1.', { short: 'zk-1', ordinal: 1, domain: undefined }],
    ['63 characters', name63, { short: name63, base: 'a'.repeat(61), ordinal: 0 }],
    ['no ordinal', 'zk', none],
    ['an ordinal without a hyphen', 'zk1', none],
    ['no name before the ordinal', '-1', none],
    ['nothing after the hyphen', 'zk-', none],
    ['a word after the hyphen', 'zk-one', none],
    ['a fraction for an ordinal', 'zk-1_5', none],
    ['too many digits for an ordinal', `zk-${'9'.repeat(40)}`, none],
    ['no characters', '', none],
  ])('parses a name with %s', (_what, name, names) => {
    const hostname = resolveHostname({ name, isPod: true }, buildSettings({}));
    expect({ base: undefined, ordinal: undefined, domain: undefined, ...hostname }).toMatchObject(names);
  });
});

// `ordinal` is the effective ordinal. `nameOrdinal` is set only if the hostname itself contains one.
it.each([
  ['the StatefulSet name', 'zk', { short: 'zk', base: 'zk', ordinal: 1 }],
  [
    'a pod name, whose ordinal takes precedence',
    'zk-2',
    { short: 'zk-2', base: 'zk', ordinal: 2, nameOrdinal: 2 },
  ],
])('resolveHostname combines ZK_POD_INDEX=1 with %s', (_what, name, names) => {
  expect(resolveHostname(buildHost(name), buildSettings({ ZK_POD_INDEX: '1' }))).toEqual(names);
});

describe('the domain in resolveHostname', () => {
  const machine = { name: 'zk-1', fullName: 'zk-1.zk.default.svc.cluster.local', isPod: true };
  it.each([
    ['comes from the hosts file', machine, {}, 'zk.default.svc.cluster.local'],
    ['comes from a qualified host name', { name: 'zk-1.lan', isPod: false }, {}, 'lan'],
    ['drops the trailing dot of the host name', { name: 'zk-1.lan.', isPod: false }, {}, 'lan'],
    [
      'is converted to lower case',
      { ...machine, name: 'ZK-1', fullName: 'ZK-1.ZK.Example' },
      {},
      'zk.example',
    ],
    [
      'drops the trailing dot in the hosts file',
      { ...machine, fullName: 'zk-1.zk.example.' },
      {},
      'zk.example',
    ],
    ['prefers ZK_DOMAIN', machine, { ZK_DOMAIN: 'given.example' }, 'given.example'],
    ['normalizes ZK_DOMAIN', machine, { ZK_DOMAIN: 'Given.Example.' }, 'given.example'],
    ['comes from ZK_HOST_NAME', machine, { ZK_HOST_NAME: 'zk-1.other.example' }, 'other.example'],
    [
      'comes from the hosts file for a configured short name',
      machine,
      { ZK_HOST_NAME: 'zk-1' },
      'zk.default.svc.cluster.local',
    ],
    ['ignores the entry of another host', machine, { ZK_HOST_NAME: 'zk-2' }, undefined],
    ['ignores a host whose name only starts the same', { ...machine, name: 'zk' }, {}, undefined],
    ['is undefined if no source has one', { name: 'zk-1', isPod: true }, {}, undefined],
  ])('%s', (_what, host, environment, domain) => {
    expect(resolveHostname(host, buildSettings(environment)).domain).toBe(domain);
  });
});

it('resolveHostname prefers ZK_HOST_NAME to the name of the machine', () => {
  const names = resolveHostname(buildHost('other-7.lan'), buildSettings({ ZK_HOST_NAME: 'zk-2.zk.example' }));
  expect(names).toMatchObject({ short: 'zk-2', base: 'zk', ordinal: 2, domain: 'zk.example' });
});

it.each([
  ['the alias that set it', { ZOOKEEPER_HOME: '/zk' }, 'ZOOKEEPER_HOME'],
  ['its variable if it is unset', {}, 'ZK_HOME'],
])('displayName names a setting after %s', (_what, environment, expected) => {
  expect(displayName(buildSettings(environment), 'home')).toBe(expected);
});
