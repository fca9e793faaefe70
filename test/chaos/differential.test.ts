// Runs a few histories of the differential test, and the twin of each accepted refusal.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import { acceptedRefusals } from './differential/accepted.ts';
import { fixedHistories } from './differential/fixed-histories.ts';
import type { Result } from './differential/run.ts';

async function runHistory(name: string): Promise<Result> {
  using output = temporaryDirectory();
  await execa(process.execPath, [
    join(import.meta.dirname, 'differential.ts'),
    '--output',
    output.path,
    name,
  ]);
  return JSON.parse(readFileSync(join(output.path, `${name}.json`), 'utf8'));
}

const histories = ['1', '14', '23', '32', ...Object.keys(fixedHistories)];

it.each(variantsInRun(histories))('recovers from history %s with every write', async (name) => {
  expect(await runHistory(name)).toEqual({ outcome: 'recovered' });
});

it.each(variantsInRun(Object.keys(acceptedRefusals)))(
  'prevents a real loss with the refusal %s',
  async (name) => {
    expect(await runHistory(name)).toMatchObject({ listedAs: name, control: { kind: 'loses-data' } });
  },
);
