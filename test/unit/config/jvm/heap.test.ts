// Tests how the heap size follows from ZK_HEAP_SIZE, the operator's JVM flags and the container's memory limit.
import { describe, expect, it } from 'vitest';
import { commandLineJvmFlags, type JvmEnvironment } from '../../../../src/config/jvm/flags.ts';
import { heapSize, resolveHeap } from '../../../../src/config/jvm/heap.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer } from '../../../support/fixtures/dialects.ts';
import { buildSettings } from '../../../support/fixtures/settings.ts';

const mebibyte = 1024 ** 2;
/** The fallback size in a setting such as "50% or 2G", which applies if there is no memory limit. */
const otherwise = { text: '2G', bytes: 2048 * mebibyte };

describe('heapSize', () => {
  // Columns: title, parsed ZK_HEAP_SIZE, memory limit in bytes, expected size.
  it.each([
    ['returns a fixed size', { text: '512m', bytes: 512 * mebibyte }, undefined, '512m'],
    [
      'ignores the memory limit for a fixed size',
      { text: '512m', bytes: 512 * mebibyte },
      100 * mebibyte,
      '512m',
    ],
    ['computes a percentage of the limit', { percent: 60 }, 1000 * mebibyte, '600m'],
    ['rounds down to whole MiB', { percent: 60 }, 1001 * mebibyte - 1, '600m'],
    ['returns at least 1 MiB', { percent: 1 }, 10 * mebibyte, '1m'],
    ['prefers the percentage to the fallback', { percent: 50, otherwise }, 1024 * mebibyte, '512m'],
    ['uses the fallback without a limit', { percent: 50, otherwise }, undefined, '2G'],
    ['returns undefined without a limit or fallback', { percent: 50 }, undefined, undefined],
  ])('%s', (_title, heap, limit, text) => {
    expect(heapSize(heap, limit)?.text).toBe(text);
  });

  it('returns the size of a percentage in bytes', () => {
    expect(heapSize({ percent: 50 }, 1024 * mebibyte)).toEqual({ text: '512m', bytes: 512 * mebibyte });
  });
});

function resolve(environment: Readonly<Record<string, string>>, jvmEnvironment: JvmEnvironment = {}) {
  const settings = buildSettings(environment);
  return resolveHeap(settings, commandLineJvmFlags(settings, jvmEnvironment), undefined);
}

