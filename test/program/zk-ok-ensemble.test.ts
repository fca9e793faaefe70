// Tests the output and exit codes of `zk-ok --all` and `zk-ok --host A,B,C` against fake ensemble members.
import { writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { answering, closedPort, type FakeServer, fakeServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';

const notWhitelisted = 'mntr is not executed because it is not in the whitelist.\n';

/** Returns a connection handler that reports `mode` for srvr and the `monitor` entries for mntr. */
function replyAs(mode: string, monitor: Readonly<Record<string, string | number>> | undefined = {}) {
  const entries = { zk_version: '3.9.5', zk_server_state: mode, ...monitor };
  const metrics = Object.entries(entries).map(([key, value]) => `${key}\t${value}\n`);
  return (socket: Socket) =>
    void socket.once('data', (command) =>
      socket.end(String(command) === 'mntr' ? metrics.join('') : srvrReply(mode)),
    );
}

// The mntr entries of a follower that is in sync, and of a leader with two such followers.
const synced = { zk_peer_state: 'following - broadcast', zk_uptime: 60_000 };
const leading = { zk_peer_state: 'leading - broadcast', zk_quorum_size: 3, zk_synced_followers: 2 };

/** Writes a zoo.cfg with one local server for each port, and returns the environment that selects it. */
function writeZooCfg(directory: string, ports: readonly number[], extraLines = '') {
  const lines = ports.map((port, index) => `server.${index + 1}=127.0.0.1:1:2;${port}\n`);
  writeFileSync(join(directory, 'zoo.cfg'), lines.join('') + extraLines);
  return { ZK_CONF_DIR: directory };
}

/** The fake servers share this process with concurrent tests, so a busy machine can delay a reply past the default. */
const longTimeout = ['--timeout', '60s'];

const portsOf = (servers: readonly FakeServer[]) => servers.map(({ port }) => port);
const hostsOf = (ports: readonly number[]) => ports.map((port) => `127.0.0.1:${port}`).join(',');

describe.concurrent('zk-ok against an ensemble', () => {
  it.each([
    {
      name: 'passes when all servers serve',
      isDown: false,
      flags: [],
      status: 0,
      text: /^ok: 3 of 3 serve, 127\.0\.0\.1:\d+ leads$/m,
    },
    {
      name: 'passes --strict when all servers serve',
      isDown: false,
      flags: ['--strict'],
      status: 0,
      text: /^ok: 3 of 3 serve/m,
    },
    {
      name: 'reports a degraded ensemble when one server is down',
      isDown: true,
      flags: [],
      status: 0,
      text: /^degraded: 2 of 3 serve: one more failure stops writes$/m,
    },
    {
      name: 'fails --strict when one server is down',
      isDown: true,
      flags: ['--strict'],
      status: 1,
      text: /^degraded: 2 of 3 serve/m,
    },
    {
      name: 'passes --synced when all servers serve',
      isDown: false,
      flags: ['--synced'],
      status: 0,
      text: /^ok: 3 of 3 in sync$/m,
    },
    {
      name: 'fails --synced when one server is down',
      isDown: true,
      flags: ['--synced'],
      status: 1,
      text: /^not-synced: 2 of 3 in sync; 127\.0\.0\.1:\d+ refused /m,
    },
  ])('$name', async ({ isDown, flags, status, text }) => {
    using directory = temporaryDirectory();
    await using first = await fakeServer(replyAs('follower', synced));
    await using second = await fakeServer(replyAs('leader', leading));
    await using third = await fakeServer(replyAs('follower', synced));
    const ports = [first.port, second.port, isDown ? await closedPort() : third.port];
    for (const [args, environment] of [
      [['--all', ...longTimeout], writeZooCfg(directory.path, ports)],
      [['--host', hostsOf(ports), ...longTimeout], {}],
    ] as const) {
      const result = await run('zk-ok', [...args, ...flags], environment);
      expect(result).toMatchObject({ status, stderr: '', stdout: expect.stringMatching(text) });
      expect(result.stdout).toMatch(
        /^server +mode +zxid +clients +latency +outstanding +serving since +version$/m,
      );
      const quiet = await run('zk-ok', [...args, ...flags, '--quiet'], environment);
      expect(quiet).toEqual({ status, signal: undefined, stdout: '', stderr: '' });
    }
    // Each run sends the commands srvr, mntr and envi, and nothing else.
    expect(first.received()).toMatch(/^(?:srvrmntrenvi)+$/);
  });

  it('prints more columns with --wide and every field with --json', async () => {
    using directory = temporaryDirectory();
    await using first = await fakeServer(
      replyAs('leader', { ...leading, zk_quorum_size: 2, zk_watch_count: 5 }),
    );
    await using second = await fakeServer(replyAs('follower', synced));
    const environment = writeZooCfg(directory.path, [...portsOf([first, second]), await closedPort()]);
    const wide = await run('zk-ok', ['--all', '--wide'], environment);
    expect(wide.stdout).toMatch(/ epoch +watches +znodes +data size +synced followers +lag\n/);
    const { status, stdout } = await run('zk-ok', ['--all', '--json'], environment);
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      healthy: true,
      condition: 'degraded',
      voters: 3,
      serving: 2,
      needed: 2,
      leader: `127.0.0.1:${first.port}`,
      servers: [
        { id: 1, level: 'ready', healthy: true, mode: 'leader', watches: 5, syncedFollowers: 2, lag: 0 },
        { id: 2, healthy: true, mode: 'follower', synced: true, peerState: 'following - broadcast', lag: 0 },
        { id: 3, healthy: false, reason: 'refused', mode: null, watches: null },
      ],
    });
  });

  it('polls with --wait until enough servers serve', async () => {
    using directory = temporaryDirectory();
    let connections = 0;
    await using first = await fakeServer((socket) => {
      connections += 1;
      // Each failed poll also asks why the server is waiting.
      if (connections <= 3 * 2)
        answering('This ZooKeeper instance is not currently serving requests\n')(socket);
      else replyAs('leader', leading)(socket);
    });
    await using second = await fakeServer(replyAs('follower', synced));
    const environment = writeZooCfg(directory.path, portsOf([first, second]));
    const { status, stdout } = await run('zk-ok', ['--all', '--wait', '20', '--json'], environment);
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      condition: 'ok',
      servers: [{ attempts: 4 }, { attempts: 4 }],
    });
  });

  it('prints a note and empty columns when mntr is not whitelisted', async () => {
    using directory = temporaryDirectory();
    await using first = await fakeServer(replyAs('leader', leading));
    await using second = await fakeServer(
      (socket) =>
        void socket.once('data', (command) =>
          socket.end(String(command) === 'mntr' ? notWhitelisted : srvrReply('follower')),
        ),
    );
    const environment = writeZooCfg(directory.path, portsOf([first, second]));
    const { status, stdout, stderr } = await run('zk-ok', ['--all', '--wide'], environment);
    expect(status).toBe(0);
    expect(stdout).toMatch(/^ok: 2 of 2 serve/m);
    expect(stdout).toMatch(/ follower .* - .*\n/);
    expect(printedIds(stderr)).toEqual(['metrics-missing']);
    expect(await run('zk-ok', ['--all', '--quiet'], environment)).toMatchObject({ status: 0, stderr: '' });
  });
});

