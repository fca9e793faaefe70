// Provides a Docker engine for the container tests. It uses a running engine if there is one, and otherwise starts a
// private engine that stops when this process exits.
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { findExecutable } from '../../../src/base/exec.ts';
import { installPackages, unpackFromSuite } from '../server/debian-packages.ts';
import { cached, checkout, docker, tryDocker } from './docker.ts';

export interface Engine extends AsyncDisposable {
  /** The engine's origin, address and versions, for the log. */
  readonly description: string;
}

/**
 * Installs the Docker CLI, its plugins and the engine as needed, and points this process's environment at the engine.
 * Disposing of the result stops the engine only if this call started it.
 * @throws if no engine is reachable and none can be started
 */
export async function startEngine(log: (text: string) => void): Promise<Engine> {
  if (!isInstalled('docker')) {
    log('installing the Docker client and engine');
    await installPackages(['docker.io']);
    if (!isInstalled('docker')) await installPackages(['docker-cli']);
  }
  const configuredHost = process.env.DOCKER_HOST;
  const isRunning = (await engineResponds()) || (!configuredHost && (await tryUseHost(privateHost)));
  if (configuredHost && !isRunning)
    throw new Error(`expected a Docker engine at DOCKER_HOST, ${configuredHost}, got no answer`);
  const stop = isRunning ? async () => {} : await startPrivateEngine(log);
  try {
    await installPlugins(log);
    const versions = '{{.Server.Version}}, client {{.Client.Version}}';
    const version = await docker(['version', '--format', versions]);
    const plugins = await docker([
      'info',
      '--format',
      '{{range .ClientInfo.Plugins}}, {{.Name}} {{.Version}}{{end}}',
    ]);
    const origin = isRunning ? 'running engine' : 'started engine';
    const host = process.env.DOCKER_HOST ?? 'the default socket';
    return { description: `${origin} at ${host}: ${version}${plugins}`, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

// The path is short because socket paths are limited to 108 bytes. The engine's data is stored in the cache.
const runDirectory = `/run/zk-bootstrap-${createHash('sha256').update(checkout).digest('hex').slice(0, 8)}`;
const privateHost = `unix://${runDirectory}/docker.sock`;

async function engineResponds(): Promise<boolean> {
  return (await tryDocker(['info', '--format', '{{.ServerVersion}}'])).status === 0;
}

/** Sets DOCKER_HOST to `host` and returns true if an engine responds there. Otherwise leaves DOCKER_HOST unchanged. */
async function tryUseHost(host: string): Promise<boolean> {
  const previousHost = process.env.DOCKER_HOST;
  process.env.DOCKER_HOST = host;
  if (await engineResponds()) return true;
  if (previousHost === undefined) delete process.env.DOCKER_HOST;
  else process.env.DOCKER_HOST = previousHost;
  return false;
}

/** Starts a private engine and returns a function that stops it. */
async function startPrivateEngine(log: (text: string) => void): Promise<() => Promise<void>> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    throw new Error(
      'no Docker engine answers, and only root on Linux can start one\n' +
        '  fix: start Docker, or set DOCKER_HOST to the address of an engine',
    );
  }
  if (!isInstalled('dockerd')) {
    log('installing the Docker engine');
    await installPackages(['docker.io']);
  }
  // A leftover network namespace would keep its address on the default bridge, and receive a new container's traffic.
  await unmountAll();
  rmSync(runDirectory, { recursive: true, force: true });
  mkdirSync(runDirectory, { recursive: true });
  mkdirSync(cached('engine'), { recursive: true });
  const logFile = cached('engine.log');
  // The shell stops dockerd when its stdin closes, which happens even if this process is killed.
  const supervisor = spawn(
    'sh',
    [
      '-c',
      'log=$0; dockerd "$@" >"$log" 2>&1 & pid=$!; read -r _; kill $pid; wait $pid',
      logFile,
      ...daemonFlags(),
    ],
    { stdio: ['pipe', 'ignore', 'ignore'], detached: true },
  );
  const exited = once(supervisor, 'exit');
  const stop = async () => {
    supervisor.stdin.end();
    await exited;
    await unmountAll();
    rmSync(runDirectory, { recursive: true, force: true });
  };
  const deadline = Date.now() + 60_000;
  while (!(await tryUseHost(privateHost))) {
    if (Date.now() > deadline) {
      await stop();
      throw new Error(`dockerd did not respond within a minute; its log ends with:\n${tail(logFile)}`);
    }
    await pause(100);
  }
  return async () => {
    // Prune dangling images and limit the build cache, so that the cache does not grow with every run.
    await tryDocker(['image', 'prune', '--force']);
    await tryDocker(['builder', 'prune', '--force', '--keep-storage', '3GB']);
    await stop();
  };
}

function daemonFlags(): readonly string[] {
  return [
    ...['--host', privateHost, '--pidfile', `${runDirectory}/pid`],
    ...['--data-root', cached('engine'), '--exec-root', `${runDirectory}/exec`],
    ...['--shutdown-timeout', '5'],
  ];
}

/** Removes the mounts that a killed engine leaves behind. */
async function unmountAll(): Promise<void> {
  const mounts = readFileSync('/proc/self/mounts', 'utf8').split('\n');
  const leftovers = mounts
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => path.startsWith(`${runDirectory}/`) || path.startsWith(`${cached('engine')}/`));
  for (const path of leftovers.reverse()) await execa('umount', ['--lazy', path], { reject: false });
}

/** Installs `docker buildx` and `docker compose` if they are missing. */
async function installPlugins(log: (text: string) => void): Promise<void> {
  const packages = { buildx: 'docker-buildx', compose: 'docker-compose' };
  const isAnyMissing = async () => {
    const exitCodes = await Promise.all(
      Object.keys(packages).map(async (name) => (await tryDocker([name, 'version'])).status),
    );
    return exitCodes.some((status) => status !== 0);
  };
  if (!(await isAnyMissing())) return;
  const directory = cached('client', 'cli-plugins');
  if (!existsSync(directory)) {
    log('installing the plugins buildx and compose');
    await unpackFromSuite(Object.values(packages), 'usr/libexec/docker/cli-plugins', directory);
  }
  writeFileSync(cached('client', 'config.json'), '{}\n');
  process.env.DOCKER_CONFIG = cached('client');
  if (await isAnyMissing())
    throw new Error(`expected docker buildx and docker compose to run from ${directory}`);
}

function isInstalled(command: string): boolean {
  return findExecutable(command, process.env.PATH) !== undefined;
}

function tail(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(-20).join('\n') : 'nothing';
}
