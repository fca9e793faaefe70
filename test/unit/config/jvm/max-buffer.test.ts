// Tests how ZK_MAX_BUFFER and the JVM flags determine jute.maxbuffer, and the warnings for flags without effect.
import { expect, it } from 'vitest';
import { resolveMaxBuffer } from '../../../../src/config/jvm/max-buffer.ts';
import { findRuleProblems } from '../../../support/fixtures/rules.ts';
import {
  buildHost,
  buildServer,
  buildSettings,
  renderFiles,
  userFiles,
} from '../../../support/fixtures/settings.ts';

type Environment = Readonly<Record<string, string>>;

const host = buildHost('zk-0.zk.default.svc.cluster.local');

function findWarnings(environment: Environment, script?: string) {
  const confFiles = script ? userFiles({ 'java.env': script }) : {};
  return findRuleProblems(environment, { jvmEnvironment: environment, confFiles }).filter(({ id }) =>
    id.startsWith('maxbuffer-'),
  );
}

it.each<[Environment, number | undefined]>([
  [{}, undefined],
  [{ ZK_MAX_BUFFER: '4M' }, 4_194_304],
  [{ ZK_MAX_BUFFER: '1536Ki' }, 1_572_864],
  [{ ZK_MAX_BUFFER: '2000000' }, 2_000_000],
  [{ ZK_JVM_FLAGS: '-Djute.maxbuffer=0x400000' }, 4_194_304],
  [{ ZK_JVM_FLAGS: '-Djute.maxbuffer=01000' }, 512],
  [{ ZK_EXTRA_CONFIG: 'jute.maxbuffer=5000' }, 5000],
  [{ JAVA_TOOL_OPTIONS: '-Djute.maxbuffer=5000' }, 5000],
  [{ JAVA_TOOL_OPTIONS: '-Djute.maxbuffer="5000"' }, 5000],
  [{ ZK_MAX_BUFFER: '4M', JAVA_TOOL_OPTIONS: '-Djute.maxbuffer=5000' }, 4_194_304],
  [{ ZK_MAX_BUFFER: '4M', JVMFLAGS: '-Djute.maxbuffer=5000' }, 5000],
  [{ ZK_MAX_BUFFER: '4M', JVMFLAGS: '-Djute.maxbuffer=4m' }, 0xfffff],
])('resolves %j to %s bytes', (environment, bytes) => {
  const { settings, allJvmFlags } = buildServer(environment, host, { jvmEnvironment: environment });
  expect(resolveMaxBuffer(settings, allJvmFlags)?.bytes).toBe(bytes);
});

it.each(['4', '1G', '1024M', '-1', 'large'])('rejects ZK_MAX_BUFFER=%s', (text) => {
  expect(buildSettings({ ZK_MAX_BUFFER: text }).problems).toMatchObject([{ id: 'invalid-value' }]);
});

it.each<[Environment, readonly string[]]>([
  [{}, []],
  [{ ZK_MAX_BUFFER: '4M' }, ['CLIENT 4194304', 'SERVER 4194304']],
  [{ ZK_JVM_FLAGS: '-Djute.maxbuffer=0x400000' }, ['CLIENT 4194304', 'SERVER 0x400000']],
  [{ ZK_MAX_BUFFER: '64K' }, ['SERVER 65536']],
])('passes %j to the JVMs as %j', (environment, expected) => {
  const text = [...renderFiles({ ZK_REPLICAS: '3', ...environment }, host).values()].join('\n');
  const flags = [...text.matchAll(/^(\w+)_JVMFLAGS=.*-Djute\.maxbuffer=(\w+)/gm)];
  expect(flags.map(([, jvm, value]) => `${jvm} ${value}`)).toEqual(expected);
});

it.each<Environment>([
  { ZK_JVM_FLAGS: '-Djute.maxbuffer=4m' },
  { ZK_JVM_FLAGS: '-Djute.maxbuffer="4194304"' },
  { ZK_JVM_FLAGS: '-Djute.maxbuffer=4.194304e+06' },
  { ZK_JVM_FLAGS: '-Djute.maxBuffer=4194304' },
  { ZK_JVM_FLAGS: '-Djute.max.buffer.size=4194304' },
  { JVMFLAGS: '-Dzookeeper.jute.maxbuffer=0x400000' },
  { JAVA_TOOL_OPTIONS: '-Djut.maxbufer=4194304' },
  { ZK_EXTRA_CONFIG: 'jute.maxbuffer=4MB' },
])('warns about %j, and gives the right form', (environment) => {
  expect(findWarnings(environment)).toMatchObject([
    { id: 'maxbuffer-flag-ignored', fix: expect.stringContaining('-Djute.maxbuffer=4194304') },
  ]);
});

it.each(['=4294967296', '=$SIZE', ''])('warns about -Djute.maxbuffer%s', (value) => {
  expect(findWarnings({ ZK_JVM_FLAGS: `-Djute.maxbuffer${value}` })).toMatchObject([
    { id: 'maxbuffer-flag-ignored' },
  ]);
});

it('accepts the extra size, and a value that a script computes', () => {
  const environment = { ZK_JVM_FLAGS: '-Dzookeeper.jute.maxbuffer.extrasize=2048' };
  expect(findWarnings(environment, 'JVMFLAGS="-Djute.maxbuffer=$SIZE"')).toEqual([]);
});
