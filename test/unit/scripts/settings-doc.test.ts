// Tests the generator of docs/settings.md.
import { describe, expect, it } from 'vitest';
import { settingsDocument } from '../../../scripts/settings-doc.ts';
import { flagNames } from '../../../src/settings/definition.ts';
import { settingEntries } from '../../../src/settings/table.ts';

describe('settingsDocument', () => {
  const text = settingsDocument();

  it.each(settingEntries.map(([, setting]) => setting))(
    'has a section and an overview link for $env',
    (setting) => {
      const [, section = ''] = text.split(`\n### ${setting.env}\n`);
      const [body = ''] = section.split('\n#');
      for (const flag of [...flagNames(setting), ...(setting.lineFlag ? [setting.lineFlag] : [])])
        expect(body).toContain(`\`--${flag}\``);
      for (const env of setting.envAliases ?? []) expect(body).toContain(`\`${env}\``);
      if (setting.writtenTo && 'key' in setting.writtenTo)
        expect(body).toContain(`\`${setting.writtenTo.key}\``);
      expect(text).toContain(`[\`${setting.env}\`](#${setting.env.toLowerCase()})`);
    },
  );

  it('shows the flag, default and key of a setting in one row of the overview', () => {
    expect(text).toMatch(/^\| \[`ZK_TICK_TIME`\].*`--tick-time`.*`2000`.*`tickTime` +\|$/m);
  });

  it('never prints undefined, null or [object Object]', () => {
    expect(text).not.toMatch(/undefined|null|\[object/);
  });
});
