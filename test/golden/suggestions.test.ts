// Follows the fixes that suggest a variable, and checks that validation accepts the result.

import { describe, expect, it } from 'vitest';
import type { Problem } from '../../src/base/problem.ts';
import { dialects, unknownVariables } from '../../src/compat/images/known-variables.ts';
import { buildPlan } from '../../src/server/validate.ts';
import { buildImageServer } from '../support/fixtures/dialects.ts';
import { buildHost, buildServer } from '../support/fixtures/settings.ts';

type Environment = Readonly<Record<string, string>>;

const errorIds = (problems: readonly Problem[]) =>
  problems.filter(({ severity }) => severity === 'error').map(({ id }) => id);

describe('unknown-variable', () => {
  it.each(dialects)('suggests no variable that the $name dialect rejects whatever its value', (dialect) => {
    const suggested = dialects
      .flatMap(({ variables }) => Object.keys(variables))
      .flatMap((name) => unknownVariables({ [`${name}X`]: 'yes' }, dialect.name))
      .flatMap(({ fix }) => /^use (\w+)/.exec(fix)?.[1] ?? []);
    const rejected = suggested.filter((name) =>
      buildPlan(buildImageServer({ ZK_DIALECT: dialect.name, [name]: 'yes' })).problems.some(
        ({ id, subject }) =>
          ['security-not-supported', 'variable-misleads-server'].includes(id) && subject === name,
      ),
    );
    expect(suggested.length).toBeGreaterThan(30);
    // This variable lacks only the users, which its error then asks for.
    expect(rejected.filter((name) => name !== 'ZOO_ENABLE_AUTH')).toEqual([]);
  });

  it.each<readonly [Environment, (typeof dialects)[number]['name'] | undefined, RegExp]>([
    [{ ZK_TICKTIME: '2s' }, undefined, /^use ZK_TICK_TIME instead, set to a whole number/],
    [{ ZOO_SERVER_PASSWORD_FILE: '/run/secret' }, 'bitnami', /^use ZOO_SERVER_PASSWORDS_FILE /],
    [{ ZOO_SERVERID: '2' }, 'official', /^use ZOO_MY_ID /],
    [{ ZOOKEEPER_AUTHPROVIDER_1: 'x' }, 'confluent', /ZK_SASL_USERS/],
  ])('adapts the suggestion for %j to the value and to the dialect %s', (environment, dialect, fix) => {
    expect(unknownVariables(environment, dialect)[0]?.fix).toMatch(fix);
  });
});

/** The values that an operator would supply where a fix names only the variable. */
const operatorValues: Environment = { ZK_SASL_USERS: 'app:secret', ZK_TLS_DIR: '/tls' };

describe.each(['3.4.14', '3.6.4', '3.9.4'])('with ZooKeeper %s', (version) => {
  const validate = (environment: Environment) =>
    buildPlan(buildServer({ ZK_REPLICAS: '3', ...environment }, buildHost('zk-0.zk'), { version })).problems;
  const dynamic = version === '3.4.14' ? {} : { ZK_MEMBERSHIP: 'dynamic' };
  const scheme = (value: string) => ({ ZK_EXTRA_CONFIG: `requireClientAuthScheme=${value}` });

  it.each<readonly [string, Environment]>([
    ['client-auth-scheme-ignored', scheme('sasl')],
    ['client-auth-scheme-ignored', scheme('digest')],
    ['client-auth-scheme-ignored', scheme('plain')],
    ['client-auth-scheme-ignored', { ...scheme('sasl'), ...dynamic }],
    ['reconfig-enabled', { ZK_EXTRA_CONFIG: 'reconfigEnabled=true' }],
    ['reconfig-enabled', { ZK_EXTRA_CONFIG: 'reconfigEnabled=true', ZK_GROUPS: '1:2:3' }],
  ])('accepts the settings that the fix for %s suggests for %j', (id, environment) => {
    const fix = validate(environment).find((problem) => problem.id === id)?.fix ?? '';
    const { ZK_EXTRA_CONFIG: _removedLine, ...kept } = environment;
    const changes = [...fix.replace(/\(.*\)/, '').matchAll(/(ZK_\w+?)(?:_FILE)?(?:=(\w+)|(?= |$))/g)].map(
      ([, name = '', value]) => [name, value ?? operatorValues[name]],
    );
    const needsUpgrade = fix.includes('use ZooKeeper 3.6.0');
    expect(fix).toMatch(/^remove /);
    expect(fix.includes('=dynamic')).toBe(fix.includes('zk-entrypoint'));
    expect(errorIds(validate({ ...kept, ...Object.fromEntries(changes) }))).toEqual(
      needsUpgrade ? ['setting-needs-newer-zookeeper'] : [],
    );
  });
});
