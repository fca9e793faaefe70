// Tests zk-local without a command: startup, output, shutdown and validation.
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loopback } from '../../src/tools/local/servers/ports.ts';
import { until } from '../support/process/poll.ts';
import { temporaryDirectory } from '../support/process/run.ts';
import { createSandbox, readServerLog } from '../support/server/local-sandbox.ts';
import { createFakeHome } from '../support/server/one-shot-server.ts';

/** Matches the line for a ready server, and captures its ordinal, ID, client port and role. */
const readyLine = /^zk-(\d)\s+id (\d)\s+127\.0\.0\.1:(\d+)\s+(leader|follower|standalone)\s+[\d.]+ s$/gm;
const freePorts = ['--client-port', '0'];

/** Occupies a loopback port until the result is disposed of. */
async function portInUse() {
  const server = createServer().listen(0, loopback);
  await once(server, 'listening');
  return { port: (server.address() as AddressInfo).port, [Symbol.dispose]: () => void server.close() };
}

/** Returns the environment for servers that never become ready, so that startup lasts until the test ends it. */
const neverReady = (directory: string) => ({
  ZK_HOME: createFakeHome(directory, '#!/bin/sh\nexec sleep 600\n'),
});

describe('zk-local --exit', () => {
  it('brings up three servers, writes through one, reads from the others, and leaves nothing behind', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    const local = sandbox.start([...freePorts, '--servers', '3', '--exit', '--data-dir', data]);
    const { status, stdout, stderr } = await local.ended();
    expect({ status, stderr }, stdout).toEqual({ status: 0, stderr: '' });
    const ready = [...stdout.matchAll(readyLine)];
    expect(ready.map(([, ordinal]) => ordinal).sort()).toEqual(['0', '1', '2']);
    for (const [, ordinal, id] of ready) expect(Number(id)).toBe(Number(ordinal) + 1);
    expect(ready.map(([, , , , role]) => role).sort()).toEqual(['follower', 'follower', 'leader']);
    expect(stdout).toMatch(/create \/foo bar .*zk-0/);
    for (const name of ['zk-1', 'zk-2']) expect(stdout).toMatch(new RegExp(`get /foo -> bar .*${name}`));
    const addresses = ready.sort().map(([, , , port]) => `${loopback}:${port}`);
    expect(stdout).toContain(`connect string: ${addresses.join(',')}\n`);
    for (const name of ['zk-0', 'zk-1', 'zk-2'])
      expect(readServerLog(data, name)).toContain('launching zkServer.sh');
    expect(sandbox.processes()).toEqual([]);
    expect(readdirSync(data)).not.toContain('control.sock');
  });

  it('brings up one server, also with the data of an earlier run', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    for (const round of ['first', 'second']) {
      const local = sandbox.start([...freePorts, '--servers', '1', '--exit', '--data-dir', data]);
      const { status, stdout, stderr } = await local.ended();
      expect(status, `${round}: ${stderr}`).toBe(0);
      expect(stdout).toMatch(/standalone/);
      expect(stdout).toMatch(/get \/foo -> bar .*zk-0/);
      expect(sandbox.processes()).toEqual([]);
    }
    // The second server continues from the data of the first: there are transaction logs of both.
    expect(readdirSync(join(data, 'zk-0/log/version-2')).length).toBeGreaterThan(1);
  });

  it('passes settings on to every server', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    const overrides = { ZK_TICK_TIME: '1234', ZK_REPLICAS: '9' };
    const { status } = await sandbox.run(
      [...freePorts, '--servers', '1', '--exit', '--data-dir', data],
      overrides,
    );
    expect(status).toBe(0);
    expect(readFileSync(join(data, 'zk-0/conf/zoo.cfg'), 'utf8')).toContain('tickTime=1234\n');
  });

  it('removes its temporary directory, unless --keep is set', async () => {
    await using sandbox = createSandbox();
    const args = [...freePorts, '--servers', '1', '--exit'];
    expect(await sandbox.run(args)).toMatchObject({ status: 0, stdout: expect.stringMatching(/\nstopped$/) });
    expect(sandbox.leftovers()).toEqual([]);
    const { stdout } = await sandbox.run([...args, '--keep']);
    const [kept] = sandbox.leftovers();
    expect(stdout).toContain(`logs: ${join(sandbox.path, kept ?? 'nothing')}`);
  });

  it('brings up observers', async () => {
    await using sandbox = createSandbox();
    const outcome = await sandbox.run([...freePorts, '--servers', '3', '--observers', '1', '--exit']);
    expect(outcome).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/zk-3 .* observer/),
    });
  });

  it('binds the client ports to the --listen address', async () => {
    await using sandbox = createSandbox();
    const local = sandbox.start(['--json', '--servers', '1', '--listen', '127.0.0.2']);
    const { connect, servers } = await local.untilReady();
    expect(connect).toBe(`127.0.0.2:${servers[0]?.ports.client}`);
  });
});

