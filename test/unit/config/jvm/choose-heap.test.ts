// Tests the generated heap flags and the heap's problems next to the user's scripts and -XX:MaxRAMPercentage.
import { describe, expect, it } from 'vitest';
import { strictModeError } from '../../../../src/server/report.ts';
import type { Server } from '../../../../src/server/server.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer } from '../../../support/fixtures/dialects.ts';
import { buildSettings, type ServerOverrides, userFiles } from '../../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;

const gibibyte = 1024 ** 3;
const limited = { memoryLimitBytes: gibibyte, machineMemoryBytes: 8 * gibibyte };

/** Returns the first generated heap flags, the heap's problems, and whether ZK_STRICT accepts them. */
function inspect(server: Server) {
  const { plan, problems } = buildPlan(server);
  const javaEnv = plan?.files.find(({ path }) => path.endsWith('/java.env'))?.text ?? '';
  const heapProblems = problems.filter(({ id }) => id.includes('heap'));
  return {
    flags: /^SERVER_JVMFLAGS="((?:-(?:Xm|XX:MaxNew)\S+ ?)+) /m.exec(javaEnv)?.[1],
    problems: heapProblems.map(({ severity, id }) => `${severity} ${id}`),
    passesStrict: strictModeError(buildSettings({ ZK_STRICT: 'true' }), heapProblems) === undefined,
  };
}

const build = (variables: Variables, machine: ServerOverrides = limited): Server =>
  buildImageServer({ ZK_REPLICAS: '1', ...variables }, {}, machine);

describe("the heap with a user's script", () => {
  const size = { ZK_HEAP_SIZE: '256m' };
  const maybe = (command: string): string => `if [ "$STAGE" = dev ]; then ${command}; fi`;
  const withScript = (text: string, machine: ServerOverrides = limited): ServerOverrides => ({
    ...machine,
    confFiles: userFiles({ 'zookeeper-env.sh': text }),
  });

  // Columns: script, variables, generated flags, problems.
  it.each<[string, Variables, string, readonly string[]]>([
    ['A=b', size, '-Xmx256m -Xms256m', []],
    ['echo done. >/tmp/a', size, '-Xmx256m -Xms256m', []],
    [maybe('JVMFLAGS=-Xmx32m'), size, '-Xmx256m', []],
    [maybe('JVMFLAGS=-Xms32m'), size, '-Xmx256m', []],
    [maybe('ZK_SERVER_HEAP=32'), size, '-Xmx256m', []],
    ['ZK_SERVER_HEAP=$((128 * 3))', size, '-Xmx256m', []],
    ['. /conf/site.sh', size, '-Xmx256m', []],
    ['[ -f /a ] && source /a', size, '-Xmx256m', []],
    ['JVMFLAGS=-Xmx128m', size, '-Xmx256m', ['warning heap-given-twice']],
    [maybe('JVMFLAGS=-Xmx8g'), size, '-Xmx256m', ['warning heap-exceeds-limit']],
    [maybe('JVMFLAGS=-Xmx1g'), size, '-Xmx256m', ['warning heap-near-limit']],
    [maybe('JVMFLAGS=-Xms512m'), size, '-Xmx256m', ['warning initial-heap-exceeds-maximum']],
    [maybe('JVMFLAGS=-Xmx1gb'), size, '-Xmx256m', ['warning invalid-heap-flag']],
    [maybe('JVMFLAGS=-Xmx32m'), { ZK_HEAP_SIZE: '4g' }, '-Xmx4g', ['warning heap-exceeds-limit']],
    ['JVMFLAGS=-Xmx512m', { JVMFLAGS: '-Xmx1gb' }, '-Xmx614m', []],
  ])('passes no size from %j with %j, and starts', (script, variables, flags, problems) => {
    expect(inspect(build(variables, withScript(script)))).toEqual({ flags, problems, passesStrict: true });
  });

  it('still rejects an oversized heap that no script mentions', () => {
    const { problems } = inspect(build({ ZK_HEAP_SIZE: '4g' }, withScript('. /conf/site.sh')));
    expect(problems).toEqual(['error heap-exceeds-limit']);
  });

  it('accepts a percentage without a limit if the script sets the size', () => {
    const server = build({ ZK_HEAP_SIZE: '50%' }, withScript('JVMFLAGS=-Xmx512m', {}));
    expect(inspect(server).flags).toBe('-Xmx2G');
  });

  it("does not let a parent cgroup lower the maximum below the script's initial size", () => {
    const server = build({}, withScript('JVMFLAGS=-Xms1500m', { memoryCeilingBytes: 2 * gibibyte }));
    expect(inspect(server).flags).toBe('-Xmx2G');
  });

  it.each([
    ['JVMFLAGS=-Xmx512m', '512m'],
    [maybe('JVMFLAGS=-Xmx512m'), '256m'],
  ])('reports for %j a heap of %s', (script, value) => {
    const { derived } = buildPlan(build(size, withScript(script)));
    expect(derived.heapSize).toEqual({ value, from: expect.stringContaining('zookeeper-env.sh') });
  });
});

describe('-XX:MaxRAMPercentage', () => {
  const percent = (value: number | string): string => `-XX:MaxRAMPercentage=${value}`;
  const native = { ZK_JVM_FLAGS: percent(25) };
  const confluent = { ZOOKEEPER_CLIENT_PORT: '2181', ZK_DIALECT: 'confluent' };
  const ignored = ['warning heap-percentage-ignored'];
  const defaultFlags = '-Xmx614m -Xms614m';

  it.each<[Variables, string, readonly string[]]>([
    [native, '-Xmx256m', []],
    [{ ZK_JVM_FLAGS: percent('12.5') }, '-Xmx128m', []],
    [{ ZK_JVM_FLAGS: percent(90) }, '-Xmx921m', ['warning heap-near-limit']],
    [{ ZK_JVM_FLAGS: `${percent(25)} -Xms512m` }, '-Xmx512m -Xms512m', ignored],
    [{ ...native, ZK_HEAP_SIZE: '300m' }, '-Xmx300m -Xms300m', ignored],
    [{ ...native, JVMFLAGS: '-Xmx300m' }, '-Xmx300m -Xms300m', ignored],
    [{ ...native, JVMFLAGS: percent(50) }, '-Xmx256m', ignored],
    [{ JVMFLAGS: percent(25), JAVA_TOOL_OPTIONS: percent(30) }, defaultFlags, ignored],
    [{ ...confluent, KAFKA_OPTS: percent(25) }, defaultFlags, ignored],
    [{ ...confluent, KAFKA_OPTS: percent(25), ZK_JVM_FLAGS: '-Da=b' }, defaultFlags, ignored],
    [{ ...confluent, KAFKA_OPTS: '-Da=b', ...native }, '-Xmx256m', []],
  ])('with %j gives %s', (variables, flags, problems) => {
    expect(inspect(build(variables))).toEqual({ flags, problems, passesStrict: true });
  });

  it.each<[string, ServerOverrides, string]>([
    ["the machine's memory without a limit", { machineMemoryBytes: 4 * gibibyte }, '-Xmx1024m'],
    ["a parent cgroup's lower limit", { ...limited, memoryCeilingBytes: gibibyte / 2 }, '-Xmx128m'],
  ])('applies to %s', (_title, machine, flags) => {
    expect(inspect(build(native, machine)).flags).toBe(flags);
  });
});
