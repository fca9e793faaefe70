// Sizes initLimit for the data. A new leader writes a full snapshot before it accepts followers, and may then have to
// send one. If that outlasts initLimit, the election repeats indefinitely.
import type { MachineFacts } from './situation.ts';

type Sizing = Pick<MachineFacts, 'settings' | 'snapshotBytes'>;

/** With little CPU, an ensemble with a 500 MB snapshot did not form with a 20 s limit, and did with 120 s. */
const bytesPerSecond = 4 * 1024 ** 2;

export function requiredInitLimit({ settings, snapshotBytes = 0 }: Sizing): number {
  return Math.ceil(((snapshotBytes / bytesPerSecond) * 1000) / settings.values.tickTime);
}

/**
 * An explicit value is kept. The default is doubled until it suffices, so members with similar snapshots agree. It is
 * not simply larger, because initLimit also bounds how long a failed election blocks the next one.
 * @param inherited the peers' limit, for an empty server that may later lead with their data
 */
export function chooseInitLimit(sizing: Sizing, inherited = 0): number {
  const { values, origins } = sizing.settings;
  let ticks = values.initLimit;
  if (origins.initLimit?.source !== 'default') return ticks;
  while (ticks < requiredInitLimit(sizing)) ticks *= 2;
  return Math.max(ticks, inherited);
}
