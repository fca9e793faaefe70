// Tests that a server with a user-supplied zoo.cfg starts from complete transaction logs, or reports why it would not.
import { expect, it } from 'vitest';
import { resolveServer, type Server } from '../../../../src/server/server.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { emptyVolume } from '../../../../src/volume/volume.ts';
import { buildCustomConfigServer } from '../../../support/fixtures/dialects.ts';
import { data, type Environment } from '../../../support/fixtures/volume.ts';

const key = 'snapshot.trust.empty';
const flag = (value: boolean): string => `-Dzookeeper.${key}=${value}`;
const onlyLogs = { ...emptyVolume, ...data, hasValidSnapshot: false, isReplayComplete: true };

function plan(variables: Environment, line: string, overrides: Partial<Server> = {}) {
  const text = `dataDir=/data\nclientPort=2181\n${line}`;
  const server = buildCustomConfigServer(variables, text, { version: '3.9.5' });
  return buildPlan(resolveServer({ ...server, volume: onlyLogs, ...overrides }));
}

it.each<[string, Environment]>([
  ['by default', {}],
  ['although the setting is false', { ZK_SNAPSHOT_TRUST_EMPTY: 'false' }],
  ['after a contrary flag in ZK_JVM_FLAGS', { ZK_JVM_FLAGS: flag(false) }],
])('passes the flag %s', (_title, variables) => {
  const flags = plan(variables, '').plan?.environment.SERVER_JVMFLAGS?.split(' ');
  expect(flags?.findLast((text) => text.includes(key))).toBe(flag(true));
});

it('passes no flag once the volume has a snapshot', () => {
  const { plan: result } = plan({}, '', { volume: { ...emptyVolume, ...data } });
  expect(result?.environment.SERVER_JVMFLAGS).not.toContain(key);
});

const genConfig = { startsServer: false, leavesStartToUser: true };

it.each<[string, Environment, string, Partial<Server>, readonly string[]]>([
  ['notes the rebuild', {}, '', {}, ['note snapshot-rebuilt']],
  ['accepts the line', { JVMFLAGS: flag(false) }, `${key}=true`, {}, []],
  [
    'ignores a flag that is overridden',
    { JAVA_TOOL_OPTIONS: flag(false) },
    '',
    {},
    ['note snapshot-rebuilt'],
  ],
  ['rejects a contrary line', {}, `${key}=false`, {}, ['error snapshot-not-rebuilt']],
  ['rejects a contrary flag', { JVMFLAGS: flag(false) }, '', {}, ['error snapshot-not-rebuilt']],
  [
    'rejects a line that overrides the setting',
    { ZK_SNAPSHOT_TRUST_EMPTY: 'true' },
    `${key}=false`,
    {},
    ['error snapshot-not-rebuilt'],
  ],
  ['warns that zk-gen-config cannot pass the flag', {}, '', genConfig, ['warning snapshot-not-rebuilt']],
  ["accepts the user's flag with zk-gen-config", { JVMFLAGS: flag(true) }, '', genConfig, []],
])('%s', (_title, variables, line, overrides, expected) => {
  const problems = plan(variables, line, overrides).problems.filter(({ id }) => id.startsWith('snapshot-'));
  expect(problems.map(({ severity, id }) => `${severity} ${id}`)).toEqual(expected);
});
