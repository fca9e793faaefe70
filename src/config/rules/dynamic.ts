// Rejects settings that conflict with dynamic membership. In that mode, the toolkit's zk-member command adds and removes
// members with ZooKeeper's reconfig, and ZooKeeper rewrites zoo.cfg. Every rule here assumes that the mode is dynamic;
// index.ts does not run them otherwise.

import { displayName, nativeName, type Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { isLoopback, isWildcard } from '../../zookeeper/address.ts';
import { enforcesSchemes, isAtLeast } from '../../zookeeper/version.ts';
import { formatProperty } from '../../zookeeper/zoo-cfg.ts';
import { findKeyOrFlag } from '../jvm/flags.ts';
import { isPlaintextLoopbackOnly } from '../security.ts';
import { formatAssignment, type Rules } from './rule.ts';

/** Dynamic membership adds servers with empty volumes, which must not vote. This is the first release that ensures it. */
const minDynamicVersion = '3.6.0';

const useStatic = (settings: Settings): string => `set ${nativeName(settings, 'membership')}=static`;

export const dynamicRules = {
  'dynamic-needs-newer-zookeeper': {
    severity: 'error',
    reads: ['membership'],
    withCustomConfig: 'skipped',
    find({ settings, version }) {
      const subject = displayName(settings, 'membership');
      if (version === undefined || isAtLeast(version, minDynamicVersion)) return undefined;
      return {
        subject,
        message: `${formatAssignment(settings, 'membership')} needs ZooKeeper ${minDynamicVersion} or newer; ${version} lets a server with an empty volume vote`,
        fix: `unset ${subject}, or use ZooKeeper ${minDynamicVersion} or newer`,
      };
    },
  },
  'dynamic-with-own-zoo-cfg': {
    severity: 'error',
    reads: ['membership'],
    withCustomConfig: 'unchanged',
    find({ settings, customConfig }) {
      if (customConfig === undefined) return undefined;
      return {
        subject: customConfig.path,
        message: `the user-supplied ${customConfig.path} conflicts with ${formatAssignment(settings, 'membership')}, which lets ZooKeeper rewrite zoo.cfg`,
        fix: `${useStatic(settings)}; or remove the file, after you move its server lines to ${settingsTable.members.env} and its other keys, including the directories, to ${settingsTable.extraConfig.env}`,
      };
    },
  },
  'dynamic-with-groups': {
    severity: 'error',
    reads: ['membership', 'groups', 'weights'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const { groups, weights } = settings.values;
      if (groups === undefined && weights === undefined) return undefined;
      const subject = displayName(settings, groups === undefined ? 'weights' : 'groups');
      return {
        subject,
        message: `${subject} is not supported with dynamic membership: a new member would have no group or weight`,
        fix: `unset ${subject}, or ${useStatic(settings)}`,
      };
    },
  },
  'dynamic-with-skip-acl': {
    severity: 'error',
    reads: ['membership', 'extraConfig'],
    withCustomConfig: 'skipped',
    find({ settings, allJvmFlags }) {
      const entry = findKeyOrFlag(settings, allJvmFlags, 'skipACL');
      if (entry?.value !== 'yes') return undefined;
      return {
        subject: entry.subject,
        message: `skipACL=yes in ${entry.subject} lets every client change the members`,
        fix: `remove it, or ${useStatic(settings)}`,
      };
    },
  },
  'dynamic-with-required-login': {
    severity: 'error',
    reads: ['membership', 'requireAuth'],
    withCustomConfig: 'skipped',
    find({ settings, version }) {
      const subject = displayName(settings, 'requireAuth');
      const { requireAuth } = settings.values;
      // zk-member authenticates with the digest scheme.
      if (requireAuth === undefined || requireAuth.includes('digest')) return undefined;
      const addDigest = enforcesSchemes(version)
        ? `, or to ${[...requireAuth, 'digest'].join(',')}, which admits any client that sends digest credentials`
        : '';
      return {
        subject,
        message: `${formatAssignment(settings, 'requireAuth')} rejects the sessions that zk-member uses to change the membership`,
        fix: `${useStatic(settings)}; or set ${subject} to an empty string, which admits anonymous clients${addDigest}`,
      };
    },
  },
  'dynamic-with-super-user': {
    severity: 'error',
    reads: ['membership', 'extraConfig'],
    withCustomConfig: 'skipped',
    find({ settings, allJvmFlags }) {
      // zk-member logs in as a generated digest superuser. A custom superDigest or enabled=false would lock it out.
      const keys = ['superDigest', 'enabled'].map((key) => `DigestAuthenticationProvider.${key}`);
      return keys.flatMap((key) => {
        const entry = findKeyOrFlag(settings, allJvmFlags, key);
        // DigestAuthenticationProvider.enabled=true only repeats ZooKeeper's default.
        if (!entry || entry.value === 'true') return [];
        return {
          subject: entry.subject,
          message: `${key} in ${entry.subject} would replace the superuser password that is generated for zk-member at startup`,
          fix: `remove it and use ${nativeName(settings, 'superUser')} for an x509 or SASL superuser, or ${useStatic(settings)}`,
        };
      });
    },
  },
  'dynamic-client-address': {
    severity: 'error',
    reads: ['membership', 'clientPortAddress'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const { clientPortAddress: address } = settings.values;
      const suitsEveryMember = address === undefined || isWildcard(address) || isLoopback(address);
      // If TLS is required, the server lines get the loopback address instead of this setting, so there is no conflict.
      if (suitsEveryMember || isPlaintextLoopbackOnly(settings.values)) return undefined;
      const subject = displayName(settings, 'clientPortAddress');
      return {
        subject,
        message: `${formatAssignment(settings, 'clientPortAddress')} would apply to every member, because dynamic membership stores it in the shared server lines`,
        fix: `${useStatic(settings)}, or unset ${subject}, which opens the client port on all addresses`,
      };
    },
  },
  'client-address-not-publishable': {
    severity: 'error',
    reads: ['membership', 'publishClientAddresses'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      if (!settings.values.publishClientAddresses || isPlaintextPortReachable(settings)) return undefined;
      const subject = displayName(settings, 'publishClientAddresses');
      return {
        subject,
        message: `${formatAssignment(settings, 'publishClientAddresses')} would publish the plaintext port, which listens on loopback only; Curator clients could not reconnect`,
        fix: `unset ${subject}`,
      };
    },
  },
  'single-member-address-assumed': {
    severity: 'note',
    reads: ['membership', 'members'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const [member, ...others] = settings.values.members ?? [];
      // The translation discards a single member's address, which may be wrong because the other image never used it.
      if (!member || others.length > 0 || settings.origins.members?.image === undefined) return undefined;
      const subject = displayName(settings, 'members');
      return {
        subject,
        message: `${subject} does not set the address of a single server, so a new ensemble lists it as ${member.host}:${member.serverPort}:${member.electionPort}`,
        fix: `use that address in the member list of any added server, and that name in any certificate; or bootstrap with another address in ${settingsTable.members.env}, and ${settingsTable.dialect.env}=${settings.values.dialect} to keep the other variables`,
      };
    },
  },
  'dynamic-managed-key': {
    severity: 'error',
    reads: ['membership', 'extraConfig'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const subject = displayName(settings, 'extraConfig');
      const managed = ['dynamicConfigFile', 'reconfigEnabled', 'standaloneEnabled'];
      return (settings.values.extraConfig ?? [])
        .filter(([key]) => managed.includes(key))
        .map(([key]) => ({
          subject,
          message: `${key} in ${subject} is managed by ${formatAssignment(settings, 'membership')}`,
          fix: 'remove the line',
        }));
    },
  },
  'dynamic-with-escapes': {
    severity: 'error',
    reads: ['membership', 'extraConfig', 'dataDir', 'dataLogDir'],
    withCustomConfig: 'skipped',
    find({ settings }) {
      const { extraConfig = [], dataDir, dataLogDir } = settings.values;
      const entries = [
        ...extraConfig.map(([key, value]) => ({ key, value, subject: displayName(settings, 'extraConfig') })),
        { key: 'dataDir', value: dataDir, subject: displayName(settings, 'dataDir') },
        { key: 'dataLogDir', value: dataLogDir, subject: displayName(settings, 'dataLogDir') },
      ];
      return entries
        .filter(({ key, value }) => needsEscaping(key, value))
        .map(({ key, subject }) => ({
          subject,
          message: `${key} in ${subject} contains characters that need escaping, and ZooKeeper drops the escapes when it rewrites zoo.cfg`,
          fix: `use a value without them, or ${useStatic(settings)}`,
        }));
    },
  },
} as const satisfies Rules;

/** A port that is bound to a loopback address counts as reachable only if the whole ensemble runs on this machine. */
function isPlaintextPortReachable({ values }: Settings): boolean {
  if (isPlaintextLoopbackOnly(values)) return false;
  const allMembersAreLocal = values.members?.every(({ host }) => isLoopback(host)) ?? false;
  return !isLoopback(values.clientPortAddress) || allMembersAreLocal;
}

function needsEscaping(key: string, value: string): boolean {
  return formatProperty(key, value).includes('\\');
}
