// What people wrote for the last release goes on to work: its commands, flags, variables and files give what they gave
// then. test/support/last-release/record.ts recorded it.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { observeChart } from '../support/last-release/chart.ts';
import { observe } from '../support/last-release/observe.ts';
import { readRecording } from '../support/last-release/record.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const recording = readRecording();
const upgrading = readFileSync(`${root}/CHANGELOG.md`, 'utf8').replace(/\s+/g, ' ');

/** What is different on purpose, by the use and the fact, with the words in CHANGELOG.md that say so. */
const named: readonly { readonly use: RegExp; readonly fact: RegExp; readonly words: string }[] = [
  {
    use: /^dynamic membership$/,
    fact: /CLASSPATH=/,
    words: 'also has the membership mode and the ensemble ID',
  },
  {
    use: /^dynamic membership$/,
    fact: /:participant;2181$/,
    words: 'New dynamic ensembles publish no client addresses',
  },
];

const isNamed = (name: string, text: string) =>
  named.some(({ use, fact }) => use.test(name) && fact.test(text));

it.concurrent.for(Object.entries(recording.uses))('%s', async ([name, { use, observed }], { skip }) => {
  // --help lists only the main settings.
  const args = (use.args ?? []).map((arg) => (arg === '--help' ? '--help-all' : arg));
  const now = await observe(root, { ...use, args });
  // Debian's zookeeper package creates the default data directory with mode 0750.
  const isDenied = now.facts.includes('error: volume-unreadable') && process.getuid?.() !== 0;
  skip(isDenied && !use.environment?.ZK_DATA_DIR, 'this user cannot read the default data directory');
  const missing = [`status ${observed.status}`, ...observed.facts]
    .filter((fact) => ![`status ${now.status}`, ...now.facts].includes(fact))
    .filter((fact) => !isNamed(name, fact));
  expect(missing, JSON.stringify(now, null, 1)).toEqual([]);
});

it('an upgrade of the chart finds its values and its objects', () => {
  const now = observeChart(root);
  expect(recording.chart.filter((fact) => !now.includes(fact) && !isNamed('chart', fact))).toEqual([]);
});

it.each(named)('the changelog has what is different on purpose: $words', ({ words }) => {
  expect(upgrading).toContain(words);
});
