// Cases that trigger the problems of zk-local.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readTextIfExists } from '../../../src/base/files.ts';
import type { Problem } from '../../../src/base/problem.ts';
import { dispatch } from '../../../src/settings/cli/dispatch.ts';
import { applyFault, findServer } from '../../../src/tools/local/control/faults.ts';
import { openControlSocket, sendRequest } from '../../../src/tools/local/control/socket.ts';
import { withSubcommands } from '../../../src/tools/local/control/subcommands.ts';
import { claimDirectory, releaseDirectory } from '../../../src/tools/local/directory.ts';
import type { Ports } from '../../../src/tools/local/document.ts';
import { parseOptions } from '../../../src/tools/local/options.ts';
import { ensureRelease } from '../../../src/tools/local/release/download.ts';
import { findSource } from '../../../src/tools/local/release/find.ts';
import { checkPinned } from '../../../src/tools/local/release/versions.ts';
import { waitForTestZnode } from '../../../src/tools/local/servers/check.ts';
import { checkMemory } from '../../../src/tools/local/servers/memory.ts';
import { choosePorts, loopback } from '../../../src/tools/local/servers/ports.ts';
import { createScale, sizeIsFixed } from '../../../src/tools/local/servers/scale.ts';
import { LocalServer } from '../../../src/tools/local/servers/server.ts';
import { closedPort, fakeServer } from '../../support/fakes/fake-server.ts';
import { freePort } from '../../support/process/free-port.ts';
import { until } from '../../support/process/poll.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

export const localProblems: readonly ProblemCase[] = [
  { id: 'invalid-value', problems: () => parseFlags({ servers: 'many' }) },
  { id: 'conflicting-flags', problems: () => parseFlags({ 'client-port': '0', 'server-port': '2888' }) },
  {
    id: 'members-keep-ports',
    problems: () =>
      parseFlags({ 'client-port': '2181' }, [{ client: 24_001, server: 24_002, election: 24_003 }]),
  },
  { id: 'ports-above-range', problems: () => parseFlags({ 'client-port': '65535' }) },
  {
    id: 'port-ranges-overlap',
    problems: () => parseFlags({ 'server-port': '2888', 'election-port': '2890' }),
  },
  { id: 'port-unavailable', problems: portInUse },
  {
    id: 'zookeeper-not-found',
    problems: () => problemsThrown(() => findSource(undefined, { ZK_HOME: '/nowhere' }, 17)),
  },
  {
    id: 'zookeeper-not-found',
    problems: () => problemsThrown(() => findSource('/nowhere', {}, 17)),
  },
  { id: 'version-not-listed', problems: () => problemsThrown(() => findSource('3.3', {}, 17)) },
  { id: 'checksums-of-repository', problems: () => checkPinned('3.8.4') },
  { id: 'no-maven-repository', problems: () => download({}) },
  { id: 'download-failed', problems: async () => downloadFrom(await closedPort()) },
  { id: 'checksum-differs', problems: downloadWrongJar },
  { id: 'not-enough-memory', problems: () => checkMemory(5, { ZK_HEAP_SIZE: '2G' }, 4 * 1024 ** 3) },
  {
    id: 'folder-path-too-long',
    problems: () => problemsThrown(() => claimDirectory(`/tmp/${'x'.repeat(90)}`)),
  },
  { id: 'folder-in-use', problems: lockedDirectory },
  { id: 'unknown-subcommand', problems: () => problemsThrown(() => runSubcommand(['npm', 'test'])) },
  { id: 'unknown-subcommand', problems: () => problemsThrown(() => runSubcommand(['frezze', 'zk-0'])) },
  { id: 'argument-missing', problems: () => problemsThrown(() => runSubcommand(['kill'])) },
  { id: 'argument-missing', problems: () => problemsThrown(() => runSubcommand(['kill', 'zk-0'])) },
  {
    id: 'size-is-fixed',
    problems: () => problemsThrown(() => Promise.reject(sizeIsFixed('/tmp/zk-local-1'))),
  },
  { id: 'members-not-changed', problems: withoutMajority },
  { id: 'unknown-member', problems: () => problemsThrown(() => findServer([idle], 'zk-7', 'kill', 0)) },
  { id: 'no-member-in-role', problems: () => problemsThrown(() => findServer([idle], 'leader', 'kill', 0)) },
  { id: 'no-member-in-role', problems: () => problemsThrown(() => findServer([idle], 'leader', 'thaw', 0)) },
  {
    id: 'member-not-running',
    problems: () => problemsThrown(() => applyFault('freeze', idle, '/tmp/my ensemble')),
  },
  { id: 'member-running', problems: () => faultOnRunning('start') },
  { id: 'member-running', problems: () => faultOnRunning('wipe') },
  {
    id: 'not-a-local-ensemble',
    problems: () => problemsThrown(() => sendRequest('/nowhere', { command: 'stop' })),
  },
  { id: 'ensemble-not-running', problems: stoppedEnsemble },
  { id: 'ensemble-request-failed', problems: failedRequest },
  {
    id: 'server-ended',
    problems: () => startWithEntrypoint('echo "JAVA_HOME is not set and java could not be found"; exit 1'),
  },
  { id: 'server-ended', problems: () => startWithEntrypoint('kill -9 $$') },
  { id: 'server-not-ready', problems: neverReady },
  { id: 'smoke-test-failed', problems: silentServer },
];

function parseFlags(
  flags: Readonly<Record<string, string>>,
  storedPorts: readonly Ports[] = [],
): Promise<readonly Problem[]> {
  return problemsThrown(() => parseOptions(new Map(Object.entries(flags)), false, storedPorts));
}

