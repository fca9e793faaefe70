// Runs the built commands with a clean environment, as a container would, and captures their output.
import { chmodSync, cpSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { compileCache } from './quick-start.ts';

export interface RunResult {
  /** The exit code, or undefined if a signal killed the process. */
  readonly status: number | undefined;
  readonly signal: string | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Returns the path of a command's launcher script in bin/. */
export function launcherPath(name: string): string {
  return fileURLToPath(new URL(`../../../bin/${name}`, import.meta.url));
}

/** Builds a command line that runs a bundle with Node flags. It bypasses the launcher, which unsets NODE_OPTIONS. */
export function withNodeFlags(name: string, ...flags: readonly string[]): readonly [string, ...string[]] {
  return [process.execPath, ...flags, fileURLToPath(new URL(`../../../dist/${name}.cjs`, import.meta.url))];
}

/** Runs a command with only PATH, the compile cache and `environment` set, and kills it after one minute. */
export async function run(
  name: string,
  args: readonly string[] = [],
  environment: Readonly<Record<string, string | undefined>> = {},
  [file, ...leadingArgs]: readonly [string, ...string[]] = [launcherPath(name)],
): Promise<RunResult> {
  const { exitCode, signal, stdout, stderr } = await execa(file, [...leadingArgs, ...args], {
    env: { PATH: process.env.PATH, ...compileCache, ...environment },
    extendEnv: false,
    reject: false,
    timeout: 60_000,
    stdin: 'ignore',
  });
  return { status: exitCode, signal, stdout, stderr };
}

/** Runs a command, and also returns its peak resident memory. */
export async function runWithPeakMemory(
  name: string,
  args: readonly string[],
): Promise<RunResult & { readonly peakMebibytes: number }> {
  // The process exits by execve, which skips the exit event.
  const reportPeak = `data:text/javascript,const { execve } = process; process.execve = (...args) => {
    process.getBuiltinModule('fs').writeSync(2, 'peak ' + process.resourceUsage().maxRSS); execve(...args); }`;
  const result = await run(name, args, {}, withNodeFlags(name, '--import', reportPeak));
  return { ...result, peakMebibytes: Number(/peak (\d+)$/.exec(result.stderr)?.[1]) / 1024 };
}

/** Creates a world-readable copy of bin and dist. The checkout may be in a private directory, such as /root. */
export function copyToolkitForAllUsers(): ReturnType<typeof temporaryDirectory> {
  const copy = temporaryDirectory();
  chmodSync(copy.path, 0o755);
  for (const name of ['bin', 'dist'])
    cpSync(fileURLToPath(new URL(`../../../${name}`, import.meta.url)), join(copy.path, name), {
      recursive: true,
    });
  return copy;
}

/** Runs a command as another user, by default `nobody`; requires root. Node itself switches user, since its path may be private too. */
export async function runUnprivileged(
  name: string,
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  id = 65_534,
): Promise<RunResult> {
  using toolkit = copyToolkitForAllUsers();
  const switchUser = `data:text/javascript,process.setgroups([]);process.setgid(${id});process.setuid(${id})`;
  return await run(name, args, environment, [
    process.execPath,
    '--import',
    switchUser,
    join(toolkit.path, `dist/${name}.cjs`),
  ]);
}

/** Extracts the problem IDs, in order, from lines such as `zk-gen-config: error[invalid-value]: …`. */
export function printedIds(stderr: string): readonly string[] {
  return [...stderr.matchAll(/^zk-[\w-]+: (?:error|warning|note)\[([a-z0-9-]+)\]: /gm)].map(
    ([, id = '']) => id,
  );
}

/** Creates a directory that is deleted at the end of the scope: `using directory = temporaryDirectory()`. */
export function temporaryDirectory(): { readonly path: string; [Symbol.dispose](): void } {
  // The kernel reports mounts and open files by their real paths, and TMPDIR may be behind a symbolic link.
  const path = mkdtempSync(join(realpathSync(tmpdir()), 'zk-bootstrap-test-'));
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true, force: true }) };
}
