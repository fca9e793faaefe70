// Tests the heap that the generated java.env gives clients such as zkCli.sh, by running the file in a real shell.
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import {
  buildHost,
  renderFiles,
  type ServerOverrides,
  userFiles,
} from '../../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;

const limit = (mebibytes: number): ServerOverrides => ({ memoryLimitBytes: mebibytes * 1024 ** 2 });

/** Returns the -Xmx flags in CLIENT_JVMFLAGS. `clientVariables` are set only for the client, as by `kubectl exec`. */
function listClientHeapFlags(settings: Variables, machine: ServerOverrides, clientVariables: Variables = {}) {
  const files = renderFiles({ ZK_REPLICAS: '1', ...settings }, buildHost('zk-0'), machine);
  const javaEnv = [...files].find(([path]) => path.endsWith('/java.env'))?.[1] ?? '';
  // A combined java.env sources the user's script, which exists only as a fixture.
  const script = `${javaEnv.replace(/^\. .*$/m, machine.confFiles?.['java.env']?.text ?? '')}printf %s "$CLIENT_JVMFLAGS"`;
  const { stdout, stderr } = spawnSync('/bin/sh', ['-euc', script], {
    env: clientVariables,
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  return stdout.split(' ').filter((flag) => flag.startsWith('-Xmx'));
}

it.each<[string, Variables, ServerOverrides, readonly string[]]>([
  ['512 MiB', {}, limit(512), ['-Xmx48m']],
  ['768 MiB', {}, limit(768), ['-Xmx131m']],
  ['a limit that leaves nothing', {}, limit(256), ['-Xmx32m']],
  ['a large server heap', { ZK_HEAP_SIZE: '1700m' }, limit(2048), ['-Xmx163m']],
  ["a parent cgroup's limit", {}, { memoryCeilingBytes: 512 * 1024 ** 2 }, ['-Xmx48m']],
  ['a small server heap', { ZK_HEAP_SIZE: '128m' }, limit(768), []],
  ['2 GiB', {}, limit(2048), []],
  ['no limit', {}, {}, []],
])('sizes the heap for %s', (_title, settings, machine, flags) => {
  expect(listClientHeapFlags(settings, machine)).toEqual(flags);
});

it.each<Variables>([
  { ZK_CLIENT_HEAP: '200' },
  { ZK_CLIENT_HEAP: 'omit' },
  { JVMFLAGS: '-Xms128m' },
  { JVMFLAGS: '-Da=b\n-Xmn64m' },
  { CLIENT_JVMFLAGS: '-XX:InitialHeapSize=128m' },
  { CLIENT_JVMFLAGS: '-Da=b @/flags' },
  { JAVA_TOOL_OPTIONS: '-XX:NewSize=64m' },
  { JVMFLAGS: '-XX:G1HeapRegionSize=32M' },
  { JDK_JAVA_OPTIONS: '-XX:VMOptionsFile=/flags' },
  { _JAVA_OPTIONS: '-XX:Flags=/flags' },
])('adds no heap with %j', (variables) => {
  expect(listClientHeapFlags({}, limit(512), variables)).toEqual([]);
});

it.each<Variables>([
  { SERVER_JVMFLAGS: '-Xms128m' },
  { JVMFLAGS: '-XX:+UseG1GC -Xss512k -Duser=a@b' },
  // The JVM ignores a percentage next to the -Xmx of zkEnv.sh.
  { JAVA_TOOL_OPTIONS: '-XX:MaxRAMPercentage=75' },
])('sizes the heap despite %j', (variables) => {
  expect(listClientHeapFlags({}, limit(512), variables)).toEqual(['-Xmx48m']);
});

it.each([
  ['A=b', ['-Xmx48m']],
  ['ZK_CLIENT_HEAP=200', []],
])("follows the user's java.env with %s", (text, flags) => {
  const confFiles = userFiles({ 'java.env': text });
  expect(listClientHeapFlags({}, { ...limit(512), confFiles })).toEqual(flags);
});

it.each([
  ['status', '-XX:-AlwaysPreTouch'],
  ['start-foreground', '-XX:+AlwaysPreTouch'],
])('runs zkServer.sh %s with %s', (action, flag) => {
  const files = renderFiles({ ZK_REPLICAS: '1', ZK_JVM_FLAGS: '-XX:+AlwaysPreTouch' }, buildHost('zk-0'));
  const script = `${files.get('/opt/zookeeper/conf/java.env')}printf %s "$SERVER_JVMFLAGS \${JVMFLAGS:-}"`;
  const { stdout } = spawnSync('/bin/sh', ['-euc', script, 'zkServer.sh', action], {
    env: {},
    encoding: 'utf8',
  });
  expect(stdout.split(' ').findLast((word) => word.endsWith('AlwaysPreTouch'))).toBe(flag);
});
