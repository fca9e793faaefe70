import { expect, it } from 'vitest';
import { buildHost, renderFiles, type ServerOverrides } from '../../../support/fixtures/settings.ts';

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
