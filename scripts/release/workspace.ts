// Runs the release's tools, and locates the files that its steps pass to each other.
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa, type Options } from 'execa';
import { ReleaseError } from './error.ts';
import type { Plan } from './plan.ts';
import { needsStamp, stamp } from './stamp.ts';

export const log = (text: string): void => console.error(`release: ${text}`);

type RunOptions = Pick<Options, 'cwd' | 'env' | 'input'>;

/** Runs a tool and shows its output. */
export async function run(tool: string, args: readonly string[], options: RunOptions = {}): Promise<void> {
  await execa(tool, args, { ...options, stdout: process.stderr, stderr: 'inherit' });
}

/** Runs a tool and returns its stdout. */
export async function read(tool: string, args: readonly string[], options: RunOptions = {}): Promise<string> {
  return (await execa(tool, args, options)).stdout;
}

/**
 * Queries something that may not exist yet, and returns undefined if the error matches `absent`. Any other failure throws:
 * an outage must not look like an unpublished version.
 */
export async function readIfExists(
  tool: string,
  args: readonly string[],
  absent: RegExp,
): Promise<string | undefined> {
  const result = await execa(tool, args, { reject: false, timeout: 300_000 });
  if (!result.failed) return result.stdout;
  if (absent.test(result.stderr)) return undefined;
  throw result;
}

/** Returns a path in the directory that the workflow's jobs share as artifacts. */
export function outputPath(...names: readonly string[]): string {
  return resolve(process.env.RELEASE_DIRECTORY || 'release', ...names);
}

/** Replaces a directory of the output with an empty one, so that a rerun includes no file of an earlier run. */
export function resetOutput(name: string): string {
  const directory = outputPath(name);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  return directory;
}

export function writePlan(plan: Plan): void {
  mkdirSync(outputPath(), { recursive: true });
  writeFileSync(outputPath('plan.json'), `${JSON.stringify(plan, null, 2)}\n`);
}

export function readPlan(): Plan {
  return JSON.parse(readFileSync(requireOutput('plan.json', 'check'), 'utf8'));
}

/** Returns the path of a file that an earlier step creates. */
export function requireOutput(name: string, step: string): string {
  const path = outputPath(name);
  if (statSync(path, { throwIfNoEntry: false })) return path;
  throw new ReleaseError({ message: `${path} does not exist`, fix: `npm run release -- ${step}` });
}

/** Exports the planned commit to a temporary directory and stamps it. Uncommitted changes never reach a release. */
export async function exportSource(plan: Plan): Promise<Disposable & { readonly path: string }> {
  const path = mkdtempSync(join(tmpdir(), 'zk-bootstrap-release-'));
  const remove = () => rmSync(path, { recursive: true, force: true });
  try {
    await execa('git', ['-c', 'tar.umask=022', 'archive', plan.commit], { buffer: false }).pipe('tar', [
      '-x',
      '-C',
      path,
    ]);
    for (const name of globSync('**', { cwd: path }).filter(needsStamp)) {
      const file = join(path, name);
      if (statSync(file).isFile()) writeFileSync(file, stamp(name, readFileSync(file, 'utf8'), plan));
    }
  } catch (error) {
    remove();
    throw error;
  }
  return { path, [Symbol.dispose]: remove };
}
