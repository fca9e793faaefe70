// Checks the operational settings: timeouts, data directories, purging and the 4lw command whitelist.
import { displayName, nativeName, type Settings, variableFor } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import type { ConfigContext } from '../context.ts';
import { chooseInitLimit, requiredInitLimit } from '../init-limit.ts';
import { peerCommands } from '../zoo-cfg.ts';
import { formatAssignment, type Rules, unsetInstruction } from './rule.ts';

/** A user-supplied zoo.cfg without peers often has the sample file's initLimit and syncLimit, which then have no effect. */
function isSingleServerFile({ settings, customConfig }: ConfigContext): boolean {
  return customConfig !== undefined && (settings.values.members?.length ?? 0) < 2;
}

export const timingRules = {
  'session-timeouts-reversed': {
    severity: 'error',
    reads: ['minSessionTimeout', 'maxSessionTimeout'],
    withCustomConfig: ({ path }) =>
      `remove minSessionTimeout and maxSessionTimeout from ${path} for the defaults (2 and 20 x tickTime)`,
    find({ settings }) {
      const { values, origins } = settings;
      // Blame the setting that the operator changed.
      const changed =
        origins.minSessionTimeout?.source === 'default' ? 'maxSessionTimeout' : 'minSessionTimeout';
      if (values.minSessionTimeout <= values.maxSessionTimeout) return undefined;
      return {
        subject: displayName(settings, changed),
        message: `${formatAssignment(settings, 'minSessionTimeout')} is more than ${formatAssignment(settings, 'maxSessionTimeout')}`,
        fix: `unset both for the defaults (${settingsTable.minSessionTimeout.default.times} and ${settingsTable.maxSessionTimeout.default.times} x ${nativeName(settings, 'tickTime')})`,
      };
    },
  },
  'session-shorter-than-two-ticks': {
    severity: 'error',
    reads: ['maxSessionTimeout', 'tickTime'],
    withCustomConfig: ({ path }) =>
      `remove maxSessionTimeout from ${path} for the default (20 x tickTime), or shorten tickTime`,
    find({ settings }) {
      const { maxSessionTimeout, tickTime } = settings.values;
      if (maxSessionTimeout >= 2 * tickTime) return undefined;
      return {
        subject: displayName(settings, 'maxSessionTimeout'),
        message: `${formatAssignment(settings, 'maxSessionTimeout')} is less than two ticks of ${tickTime} ms; the sessions of live clients could expire`,
        fix: `${unsetInstruction(settings, 'maxSessionTimeout')} for the default (${settingsTable.maxSessionTimeout.default.times} x ${nativeName(settings, 'tickTime')}), or shorten the tick`,
      };
    },
  },
  'sync-limit-exceeds-init-limit': {
    severity: 'warning',
    reads: ['initLimit', 'syncLimit'],
    withCustomConfig: ({ path }) => `make initLimit at least as long as syncLimit in ${path}`,
    find(context) {
      const { settings } = context;
      const { initLimit, syncLimit } = settings.values;
      if (syncLimit <= initLimit || isSingleServerFile(context)) return undefined;
      return {
        subject: displayName(settings, 'syncLimit'),
        message: `${formatAssignment(settings, 'syncLimit')} is more than ${formatAssignment(settings, 'initLimit')}; the values may be swapped`,
        fix: `unset both for the defaults (${settingsTable.syncLimit.default} and ${settingsTable.initLimit.default} ticks)`,
      };
    },
  },
  'init-limit-too-short': {
    severity: 'warning',
    // It appears as the data grows.
    isExemptFromStrict: true,
    reads: ['initLimit', 'tickTime'],
    withCustomConfig: ({ path }, context) =>
      `set initLimit to at least ${requiredInitLimit(context)} in ${path} on every server`,
    find(context) {
      const { settings, snapshotBytes = 0 } = context;
      const required = requiredInitLimit(context);
      // The default grows with the snapshot, so only a value that the operator set can be too short.
      if (chooseInitLimit(context) >= required || isSingleServerFile(context)) return undefined;
      return {
        subject: displayName(settings, 'initLimit'),
        message: `${formatAssignment(settings, 'initLimit')} may be too short to write and transfer a snapshot of about ${Math.round(snapshotBytes / 1024 ** 2)} MiB; leader elections could repeat indefinitely`,
        fix: `set it to at least ${required} on every server`,
      };
    },
  },
  'sync-limit-too-long': {
    severity: 'warning',
    reads: ['syncLimit', 'tickTime'],
    withCustomConfig: ({ path }) =>
      `lower syncLimit, which counts ticks and not milliseconds, or tickTime in ${path}`,
    find(context) {
      const { settings } = context;
      const { syncLimit, tickTime } = settings.values;
      const seconds = (syncLimit * tickTime) / 1000;
      if (seconds <= 60 || isSingleServerFile(context)) return undefined;
      const isTickTooLong = syncLimit <= Number(settingsTable.syncLimit.default);
      return {
        subject: displayName(settings, 'syncLimit'),
        message: `${formatAssignment(settings, 'syncLimit')} is ${seconds} s with ticks of ${tickTime} ms; a dead follower stays in the quorum that long`,
        fix: isTickTooLong
          ? `shorten the tick, or ${unsetInstruction(settings, 'tickTime')} for the default (${settingsTable.tickTime.default} ms)`
          : `specify it in ticks, not milliseconds, or ${unsetInstruction(settings, 'syncLimit')} for the default (${settingsTable.syncLimit.default})`,
      };
    },
  },
} as const satisfies Rules;