describe('zk-local in the foreground', () => {
  it.each(['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const)(
    'runs until %s, and then leaves no process or directory',
    async (signal) => {
      await using sandbox = createSandbox();
      const local = sandbox.start([...freePorts, '--servers', '1']);
      await local.untilPrinted(/Ctrl-C/);
      expect(sandbox.servers()).toHaveLength(1);
      local.kill(signal);
      const { status } = await local.ended();
      expect({ status, processes: sandbox.processes(), directories: sandbox.leftovers() }).toEqual({
        status: 0,
        processes: [],
        directories: [],
      });
    },
  );

  it('shuts down cleanly on Ctrl-C', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    const local = sandbox.start([...freePorts, '--servers', '1', '--data-dir', data]);
    await local.untilPrinted(/Ctrl-C/);
    local.killGroup('SIGINT');
    expect({ ...(await local.ended()), processes: sandbox.processes() }).toMatchObject({
      status: 0,
      processes: [],
    });
  });

  it('exits with code 141 when stdout is closed', async () => {
    using directory = temporaryDirectory();
    await using sandbox = createSandbox();
    const local = sandbox.start([...freePorts, '--servers', '1'], neverReady(directory.path));
    await local.untilPrinted(/1 server of/);
    local.closeStream('stdout');
    expect(await local.ended()).toMatchObject({ status: 141 });
    expect({ processes: sandbox.processes(), directories: sandbox.leftovers() }).toEqual({
      processes: [],
      directories: [],
    });
  });

  it('reports a server that dies, and exits only with --exit-on-failure', async () => {
    await using sandbox = createSandbox();
    const args = [...freePorts, '--servers', '1'];
    const tolerant = sandbox.start(args);
    await tolerant.untilPrinted(/Ctrl-C/);
    for (const pid of sandbox.servers()) process.kill(pid, 'SIGKILL');
    await tolerant.untilPrinted(/^zk-local: error\[server-ended\]: zk-0 was terminated by SIGKILL/m);
    await tolerant.untilPrinted(/\n {2}fix: .*zk-0\/server\.log\n/);
    tolerant.kill('SIGTERM');
    expect((await tolerant.ended()).status).toBe(0);

    const strict = sandbox.start([...args, '--exit-on-failure']);
    await strict.untilPrinted(/Ctrl-C/);
    for (const pid of sandbox.servers()) process.kill(pid, 'SIGKILL');
    const { status, stderr } = await strict.ended();
    expect(status).toBe(69);
    expect(stderr).toMatch(/^zk-local: error\[server-ended\]: zk-0 was terminated by SIGKILL/m);
    expect(sandbox.leftovers(), 'kept').toHaveLength(1);
  });
});