describe.concurrent('zk-ok --all reading zoo.cfg', () => {
  it('reads the members from the dynamic configuration file', async () => {
    using directory = temporaryDirectory();
    await using first = await fakeServer(replyAs('leader', { ...leading, zk_quorum_size: 1 }));
    const dynamic = join(directory.path, 'zoo.cfg.dynamic.100000000');
    writeFileSync(dynamic, `server.1=127.0.0.1:1:2:participant;${first.port}\nversion=100000000\n`);
    const environment = writeZooCfg(directory.path, [], `dynamicConfigFile=${dynamic}\n`);
    expect((await run('zk-ok', ['--all'], environment)).stdout).toMatch(/^ok: 127\.0\.0\.1 serves, leader$/m);
  });

  it('queries the local member on its bind address', async () => {
    using directory = temporaryDirectory();
    await using local = await fakeServer(replyAs('standalone'), { host: '127.0.0.2' });
    writeFileSync(join(directory.path, 'myid'), '1\n');
    const lines = `server.1=zk-0.invalid:1:2\nclientPort=${local.port}\nclientPortAddress=127.0.0.2\ndataDir=${directory.path}\n`;
    const environment = writeZooCfg(directory.path, [], lines);
    expect((await run('zk-ok', ['--all'], environment)).stdout).toMatch(/^ok: zk-0 serves, standalone$/m);
  });

  it('finds a standalone server', async () => {
    using directory = temporaryDirectory();
    await using server = await fakeServer(replyAs('standalone'));
    const environment = writeZooCfg(directory.path, [], `clientPort=${server.port}\n`);
    const { status, stdout } = await run('zk-ok', ['--all'], environment);
    expect(status).toBe(0);
    expect(stdout).toMatch(new RegExp(`^ok: 127\\.0\\.0\\.1:${server.port} serves, standalone$`, 'm'));
  });

  it.each([
    ['does not exist', undefined, 'zoo-cfg-unreadable'],
    [
      'names a missing dynamic configuration file',
      'dynamicConfigFile=/nowhere/zoo.cfg.dynamic\n',
      'zoo-cfg-unreadable',
    ],
    ['has a line that cannot be parsed', 'server.1=zk-0\n', 'invalid-value'],
  ])('exits with code 64 when zoo.cfg %s', async (_label, text, id) => {
    using directory = temporaryDirectory();
    if (text !== undefined) writeZooCfg(directory.path, [], text);
    const { status, stdout, stderr } = await run('zk-ok', ['--all'], { ZK_CONF_DIR: directory.path });
    expect({ status, stdout, ids: printedIds(stderr) }).toEqual({ status: 64, stdout: '', ids: [id] });
  });
});

