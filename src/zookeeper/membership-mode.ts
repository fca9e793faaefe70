// Defines where a server's member list comes from. server/mode.ts chooses the mode. Peers and volumes of other toolkit
// releases use these values, so their spelling is fixed.

/**
 * - `static`: from the settings.
 * - `dynamic`: from the stored list, which ZooKeeper keeps on the volume and changes by reconfiguration.
 * - `kept`: from the stored list, which can no longer change, because the settings have switched from dynamic to static.
 */
export type MembershipMode = (typeof membershipModes)[number];
export const membershipModes = ['static', 'dynamic', 'kept'] as const;