describe('zk-local interrupted during startup', () => {
  type Sandbox = ReturnType<typeof createSandbox>;
  type Local = ReturnType<Sandbox['start']>;
  const moments = {
    'after its first line': (_sandbox: Sandbox, local: Local) => local.untilPrinted(/3 servers of/),
    'after its first server starts': (sandbox: Sandbox) =>
      until('a server', () => sandbox.servers().length > 0),
    'after all servers start': (sandbox: Sandbox) =>
      until('the servers', () => sandbox.servers().length >= 3),
  };
  // Each entry has the expected exit code and a function that sends the signal.
  const stopMethods = {
    SIGINT: [130, (local: Local) => local.kill('SIGINT')],
    SIGTERM: [143, (local: Local) => local.kill('SIGTERM')],
    'Ctrl-C': [130, (local: Local) => local.killGroup('SIGINT')],
  } as const;
  const cases = Object.entries(moments).flatMap(([moment, reach]) =>
    Object.entries(stopMethods).map(([stopMethod, [status, stop]]) => ({
      moment,
      reach,
      stopMethod,
      status,
      stop,
    })),
  );

  it.each(cases)(
    'exits with code $status and cleans up on $stopMethod $moment',
    async ({ reach, status, stop }) => {
      using directory = temporaryDirectory();
      await using sandbox = createSandbox();
      const local = sandbox.start([...freePorts, '--servers', '3'], neverReady(directory.path));
      await reach(sandbox, local);
      stop(local);
      const ended = await local.ended();
      expect(ended, ended.stderr).toMatchObject({ status });
      expect(ended.stderr).not.toContain('error[');
      expect({ processes: sandbox.processes(), directories: sandbox.leftovers() }).toEqual({
        processes: [],
        directories: [],
      });
    },
  );

  it.each([
    ['INT', 130],
    ['TERM', 143],
    ['HUP', 129],
  ])('cleans up if SIG%s ends a server before it reaches zk-local', async (signal, status) => {
    using directory = temporaryDirectory();
    await using sandbox = createSandbox();
    // The subshell signals zk-local only after zk-local has reaped the server.
    const script = `#!/bin/sh\n(while kill -0 $$; do :; done; kill -${signal} $PPID) &\nkill -${signal} $$\n`;
    const local = sandbox.start([...freePorts, '--servers', '1'], {
      ZK_HOME: createFakeHome(directory.path, script),
    });
    expect(await local.ended()).toMatchObject({ status, stderr: '' });
    expect(sandbox.leftovers()).toEqual([]);
  });

  it('reports a failure if SIGINT reaches only a server', async () => {
    using directory = temporaryDirectory();
    await using sandbox = createSandbox();
    const local = sandbox.start([...freePorts, '--servers', '1'], {
      ZK_HOME: createFakeHome(directory.path, '#!/bin/sh\nkill -INT $$\n'),
    });
    expect(await local.ended()).toMatchObject({
      status: 69,
      stderr: expect.stringContaining('error[server-ended]: zk-0 was terminated by SIGINT'),
    });
    expect(sandbox.leftovers(), 'kept').toHaveLength(1);
  });
});

it('sends a server SIGTERM before SIGKILL', async () => {
  using directory = temporaryDirectory();
  const home = createFakeHome(
    directory.path,
    "#!/bin/sh\ntrap 'echo goodbye; exit' TERM\necho waiting\nwhile :; do sleep 0.1; done\n",
  );
  await using sandbox = createSandbox();
  const data = join(sandbox.path, 'ensemble');
  const local = sandbox.start([...freePorts, '--servers', '1', '--data-dir', data], { ZK_HOME: home });
  await until('the server', () => readServerLog(data, 'zk-0').includes('waiting'));
  local.kill('SIGTERM');
  expect(await local.ended()).toMatchObject({ status: 143 });
  expect(readServerLog(data, 'zk-0')).toContain('goodbye');
});

