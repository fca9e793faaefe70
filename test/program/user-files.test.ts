// Tests that the files which a user puts in the configuration directory stay unchanged and take effect. zkServer.sh is a
// fake that sources the scripts as the real one does, and prints what it would pass to the JVM.
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { printedIds, run, runUnprivileged, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

const zkServer = `#!/bin/bash
[ -f "$ZOOCFGDIR/zookeeper-env.sh" ] && . "$ZOOCFGDIR/zookeeper-env.sh"
ZOOCFG=$ZOOCFGDIR/zoo.cfg
[ -f "$ZOOCFGDIR/java.env" ] && . "$ZOOCFGDIR/java.env"
echo "$ZOOCFGDIR" "$ZOOCFG" "$ZOO_LOG_DIR" $SERVER_JVMFLAGS $JVMFLAGS
`;

type Texts = Readonly<Record<string, string>>;

/** Creates a server's directory. The text DIR in a file is replaced with that directory. */
function createServer(files: Texts, overrides: Texts = {}) {
  const directory = temporaryDirectory();
  const conf = join(directory.path, 'conf');
  mkdirSync(conf);
  const texts = Object.entries(files).map(
    ([name, text]) => [name, text.replace(/\bDIR\b/g, directory.path)] as const,
  );
  for (const [name, text] of texts) writeFileSync(join(conf, name), text);
  const home = createFakeHome(directory.path, zkServer);
  const environment = {
    ...serverEnvironment(directory.path),
    ...('zoo.cfg' in files && { ZK_REPLICAS: '', ZK_CLIENT_PORT_ADDRESS: '' }),
    ZK_HOME: home,
    ZK_HEAP_SIZE: '96m',
    ...overrides,
  };
  return {
    directory: directory.path,
    conf,
    environment,
    start: () => run('zk-entrypoint', [], environment),
    generate: () => run('zk-gen-config', [], environment),
    startGenerated: () =>
      run('', ['start-foreground'], { ...environment, ZOOCFGDIR: conf }, [`${home}/bin/zkServer.sh`]),
    changedFiles: () => texts.filter(([name, text]) => readFileSync(join(conf, name), 'utf8') !== text),
    [Symbol.dispose]: directory[Symbol.dispose],
  };
}

// Both scripts overwrite the variable that holds the generated flags.
const environmentScript = { 'zookeeper-env.sh': 'SERVER_JVMFLAGS=-Dscript=1\nJVMFLAGS=-Dfirst=1\n' };
const javaEnv = { 'java.env': 'export SERVER_JVMFLAGS=-Dsecond=1\n' };
const zooCfg = { 'zoo.cfg': 'clientPort=2181\ndataDir=DIR/data\ndataLogDir=DIR/log\n' };
const isRoot = process.getuid?.() === 0;

describe("the user's scripts", () => {
  it.each<[title: string, files: Texts, lastFlags: string]>([
    ['zookeeper-env.sh', environmentScript, '-Dscript=1 -Dfirst=1'],
    ['java.env', javaEnv, '-Dsecond=1'],
    ['both scripts', { ...environmentScript, ...javaEnv }, '-Dsecond=1 -Dfirst=1'],
    ['zoo.cfg and both scripts', { ...zooCfg, ...environmentScript, ...javaEnv }, '-Dsecond=1 -Dfirst=1'],
  ])('passes the generated flags and then those from %s', async (_title, files, lastFlags) => {
    using server = createServer(files);
    const { stdout } = await server.start();
    const { conf, directory } = server;
    expect(stdout).toMatch(
      new RegExp(`^${conf} ${conf}/zoo.cfg ${directory}/logs -Xmx96m -Xms96m .* ${lastFlags}$`),
    );
    expect(server.changedFiles()).toEqual([]);
  });

  it('applies java.env to a zkServer.sh that runs after zk-gen-config, until the file is removed', async () => {
    using server = createServer(javaEnv);
    await server.generate();
    expect((await server.startGenerated()).stdout).toMatch(/conf\/zoo\.cfg \S+ -Xmx96m .* -Dsecond=1$/);
    rmSync(join(server.conf, 'java.env'));
    await server.generate();
    expect((await server.startGenerated()).stdout.match(/-Xmx96m|-Dsecond/g)).toEqual(['-Xmx96m']);
  });

  it('fails zk-gen-config if both scripts are user-supplied', async () => {
    using server = createServer({ ...environmentScript, ...javaEnv });
    const { status, stderr } = await server.generate();
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['java-env-drops-flags'] });
    expect(server.changedFiles()).toEqual([]);
  });

  it('passes no initial heap size that could exceed the maximum that a script computes', async () => {
    using server = createServer({
      'zookeeper-env.sh': `HEAP=32\nJVMFLAGS=-Xmx\${HEAP}m\nZOO_LOG_DIR=/custom\n`,
    });
    const { stdout } = await server.start();
    expect(stdout.match(/\/custom|(?<= )-Xm\w+/g)).toEqual(['/custom', '-Xmx96m', '-Xmx32m']);
  });

  it('validates the flags', async () => {
    using server = createServer({ 'java.env': 'JVMFLAGS=-Xmx1gb\n' });
    expect((await server.start()).stderr).toContain('warning[invalid-heap-flag]');
  });

  it.skipIf(!isRoot)("rejects a script that root can read but the server's user cannot", async () => {
    using server = createServer(javaEnv, { ZK_USER: '65534:65534' });
    chmodSync(server.directory, 0o755);
    chmodSync(join(server.conf, 'java.env'), 0o600);
    const { status, stderr } = await server.start();
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 74, ids: ['file-unreadable'] });
  });
});

