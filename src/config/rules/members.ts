// Checks the member list: server IDs, addresses, ports, and settings that conflict with an explicit list.

import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { addressText, isWildcard } from '../../zookeeper/address.ts';
import { findAdminPort } from '../admin-server.ts';
import type { ConfigContext } from '../context.ts';
import { enablesReconfig } from '../zoo-cfg.ts';
import { dynamicRules } from './dynamic.ts';
import {
  duplicates,
  type EnsembleContext,
  formatAssignment,
  memberSource,
  type Rule,
  type Rules,
} from './rule.ts';

const maxServerId = 255;

export const memberListRules = {
  'id-out-of-range': {
    severity: 'error',
    reads: ['members', 'replicas', 'idOffset', 'ordinalStart'],
    withCustomConfig: ({ membersPath }) => `number the members from 1 in ${membersPath}`,
    find({ settings, ensemble }) {
      const subject = displayName(settings, memberSource(settings));
      const [largest] = ensemble.members.toSorted((a, b) => b.id - a.id);
      if (largest === undefined || largest.id <= maxServerId) return undefined;
      return {
        subject,
        message: `${subject} assigns ${largest.host} the ID ${largest.id}, but the maximum is ${maxServerId}; session IDs store the server ID in one byte`,
        fix: settings.values.members
          ? 'number the members from 1'
          : `lower ${displayName(settings, 'ordinalStart')} or ${displayName(settings, 'idOffset')}`,
      };
    },
  },
  'duplicate-id': {
    severity: 'error',
    reads: ['members'],
    withCustomConfig: ({ membersPath }) => `assign a unique ID to each member in ${membersPath}`,
    find({ settings, ensemble: { members } }) {
      const subject = displayName(settings, memberSource(settings));
      return duplicates(members.map(({ id }) => id)).map((id) => {
        const hosts = members.filter((member) => member.id === id).map(({ host }) => host);
        return {
          subject,
          message: `${subject} assigns the ID ${id} to ${hosts.join(' and ')}`,
          fix: 'assign a unique ID to each member',
        };
      });
    },
  },
  'duplicate-address': {
    severity: 'error',
    reads: ['members'],
    withCustomConfig: ({ membersPath }) =>
      `use a different host or different ports for each member in ${membersPath}`,
    find({ settings, ensemble: { members } }) {
      // Members derived from ZK_REPLICAS always have distinct hosts.
      if (!settings.values.members) return [];
      const subject = displayName(settings, 'members');
      const addresses = members.flatMap(({ host, serverPort, electionPort }) =>
        [serverPort, electionPort].map((port) => addressText({ host, port })),
      );
      return duplicates(addresses).map((address) => ({
        subject,
        message: `${subject} has ${address} more than once`,
        fix: 'use a different host or different ports for each member',
      }));
    },
  },
  'wildcard-of-other-member': {
    severity: 'error',
    reads: ['members', 'myId'],
    withCustomConfig: ({ membersPath }) =>
      `use the other server's hostname in ${membersPath}, or correct this server's ID; only a server's own line can have a wildcard address`,
    find({ settings, ensemble: { members, myId } }) {
      const subject = displayName(settings, memberSource(settings));
      return members
        .filter(({ id, host }) => id !== myId && isWildcard(host))
        .map(({ id, host }) => ({
          subject,
          message: `${subject} has the host ${host} for server ${id}, but this server is ${myId}; it would connect to itself instead`,
          fix: `use the hostname of server ${id}; only a server's own entry can be ${host}`,
        }));
    },
  },
} as const satisfies Rules<EnsembleContext>;

/** The rules that need only the settings, and so also run if the members cannot be determined. */
export const memberSettingRules = {
  'replicas-differ-from-list': {
    severity: 'error',
    reads: ['members', 'replicas'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const { members, replicas } = settings.values;
      const list = displayName(settings, 'members');
      if (members === undefined || replicas === undefined || members.length === replicas) return undefined;
      return {
        subject: displayName(settings, 'replicas'),
        message: `${formatAssignment(settings, 'replicas')}, but ${list} lists ${members.length} members`,
        fix: `unset ${displayName(settings, 'replicas')}, or complete ${list}`,
      };
    },
  },
  'observers-with-list': {
    severity: 'error',
    reads: ['members', 'observers'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const { members, observers } = settings.values;
      const list = displayName(settings, 'members');
      if (members === undefined || observers === 0) return undefined;
      return {
        subject: displayName(settings, 'observers'),
        message: `${formatAssignment(settings, 'observers')} has no effect with ${list}`,
        fix: `unset it, and add :observer to the members in ${list}`,
      };
    },
  },
  'reconfig-enabled': {
    severity: 'warning',
    reads: ['extraConfig'],
    // Only a generated zoo.cfg reverts what ZooKeeper has written to it.
    withCustomConfig: 'skipped',
    find(context) {
      const { settings } = context;
      const subject = displayName(settings, 'extraConfig');
      if (!enablesReconfig(settings.values.extraConfig) || context.mode === 'dynamic') return undefined;
      return {
        subject,
        message: `reconfigEnabled=true in ${subject} allows membership changes, but a restart may revert a change, keep it or fail, and a member that restarted alone can ignore later changes while it stays ready`,
        fix: `remove it, and change the member list with a rolling restart${suggestDynamic(context)}; if the ensemble has run with it, follow zk-gen-config --explain-problem reconfig-enabled instead`,
      };
    },
  },
} as const satisfies Rules;

