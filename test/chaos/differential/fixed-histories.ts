// Histories for the faults that a seed produces only with rare timing.
import { tornRollover } from './damage.ts';
import type { History, Setup } from './history.ts';
import { outage } from './outages.ts';

const singleServer: Setup = { size: 1, defaults: 'chart', hasLogDirectory: false, extraConfig: [] };
const rollover = [outage('kill', 'all'), tornRollover];
const rollovers = [[], rollover, rollover];

export const fixedHistories: Readonly<Record<string, History>> = {
  'rollover-dynamic': { ...singleServer, rounds: rollovers },
  'rollover-standalone': { ...singleServer, defaults: 'image', rounds: rollovers },
  'rollover-ensemble': {
    ...singleServer,
    size: 3,
    defaults: 'image',
    hasLogDirectory: true,
    rounds: rollovers,
  },
};
