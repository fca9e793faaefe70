// The rules of ticks, limits and session timeouts.
import { spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { chooseInitLimit, requiredInitLimit } from '../init-limit.ts';
import { assignment, type Rules, removal } from './rule.ts';

export const timingRules = {
  'session-timeouts-reversed': {
    severity: 'error',
    about: ['minSessionTimeout', 'maxSessionTimeout'],
    find({ settings }) {
      const { values, origins } = settings;
      const given =
        origins.minSessionTimeout?.source === 'default' ? 'maxSessionTimeout' : 'minSessionTimeout';
      return values.minSessionTimeout > values.maxSessionTimeout
        ? [
            {
              subject: spelling(settings, given),
              message: `${assignment(settings, 'minSessionTimeout')} is more than ${assignment(settings, 'maxSessionTimeout')}`,
              fix: `unset both for the defaults (${table.minSessionTimeout.default.times} and ${table.maxSessionTimeout.default.times} x ${table.tickTime.env})`,
            },
          ]
        : [];
    },
  },
  'session-shorter-than-two-ticks': {
    severity: 'error',
    about: ['maxSessionTimeout', 'tickTime'],
    find({ settings }) {
      const { maxSessionTimeout, tickTime } = settings.values;
      return maxSessionTimeout < 2 * tickTime
        ? [
            {
              subject: spelling(settings, 'maxSessionTimeout'),
              message: `${assignment(settings, 'maxSessionTimeout')} is less than two ticks of ${tickTime} ms; the sessions of live clients could expire`,
              fix: `${removal(settings, 'maxSessionTimeout')} for the default (${table.maxSessionTimeout.default.times} x ${table.tickTime.env}), or shorten the tick`,
            },
          ]
        : [];
    },
  },
  'sync-limit-exceeds-init-limit': {
    severity: 'warning',
    about: ['initLimit', 'syncLimit'],
    find({ settings }) {
      const { initLimit, syncLimit } = settings.values;
      return syncLimit > initLimit
        ? [
            {
              subject: spelling(settings, 'syncLimit'),
              message: `${assignment(settings, 'syncLimit')} is more than ${assignment(settings, 'initLimit')}; the values may be swapped`,
              fix: `unset both for the defaults (${table.syncLimit.default} and ${table.initLimit.default} ticks)`,
            },
          ]
        : [];
    },
  },
  'init-limit-too-short': {
    severity: 'warning',
    about: ['initLimit', 'tickTime'],
    find(situation) {
      const { settings, snapshotBytes = 0 } = situation;
      const required = requiredInitLimit(situation);
      return chooseInitLimit(situation) < required
        ? [
            {
              subject: spelling(settings, 'initLimit'),
              message: `${assignment(settings, 'initLimit')} may be too short to write and transfer a snapshot of about ${Math.round(snapshotBytes / 1024 ** 2)} MiB; leader elections could repeat indefinitely`,
              fix: `set it to at least ${required} on every server`,
            },
          ]
        : [];
    },
  },
  'sync-limit-too-long': {
    severity: 'warning',
    about: ['syncLimit', 'tickTime'],
    find({ settings }) {
      const { syncLimit, tickTime } = settings.values;
      const seconds = (syncLimit * tickTime) / 1000;
      return seconds > 60
        ? [
            {
              subject: spelling(settings, 'syncLimit'),
              message: `${assignment(settings, 'syncLimit')} is ${seconds} s with ticks of ${tickTime} ms; a dead follower stays in the quorum that long`,
              fix: `specify it in ticks, not milliseconds, or ${removal(settings, 'syncLimit')} for the default (${table.syncLimit.default})`,
            },
          ]
        : [];
    },
  },
} as const satisfies Rules;
