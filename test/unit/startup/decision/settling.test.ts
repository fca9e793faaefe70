// Tests when a new pod settles before it is ready.
import { expect, it } from 'vitest';
import { mustSettle } from '../../../../src/startup/decision/settling.ts';
import {
  absent,
  dataVolume,
  emptyVolume,
  fiveVoters,
  running,
  serving,
  standalone,
  toPeerStates,
} from '../../../support/fixtures/peer-states.ts';

const nowMs = 1_000_000;
const ready = serving(1, 2, 3);
const electing = running(1, 2, 3);
const settled = { ...ready, readyAtSeconds: 990 };
const settling = { ...ready, readyAtSeconds: 1020 };
const oneOfFive = { ...dataVolume, lastServedList: fiveVoters };

it.each([
  ['both peers are serving', dataVolume, [ready, ready]],
  ['its volume is empty', emptyVolume, [ready, ready]],
  ['only one peer has replied, and it is serving', dataVolume, [absent, ready]],
  ['the peers are electing a successor to its predecessor', dataVolume, [electing, electing]],
  ['three of five servers are electing a leader', oneOfFive, [electing, electing, electing, absent]],
  [
    'a settled peer and a settling one are electing a leader',
    dataVolume,
    [electing, { ...electing, readyAtSeconds: 1020 }],
  ],
  ['the peers have settled', dataVolume, [settled, settled]],
  ['one peer is ready, and the other is settling', dataVolume, [settling, ready]],
])('settles if %s', (_title, self, peers) => {
  expect(mustSettle(self, toPeerStates(peers), nowMs)).toBe(true);
});

it.each([
  ['it has no peers', dataVolume, []],
  ['no peer is running', dataVolume, [absent, absent]],
  ['only a pod that is slow to terminate is left', dataVolume, [electing, absent]],
  ['two of five servers are left', oneOfFive, [electing, electing, absent, absent]],
  ['every serving peer is settling, so that no pod is ready', dataVolume, [settling, settling]],
  ['its peer is standalone', emptyVolume, [standalone, absent]],
])('does not settle if %s', (_title, self, peers) => {
  expect(mustSettle(self, toPeerStates(peers), nowMs)).toBe(false);
});
