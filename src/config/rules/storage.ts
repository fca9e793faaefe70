// The rules of folders and of purging.
import { spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import { assignment, type Rules, removal } from './rule.ts';

/** From 3.10 on the interval is an int of milliseconds. */
const longestPurgeHours = 596;

export const storageRules = {
  'data-folder-shared': {
    severity: 'error',
    about: ['dataDir', 'dataLogDir', 'confDir', 'logDir'],
    find({ settings }) {
      const { values } = settings;
      return (['dataDir', 'dataLogDir'] as const).flatMap((data) =>
        (['confDir', 'logDir'] as const)
          .filter((other) => values[data] === values[other])
          .map((other) => ({
            subject: spelling(settings, data),
            message: `${spelling(settings, data)} and ${spelling(settings, other)} are the same directory, ${values[data]}`,
            fix: `unset ${spelling(settings, data)} for the default (${table[data].default})`,
          })),
      );
    },
  },
  'snapshots-below-minimum': {
    severity: 'warning',
    about: ['snapRetainCount'],
    find({ settings }) {
      return settings.values.snapRetainCount < 3
        ? [
            {
              subject: spelling(settings, 'snapRetainCount'),
              message: `${assignment(settings, 'snapRetainCount')} is below the minimum; the server raises it to 3`,
              fix: `${removal(settings, 'snapRetainCount')} for the default (${table.snapRetainCount.default})`,
            },
          ]
        : [];
    },
  },
  'purging-disabled': {
    severity: 'warning',
    about: ['purgeInterval'],
    find({ settings }) {
      return settings.values.purgeInterval === 0
        ? [
            {
              subject: spelling(settings, 'purgeInterval'),
              message: `${assignment(settings, 'purgeInterval')} disables purging; snapshots and transaction logs will fill the volume`,
              fix: `${removal(settings, 'purgeInterval')} for the default (${table.purgeInterval.default} hour)`,
            },
          ]
        : [];
    },
  },
  'purge-interval-too-long': {
    severity: 'error',
    about: ['purgeInterval'],
    find({ settings, version }) {
      return version !== undefined &&
        isAtLeast(version, '3.10.0') &&
        settings.values.purgeInterval > longestPurgeHours
        ? [
            {
              subject: spelling(settings, 'purgeInterval'),
              message: `${assignment(settings, 'purgeInterval')} overflows the purge timer in ZooKeeper ${version}; purging would never run`,
              fix: `set ${table.purgeInterval.env} to at most ${longestPurgeHours}, or unset it for the default (${table.purgeInterval.default} hour)`,
            },
          ]
        : [];
    },
  },
  'shared-device': {
    severity: 'note',
    about: ['dataDir', 'dataLogDir'],
    find({ settings, sharesDevice }) {
      return sharesDevice === true
        ? [
            {
              subject: spelling(settings, 'dataLogDir'),
              message: `${spelling(settings, 'dataLogDir')} is on the same device as ${spelling(settings, 'dataDir')}; every write slows down while a snapshot is written`,
              fix: 'if write latency matters, put the transaction logs on a dedicated volume',
            },
          ]
        : [];
    },
  },
} as const satisfies Rules;
