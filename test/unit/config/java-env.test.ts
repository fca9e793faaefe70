// Tests the generated java.env, which zkServer.sh sources, by running it in a real shell.
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { type JvmLaunch, javaEnvVariables, renderJavaEnv } from '../../../src/config/java-env.ts';
import { chooseHeap } from '../../../src/config/jvm/choose-heap.ts';
import type { JvmEnvironment } from '../../../src/config/jvm/flags.ts';
import type { Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { publishedPath } from '../../../src/zookeeper/published-state.ts';
import { buildCustomConfigServer, buildImageServer } from '../../support/fixtures/dialects.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

const launch: JvmLaunch = {
  logDir: '/logs',
  flags: ['-Xmx512m'],
  clientFlags: [],
  classPathEntry: undefined,
  jmx: {},
  guardDirectory: undefined,
};
const render = (changes: Partial<JvmLaunch> = {}) => renderJavaEnv({ ...launch, ...changes });

/** Sources java.env in a real shell and returns the resulting variables. */
function sourceInShell(text: string, environment: JvmEnvironment = {}) {
  // Prints the variables, separated by NUL. JVMFLAGS is initialized below, because `sh -u` fails on an unset variable.
  const script = `${text}\nprintf '%s\\0' "$ZOO_LOG_DIR" "$SERVER_JVMFLAGS" "$JVMFLAGS" "\${JMXDISABLE-}"`;
  const { stdout, stderr } = spawnSync('/bin/sh', ['-euc', `: "\${JVMFLAGS:=}"; ${script}`], {
    env: { ...environment },
    encoding: 'utf8',
  });
  const [logDir, serverFlags, flags, jmxDisable] = stdout.split('\0');
  return { stderr, logDir, serverFlags, flags, jmxDisable };
}

describe('renderJavaEnv', () => {
  it('sets the log directory, and the heap for the server only', () => {
    expect(sourceInShell(render())).toEqual({
      stderr: '',
      logDir: '/logs',
      serverFlags: '-Xmx512m',
      flags: '',
      jmxDisable: 'true',
    });
  });

  it('puts the flags from the environment last', () => {
    const text = render({ flags: ['-XX:+UseG1GC', '-Da=b'] });
    expect(sourceInShell(text, { SERVER_JVMFLAGS: '-Dlast=1' }).serverFlags).toBe(
      '-XX:+UseG1GC -Da=b -Dlast=1',
    );
  });

  it.each([
    ['no JMX variables', {}, 'true'],
    ['empty variables', { JMXDISABLE: '', JMXPORT: '' }, 'true'],
    ['a port', { JMXPORT: '9999' }, ''],
    ['JMX on', { JMXDISABLE: 'false' }, 'false'],
    ['JMX on and a port', { JMXDISABLE: 'false', JMXPORT: '9999' }, 'false'],
    ['JMX off', { JMXDISABLE: 'true' }, 'true'],
    ['JMX off and a port', { JMXDISABLE: 'true', JMXPORT: '9999' }, 'true'],
  ])('sets JMXDISABLE for %s', (_title, environment, expected) => {
    expect(sourceInShell(render(), environment).jmxDisable).toBe(expected);
  });

  it("uses the JMX port from another image's variable unless JMXPORT is set", () => {
    // The appended line copies JMXPORT to a variable that sourceInShell returns.
    const text = `${render({ jmx: { JMXPORT: '5555' } })}\nSERVER_JVMFLAGS=$JMXPORT`;
    expect(sourceInShell(text)).toMatchObject({ serverFlags: '5555', jmxDisable: '' });
    expect(sourceInShell(text, { JMXPORT: '9999' })).toMatchObject({ serverFlags: '9999' });
  });

  it.each(['-Da=$HOME', '-Da=`id`', '-Da=$(id)', '-Da="b"', "-Da='b'", '-Da=b\\', '-Da=;id', '-Da=é'])(
    'passes %s through the shell unchanged',
    (flag) => {
      const { stderr, serverFlags } = sourceInShell(render({ flags: [flag] }));
      expect(stderr).toBe('');
      expect(serverFlags).toBe(flag);
    },
  );

  // Peers can read a server's class path with the `envi` command, so a dummy entry carries the voter IDs.
  it('publishes the voters in the class path, except on a standalone server', () => {
    const classPath = (voters: readonly number[], inherited?: string) =>
      spawnSync(
        '/bin/sh',
        [
          '-euc',
          `${render({ classPathEntry: publishedPath({ voters, startedAs: 'new' }) })}\nprintf '%s' "\${CLASSPATH-none}"`,
        ],
        {
          env: inherited === undefined ? {} : { CLASSPATH: inherited },
          encoding: 'utf8',
        },
      ).stdout;
    expect(classPath([1, 2, 3])).toBe('/zk-bootstrap/voters/1,2,3/new');
    expect(classPath([1, 2, 3], '/extra.jar')).toBe('/zk-bootstrap/voters/1,2,3/new:/extra.jar');
    expect(classPath([1])).toBe('none');
  });
});

describe('the effective heap on the zkServer.sh command line', () => {
  /** Returns the last JVM flag with the prefix. zkEnv.sh puts its own -Xmx1000m first. */
  function lastFlag(prefix: string, environment: Readonly<Record<string, string>>, jvm: JvmEnvironment) {
    const server = buildServer(environment, buildHost('zk-0'), { jvmEnvironment: jvm });
    const heapFlags = chooseHeap(server).choice?.flags ?? [];
    const { serverFlags, flags } = sourceInShell(
      render({ flags: [...heapFlags, ...(server.settings.values.jvmFlags ?? [])] }),
      jvm,
    );
    const all = `-Xmx1000m ${serverFlags} ${flags}`.split(' ');
    return all.findLast((flag) => flag.startsWith(prefix));
  }

  it.each<
    [
      title: string,
      environment: Readonly<Record<string, string>>,
      jvm: JvmEnvironment,
      max: string,
      initial: string,
    ]
  >([
    ['follows ZK_HEAP_SIZE', { ZK_HEAP_SIZE: '512m' }, {}, '-Xmx512m', '-Xms512m'],
    [
      'follows JVMFLAGS, as the official image documents',
      {},
      { JVMFLAGS: '-Xmx1024m' },
      '-Xmx1024m',
      '-Xms1024m',
    ],
    ['follows SERVER_JVMFLAGS', {}, { SERVER_JVMFLAGS: '-Xmx1024m' }, '-Xmx1024m', '-Xms1024m'],
    ['follows ZK_JVM_FLAGS', { ZK_JVM_FLAGS: '-Xmx1024m' }, {}, '-Xmx1024m', '-Xms1024m'],
    ['keeps a smaller initial heap', {}, { JVMFLAGS: '-Xms128m' }, '-Xmx2G', '-Xms128m'],
    ['takes both sizes from JVMFLAGS', {}, { JVMFLAGS: '-Xmx1g -Xms128m' }, '-Xmx1g', '-Xms128m'],
    [
      'prefers JVMFLAGS to SERVER_JVMFLAGS',
      {},
      { JVMFLAGS: '-Xmx1g', SERVER_JVMFLAGS: '-Xmx3g' },
      '-Xmx1g',
      '-Xms1g',
    ],
  ])('%s', (_title, environment, jvm, max, initial) => {
    expect([lastFlag('-Xmx', environment, jvm), lastFlag('-Xms', environment, jvm)]).toEqual([max, initial]);
  });
});

describe('a ZK_SERVER_HEAP that is not a size', () => {
  const heap = { ZK_SERVER_HEAP: '-Xmx256M "$HOME"' };

  it.each<[string, Server]>([
    ["Confluent's variables", buildImageServer({ ...heap, ZOOKEEPER_CLIENT_PORT: '2181' })],
    ["Bitnami's variables", buildImageServer({ ...heap, ZOO_SERVER_ID: '1' })],
    ['ZK_REPLICAS', buildImageServer({ ...heap, ZK_REPLICAS: '1' })],
    ['ZK_HEAP_SIZE', buildImageServer({ ...heap, ZOO_MY_ID: '1', ZK_HEAP_SIZE: '256m' })],
    [
      'a user-supplied zoo.cfg',
      buildCustomConfigServer({ ...heap, ZK_DIALECT: 'none' }, 'dataDir=/data\nclientPort=2181'),
    ],
  ])('does not reach zkEnv.sh with %s', (_, server) => {
    const { plan } = buildPlan(server);
    const javaEnv = plan?.files.find(({ path }) => path.endsWith('/java.env'))?.text ?? '';
    const script = `${javaEnv}\nprintf %s "\${ZK_SERVER_HEAP:-default}"`;
    const env = { ...heap, ...plan?.environment };
    expect(spawnSync('/bin/sh', ['-euc', script], { env, encoding: 'utf8' }).stdout).toBe('default');
  });
});

describe('javaEnvVariables', () => {
  const twoVoters = { classPathEntry: publishedPath({ voters: [1, 2], startedAs: undefined }) };
  const variablesWith = (inherited: JvmEnvironment) =>
    javaEnvVariables({ ...launch, ...twoVoters }, inherited);

  it("appends the operator's flags and class path", () => {
    expect(variablesWith({ SERVER_JVMFLAGS: '-Da=b', CLASSPATH: '/plugin.jar' })).toMatchObject({
      SERVER_JVMFLAGS: '-Xmx512m -Da=b',
      CLASSPATH: `${variablesWith({}).CLASSPATH}:/plugin.jar`,
    });
  });

  it('publishes the same voters as java.env', () => {
    expect(render(twoVoters)).toContain(`CLASSPATH="${variablesWith({}).CLASSPATH}`);
  });

  it.each([
    [{}, 'true'],
    [{ JMXPORT: '9999' }, undefined],
    [{ JMXDISABLE: 'false' }, undefined],
  ])('maps %j to JMXDISABLE=%s', (inherited, expected) => {
    expect(variablesWith(inherited).JMXDISABLE).toBe(expected);
  });
});
