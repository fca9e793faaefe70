// A host without any sign of an ensemble, as after `docker run IMAGE`, is a single server.
import type { Settings } from '../settings/resolve.ts';
import { rows, table } from '../settings/table.ts';
import type { Host } from '../system/host.ts';
import { readNames } from './identity.ts';

/** The settings with one replica by default, where neither they nor the name of the host show that there may be others. */
export function withSingleServer(settings: Settings, host: Host): Settings {
  const { origins, refused } = settings;
  const { ordinal, domain = '' } = readNames(host, settings);
  const looksLikePod = host.isPod || ordinal !== undefined || /(?:^|\.)svc(?:\.|$)/.test(domain);
  const isGiven = rows.some(
    ([name, { group }]) =>
      (group === 'Ensemble' || group === 'Identity') &&
      (refused.has(name) || (origins[name] ?? { source: 'default' }).source !== 'default'),
  );
  if (looksLikePod || isGiven) return settings;
  const subject = table.replicas.env;
  return {
    ...settings,
    values: { ...settings.values, replicas: 1 },
    origins: { ...origins, replicas: { source: 'default', spelling: subject, text: '1' } },
    problems: [
      ...settings.problems,
      {
        id: 'single-server-assumed',
        severity: 'note',
        subject,
        message: `${subject} is not set, so this is a single server`,
        fix: `set ${subject}=1 to suppress this note; for an ensemble, list its members in ${table.members.env}`,
      },
    ],
  };
}