/** Since ZooKeeper 3.10, the purge interval is a Java int of milliseconds, which overflows above this many hours. */
const maxPurgeHours = 596;

export const storageRules = {
  'data-folder-shared': {
    severity: 'error',
    reads: ['dataDir', 'dataLogDir', 'confDir', 'logDir'],
    withCustomConfig: 'unchanged',
    find({ settings, customConfig }) {
      const { values } = settings;
      return (['dataDir', 'dataLogDir'] as const).flatMap((dataDir) =>
        (['confDir', 'logDir'] as const)
          .filter((otherDir) => values[dataDir] === values[otherDir])
          .map((otherDir) => ({
            subject: displayName(settings, dataDir),
            message: `${displayName(settings, dataDir)} and ${displayName(settings, otherDir)} are the same directory, ${values[dataDir]}`,
            fix: `set ${variableFor(settings, otherDir)} to another directory${customConfig && otherDir === 'confDir' ? `, and move ${customConfig.path} and your other configuration files there` : ''}`,
          })),
      );
    },
  },
  'snapshots-below-minimum': {
    severity: 'warning',
    reads: ['snapRetainCount'],
    withCustomConfig: ({ path }) => `set autopurge.snapRetainCount to at least 3 in ${path}`,
    find({ settings }) {
      if (settings.values.snapRetainCount >= 3) return undefined;
      return {
        subject: displayName(settings, 'snapRetainCount'),
        message: `${formatAssignment(settings, 'snapRetainCount')} is below the minimum; the server raises it to 3`,
        fix: `${unsetInstruction(settings, 'snapRetainCount')} for the default (${settingsTable.snapRetainCount.default})`,
      };
    },
  },
  'purging-disabled': {
    severity: 'warning',
    reads: ['purgeInterval'],
    withCustomConfig: 'unchanged',
    find({ settings, customConfig }) {
      if (settings.values.purgeInterval !== 0) return undefined;
      if (customConfig)
        return {
          subject: customConfig.path,
          message: `${customConfig.path} does not enable purging; snapshots and transaction logs will fill the volume`,
          fix: 'set autopurge.purgeInterval=1 in that file to purge hourly, unless another job purges the volume',
          isExemptFromStrict: true,
        };
      return {
        subject: displayName(settings, 'purgeInterval'),
        message: `${formatAssignment(settings, 'purgeInterval')} disables purging; snapshots and transaction logs will fill the volume`,
        fix: `${unsetInstruction(settings, 'purgeInterval')} for the default (${settingsTable.purgeInterval.default} hour)`,
        // Manifests for the official image often just repeat that image's default.
        ...(displayName(settings, 'purgeInterval') === 'ZOO_AUTOPURGE_PURGEINTERVAL' && {
          isExemptFromStrict: true as const,
        }),
      };
    },
  },
  'purge-interval-too-long': {
    severity: 'error',
    reads: ['purgeInterval'],
    withCustomConfig: ({ path }) => `set autopurge.purgeInterval to at most ${maxPurgeHours} in ${path}`,
    find({ settings, version }) {
      if (version === undefined || !isAtLeast(version, '3.10.0')) return undefined;
      if (settings.values.purgeInterval <= maxPurgeHours) return undefined;
      return {
        subject: displayName(settings, 'purgeInterval'),
        message: `${formatAssignment(settings, 'purgeInterval')} overflows the purge timer in ZooKeeper ${version}; purging would never run`,
        fix: `set ${nativeName(settings, 'purgeInterval')} to at most ${maxPurgeHours}, or unset it for the default (${settingsTable.purgeInterval.default} hour)`,
      };
    },
  },
  'shared-device': {
    severity: 'note',
    reads: ['dataDir', 'dataLogDir'],
    withCustomConfig: ({ path }) =>
      `if write latency matters, move the transaction logs to a dedicated volume, and set dataLogDir in ${path}`,
    find({ settings, sharesDevice }) {
      if (!sharesDevice) return undefined;
      return {
        subject: displayName(settings, 'dataLogDir'),
        message: `${displayName(settings, 'dataLogDir')} is on the same device as ${displayName(settings, 'dataDir')}; every write slows down while a snapshot is written`,
        fix: 'if write latency matters, put the transaction logs on a dedicated volume',
      };
    },
  },
} as const satisfies Rules;

