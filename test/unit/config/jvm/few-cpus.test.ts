import { expect, it } from 'vitest';
import { inliningFlags } from '../../../../src/config/jvm/few-cpus.ts';
import {
  buildHost,
  buildServer,
  renderFiles,
  type ServerOverrides,
} from '../../../support/fixtures/settings.ts';

const key = 'commitProcessor.numWorkerThreads';
const flag = (count: number): string => `-Dzookeeper.${key}=${count}`;
const path = '/opt/zookeeper/conf/java.env';
const readOnly = (text: string): ServerOverrides => ({
  confFiles: { 'java.env': { path, text, author: 'toolkit', isReadOnly: true } },
});

it.each<[string, Record<string, string>, ServerOverrides, boolean]>([
  ['removes the worker on one CPU', {}, {}, true],
  ['keeps the workers on two CPUs', {}, { cpuCount: 2 }, false],
  ['keeps the workers on an unknown machine', {}, { cpuCount: undefined }, false],
  ['keeps the worker of ZooKeeper 3.5', {}, { version: '3.5.10' }, false],
  ['skips a standalone server, which has no commit processor', { ZK_REPLICAS: '1' }, {}, false],
  ['yields to ZK_EXTRA_CONFIG', { ZK_EXTRA_CONFIG: `${key}=4` }, {}, false],
  ['yields to ZK_JVM_FLAGS', { ZK_JVM_FLAGS: flag(4) }, {}, false],
  ['yields to JAVA_TOOL_OPTIONS', {}, { jvmEnvironment: { JAVA_TOOL_OPTIONS: flag(4) } }, false],
  ['yields to a CPU count', { ZK_JVM_FLAGS: '-XX:ActiveProcessorCount=4' }, {}, false],
  ['adds nothing to a read-only java.env', {}, readOnly(''), false],
  ['removes nothing from a read-only java.env', {}, { ...readOnly(flag(0)), cpuCount: 2 }, true],
])('%s', (_title, environment, machine, isRemoved) => {
  const files = renderFiles({ ZK_REPLICAS: '3', ...environment }, buildHost('zk-0.zk-headless'), {
    version: '3.9.5',
    cpuCount: 1,
    ...machine,
  });
  expect(files.get(path)?.includes(flag(0))).toBe(isRemoved);
});

const limits = ['-XX:FreqInlineSize=120', '-XX:InlineSmallCode=1000'];
const earlierLimits = ['-XX:FreqInlineSize=50', '-XX:InlineSmallCode=500'];

it.each([
  { title: 'limits inlining on two CPUs', flags: limits },
  { title: 'keeps the limits of a read-only java.env', files: readOnly(limits.join(' ')), flags: limits },
  {
    title: "keeps the limits of an earlier release's read-only java.env",
    files: readOnly(earlierLimits.join(' ')),
    flags: earlierLimits,
  },
  { title: 'keeps inlining on three CPUs', cpuCount: 3 },
  { title: 'keeps inlining on Java 21', release: 21 },
  { title: 'keeps inlining without the class archive', usesArchive: false },
  { title: "yields to the user's inlining flags", JAVA_TOOL_OPTIONS: '-XX:FreqInlineSize=325' },
])(
  '$title',
  ({ cpuCount = 2, release = 25, usesArchive = true, JAVA_TOOL_OPTIONS = '', files, flags = [] }) => {
    const java = { path: '/usr/bin/java', release, isOpenJ9: false };
    const installation = { zkServer: '/zkServer.sh', version: '3.9.5', java, javaHome: undefined };
    const server = buildServer({ ZK_REPLICAS: '1' }, buildHost('zk-0'), {
      ...files,
      cpuCount,
      installation,
      jvmEnvironment: { JAVA_TOOL_OPTIONS },
    });
    expect(inliningFlags(server, usesArchive)).toEqual(flags);
  },
);
