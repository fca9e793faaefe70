// The quick tests that can notice a mistake in a module, by the imports that lead to it.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

const importsOf = new Map(
  globSync('{src,test}/**/*.ts').map((file) => {
    // The second form is that of modules loaded on demand, and of the types of those that test/explore takes from any checkout.
    const imports = readFileSync(file, 'utf8').matchAll(
      /(?:^(?:import|export)(?! type)[^;']*?\bfrom |\bimport\()'(\.[^']+)'/gm,
    );
    return [file, [...imports].map(([, name = '']) => normalize(join(dirname(file), name)))];
  }),
);

/** How many imports lead from a test to a module. */
function distance(test: string, module: string): number {
  const seen = new Set([test]);
  for (let steps = 0, files = [test]; files.length > 0; steps += 1) {
    if (files.includes(module)) return steps;
    files = files.flatMap((file) => importsOf.get(file) ?? []).filter((file) => !seen.has(file));
    for (const file of files) seen.add(file);
  }
  return Number.POSITIVE_INFINITY;
}

/**
 * The tests that import a module, directly or not: the nearest, all of its folder, those of random inputs, and those of
 * whole files.
 */
export function testsOf(module: string): readonly string[] {
  const isOfFolder = (file: string) => dirname(file) === dirname(module).replace(/^src/, 'test/unit');
  const tests = [...importsOf.keys()]
    .filter((file) => /^test\/(?:unit|golden|property)\/.*\.test\.ts$/.test(file))
    .map((file) => ({ file, steps: distance(file, module) }))
    .filter(({ steps }) => Number.isFinite(steps))
    .toSorted(
      (one, other) =>
        one.steps - other.steps || Number(isOfFolder(other.file)) - Number(isOfFolder(one.file)),
    )
    .map(({ file }) => file);
  const isUnit = (file: string) => file.startsWith('test/unit/');
  return [
    ...tests.filter(isUnit).filter((file, place) => place < 5 || isOfFolder(file)),
    ...tests.filter((file) => !isUnit(file)),
  ];
}
