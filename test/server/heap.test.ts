// Tests with jcmd that a server's heap is what the user's script sets when it runs, and otherwise the configured size.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { type Environment, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const inDev = (command: string): string => `if [ "$STAGE" = dev ]; then ${command}; fi`;
const dev = { STAGE: 'dev' };

// Columns: script name, its text, variables, heap in MiB.
it.each<[string, string, Environment, number]>([
  ['zookeeper-env.sh', inDev('SERVER_JVMFLAGS=-Xmx32m'), {}, 256],
  ['zookeeper-env.sh', inDev('SERVER_JVMFLAGS=-Xmx32m'), dev, 32],
  ['zookeeper-env.sh', inDev('ZK_SERVER_HEAP=32'), { ZK_SERVER_HEAP: '64' }, 256],
  ['zookeeper-env.sh', inDev('ZK_SERVER_HEAP=32; else ZK_SERVER_HEAP=512'), {}, 512],
  ['zookeeper-env.sh', `eval "ZK_SERVER""_HEAP=48"`, {}, 48],
  ['java.env', 'ZK_SERVER_HEAP=$((32 * 3))', {}, 96],
  ['java.env', 'JVMFLAGS=$ZK_SERVER_HEAP', { ZK_SERVER_HEAP: '-Xmx64m' }, 64],
  ['java.env', 'ZK_SERVER_HEAP=128', { ZK_JVM_FLAGS: '-Xmx64m' }, 64],
])('runs with the heap of %s: %s, with %j', async (name, script, variables, mebibytes) => {
  await using pods = await Pods.create(1, { ZK_HEAP_SIZE: '256m' }, current);
  const pod = pods.pod(1);
  mkdirSync(join(pod.directory, 'conf'));
  writeFileSync(join(pod.directory, 'conf', name), `${script}\necho script-has-run\n`);
  pod.start(variables);
  await pod.untilServing();
  const { stdout } = await execa('jcmd', [String(pod.pid), 'VM.flags']);
  expect(Number(/-XX:MaxHeapSize=(\d+)/.exec(stdout)?.[1]) / 1024 ** 2).toBe(mebibytes);
  expect(pod.output.match(/script-has-run/g)).toHaveLength(1);
});