/** Returns the part of a fix that suggests dynamic membership, or an empty string if the settings or the version rule it out. */
function suggestDynamic(context: ConfigContext): string {
  // The rule `dynamic-managed-key` would report the reconfigEnabled line, which the fix removes.
  const rules = Object.entries(dynamicRules).filter(([id]) => id !== 'dynamic-managed-key');
  if (rules.some(([, rule]) => hasFindings(rule, context))) return '';
  return `; or remove it, and start the server with zk-entrypoint and ${nativeName(context.settings, 'membership')}=dynamic`;
}

function hasFindings(rule: Rule<ConfigContext>, context: ConfigContext): boolean {
  const result = rule.find(context);
  return Array.isArray(result) ? result.length > 0 : result !== undefined;
}

const portSettings = [
  'clientPort',
  'secureClientPort',
  'serverPort',
  'electionPort',
  'adminPort',
  'metricsPort',
] as const;

type Port = (typeof portSettings)[number];

function isPeerPort(name: Port): name is 'serverPort' | 'electionPort' {
  return name === 'serverPort' || name === 'electionPort';
}

/** Returns the ports that this server listens on. A standalone server opens no peer ports. */
function listeningPorts(context: EnsembleContext) {
  const { members, myId } = context.ensemble;
  const adminPort = findAdminPort(context, context.certainJvmFlags);
  // If a script may enable, disable or move the AdminServer, a collision is not proven.
  const isAdminPortCertain = adminPort === findAdminPort(context, context.allJvmFlags);
  const values = { ...context.settings.values, adminPort: isAdminPortCertain ? adminPort : undefined };
  const localMember = members.find(({ id }) => id === myId);
  const isDefaultClientPort = (context.settings.origins.clientPort?.source ?? 'default') === 'default';
  return portSettings.flatMap((name) => {
    // ZooKeeper has no default client port, so the default applies only to a generated zoo.cfg.
    if (name === 'clientPort' && isDefaultClientPort && context.customConfig) return [];
    if (isPeerPort(name) && members.length < 2) return [];
    const port = isPeerPort(name) ? localMember?.[name] : values[name];
    return port === undefined ? [] : [{ name, port }];
  });
}

/** Describes where a port is configured: in its own setting, or in the member list. */
function describePortSource(
  settings: Settings,
  name: Port,
): { readonly subject: string; readonly description: string } {
  if (!settings.values.members || !isPeerPort(name)) {
    const subject = displayName(settings, name);
    return { subject, description: subject };
  }
  const subject = displayName(settings, 'members');
  return { subject, description: `the ${name === 'serverPort' ? 'server' : 'election'} port in ${subject}` };
}

export const portRules = {
  'ports-collide': {
    severity: 'error',
    reads: [...portSettings, 'members'],
    withCustomConfig: ({ path }) => `use distinct ports in ${path}`,
    find(context) {
      const ports = listeningPorts(context);
      return duplicates(ports.map(({ port }) => port)).map((port) => {
        const sources = ports
          .filter((taken) => taken.port === port)
          .map(({ name }) => describePortSource(context.settings, name));
        return {
          subject: sources.at(-1)?.subject ?? '',
          message: `${sources.map(({ description }) => description).join(' and ')} are the same port, ${port}`,
          fix: `use distinct ports; the defaults are ${settingsTable.clientPort.default}, ${settingsTable.serverPort.default} and ${settingsTable.electionPort.default}`,
        };
      });
    },
  },
  'client-port-differs-from-list': {
    severity: 'error',
    reads: ['members', 'clientPort'],
    withCustomConfig: ({ path }) =>
      `make the client ports in ${path} match this server's line, or remove the client ports from the server lines`,
    find({ settings, ensemble: { members, myId } }) {
      const localMember = members.find(({ id }) => id === myId);
      const list = displayName(settings, 'members');
      return (['clientPort', 'secureClientPort'] as const).flatMap((name) => {
        const listed = localMember?.[name];
        const value = settings.values[name];
        if (listed === undefined || listed === value) return [];
        const subject = displayName(settings, name);
        const description = value === undefined ? `${subject} is not set` : formatAssignment(settings, name);
        return {
          subject,
          message: `${description}, but ${list} has the ${name === 'clientPort' ? '' : 'secure '}client port ${listed} for this server`,
          fix: `set ${nativeName(settings, name)}=${listed}, or remove the client ports from ${list}`,
        };
      });
    },
  },
} as const satisfies Rules<EnsembleContext>;