describe('zk-local when startup fails', () => {
  it('names the server and the port that is in use, and starts nothing', async () => {
    using used = await portInUse();
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run([
      ...['--servers', '1', '--exit', '--client-port', '19281'],
      ...['--server-port', String(used.port), '--election-port', '19488'],
    ]);
    expect(status).toBe(69);
    expect(stderr).toMatch(
      new RegExp(`error\\[port-unavailable\\]: zk-0 .*server port .*${used.port}.*EADDRINUSE.*\\n {2}fix: `),
    );
    expect({ processes: sandbox.processes(), directories: sandbox.leftovers() }).toEqual({
      processes: [],
      directories: [],
    });
  });

  it('detects the ports that another starting zk-local has reserved', async () => {
    await using sandbox = createSandbox();
    using directory = temporaryDirectory();
    const overrides = neverReady(directory.path);
    const ports = ['--client-port', '19181', '--server-port', '19288', '--election-port', '19388'];
    const args = ['--servers', '1', ...ports];
    const first = sandbox.start(args, overrides);
    await first.untilPrinted(/1 server of/);
    const { status, stderr } = await sandbox.run(args, overrides);
    expect(status).toBe(69);
    expect(stderr.match(/port-unavailable/g)).toHaveLength(1);
  });

  it('reports the exit code and log tail of a failed server, and stops the others', async () => {
    using directory = temporaryDirectory();
    const home = createFakeHome(
      directory.path,
      `#!/bin/sh
# Members wait for those that start before them to open their client port.
[ "$ZK_MY_ID" = 2 ] || exec ${process.execPath} -e 'net.createServer((socket) => socket.destroy()).listen(+process.argv[1])' \\
  "$(sed -n 's/^clientPort=//p' "$ZOOCFGDIR/zoo.cfg")"
echo "no luck today with $ZOOCFGDIR"
exit 3
`,
    );
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run([...freePorts, '--servers', '3', '--exit'], {
      ZK_HOME: home,
    });
    expect(status).toBe(69);
    expect(stderr).toMatch(/zk-local: error\[server-ended\]: zk-1 exited with code 3/);
    const [kept = ''] = sandbox.leftovers();
    expect(stderr).toContain(`no luck today with ${sandbox.path}/${kept}/zk-1/conf`);
    expect(stderr).toMatch(/\n {2}fix: .*zk-1\/server\.log/);
    expect(sandbox.processes()).toEqual([]);
  });

  it('kills a server that ignores SIGTERM', async () => {
    using directory = temporaryDirectory();
    const home = createFakeHome(directory.path, "#!/bin/sh\ntrap '' TERM\necho ignoring\nexec sleep 600\n");
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    const local = sandbox.start([...freePorts, '--servers', '1', '--data-dir', data], { ZK_HOME: home });
    await until('the server', () => readServerLog(data, 'zk-0').includes('ignoring'));
    local.kill('SIGTERM');
    expect(await local.ended()).toMatchObject({ status: 143 });
    expect(sandbox.processes()).toEqual([]);
  });

  it('shows the Java error for a corrupt jar', async () => {
    using directory = temporaryDirectory();
    const home = createFakeHome(
      directory.path,
      '#!/bin/sh\nexec java -cp "${0%/bin/*}/lib/zookeeper-3.9.4.jar" org.apache.zookeeper.Main\n',
    );
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run([...freePorts, '--servers', '1', '--exit'], {
      ZK_HOME: home,
    });
    expect(status).toBe(69);
    expect(stderr).toMatch(/zk-0 exited with code 1.*org\.apache\.zookeeper\.Main/s);
  });

  it('shows the problem that zk-entrypoint reports for an invalid setting', async () => {
    await using sandbox = createSandbox();
    const args = [...freePorts, '--servers', '1', '--exit'];
    const { status, stderr } = await sandbox.run(args, { ZK_TICK_TIME: 'fast' });
    expect(status).toBe(69);
    expect(stderr).toMatch(/zk-0 exited with code 78.*error\[invalid-value\]: ZK_TICK_TIME: .*"fast"/s);
  });

  it('leaves the data of a different server untouched', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    mkdirSync(join(data, 'zk-0/data'), { recursive: true });
    writeFileSync(join(data, 'zk-0/data/myid'), '7\n');
    mkdirSync(join(data, 'zk-0/data/version-2'));
    writeFileSync(join(data, 'zk-0/data/version-2/snapshot.0'), '');
    const { status, stderr } = await sandbox.run([
      ...freePorts,
      '--servers',
      '1',
      '--exit',
      '--data-dir',
      data,
    ]);
    expect(status).toBe(69);
    expect(stderr).toMatch(/zk-0 exited with code 78.*error\[myid-differs\]: /s);
    expect(readFileSync(join(data, 'zk-0/data/myid'), 'utf8')).toBe('7\n');
  });

  it('names the process that holds the directory lock', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'ensemble');
    const args = [...freePorts, '--servers', '1', '--data-dir', data];
    const first = sandbox.start(args);
    await first.untilPrinted(/Ctrl-C/);
    const { status, stderr } = await sandbox.run(args);
    expect(status).toBe(69);
    expect(stderr).toMatch(new RegExp(`error\\[folder-in-use\\]: ${data} .*process ${first.pid}`));
    first.kill('SIGINT');
    expect((await first.ended()).status, 'the first zk-local is unaffected').toBe(0);
  });
});