describe('resolveHeap', () => {
  it.each<
    [
      title: string,
      environment: Readonly<Record<string, string>>,
      jvmEnvironment: JvmEnvironment,
      max: string,
      initial: string,
    ]
  >([
    ['uses the default', {}, {}, '2G', '2G'],
    ['uses ZK_HEAP_SIZE', { ZK_HEAP_SIZE: '1G' }, {}, '1G', '1G'],
    ['uses -Xmx from JVMFLAGS', {}, { JVMFLAGS: '-Xmx1024m' }, '1024m', '1024m'],
    ['uses -Xmx from SERVER_JVMFLAGS', {}, { SERVER_JVMFLAGS: '-Xmx1024m' }, '1024m', '1024m'],
    ['uses -Xmx from ZK_JVM_FLAGS', { ZK_JVM_FLAGS: '-Xmx1024m' }, {}, '1024m', '1024m'],
    ['prefers -Xmx to ZK_HEAP_SIZE', { ZK_HEAP_SIZE: '1G' }, { JVMFLAGS: '-Xmx4g' }, '4g', '4g'],
    ['finds -Xmx among other flags', {}, { JVMFLAGS: ' -Da=b\t-Xmx1g\n-Dc=-Xmx9g ' }, '1g', '1g'],
    ['ignores -Xms inside a property value', {}, { JVMFLAGS: '-Dc=-Xms9g' }, '2G', '2G'],
    ['uses -Xms with the default maximum', {}, { JVMFLAGS: '-Xms512m' }, '2G', '512m'],
    ['uses both -Xms and -Xmx', {}, { JVMFLAGS: '-Xms512m -Xmx1g' }, '1g', '512m'],
    [
      'accepts the long flag names',
      {},
      { JVMFLAGS: '-XX:MaxHeapSize=1g -XX:InitialHeapSize=512m' },
      '1g',
      '512m',
    ],
    ['uses the last flag in a variable', {}, { JVMFLAGS: '-Xmx1g -XX:MaxHeapSize=2g -Xmx3g' }, '3g', '3g'],
    [
      'prefers JVMFLAGS to SERVER_JVMFLAGS',
      {},
      { JVMFLAGS: '-Xmx2g', SERVER_JVMFLAGS: '-Xmx1g' },
      '2g',
      '2g',
    ],
    [
      'prefers SERVER_JVMFLAGS to ZK_JVM_FLAGS',
      { ZK_JVM_FLAGS: '-Xmx2g' },
      { SERVER_JVMFLAGS: '-Xmx1g' },
      '1g',
      '1g',
    ],
    [
      'needs no memory limit if -Xmx overrides a percentage',
      { ZK_HEAP_SIZE: '50%' },
      { JVMFLAGS: '-Xmx1g' },
      '1g',
      '1g',
    ],
    ['ignores empty variables', {}, { JVMFLAGS: '', SERVER_JVMFLAGS: ' ' }, '2G', '2G'],
  ])('%s', (_title, environment, jvmEnvironment, max, initial) => {
    expect(resolve(environment, jvmEnvironment)).toMatchObject({
      max: { text: max },
      initial: { text: initial },
    });
  });

  it.each([
    ['-Xmx1073741824', 1024 * mebibyte],
    ['-Xmx1048576k', 1024 * mebibyte],
    ['-Xmx1024M', 1024 * mebibyte],
    ['-Xmx1T', 1024 ** 2 * mebibyte],
    ['-Xmx0x40000000', 1024 * mebibyte],
  ])('parses %s as %i bytes', (flag, bytes) => {
    expect(resolve({}, { JVMFLAGS: flag })).toMatchObject({ max: { bytes } });
  });

  it('rejects a maximum in megabytes without the unit', () => {
    expect(resolve({}, { JVMFLAGS: '-Xmx512' })).toMatchObject({ id: 'invalid-heap-flag' });
  });

  it('records the flag that sets the size', () => {
    expect(resolve({}, { JVMFLAGS: '-Xmx1g' })).toMatchObject({
      max: { bytes: 1024 * mebibyte, sourceFlag: { flag: '-Xmx1g', from: 'JVMFLAGS' } },
    });
  });

  it.each(['-Xmx', '-Xmx=1g', '-Xmx60%', '-Xmx1gb', '-XX:MaxHeapSize=1GB'])(
    'rejects %s, which the JVM cannot parse',
    (flag) => {
      expect(resolve({}, { JVMFLAGS: flag })).toMatchObject({
        id: 'invalid-heap-flag',
        severity: 'error',
        subject: 'JVMFLAGS',
      });
    },
  );

  it('keeps a heap that exceeds the limit, so that a rule can reject it', () => {
    expect(resolveHeap(buildSettings({ ZK_HEAP_SIZE: '1G' }), [], 384 * mebibyte)).toMatchObject({
      max: { text: '1G' },
    });
  });

  it('rejects a percentage without a memory limit', () => {
    expect(resolve({ ZK_HEAP_SIZE: '50%' })).toMatchObject({
      id: 'heap-share-without-limit',
      severity: 'error',
      subject: 'ZK_HEAP_SIZE',
    });
  });

  it('rejects an invalid -Xms', () => {
    expect(
      resolveHeap(buildSettings({}), [{ flag: '-Xmslarge', from: 'JVMFLAGS' }], undefined),
    ).toMatchObject({
      severity: 'error',
    });
  });

  // ZOO_HEAP_SIZE is the Bitnami image's variable. Columns: title, variables, memory limit in MiB, expected heap.
  it.each([
    ['within the limit', {}, 2048, '1024m'],
    ['at the limit', {}, 1024, '1024m'],
    ['over the limit but overridden by -Xmx', { JVMFLAGS: '-Xmx256m -Xms256m' }, 512, '256m'],
  ])("does not replace another image's heap that is %s", (_title, environment, limit, text) => {
    const { plan, problems } = buildPlan(
      buildImageServer({ ZOO_HEAP_SIZE: '1024', ...environment }, {}, { memoryLimitBytes: limit * mebibyte }),
    );
    expect(plan?.heap.max.text).toBe(text);
    expect(problems.map(({ id }) => id)).not.toContain('image-heap-exceeds-limit');
  });
});

// Columns: title, variables, the parent's limit in MiB, the maximum and initial heap, problems.
it.each([
  ['reduces the default heap', {}, 512, '307m 307m', []],
  ['never enlarges the heap', {}, 65_536, '2G 32m', []],
  ['starts a fixed heap smaller', { ZK_HEAP_SIZE: '1g' }, 512, '1g 307m', ['heap-near-limit']],
  ['starts a heap from -Xmx smaller', { JVMFLAGS: '-Xmx1g' }, 512, '1g 307m', ['heap-near-limit']],
  ['keeps a small -Xms', { JVMFLAGS: '-Xms64m' }, 512, '307m 64m', []],
  ['never reduces the heap below -Xms', { JVMFLAGS: '-Xms400m' }, 512, '2G 400m', ['heap-near-limit']],
])("a parent cgroup's limit %s", (_title, environment, ceiling, sizes, ids) => {
  const { plan, problems } = buildPlan(
    buildImageServer({ ZOO_MY_ID: '1', ...environment }, {}, { memoryCeilingBytes: ceiling * mebibyte }),
  );
  expect(`${plan?.heap.max.text} ${plan?.heap.initial.text}`).toBe(sizes);
  expect(problems.map(({ id }) => id).filter((id) => id.includes('heap'))).toEqual(ids);
});

it.each([
  ["the container's memory limit of 1100 MiB", 1100, 1100],
  ["a parent cgroup's memory limit of 1100 MiB", 4096, 1100],
])('names %s as the one that the heap is near', (text, limit, ceiling) => {
  const machine = { memoryLimitBytes: limit * mebibyte, memoryCeilingBytes: ceiling * mebibyte };
  const { problems } = buildPlan(buildImageServer({ ZOO_MY_ID: '1', ZK_HEAP_SIZE: '1g' }, {}, machine));
  expect(problems.find(({ id }) => id === 'heap-near-limit')?.message).toContain(text);
});
