// Tests when the heap starts below its maximum, and at which size.
import { expect, it } from 'vitest';
import { withoutInitialHeap } from '../../../../src/config/jvm/initial-heap.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildHost, buildServer } from '../../../support/fixtures/settings.ts';

type Machine = NonNullable<Parameters<typeof buildServer>[2]>;
const mebibyte = 1024 ** 2;

function plan(environment: Readonly<Record<string, string>>, machine: Machine) {
  return buildPlan(buildServer({ ZK_REPLICAS: '1', ...environment }, buildHost('zk-0'), machine)).plan;
}

const javaEnv = (machine: Machine): string =>
  plan({}, machine)?.files.find(({ path }) => path.endsWith('/java.env'))?.text ?? '';

const withReadOnly = (text: string): Machine => ({
  snapshotBytes: 50 * mebibyte,
  confFiles: { 'java.env': { path: '/conf/java.env', text, author: 'toolkit', isReadOnly: true } },
});

it.each<[string, Readonly<Record<string, string>>, Machine, string]>([
  ['starts small without data', {}, {}, '2G 32m'],
  ['follows the snapshot', {}, { snapshotBytes: 50 * mebibyte }, '2G 320m'],
  ['never exceeds the maximum', {}, { snapshotBytes: 500 * mebibyte }, '2G 2G'],
  ['starts small with another collector', { ZK_JVM_FLAGS: '-XX:+UseZGC' }, {}, '2G 32m'],
  ['is fixed by ZK_HEAP_SIZE', { ZK_HEAP_SIZE: '2G' }, {}, '2G 2G'],
  ['is fixed by -Xmx', { ZK_JVM_FLAGS: '-Xmx2G' }, {}, '2G 2G'],
  ['is fixed by a limit', {}, { memoryLimitBytes: 3414 * mebibyte }, '2048m 2048m'],
  ['is fixed by a young generation size', { ZK_JVM_FLAGS: '-Xmn512m' }, {}, '2G 2G'],
  ['is fixed by a minimum', {}, { jvmEnvironment: { _JAVA_OPTIONS: '-XX:MinHeapSize=1g' } }, '2G 2G'],
  ['keeps -Xms', { ZK_JVM_FLAGS: '-Xms1g' }, {}, '2G 1g'],
  ['adopts -Xms from JAVA_TOOL_OPTIONS', {}, { jvmEnvironment: { JAVA_TOOL_OPTIONS: '-Xms1g' } }, '2G 1024m'],
  ['caps that -Xms at the maximum', {}, { jvmEnvironment: { JAVA_TOOL_OPTIONS: '-Xms4g' } }, '2G 2G'],
  [
    'stays within -Xmx in JDK_JAVA_OPTIONS',
    {},
    { snapshotBytes: 50 * mebibyte, jvmEnvironment: { JDK_JAVA_OPTIONS: '-Xmx200m' } },
    '2G 200m',
  ],
  [
    'keeps even a fixed heap within -Xmx in _JAVA_OPTIONS',
    { ZK_HEAP_SIZE: '1g' },
    { jvmEnvironment: { _JAVA_OPTIONS: '-Xmx200m' } },
    '1g 200m',
  ],
  [
    'keeps a heap that a limit has lowered within -Xmx in _JAVA_OPTIONS',
    { ZK_JVM_FLAGS: '-Xmx4g' },
    { memoryCeilingBytes: 1024 * mebibyte, jvmEnvironment: { _JAVA_OPTIONS: '-Xmx200m' } },
    '4g 200m',
  ],
  ['keeps the size in a read-only java.env', {}, withReadOnly(javaEnv({})), '2G 32m'],
  [
    'keeps a fixed size in a read-only java.env',
    {},
    withReadOnly(javaEnv({}).replace(/32m \S+/, '2G')),
    '2G 2G',
  ],
])('the initial heap %s', (_title, environment, machine, sizes) => {
  const heap = plan(environment, machine)?.heap;
  expect(`${heap?.max.text} ${heap?.initial.text}`).toBe(sizes);
});

it.each<[string, Machine, string | undefined]>([
  ['limits the young generation of a small heap', {}, '128m'],
  ['raises that limit for a large tree', { snapshotBytes: 200 * mebibyte }, '405m'],
  ['sets no limit for a fixed heap', { memoryLimitBytes: 1024 * mebibyte }, undefined],
  [
    "sets no limit for the user's collector",
    { jvmEnvironment: { JAVA_TOOL_OPTIONS: '-XX:+UseZGC' } },
    undefined,
  ],
  ["yields to the user's limit", { jvmEnvironment: { JDK_JAVA_OPTIONS: '-XX:MaxNewSize=1g' } }, undefined],
  ["sets no limit for the user's maximum", { jvmEnvironment: { _JAVA_OPTIONS: '-Xmx128m' } }, undefined],
])('%s', (_title, machine, size) => {
  expect(/-XX:MaxNewSize=(\w+)/.exec(javaEnv(machine))?.[1]).toBe(size);
});

it('compares java.env regardless of the size of the data', () => {
  const [empty, filled] = [javaEnv({}), javaEnv({ snapshotBytes: 200 * mebibyte })];
  expect(filled).not.toBe(empty);
  expect(withoutInitialHeap(filled)).toBe(withoutInitialHeap(empty));
});
