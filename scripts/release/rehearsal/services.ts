// Installs and starts the services that stand in for the registry and npm in a rehearsal. They listen only on loopback.
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { findExecutable } from '../../../src/base/exec.ts';
import { cachePath, fillOnce } from '../../../test/support/cache.ts';
import { until } from '../../../test/support/process/poll.ts';
import { installPackages } from '../../../test/support/server/debian-packages.ts';
import { ReleaseError } from '../error.ts';
import { projectName } from '../plan.ts';
import { run } from '../workspace.ts';

const verdaccio = 'verdaccio@6.10.4';

/** Installs the tools in environment.yml, and returns the directory of their executables. */
export async function installTools(): Promise<string> {
  const file = fileURLToPath(new URL('../environment.yml', import.meta.url));
  const hash = createHash('sha256').update(readFileSync(file)).digest('hex').slice(0, 12);
  const directory = await fillOnce(cachePath('release-tools', hash), async (staging) => {
    if (!findExecutable('micromamba', process.env.PATH))
      throw new ReleaseError({
        message: 'micromamba is not on PATH',
        fix: `install it; it provides the tools in ${file}`,
      });
    await run('micromamba', ['create', '--yes', '--quiet', '--prefix', join(staging, 'env'), '--file', file]);
  });
  return join(directory, 'env/bin');
}

export async function startRegistry(directory: string, port: number): Promise<AsyncDisposable> {
  if (!findExecutable('docker-registry', process.env.PATH)) await installPackages(['docker-registry']);
  const config = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: join(directory, 'registry') } },
    http: { addr: `127.0.0.1:${port}` },
  };
  const file = join(directory, 'registry.yaml');
  writeFileSync(file, JSON.stringify(config));
  return startService('docker-registry', ['serve', file], port, join(directory, 'registry.log'));
}

/** Starts an npm server without an upstream registry. */
export async function startNpmServer(directory: string, port: number): Promise<AsyncDisposable> {
  const installation = await fillOnce(cachePath('release-tools', verdaccio), (staging) =>
    run('npm', [
      'install',
      '--prefix',
      staging,
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
      '--loglevel=error',
      verdaccio,
    ]),
  );
  const config = {
    storage: join(directory, 'npm'),
    max_body_size: '50mb',
    web: { enable: false },
    packages: { [projectName]: { access: '$all', publish: '$all' } },
  };
  const file = join(directory, 'npm.yaml');
  writeFileSync(file, JSON.stringify(config));
  const args = [
    join(installation, 'node_modules/.bin/verdaccio'),
    '--config',
    file,
    '--listen',
    `127.0.0.1:${port}`,
  ];
  return startService(process.execPath, args, port, join(directory, 'npm.log'));
}

/** Fails if a port is taken, because the rehearsal would otherwise publish to an unknown server. */
export async function requireFreePort(port: number): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const problem = { message: `port ${port} is in use`, fix: 'stop the other rehearsal, or pass --port' };
    const server = createServer().on('error', () => reject(new ReleaseError(problem)));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve()));
  });
}

async function startService(
  command: string,
  args: readonly string[],
  port: number,
  logFile: string,
): Promise<AsyncDisposable> {
  const output = { file: logFile };
  const service = execa(command, args, { reject: false, buffer: false, stdout: output, stderr: output });
  const stop = async () => {
    service.kill();
    await service;
  };
  const responds = () => fetch(`http://127.0.0.1:${port}/`).then(Boolean, () => false);
  await until(`a reply on port ${port}; see ${logFile}`, responds, 120_000).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { [Symbol.asyncDispose]: stop };
}