/** Requests a client port that is in use. The messages show that port as 21810. */
async function portInUse(): Promise<readonly Problem[]> {
  await using taken = await fakeServer(() => {});
  const first = { client: taken.port, server: await freePort(), election: await freePort() };
  const problems = await problemsThrown(() => choosePorts(1, first));
  const withFixedPort = (text: string) => text.replace(String(taken.port), '21810');
  return problems.map((problem) => ({
    ...problem,
    subject: withFixedPort(problem.subject),
    message: withFixedPort(problem.message),
  }));
}

/** Tries to scale down an ensemble in which no server is serving. */
function withoutMajority(): Promise<readonly Problem[]> {
  const unused = () => {
    throw new Error('expected no further server');
  };
  return problemsThrown(() =>
    createScale({ ...buildLaunchConfig('/tmp/zk-local-1'), servers: [idle] }, unused)(0),
  );
}

/** Creates a server that runs the shell command `entrypoint` instead of ZooKeeper, so it never serves. */
function createFakeServer(directory: string, entrypoint: string): LocalServer {
  const bin = join(directory, 'bin');
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, 'zk-entrypoint'), `#!/bin/sh\n${entrypoint}\n`, { mode: 0o755 });
  return new LocalServer(0, ports, buildLaunchConfig(directory), () => {});
}

const ports = { client: 21_812, server: 2888, election: 3888 };

function buildLaunchConfig(directory: string) {
  return {
    servers: [{ ports }],
    observers: 0,
    listen: loopback,
    credentials: { certificates: undefined, sasl: undefined },
    directory,
    home: directory,
    bin: join(directory, 'bin'),
    environment: { PATH: process.env.PATH },
  };
}

function startWithEntrypoint(entrypoint: string): Promise<readonly Problem[]> {
  return problemsThrown(async () => {
    using directory = temporaryDirectory();
    const member = createFakeServer(directory.path, entrypoint);
    member.start();
    try {
      await member.waitUntilReady(30_000);
    } finally {
      await member.kill();
    }
  });
}

function neverReady(): Promise<readonly Problem[]> {
  return problemsThrown(async () => {
    using directory = temporaryDirectory();
    const member = createFakeServer(directory.path, 'echo LOOKING; exec sleep 60');
    member.start();
    try {
      await until('the log line', () => readTextIfExists(member.logFile)?.includes('LOOKING'));
      await member.waitUntilReady(500);
    } finally {
      await member.kill();
    }
  });
}

function faultOnRunning(fault: 'start' | 'wipe'): Promise<readonly Problem[]> {
  return problemsThrown(async () => {
    using directory = temporaryDirectory();
    const member = createFakeServer(directory.path, 'exec sleep 60');
    member.start();
    try {
      await applyFault(fault, member, '/tmp/my ensemble');
    } finally {
      await member.kill();
    }
  });
}

/** A server that has not been started. */
const idle = new LocalServer(0, ports, buildLaunchConfig('/tmp/zk-local-1'), () => {});

function download(environment: NodeJS.ProcessEnv): Promise<readonly Problem[]> {
  return problemsThrown(async () => {
    using directory = temporaryDirectory();
    const jars = { 'org/apache/zookeeper/zookeeper/3.9.5/zookeeper-3.9.5.jar': '0'.repeat(64) };
    await ensureRelease('3.9.5', { XDG_CACHE_HOME: directory.path, ...environment }, () => {}, jars);
  });
}

async function downloadWrongJar(): Promise<readonly Problem[]> {
  await using server = await fakeServer((socket) =>
    socket.end('HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nwrong'),
  );
  return await downloadFrom(server.port);
}

async function downloadFrom(port: number): Promise<readonly Problem[]> {
  const problems = await download({ ZK_LOCAL_MIRROR: `http://${loopback}:${port}` });
  // The port differs on each run, so replace it with a fixed port.
  return problems.map((problem) => JSON.parse(JSON.stringify(problem).replaceAll(`:${port}`, ':8081')));
}

function lockedDirectory(): Promise<readonly Problem[]> {
  return problemsThrown(() => {
    using directory = temporaryDirectory();
    claimDirectory(directory.path);
    claimDirectory(directory.path);
  });
}

function stoppedEnsemble(): Promise<readonly Problem[]> {
  return problemsThrown(async () => {
    using directory = temporaryDirectory();
    releaseDirectory(claimDirectory(directory.path), { keep: true });
    await sendRequest(directory.path, { command: 'status' });
  });
}

function failedRequest(): Promise<readonly Problem[]> {
  return problemsThrown(async () => {
    using directory = temporaryDirectory();
    releaseDirectory(claimDirectory(directory.path), { keep: true });
    const close = await openControlSocket(directory.path, async () => writeFileSync(directory.path, ''));
    await sendRequest(directory.path, { command: 'start' }).finally(close);
  });
}

async function silentServer(): Promise<readonly Problem[]> {
  await using server = await fakeServer(() => {});
  const address = `${loopback}:${server.port}`;
  return problemsThrown(() =>
    waitForTestZnode({ name: 'zk-1', address, logFile: '/tmp/zk/zk-1/server.log' }, 'bar', 500),
  );
}

function runSubcommand(argv: readonly string[]): Promise<number> {
  const zkLocal = { name: 'zk-local', usage: '', options: {}, takesSettings: false, epilogue: '' };
  return dispatch(argv, { ...zkLocal, ...withSubcommands({ TMPDIR: '/proc/none' }), run: async () => {} });
}
