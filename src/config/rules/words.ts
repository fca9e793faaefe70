// The rules of four-letter words.
import { type Settings, spelling } from '../../settings/resolve.ts';
import { table } from '../../settings/table.ts';
import { assignment, type Rules, removal } from './rule.ts';

const toDefault = (settings: Settings) =>
  `${removal(settings, 'commandWhitelist')} for the default (${table.commandWhitelist.default})`;

export const wordRules = {
  'all-words-allowed': {
    severity: 'warning',
    about: ['commandWhitelist'],
    find({ settings }) {
      return settings.values.commandWhitelist === '*'
        ? [
            {
              subject: spelling(settings, 'commandWhitelist'),
              message: `${assignment(settings, 'commandWhitelist')} allows dump, wchc and wchp, which list all sessions and watches and can stall the server`,
              fix: toDefault(settings),
            },
          ]
        : [];
    },
  },
  'probe-words-missing': {
    severity: 'warning',
    about: ['commandWhitelist'],
    find({ settings }) {
      const { commandWhitelist } = settings.values;
      const missing = ['ruok', 'srvr'].filter((word) => !commandWhitelist.split(', ').includes(word));
      return commandWhitelist !== '*' && missing.length > 0
        ? [
            {
              subject: spelling(settings, 'commandWhitelist'),
              message: `${assignment(settings, 'commandWhitelist')} lacks ${missing.join(' and ')}, which the probes send`,
              fix: toDefault(settings),
            },
          ]
        : [];
    },
  },
} as const satisfies Rules;
