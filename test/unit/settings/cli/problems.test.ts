import { expect, it } from 'vitest';
import { unknownSubcommand } from '../../../../src/settings/cli/problems.ts';

it('suggests the nearest name for a misspelled subcommand', () => {
  expect(unknownSubcommand('zk-example', 'statu', { status: {} }, '')).toMatchObject({
    severity: 'error',
    fix: 'use zk-example status',
  });
});
