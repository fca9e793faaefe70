// Rewrites the generated tables of README.md and DETAILS.md. Each lies between `<!-- NAME -->` and `<!-- end -->`.
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { formatTable } from '../scripts/document.ts';
import { describeMachine } from './machine.ts';

const readmePath = new URL('README.md', import.meta.url);
const pagePaths: readonly URL[] = [readmePath, new URL('DETAILS.md', import.meta.url)];

/** Sampled before the benchmark starts. The load average would still include the previous one. */
const busyNote =
  (await measureIdleFraction(500)) < 0.6
    ? ' Other programs used the machine, which lengthens the times.'
    : '';

async function measureIdleFraction(sampleMs: number): Promise<number> {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const before = idleMs();
  await pause(sampleMs);
  return (idleMs() - before) / sampleMs;
}

/** Replaces the named table. Pass undefined as `rounds` for figures that do not depend on the machine. */
export function writeSection(
  name: string,
  rounds: number | 'varying' | undefined,
  headers: readonly string[],
  rows: readonly (readonly string[])[],
): void {
  const readme = readFileSync(readmePath, 'utf8');
  const machine = describeMachine();
  const machineNote = readme.includes(`**Machine.** ${machine},`) ? '' : ` on ${machine}`;
  const count = rounds === 1 ? 'One round' : `${rounds === 'varying' ? 'Interleaved' : rounds} rounds`;
  const note = rounds === undefined ? '' : `${count}${machineNote}.${busyNote}\n\n`;
  const section = `<!-- ${name} -->\n\n${formatTable(headers, rows)}\n\n${note}`;
  process.stdout.write(section);
  const sectionPattern = new RegExp(`<!-- ${name} -->.*?(?=<!-- end -->)`, 's');
  const path = pagePaths.find((page) => sectionPattern.test(readFileSync(page, 'utf8')));
  if (path === undefined) throw new Error(`neither bench/README.md nor DETAILS.md has a section ${name}`);
  writeFileSync(
    path,
    readFileSync(path, 'utf8').replace(sectionPattern, () => section),
  );
}
