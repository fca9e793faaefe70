// Tests ZK_SERVER_HEAP=omit, with which ZooKeeper 3.10 lets -XX:MaxRAMPercentage size the heap, in a real shell.
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer } from '../../../support/fixtures/dialects.ts';
import { userFiles } from '../../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;

const omit = { ZK_SERVER_HEAP: 'omit' };
const percentage = '-XX:MaxRAMPercentage=25';
const native = { ZK_REPLICAS: '1' };
const official = { ZOO_MY_ID: '1' };
const ignored = ['heap-percentage-ignored'];

/** Returns the -Xmx that the JVM applies, or else the percentage, and the heap's problems. */
function launch(version: string, variables: Variables, script = '') {
  const confFiles = script ? userFiles({ 'zookeeper-env.sh': script }) : {};
  const server = buildImageServer(variables, {}, { version, confFiles, memoryLimitBytes: 1024 ** 3 });
  const { plan, problems } = buildPlan(server);
  const javaEnv = plan?.files.find(({ path }) => path.endsWith('/java.env'))?.text ?? 'exit';
  const skipsFlag = version === '3.10.0' ? `[ "\${ZK_SERVER_HEAP:-}" = omit ]` : 'false';
  const zkEnv = `${skipsFlag} || printf %s "-Xmx\${ZK_SERVER_HEAP:-1000}m "; printf %s "$SERVER_JVMFLAGS"`;
  const { stdout } = spawnSync('/bin/sh', ['-euc', [script, javaEnv, zkEnv].join('\n')], {
    env: variables,
    encoding: 'utf8',
  });
  expect(stdout).not.toContain('omit');
  const flags = stdout.split(' ');
  return {
    heap: flags.findLast((flag) => flag.startsWith('-Xmx')) ?? flags.find((flag) => flag === percentage),
    problems: problems
      .filter(({ id, severity }) => id.includes('heap') || severity === 'error')
      .map(({ id }) => id),
  };
}

it.each<[Variables, string, readonly string[]]>([
  [{ ...official, SERVER_JVMFLAGS: percentage }, '-Xmx256m', []],
  [{ ...native, JVMFLAGS: percentage }, '-Xmx256m', []],
  [{ ...native, JAVA_TOOL_OPTIONS: percentage }, '-Xmx256m', []],
  [official, '-Xmx614m', []],
  [{ ...official, SERVER_JVMFLAGS: '-Xmx300m' }, '-Xmx300m', []],
  [{ ...native, ZK_HEAP_SIZE: '300m', SERVER_JVMFLAGS: percentage }, '-Xmx300m', ignored],
])('applies omit in the environment with %j', (variables, heap, problems) => {
  for (const version of ['3.9.7', '3.10.0'])
    expect(launch(version, { ...omit, ...variables })).toEqual({ heap, problems });
});

const both = `ZK_SERVER_HEAP=omit\nSERVER_JVMFLAGS=${percentage}`;

it.each<[string, Variables, string, readonly string[]]>([
  [both, official, percentage, []],
  [`SHARE=25; ${both.replace('=25', '=$SHARE')}`, native, percentage, []],
  ['ZK_SERVER_HEAP=omit', { ...native, SERVER_JVMFLAGS: percentage }, percentage, []],
  [`SERVER_JVMFLAGS=${percentage}`, { ...official, ...omit }, percentage, []],
  [`if false; then ${both}; fi`, native, '-Xmx614m', []],
  ['if false; then ZK_SERVER_HEAP=omit; fi', { ...native, SERVER_JVMFLAGS: percentage }, '-Xmx614m', []],
  ['ZK_SERVER_HEAP=omit', native, '-Xmx614m', []],
  ['ZK_SERVER_HEAP=128', { ...official, ...omit }, '-Xmx128m', []],
  [both, { ...native, ZK_HEAP_SIZE: '300m' }, '-Xmx300m', ignored],
  [both.replace('=25', '=95'), native, '', ['heap-near-limit']],
])('runs the script %j with %j', (script, variables, heap, problems) => {
  expect(launch('3.10.0', variables, script)).toEqual({ heap: heap || undefined, problems });
});

it("keeps the default heap and warns if the release does not know a script's omit", () => {
  expect(launch('3.9.7', native, both)).toEqual({ heap: '-Xmx614m', problems: ignored });
});
