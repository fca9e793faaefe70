// Timing settings for test ensembles.

/**
 * Short ticks speed up the steps that wait for one, such as a leader's check of its quorum. The limits keep their default
 * durations, 20 and 10 seconds, so that a server that is starved of CPU time does not cause an election.
 */
export const shortTicks = { ZK_TICK_TIME: '500', ZK_INIT_LIMIT: '40', ZK_SYNC_LIMIT: '20' } as const;
