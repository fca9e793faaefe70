// Checks that the voters, observers, groups and weights form a usable quorum.

import type { Ensemble } from '../../settings/members.ts';
import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import type { Member } from '../../zookeeper/member.ts';
import { majorityOf } from '../../zookeeper/quorum.ts';
import { disablesStandalone } from '../zoo-cfg.ts';
import { duplicates, type EnsembleContext, memberSource, type Rules } from './rule.ts';

function listVoters({ members }: Ensemble): readonly Member[] {
  return members.filter((member) => member.role === 'participant');
}

/** Returns the name of the setting that defines the observers. */
function observerSource(settings: Settings): string {
  return displayName(settings, settings.values.members ? 'members' : 'observers');
}

export const quorumRules = {
  'no-voters': {
    severity: 'error',
    reads: ['members', 'replicas', 'observers'],
    withCustomConfig: ({ membersPath }) =>
      `remove :observer from at least one server line in ${membersPath}, preferably three`,
    find({ settings, ensemble }) {
      const subject = observerSource(settings);
      if (listVoters(ensemble).length > 0) return undefined;
      return {
        subject,
        message: `${subject} makes every member an observer; an ensemble needs at least one voter`,
        fix: 'configure at least one voter, preferably three',
      };
    },
  },
  'one-voter-with-observers': {
    severity: 'error',
    reads: ['members', 'replicas', 'observers', 'extraConfig'],
    withCustomConfig: ({ path }) =>
      `add voters, or add standaloneEnabled=false to ${path} (ZooKeeper 3.5 or newer)`,
    find({ settings, ensemble, mode }) {
      const subject = observerSource(settings);
      // Dynamic membership always sets standaloneEnabled=false.
      const isStandaloneDisabled =
        mode === 'dynamic' || disablesStandalone(settings.values.extraConfig ?? []);
      const hasOneVoter = listVoters(ensemble).length === 1;
      const hasObservers = ensemble.members.length > 1;
      if (!hasOneVoter || !hasObservers || isStandaloneDisabled) return undefined;
      return {
        subject,
        message: `${subject} leaves one voter; ZooKeeper treats it as a standalone server and rejects the observers`,
        fix: `add voters, or add standaloneEnabled=false to ${settingsTable.extraConfig.env} (ZooKeeper 3.5 or newer)`,
      };
    },
  },
  'groups-differ-from-voters': {
    severity: 'error',
    reads: ['groups', 'members', 'replicas', 'observers'],
    withCustomConfig: ({ membersPath }) => `list each voter once in the group lines of ${membersPath}`,
    find({ settings, ensemble }) {
      const subject = displayName(settings, 'groups');
      const grouped = ensemble.groups.flat();
      const voters = listVoters(ensemble).map(({ id }) => id);
      const mistakes = [
        { label: 'missing', ids: voters.filter((id) => !grouped.includes(id)) },
        { label: 'repeated', ids: duplicates(grouped) },
        { label: 'not a voter', ids: [...new Set(grouped.filter((id) => !voters.includes(id)))] },
      ].filter(({ ids }) => ids.length > 0);
      if (grouped.length === 0 || mistakes.length === 0) return undefined;
      return {
        subject,
        message: `${subject} must list every voter exactly once: ${mistakes.map(({ label, ids }) => `${label} ${ids.join(', ')}`).join('; ')}`,
        fix: `list each of the IDs ${voters.join(', ')} once`,
      };
    },
  },
  'weight-without-group': {
    severity: 'error',
    reads: ['weights', 'groups'],
    withCustomConfig: ({ membersPath }) =>
      `list the IDs in the group lines of ${membersPath}, or remove their weight lines`,
    find({ settings, ensemble: { groups, weights } }) {
      const subject = displayName(settings, 'weights');
      const grouped = groups.flat();
      const ungrouped = weights.map(([id]) => id).filter((id) => !grouped.includes(id));
      if (ungrouped.length === 0) return undefined;
      return {
        subject,
        message: `${subject} assigns weights to IDs that are not in a group (${ungrouped.join(', ')}); weights apply only within groups`,
        fix: `list the IDs in ${displayName(settings, 'groups')}, or unset ${subject}`,
      };
    },
  },
  'duplicate-weight': {
    severity: 'error',
    reads: ['weights'],
    withCustomConfig: ({ membersPath }) => `keep only one weight line for each ID in ${membersPath}`,
    find({ settings, ensemble: { weights } }) {
      const subject = displayName(settings, 'weights');
      const repeated = duplicates(weights.map(([id]) => id));
      if (repeated.length === 0) return undefined;
      return {
        subject,
        message: `${subject} has more than one weight for ID ${repeated.join(', ')}; only the last would apply`,
        fix: 'keep only one',
      };
    },
  },
  'group-without-weight': {
    severity: 'error',
    reads: ['weights', 'groups'],
    withCustomConfig: ({ membersPath }) =>
      `in ${membersPath}, assign a positive weight to one member, or make the group's members observers`,
    find({ settings, ensemble: { groups, weights } }) {
      const subject = displayName(settings, 'weights');
      const weightless = new Set(weights.filter(([, weight]) => weight === 0).map(([id]) => id));
      return groups
        .filter((ids) => ids.every((id) => weightless.has(id)))
        .map((ids) => ({
          subject,
          message: `${subject} assigns weight 0 to every member of group ${ids.join(':')}; the group's votes would be ignored`,
          fix: "assign a positive weight to one member, or run the group's members as observers",
        }));
    },
  },
  'even-voters': {
    severity: 'warning',
    reads: ['members', 'replicas', 'observers'],
    withCustomConfig: ({ membersPath }) =>
      `list an odd number of voters in ${membersPath}; additional members can be observers`,
    find({ settings, ensemble }) {
      const subject = displayName(settings, memberSource(settings));
      const count = listVoters(ensemble).length;
      // Two voters have their own rule. With groups, a quorum is not a simple majority of the voters.
      if (count <= 2 || count % 2 === 1 || ensemble.groups.length > 0) return undefined;
      return {
        subject,
        message: `${subject} results in ${count} voters; they tolerate the loss of ${count / 2 - 1}, the same as ${count - 1} voters, but need a larger quorum`,
        fix: `use ${count - 1} or ${count + 1} voters; additional members can be observers`,
      };
    },
  },
  'two-voters': {
    severity: 'warning',
    reads: ['members', 'replicas', 'observers'],
    withCustomConfig: ({ membersPath }) => `add a third voter to ${membersPath} on every server`,
    find({ settings, ensemble }) {
      const subject = displayName(settings, memberSource(settings));
      if (listVoters(ensemble).length !== 2) return undefined;
      return {
        subject,
        message: `${subject} results in 2 voters; the ensemble loses its quorum if either fails`,
        fix: 'use three voters',
      };
    },
  },
  'many-voters': {
    severity: 'warning',
    reads: ['members', 'replicas', 'observers'],
    withCustomConfig: ({ membersPath }) =>
      `keep five voters in ${membersPath} and add :observer to the other lines, one member per rolling restart`,
    find({ settings, ensemble }) {
      const subject = displayName(settings, memberSource(settings));
      const count = listVoters(ensemble).length;
      if (count <= 7) return undefined;
      const method = settings.values.members ? `:observer in ${subject}` : nativeName(settings, 'observers');
      return {
        subject,
        message: `${subject} results in ${count} voters; each write waits for ${majorityOf(count)} of them`,
        fix: `use five voters and make the other members observers (${method}), one member per rolling restart`,
      };
    },
  },
} as const satisfies Rules<EnsembleContext>;
