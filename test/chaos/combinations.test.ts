// Runs one fixed row of `node test/chaos/combinations.ts`.
import { expect, it } from 'vitest';
import { runLife } from './combinations/life.ts';
import { defaultRow, type Row } from './combinations/options.ts';

const row: Row = {
  ...defaultRow,
  membership: 'dynamic',
  tls: 'only',
  clientSasl: 'on',
  quorumPassword: 'on',
  ports: 'other',
  source: 'confluent',
  target: 'highest',
};

it.skipIf(process.getuid?.() !== 0)(
  'takes a secured dynamic ensemble through every procedure on its last server (needs root)',
  { timeout: 900_000 },
  async () => {
    const limits: string[] = [];
    expect(await runLife(row, {}, (text) => limits.push(text))).toBeGreaterThan(100);
    expect(limits).toEqual([]);
  },
);
