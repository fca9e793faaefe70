// Stops a server that would run without a restriction, the members or the volume that one of its inputs requires.
//
// Invariant: startup never serves after it has dropped a restriction that it recognized. An input that startup drops is only
// an error if the effective configuration does not meet the requirement in another way.

import type { Problem } from '../base/problem.ts';
import { dialects } from '../compat/images/index.ts';
import { findImageVariable } from '../compat/setting-keys.ts';
import { findAdminPort } from '../config/admin-server.ts';
import { findLackingRequirements, type Requirement, requirementsInFlags } from '../config/requirements.ts';
import { describeExtraConfig } from '../config/rules/rule.ts';
import { restrictPlaintextPort } from '../config/security.ts';
import { nativeName, suggestSetting, variableFor } from '../settings/resolve.ts';
import { parseServerLine, serverIdOf } from '../zookeeper/server-line.ts';
import { type ConfigEntry, parseProperties } from '../zookeeper/zoo-cfg.ts';
import { type DroppedInput, listDroppedInputs, listReceivedFlags } from './dropped-inputs.ts';
import type { Plan } from './render.ts';
import type { MemberServer } from './server.ts';

/** Something that the input requires and the server would lack, with the step that provides it through the settings. */
interface Loss {
  readonly what: string;
  readonly step: string;
}

export function checkLostRequirements(server: MemberServer, plan: Plan): readonly Problem[] {
  const { settings, customConfig, startsServer, isPreview } = server;
  // After zk-gen-config, a script can still add the restriction. After zk-entrypoint, nothing runs before the server.
  if (!startsServer && !isPreview) return [];
  const flags = listReceivedFlags(server);
  const fromFlags = requirementsInFlags(flags);
  const zooCfg = customConfig ? parseProperties(customConfig.text) : plan.zooCfg;
  const lines = zooCfg.map(([key, value]) => [key, value.trim()] as const);
  const effective: readonly ConfigEntry[] = [
    ...fromFlags,
    ...lines,
    // These two also depend on the member list and on the release's default.
    ['clientPortAddress', restrictPlaintextPort(settings.values).clientPortAddress ?? ''],
    ['admin.enableServer', String(findAdminPort(server, flags) !== undefined)],
  ];
  return listDroppedInputs(server, plan, lines).flatMap((input) => {
    // Only zoo.cfg is known in full, so only there does a missing key mean anything.
    const desired = [...(input.form === 'zoo.cfg' ? fromFlags : effective), ...withOwnAddress(input, server)];
    const lacking = findLackingRequirements(desired, effective, server.isStandalone)
      .filter((requirement) => !isOverruled(requirement, server))
      .map((requirement) => ({
        what: requirement.name,
        step: suggestMove(requirement, input, desired, server),
      }));
    const losses = [...lacking, ...findLostMembers(input, server), ...findLostVolume(input, server)];
    return losses.length > 0 ? describeLosses(input, losses) : [];
  });
}

/** Adds the client address in this server's member line, which ZooKeeper binds as it does clientPortAddress. */
function withOwnAddress({ entries }: DroppedInput, { ensemble }: MemberServer): readonly ConfigEntry[] {
  const members = entries.filter(([key]) => serverIdOf(key) !== undefined);
  const own = members.find(([key]) => members.length === 1 || serverIdOf(key) === ensemble.myId);
  const address = own && parseServerLine(own[1])?.client?.address;
  return address ? [...entries, ['clientPortAddress', address]] : entries;
}

/** Another image's variable overrules nothing, because a chart may set it by default. */
function isOverruled({ setting }: Requirement, { settings }: MemberServer): boolean {
  const origin = setting && settings.origins[setting];
  return origin !== undefined && origin.source !== 'default' && !origin.image && !origin.isFromMemberLine;
}

function suggestMove(
  { setting }: Requirement,
  { form, correction }: DroppedInput,
  desired: readonly ConfigEntry[],
  server: MemberServer,
): string {
  const { settings, customConfig } = server;
  const values = new Map(desired);
  // A requirement with a setting needs that setting, because the generated zoo.cfg would override a corrected flag.
  if (setting === undefined && correction) return correction;
  if (setting === undefined)
    return form === 'flags'
      ? `move its flags to ${nativeName(settings, 'jvmFlags')}`
      : `move its TLS and authentication lines to ${describeExtraConfig(server)}`;
  if (setting === 'clientPortAddress')
    return `set ${suggestSetting(settings, setting, values.get(setting) ?? '')}`;
  if (values.get('admin.enableServer') !== 'false')
    return `set admin.serverAddress=127.0.0.1 in ${describeExtraConfig(server)}`;
  // No ZK_ setting can turn off another image's AdminServer.
  const dialect = customConfig ? undefined : dialects.find(({ name }) => name === settings.values.dialect);
  const variable = dialect && findImageVariable(dialect, 'admin.enableServer');
  return variable
    ? `set ${variable}=false`
    : `set admin.enableServer=false in ${describeExtraConfig(server)}`;
}

function findLostMembers(input: DroppedInput, server: MemberServer): readonly Loss[] {
  const { memberCount = 0, correction } = input;
  if ((memberCount !== 'unknown' && memberCount < 2) || !runsAlone(server)) return [];
  const list = server.customConfig?.path ?? variableFor(server.settings, 'members');
  const what = memberCount === 'unknown' ? 'other members' : `an ensemble of ${memberCount}`;
  return [{ what, step: correction ?? `list the members in ${list}` }];
}

function runsAlone({ settings, ensemble, mode, dynamicConfig }: MemberServer): boolean {
  const storedServers = mode === 'static' ? undefined : dynamicConfig.storedList?.servers;
  return settings.values.joinServers === undefined && (storedServers?.size ?? ensemble.members.length) < 2;
}

function findLostVolume({ volumeDirs }: DroppedInput, { settings }: MemberServer): readonly Loss[] {
  if (volumeDirs === undefined) return [];
  const assignments = (['dataDir', 'dataLogDir'] as const).map((name) =>
    suggestSetting(settings, name, volumeDirs[name]),
  );
  return [{ what: `the data directory ${volumeDirs.dataDir}`, step: `set ${assignments.join(' and ')}` }];
}

function describeLosses({ subject, reason, removal }: DroppedInput, losses: readonly Loss[]): Problem {
  const isFile = subject.startsWith('/');
  const steps = [...new Set(losses.map(({ step }) => step))].join(', and ');
  return {
    id: isFile ? 'file-requirements-lost' : 'variable-requirements-lost',
    severity: 'error',
    subject,
    message: `${subject} requires ${losses.map(({ what }) => what).join(' and ')}, but ${reason}, so the server would run without that`,
    fix: `${steps}; only if the server needs none of that, ${removal ?? `${isFile ? 'remove' : 'unset'} ${subject}`}`,
  };
}
