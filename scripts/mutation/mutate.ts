// Makes mistakes in modules, and prints those that no unit or golden test notices; status 1 if there is one.
//
//   node scripts/mutation/mutate.ts [--slow] [--again REPORT] [FILE|FOLDER...]
//
// Without a path: every pure module. --slow adds the properties, the exploration and tests of more than a second.
// --again makes only the mistakes that an earlier run has printed. Progress goes to stderr.
import { globSync, readFileSync, statSync } from 'node:fs';
import { normalize, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { isPure } from '../../test/support/layers.ts';
import { instrument, type NumberedMistake } from './instrument.ts';
import { type Mistake, mistakesIn } from './mistakes.ts';
import { testsOf } from './nearest-tests.ts';
import { findSurvivors, type Subject } from './survivors.ts';
import { startTrials } from './trials.ts';

const { values: flags, positionals: paths } = parseArgs({
  allowPositionals: true,
  options: { slow: { type: 'boolean', default: false }, again: { type: 'string' } },
});

function modulesIn(path: string): readonly string[] {
  return statSync(path).isDirectory() ? globSync(`${path}/**/*.ts`).sort() : [normalize(path)];
}

function describe(module: string, source: string, { start, end, text }: Mistake): string {
  const line = source.slice(0, start).split('\n').length;
  return `${module}:${line}: ${source.slice(start, end)} → ${text}`.replace(/\s+/g, ' ');
}

/** Lines move when a module changes. */
const withoutLine = (description: string) => description.replace(/:\d+:/, ':');

// src/problems has nothing but text.
const modules =
  paths.length > 0
    ? paths.flatMap(modulesIn)
    : modulesIn('src').filter((module) => isPure(module) && !module.startsWith('src/problems/'));
const earlier = flags.again && new Set(readFileSync(flags.again, 'utf8').split('\n').map(withoutLine));
const mistakes: (NumberedMistake & Subject & { readonly description: string })[] = [];
const sources = new Map<string, string>();
for (const module of modules) {
  const source = readFileSync(module, 'utf8');
  const tests = testsOf(module);
  const own = mistakesIn(source)
    .map((mistake) => ({ ...mistake, tests, description: describe(module, source, mistake) }))
    .filter(({ description }) => !earlier || earlier.has(withoutLine(description)))
    .map((mistake, index) => ({ ...mistake, id: mistakes.length + index }));
  mistakes.push(...own);
  sources.set(resolve(module), instrument(source, own));
}

await using trials = await startTrials(sources);
const survivors = await findSurvivors(mistakes, trials, flags.slow);
for (const { id, description } of mistakes) if (survivors.has(id)) console.log(description);
console.log(`${mistakes.length - survivors.size} of ${mistakes.length} mistakes are noticed`);
process.exitCode = survivors.size === 0 ? 0 : 1;
