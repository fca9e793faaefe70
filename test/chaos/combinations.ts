// Takes combinations of options through the life of an ensemble, on real servers. See README.md. Needs root.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { setup } from '../support/server/server-tools.ts';
import { runLife } from './combinations/life.ts';
import {
  defaultRow,
  findExclusion,
  formatLimit,
  listAssignments,
  optionEntries,
  override,
} from './combinations/options.ts';
import { steps } from './combinations/steps.ts';
import { generateTable } from './combinations/table.ts';

const usage = `Usage: node test/chaos/combinations.ts [FLAGS] [ROW...] [OPTION=VALUE...]

  --seed=N               Run a table that covers every pair; by default, one row with the default values
  --list                 Only print the rows
  --steps=A,B            After the bootstrap, run only some of: ${steps.map(({ name }) => name).join(', ')}
  --upgrade-from=COMMIT  Bootstrap with that release, and upgrade first
  --toolkit=COMMIT       Test that release instead of this checkout
  --keep=DIRECTORY       Keep the volumes and logs of failed rows

Options, with the default first:
${optionEntries.map(([name, values]) => `  ${name}=${values.join('|')}`).join('\n')}`;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    help: { type: 'boolean' },
    seed: { type: 'string' },
    list: { type: 'boolean' },
    steps: { type: 'string' },
    'upgrade-from': { type: 'string' },
    toolkit: { type: 'string' },
    keep: { type: 'string' },
  },
});

function selectRows() {
  const isNumber = (text: string) => /^\d+$/.test(text);
  if (flags.seed !== undefined && !isNumber(flags.seed))
    throw new Error(`--seed: expected a number, got ${flags.seed}`);
  const table = flags.seed === undefined ? [defaultRow] : generateTable(Number(flags.seed));
  const numbers = positionals.filter(isNumber).map(Number);
  const assignments = positionals.filter((text) => !isNumber(text));
  return (numbers.length > 0 ? numbers : table.map((_, index) => index + 1)).map((number) => {
    const generated = table[number - 1];
    if (!generated) throw new Error(`row ${number}: expected 1 to ${table.length}`);
    const row = override(generated, assignments);
    const exclusion = findExclusion(row);
    if (exclusion) throw new Error(`row ${number} is not supported; ${formatLimit(exclusion)}`);
    return { number, row, title: `row ${number}: ${listAssignments(row).join(' ')}` };
  });
}

async function runRows(rows: ReturnType<typeof selectRows>): Promise<void> {
  await setup();
  let failed = 0;
  for (const { number, row, title } of rows) {
    console.log(title);
    try {
      const keep = flags.keep && join(flags.keep, `row-${number}`);
      const writes = await runLife(row, { ...flags, keep }, (text) => console.log(`  ${text}`));
      console.log(`row ${number} passed with ${writes} acknowledged writes`);
    } catch (error) {
      failed += 1;
      console.log(`row ${number} FAILED: ${error}`);
    }
  }
  console.log(`${rows.length - failed} passed, ${failed} failed`);
  process.exitCode = failed > 0 ? 1 : 0;
}

if (flags.help) console.log(usage);
else if (flags.list) for (const { title } of selectRows()) console.log(title);
else await runRows(selectRows());
