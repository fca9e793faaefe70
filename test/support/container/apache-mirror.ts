// Fills a directory like Apache's download server, with stand-in ZooKeeper archives that a throwaway key signs.
import { appendFileSync, cpSync, existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { findExecutable } from '../../../src/base/exec.ts';
import { ensureRelease } from '../../../src/tools/local/release/download.ts';
import { temporaryDirectory } from '../process/run.ts';
import { installPackages } from '../server/debian-packages.ts';
import { baseImages } from './base-images.ts';
import { docker } from './docker.ts';

/** Returns the build arguments that download ZooKeeper from a mirror. The build needs the host's network. */
export function mirrorArguments(url: string): Readonly<Record<string, string>> {
  return { ZOOKEEPER_MIRRORS: url, ZOOKEEPER_KEYS_URL: `${url}/KEYS` };
}

export function archivePath(mirror: string, version: string): string {
  return join(mirror, `zookeeper-${version}/apache-zookeeper-${version}-bin.tar.gz`);
}

/** Adds an archive with the files in `home`, its signature, and a new key in KEYS. */
export async function addArchive(mirror: string, version: string, home: string): Promise<void> {
  if (!findExecutable('gpg-agent', process.env.PATH)) await installPackages(['gpg', 'gpg-agent']);
  const archive = archivePath(mirror, version);
  mkdirSync(dirname(archive), { recursive: true });
  await execa('tar', [
    '-czf',
    archive,
    '-C',
    home,
    `--transform=s,^\\.,apache-zookeeper-${version}-bin,`,
    '.',
  ]);
  using keyring = temporaryDirectory();
  const env = { GNUPGHOME: keyring.path };
  const gpg = (...args: readonly string[]) => execa('gpg', ['--batch', '--armor', ...args], { env });
  try {
    await gpg(
      '--passphrase=',
      '--quick-generate-key',
      'Stand-in release manager',
      'ed25519',
      'sign',
      'never',
    );
    appendFileSync(join(mirror, 'KEYS'), `${(await gpg('--export')).stdout}\n`);
    await gpg('--yes', '--detach-sign', archive);
  } finally {
    await execa('gpgconf', ['--kill', 'gpg-agent'], { env });
  }
}

/** Adds a release that runs: the official image's files, with the JARs that zk-local pins for `version`. */
export async function addStandInRelease(mirror: string, version: string): Promise<void> {
  if (existsSync(`${archivePath(mirror, version)}.asc`)) return;
  using home = temporaryDirectory();
  const official = (await baseImages()).find(({ argument }) => argument === 'OFFICIAL_IMAGE')?.image ?? '';
  const container = await docker(['create', official]);
  try {
    const workDir = await docker(['inspect', '--format={{.Config.WorkingDir}}', container]);
    await docker(['cp', `${container}:${workDir}/.`, home.path]);
    await docker(['cp', `${container}:/conf`, home.path]);
  } finally {
    await docker(['rm', '--volumes', container]);
  }
  // The bundler defines this constant for the commands.
  Object.assign(globalThis, { DEFAULT_MIRROR: '' });
  const pinned = join(await ensureRelease(version, process.env, console.error), 'lib');
  const artifactOf = (jar: string) => jar.replace(/-\d.*/, '');
  const replaced = new Set(readdirSync(pinned).map(artifactOf));
  const lib = join(home.path, 'lib');
  for (const jar of readdirSync(lib)) if (replaced.has(artifactOf(jar))) rmSync(join(lib, jar));
  cpSync(pinned, lib, { recursive: true, dereference: true });
  await execa('chmod', ['-R', 'u=rwX,go=rX', home.path]);
  await addArchive(mirror, version, home.path);
}