describe('zk-local preflight checks', () => {
  it.each<[what: string, given: Readonly<Record<string, string>>, id: RegExp]>([
    ['no ZooKeeper in ZK_HOME', { ZK_HOME: '/nowhere' }, /error\[zookeeper-not-found\]: ZK_HOME=\/nowhere /],
    ['no Java', { JAVA_HOME: '/nowhere' }, /error\[java-not-found\]: .*\/nowhere/],
    ['too little memory', { ZK_HEAP_SIZE: '4096g' }, /error\[not-enough-memory\]: .*ZK_HEAP_SIZE=4096g/],
  ])('exit with code 69 and a fix for %s', async (_description, overrides, id) => {
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run([...freePorts, '--exit'], overrides);
    expect({ status, stderr }).toEqual({ status: 69, stderr: expect.stringMatching(id) });
    expect(stderr).toContain('\n  fix: ');
    expect(sandbox.leftovers()).toEqual([]);
  });

  it('reject a Java runtime that is too old', async () => {
    await using sandbox = createSandbox();
    using java = temporaryDirectory();
    mkdirSync(join(java.path, 'bin'));
    writeFileSync(join(java.path, 'bin/java'), '#!/bin/sh\n', { mode: 0o755 });
    writeFileSync(join(java.path, 'release'), 'JAVA_VERSION="1.7.0_80"\n');
    const { status, stderr } = await sandbox.run([...freePorts, '--exit'], { JAVA_HOME: java.path });
    expect({ status, stderr }).toEqual({
      status: 69,
      stderr: expect.stringContaining('error[java-too-old]'),
    });
    expect(sandbox.leftovers()).toEqual([]);
  });

  it('exit with code 74 if the directory cannot be created', async () => {
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run([
      ...freePorts,
      '--data-dir',
      '/dev/null/zk-local',
      '--exit',
    ]);
    expect({ status, stderr }).toMatchObject({
      status: 74,
      stderr: expect.stringContaining('error[folder-not-writable]: /dev/null/zk-local'),
    });
  });

  it.each([
    ['zero servers', ['--servers', '0'], /error\[invalid-value\]: --servers: .*"0"/],
    ['a non-numeric server count', ['--servers', 'many'], /error\[invalid-value\]: --servers: .*"many"/],
    ['a negative server count', ['--servers=-1'], /error\[invalid-value\]: --servers: .*"-1"/],
    ['a port out of range', ['--client-port', '70000'], /error\[invalid-value\]: --client-port: .*"70000"/],
    ['an invalid address', ['--listen', 'a b'], /error\[invalid-value\]: --listen: .*"a b"/],
    ['a server setting as a flag', ['--tick-time=1'], /error\[unknown-flag\]: .*--tick-time/],
    ['a repeated flag', ['--servers=1', '--servers=2'], /error\[.*\]: .*--servers.*"1".*"2"/],
    ['two invalid values', ['--servers=x', '--client-port=y'], /--servers: .*--client-port: /s],
    ['an unsupported version', ['--zookeeper', '3.3'], /error\[version-not-listed\]: --zookeeper 3\.3 /],
    ['no command after --', ['--'], /error\[argument-missing\]/],
    ['an unknown subcommand', ['npm', 'test'], /error\[unknown-subcommand\]: npm .*\n.*zk-local -- npm/],
    ['--keep with --data-dir', ['--keep', '--data-dir', 'x'], /error\[conflicting-flags\]/],
    ['--detach with --exit', ['--detach', '--exit'], /error\[conflicting-flags\]/],
    ['--json with a command', ['--json', '--', 'true'], /error\[conflicting-flags\]/],
    [
      'a path too long for a socket',
      ['--client-port=0', '--data-dir', `/tmp/${'x'.repeat(90)}`],
      /error\[folder-path-too-long\]/,
    ],
  ])('exit with code 64 for %s', async (_description, args, message) => {
    await using sandbox = createSandbox();
    const { status, stdout, stderr } = await sandbox.run(args);
    expect({ status, stdout }).toEqual({ status: 64, stdout: '' });
    expect(stderr).toMatch(message);
    expect(sandbox.leftovers()).toEqual([]);
  });
});