describe.concurrent('--watch', () => {
  /** Starts a follower, and a leader that stops serving when `fail` is called. */
  async function startTwoServers() {
    let isServing = true;
    const servers = new AsyncDisposableStack();
    const first = servers.use(
      await fakeServer((socket) => {
        if (isServing) replyAs('leader', leading)(socket);
        else answering('This ZooKeeper instance is not currently serving requests\n')(socket);
      }),
    );
    const second = servers.use(await fakeServer(replyAs('follower', synced)));
    return {
      // The default timeout of one second includes the startup of Node, which can take longer on a busy machine.
      args: ['--watch', '--timeout', '20000', '--host', hostsOf(portsOf([first, second]))],
      fail: () => {
        isServing = false;
      },
      [Symbol.asyncDispose]: () => servers.disposeAsync(),
    };
  }

  /** Starts a command and lets the test wait for a pattern in its output. */
  function watch(command: string, args: readonly string[]) {
    const child = execa(command, args, { reject: false, timeout: 60_000, stdin: 'ignore' });
    let output = '';
    child.stdout.on('data', (text) => {
      output += text;
    });
    return {
      child,
      untilPrinted: (pattern: RegExp) => until(`${pattern} in ${output}`, () => pattern.test(output)),
    };
  }

  it('prints timestamped lines when stdout is not a terminal, and exits with the last result', async () => {
    await using servers = await startTwoServers();
    const { child, untilPrinted } = watch(launcherPath('zk-ok'), servers.args);
    const time = String.raw`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z `;
    await untilPrinted(
      new RegExp(`${time}127.0.0.1:\\d+ leader\n${time}127.0.0.1:\\d+ follower\n${time}ok: 2 of 2 `, 'm'),
    );
    await untilPrinted(/ leads, [\d.]+ requests\/s, 0 writes\/s$/m);
    servers.fail();
    await untilPrinted(/Z 127\.0\.0\.1:\d+ not-serving: .*\n.*Z down: the leader of /);
    child.kill('SIGINT');
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(1);
    expect(stdout).not.toContain('\x1b');
  });

  it('prints a JSON object for each poll', async () => {
    await using servers = await startTwoServers();
    const { child, untilPrinted } = watch(launcherPath('zk-ok'), ['--json', ...servers.args]);
    // Computing a rate requires two successful polls.
    await untilPrinted(/"requestsPerSecond":0,"writesPerSecond":0/);
    child.kill('SIGINT');
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(0);
    const polls = stdout.split('\n').map((line) => JSON.parse(line));
    expect(polls[0].servers[0]).toMatchObject({ requestsPerSecond: null, writesPerSecond: null });
  });

  it('redraws the table in place on a terminal, truncated to the terminal width', async () => {
    await using servers = await startTwoServers();
    const zkOk = `stty cols 60 rows 20; exec ${launcherPath('zk-ok')} ${servers.args.join(' ')}`;
    // `script` provides the terminal. A redraw moves the cursor up four lines (ESC[4A) and clears the rest (ESC[J).
    const { child, untilPrinted } = watch('script', ['-qec', zkOk, '/dev/null']);
    await untilPrinted(/leads[\s\S]*\x1b\[4A\r\x1b\[Jserver/);
    child.kill('SIGTERM');
    const { stdout } = await child;
    const lines = stdout.replaceAll(/\x1b\[\d*[AJ]/g, '').split(/[\r\n]+/);
    expect(lines.find((line) => line.startsWith('server'))).toMatch(/^server +mode +zxid +clients +requests/);
    expect(Math.max(...lines.map((line) => line.length))).toBe(60);
  });

  it('exits when the reader closes the pipe', async () => {
    await using servers = await startTwoServers();
    const command = `${launcherPath('zk-ok')} ${servers.args.join(' ')} | head -1`;
    const { exitCode } = await execa('bash', ['-o', 'pipefail', '-c', command], { timeout: 30_000 });
    expect(exitCode).toBe(0);
  });
});

it('zk-ok --watch keeps polling while a member is frozen', async () => {
  await using frozen = await fakeServer(() => {});
  await using first = await fakeServer(replyAs('leader', leading));
  const hosts = hostsOf(portsOf([first, frozen]));
  const child = execa(launcherPath('zk-ok'), ['--watch', '--host', hosts], {
    reject: false,
    timeout: 60_000,
  });
  await until('the third poll of the leader', () => first.connections() > 4);
  child.kill('SIGINT');
  const { stdout } = await child;
  expect(stdout).toMatch(/ timeout: did not reply to srvr in time/);
});

it('does not count the observers of a leader before 3.6 as voters', async () => {
  using directory = temporaryDirectory();
  // One of two followers is down, and two observers are connected.
  await using leader = await fakeServer(replyAs('leader', { zk_followers: 3, zk_synced_followers: 1 }));
  await using follower = await fakeServer(replyAs('follower'));
  writeFileSync(join(directory.path, 'myid'), '1\n');
  const ports = [leader.port, follower.port, await closedPort()];
  const environment = writeZooCfg(directory.path, ports, `dataDir=${directory.path}\n`);
  expect
    .soft((await run('zk-ok', ['--all', ...longTimeout], environment)).stdout)
    .toMatch(/^degraded: 2 of 3/m);
  expect((await run('zk-ok', ['--synced', ...longTimeout], environment)).stdout).toMatch(/^ok: /);
});