describe('the log configuration', () => {
  it("keeps the user's file, and names the setting that it overrides", async () => {
    using server = createServer({ 'logback.xml': '<configuration/>\n' }, { ZK_LOG_LEVEL: 'WARN' });
    const { stdout, stderr } = await server.start();
    expect(server.changedFiles()).toEqual([]);
    expect(stdout).not.toContain('threshold');
    expect(stderr).toMatch(/user-files-found.*logback\.xml.*ZK_LOG_LEVEL/);
  });

  it('is generated outside the directory of a user-supplied zoo.cfg that has none', async () => {
    using server = createServer(zooCfg, { ZOO_SERVER_ID: '1', ZOO_LOG_LEVEL: 'ERROR' });
    const path = /-Dlogback\.configurationFile=file:(\S+)/.exec((await server.start()).stdout)?.[1] ?? '';
    expect(readFileSync(path, 'utf8')).toContain('<root level="ERROR">');
    expect(existsSync(join(server.conf, 'logback.xml'))).toBe(false);
  });
});

describe('a generated file that is not mounted', () => {
  it('is regenerated if a start script has appended to it', async () => {
    using server = createServer({}, { ZK_SASL_USERS: 'app:secret' });
    await server.generate();
    const paths = ['java.env', 'jaas.conf'].map((name) => join(server.conf, name));
    const readAll = () => paths.map((path) => readFileSync(path, 'utf8'));
    const generated = readAll();
    for (const path of paths) appendFileSync(path, 'JVMFLAGS=-Dadded=1\n');
    const { status, stderr } = await server.generate();
    expect(status, stderr).toBe(0);
    expect(readAll()).toEqual(generated);
  });

  it('is regenerated if it is unedited', async () => {
    using original = createServer({}, { ZK_HEAP_SIZE: '64m', ZK_LOG_LEVEL: 'WARN', ZK_JVM_FLAGS: '-Da=é€' });
    await original.generate();
    const copy = (name: string) => [name, readFileSync(join(original.conf, name), 'utf8')];
    using server = createServer(Object.fromEntries(['java.env', 'logback.xml'].map(copy)));
    expect((await server.start()).stdout.match(/(?<= )-Xmx\w+/g)).toEqual(['-Xmx96m']);
    expect(server.changedFiles()).toHaveLength(2);
  });
});

it("generates jaas.conf and java.security elsewhere if the user's files have those names", async () => {
  using server = createServer(
    { 'jaas.conf': 'Client {};\n', 'java.security': 'a=b\n' },
    { ZK_SASL_USERS: 'app:secret' },
  );
  const { stdout } = await server.start();
  const path = /login\.config=(\S+)/.exec(stdout)?.[1] ?? '';
  expect(readFileSync(path, 'utf8')).toContain('user_app');
  expect(server.changedFiles()).toEqual([]);
});

it("replaces k8szk's java.env", async () => {
  using server = createServer({ 'java.env': 'ZOO_LOG_DIR=/var/log/zookeeper\nJVMFLAGS="-Xmx2G -Xms2G"\n' });
  expect((await server.start()).stdout.match(/(?<= )-Xmx\w+/g)).toEqual(['-Xmx96m']);
});

it.skipIf(!isRoot)('does not replace a zoo.cfg that it cannot read', async () => {
  using server = createServer(zooCfg, { ZK_REPLICAS: '1', ZK_USER: '65534:65534' });
  for (const directory of [server.directory, server.conf]) chmodSync(directory, 0o777);
  chmodSync(join(server.conf, 'zoo.cfg'), 0o600);
  const { stderr } = await runUnprivileged('zk-gen-config', [], server.environment);
  expect(printedIds(stderr)).toEqual(['file-unreadable']);
  expect(server.changedFiles()).toEqual([]);
});
