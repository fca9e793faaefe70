// Usage: npm run mutate [-- MODULE...]
//
// Mutation-tests the safety modules, prints the surviving mutants and each module's score, and fails if a score is too low.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { type SafetyModule, safetyModules } from './modules.ts';

const minimumScore = 95;
const outputDirectory = '.cache/mutation';

interface Position {
  readonly line: number;
  readonly column: number;
}

interface Mutant {
  readonly status: string;
  readonly replacement: string;
  readonly location: { readonly start: Position; readonly end: Position };
}

interface Report {
  readonly files: Readonly<Record<string, { readonly source: string; readonly mutants: readonly Mutant[] }>>;
}

async function runStryker(name: string, { sources }: SafetyModule): Promise<Report> {
  const configFile = join(outputDirectory, `${name}.config.json`);
  const reportFile = join(outputDirectory, `${name}.json`);
  const config = {
    mutate: sources,
    testRunner: 'vitest',
    // Some tests change the umask, which worker threads cannot do.
    vitest: { configFile: 'test/mutation/vitest.config.ts', pool: 'forks', related: false },
    appendPlugins: ['./test/mutation/message-text.ts'],
    ignorers: ['message-text'],
    // A string is either text or a union member. The type checker rejects a changed union member, and a missing `?.`.
    mutator: { excludedMutations: ['StringLiteral', 'OptionalChaining'] },
    // A mutant that times out counts as detected, so a busy machine must not cause a timeout.
    timeoutMS: 20_000,
    // Stryker would parse tsconfig.json with an API that TypeScript 7 does not have.
    tsconfigFile: 'none',
    disableTypeChecks: false,
    tempDirName: join(outputDirectory, 'sandbox'),
    ignorePatterns: ['.cache', 'dist'],
    reporters: ['progress', 'json'],
    jsonReporter: { fileName: reportFile },
  };
  mkdirSync(outputDirectory, { recursive: true });
  rmSync(reportFile, { force: true });
  writeFileSync(configFile, JSON.stringify(config));
  await execa('stryker', ['run', configFile], {
    stdio: 'inherit',
    preferLocal: true,
    env: { ZK_TEST_MUTATED_MODULE: name },
  });
  return JSON.parse(readFileSync(reportFile, 'utf8')) as Report;
}

function describeMutant(file: string, source: string, { location, replacement }: Mutant): string {
  const lines = source.split('\n');
  const offset = ({ line, column }: Position) =>
    [...lines.slice(0, line - 1), ''].join('\n').length + column - 1;
  const abbreviate = (code: string) => code.replace(/\s+/g, ' ').slice(0, 100);
  const original = source.slice(offset(location.start), offset(location.end));
  return `${file}:${location.start.line}: ${abbreviate(original)}  ->  ${abbreviate(replacement)}`;
}

function summarize({ files }: Report): { readonly detected: number; readonly survivors: readonly string[] } {
  const select = (...statuses: readonly string[]) =>
    Object.entries(files).flatMap(([file, { source, mutants }]) =>
      mutants
        .filter(({ status }) => statuses.includes(status))
        .sort((a, b) => a.location.start.line - b.location.start.line)
        .map((mutant) => describeMutant(file, source, mutant)),
    );
  return { detected: select('Killed', 'Timeout').length, survivors: select('Survived', 'NoCoverage') };
}

function fail(message: string, fix: string): never {
  console.error(`mutate: ${message}\n  fix: ${fix}`);
  process.exit(64);
}

if (process.getuid?.() === 0)
  fail('mutants can write to any path', 'run this command as an unprivileged user');
const allNames = Object.keys(safetyModules);
const selected = (process.argv.length > 2 ? process.argv.slice(2) : allNames).map((name) => ({
  name,
  module: safetyModules[name] ?? fail(`unknown module "${name}"`, `specify any of ${allNames.join(', ')}`),
}));

const scores: string[] = [];
for (const { name, module } of selected) {
  const { detected, survivors } = summarize(await runStryker(name, module));
  const total = detected + survivors.length;
  const score = (100 * detected) / total;
  for (const survivor of survivors) console.log(survivor);
  scores.push(`${name}: ${score.toFixed(1)}% (${detected} of ${total} mutants detected)`);
  if (!(score >= minimumScore)) process.exitCode = 1;
}
console.log(`\n${scores.join('\n')}`);