const resetWhitelistFix = (settings: Settings) =>
  `${unsetInstruction(settings, 'commandWhitelist')} for the default (${settingsTable.commandWhitelist.default})`;

export const commandRules = {
  'all-words-allowed': {
    severity: 'warning',
    reads: ['commandWhitelist'],
    withCustomConfig: ({ path }) =>
      `set 4lw.commands.whitelist=${settingsTable.commandWhitelist.default} in ${path}`,
    find({ settings }) {
      if (settings.values.commandWhitelist !== '*') return undefined;
      return {
        subject: displayName(settings, 'commandWhitelist'),
        message: `${formatAssignment(settings, 'commandWhitelist')} allows dump, wchc and wchp, which list all sessions and watches and can stall the server`,
        fix: resetWhitelistFix(settings),
      };
    },
  },
  'probe-words-missing': {
    severity: 'warning',
    reads: ['commandWhitelist'],
    withCustomConfig: 'advisory',
    find(context) {
      const { settings, version, customConfig } = context;
      const { commandWhitelist } = settings.values;
      const alwaysAllowed = version !== undefined && isAtLeast(version, '3.5.3') ? ['srvr'] : [];
      // A generated zoo.cfg gets the peers' commands in any case.
      const needsPeerCommands = customConfig !== undefined && !isSingleServerFile(context);
      const required = new Set(['ruok', 'srvr', ...(needsPeerCommands ? peerCommands : [])]);
      const allowed = [...alwaysAllowed, ...commandWhitelist.split(', ')];
      const missing = [...required].filter((command) => !allowed.includes(command));
      if (commandWhitelist === '*' || missing.length === 0) return undefined;
      const subject = displayName(settings, 'commandWhitelist');
      return {
        subject,
        message: `${formatAssignment(settings, 'commandWhitelist')} lacks ${missing.join(' and ')}, which the probes ${needsPeerCommands ? 'or starting peers ' : ''}send`,
        fix: customConfig ? `add ${missing.join(', ')} to ${subject}` : resetWhitelistFix(settings),
      };
    },
  },
} as const satisfies Rules;
