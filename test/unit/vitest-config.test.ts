// Checks that the Vitest projects cover every test file and that CI runs each project.

import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { projects } from '../../vitest.config.ts';
import {
  filesOutside,
  rotation,
  selectPart,
  sliceCount,
  sliceOfPart,
  variantsOfPart,
} from '../support/rotation.ts';
import { longFiles } from '../support/sequencer.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const expandGlobs = (include: readonly string[]) => include.flatMap((glob) => globSync(glob, { cwd: root }));

describe('the Vitest projects', () => {
  it('include every test file exactly once', () => {
    const files = globSync('test/**/*.test.ts', { cwd: root });
    expect(projects.flatMap(({ test }) => expandGlobs(test.include)).sort()).toEqual(files.sort());
  });

  it.each(projects.map(({ test }) => test))('include at least one test in $name', ({ include }) => {
    expect(expandGlobs(include)).not.toEqual([]);
  });

  it('include every file that the sequencer starts first', () => {
    expect(expandGlobs(longFiles)).toEqual(longFiles);
  });

  it('each run exactly once in CI', () => {
    const { scripts } = JSON.parse(readFileSync(`${root}/package.json`, 'utf8'));
    // .ci/run starts each group of tests with a line such as `tier npm run test:server`, optionally through the wrapper
    // .ci/bare. Find those npm scripts, and then the projects that they select.
    const testScripts =
      readFileSync(`${root}/.ci/run`, 'utf8').match(/(?<=tier (?:\.ci\/bare )?npm (?:run )?)test[:\w]*/g) ??
      [];
    const names = testScripts.flatMap((script) => scripts[script].match(/(?<=--project )\w+/g));
    expect(names.sort()).toEqual(projects.map(({ test }) => test.name).sort());
  });

  // Each of these projects also limits how many of its own test files run in parallel (`maxWorkers`).
  it.each([
    { name: 'server', maxWorkers: 2 },
    { name: 'monitoring', maxWorkers: 2 },
    { name: 'applications', maxWorkers: 1 },
    { name: 'chaos', maxWorkers: 2 },
    { name: 'container', maxWorkers: 2 },
  ])('run the project $name, which starts JVMs, apart from all other projects', ({ name, maxWorkers }) => {
    const group = projects.find(({ test }) => test.name === name)?.test.sequence.groupOrder;
    const sameGroup = projects.filter(({ test }) => test.sequence.groupOrder === group);
    expect(sameGroup).toMatchObject([{ test: { name, maxWorkers } }]);
  });
});

describe('the environment of the first two tiers', () => {
  const setupFile = 'test/support/clean-environment.ts';

  it.each(['unit', 'golden', 'smoke', 'property', 'program'])('is cleaned in %s', (name) => {
    expect(JSON.stringify(projects.find(({ test }) => test.name === name))).toContain(setupFile);
  });

  it('keeps only the switches and what downloads need', async () => {
    const kept = ['CI', 'ZK_TEST_RELEASES', 'https_proxy', 'NO_PROXY', 'SSL_CERT_DIR', 'ZK_LOCAL_MIRROR'];
    const removed = ['SHELL', 'ZSH_NAME', 'ZK_REPLICAS', 'KUBERNETES_SERVICE_HOST'];
    const env = Object.fromEntries([...kept, ...removed].map((name) => [name, '1']));
    const args = ['--import', `./${setupFile}`, '--print', 'Object.keys(process.env).join()'];
    const { stdout } = await execa(process.execPath, args, { cwd: root, env, extendEnv: false });
    expect(stdout).toBe(kept.join());
  });
});

describe('the rotation', () => {
  const parts = rotation.map((_, index) => index + 1);

  it('runs each of its files in exactly one part', () => {
    const rotated = rotation.flat();
    expect(expandGlobs(rotated).sort()).toEqual([...new Set(rotated)].sort());
    for (const file of rotated)
      expect(parts.filter((part) => !filesOutside(part).includes(file))).toHaveLength(1);
  });

  it('leaves the quick tier, the chart, the explorer, chaos, one image and the server tests of data safety in every run', () => {
    const required = expandGlobs([
      'test/{unit,golden,property,program,smoke,kubernetes,explore,chaos}/**/*.test.ts',
      'test/server/{data-*,guard,log-gap,repair*,recover,restart,membership*,backup,restore*,undelete*}.test.ts',
      'test/container/image.test.ts',
    ]);
    expect(rotation.flat().filter((file) => required.includes(file))).toEqual([]);
  });

  it.each([1, 2, 3, 7, 18])(
    'runs each of %i variants within three parts, and at most a third in one',
    (length) => {
      const variants = Array.from({ length }, (_, index) => index);
      for (const part of parts) {
        const { length: selected } = variantsOfPart(variants, part);
        expect(selected).toBeGreaterThan(0);
        expect(selected).toBeLessThanOrEqual(Math.ceil(length / 3));
        const covered = [0, 1, 2].flatMap((step) => variantsOfPart(variants, part + step));
        expect(new Set(covered)).toEqual(new Set(variants));
      }
    },
  );

  it('runs every slice of every variant in some part', () => {
    const variants = ['a', 'b', 'c', 'd', 'e', 'f'];
    const reached = parts.flatMap((part) =>
      variantsOfPart(variants, part).map((name) => name + sliceOfPart(part)),
    );
    expect(new Set(reached).size).toBe(variants.length * sliceCount);
  });

  it('selects a part by its number, and wraps larger numbers', () => {
    expect(parts.map((part) => selectPart(String(part)))).toEqual(parts);
    expect(parts.map((part) => selectPart(String(part + 7 * parts.length)))).toEqual(parts);
    expect(() => selectPart('all')).toThrow('ZK_TEST_ROTATION');
  });
});
