// Generates the variable tables in docs/compatibility.md from the image dialects.
// With --check, only verifies that the file is up to date.
import { readFileSync, writeFileSync } from 'node:fs';
import type { Dialect } from '../src/compat/images/dialects/dialect.ts';
import type { VariableDefinition } from '../src/compat/images/dialects/treatments.ts';
import { dialects } from '../src/compat/images/known-variables.ts';
import { findTargetSetting } from '../src/compat/setting-keys.ts';
import { settingsTable } from '../src/settings/table.ts';

import { formatTable } from './document.ts';

const documentPath = 'docs/compatibility.md';
const startMarker = '<!-- Made by scripts/variables-doc.ts from src/compat: npm run docs. -->\n';
const endMarker = '<!-- end -->\n';

function describeOutcome(dialect: Dialect, name: string, variable: VariableDefinition): string {
  const setting = () => `\`${settingsTable[findTargetSetting(dialect, name, variable)].env}\``;
  switch (variable.treatedAs) {
    case 'setting':
      return setting();
    case 'zoo.cfg value': {
      const env = setting();
      return env === `\`${settingsTable.extraConfig.env}\`` ? `\`zoo.cfg\` key \`${variable.key}\`` : env;
    }
    case 'zoo.cfg lines':
      return name === dialect.membersVariable ? setting() : '`zoo.cfg` entries';
    case 'jvm flags':
      return `\`${settingsTable.heapSize.env}\`, \`${settingsTable.jvmFlags.env}\``;
    case 'zkServer.sh variable':
      return variable.passedAs === undefined
        ? 'Read by `zkServer.sh`'
        : `\`${variable.passedAs}\` in \`zkServer.sh\``;
    case 'security switch':
      if (variable.classKey) return `\`zoo.cfg\` key \`${variable.classKey}\`, for a class name`;
      return `Rejected unless set to \`${variable.offValue}\`${variable.isMetByClientAuth ? ', or with `ZOO_ENABLE_AUTH`' : ''}`;
    case 'client authentication':
      return `\`${settingsTable.saslUsers.env}\``;
    case 'config file name':
      return `Rejected unless set to \`${variable.generatedName}\``;
    case 'ignored':
      return 'No effect';
  }
}

/** Renders one section per image, with a table of the converted variables and lists of the remaining variables. */
export function variablesSection(): string {
  return dialects.map(renderImageSection).join('\n');
}

function renderImageSection(dialect: Dialect): string {
  const converted: string[][] = [];
  const namesByOutcome = new Map<string, string[]>();
  for (const [name, variable] of Object.entries(dialect.variables)) {
    const outcome = describeOutcome(dialect, name, variable);
    if (!/^(?:No|Read|Rejected) /.test(outcome)) converted.push([`\`${name}\``, outcome]);
    else namesByOutcome.getOrInsert(outcome, []).push(`\`${name}\``);
  }
  const lists = [...namesByOutcome].map(([outcome, names]) => `- ${outcome}: ${names.join(', ')}\n`);
  return `### Variables of the ${dialect.title} image\n\n${formatTable(['Variable', 'Equivalent'], converted)}\n\n${lists.join('')}`;
}

export function withVariables(text: string): string {
  const [before = '', rest = ''] = text.split(startMarker);
  return `${before}${startMarker}\n${variablesSection()}\n${endMarker}${rest.split(endMarker)[1] ?? ''}`;
}

if (import.meta.main) {
  const text = readFileSync(documentPath, 'utf8');
  const updated = withVariables(text);
  if (!process.argv.includes('--check')) writeFileSync(documentPath, updated);
  else if (updated !== text) {
    console.error(`${documentPath} is out of date; run: npm run docs`);
    process.exitCode = 1;
  }
}
