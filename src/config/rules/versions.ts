// The rule that no given setting is newer than the installed ZooKeeper.
import { type Settings, spelling } from '../../settings/resolve.ts';
import { rows } from '../../settings/table.ts';
import { enforcesSchemes } from '../../zookeeper/tls-support.ts';
import { isAtLeast, isKnownIn } from '../../zookeeper/version.ts';
import type { Finding, Rules } from './rule.ts';

export const versionRules = {
  'setting-needs-newer-zookeeper': {
    severity: 'error',
    about: [],
    withOwnFile: 'skipped',
    find({ settings, version }) {
      return version === undefined
        ? []
        : [
            ...newerSettings(settings, version),
            ...newerSchemes(settings, version),
            ...jsonWithoutLogback(settings, version),
          ];
    },
  },
} as const satisfies Rules;

function newerSettings(settings: Settings, version: string): readonly Finding[] {
  return rows.flatMap(([name, { since }]) => {
    const origin = settings.origins[name];
    if (!since || !origin || origin.source === 'default' || isKnownIn(version, since)) return [];
    const needed = `ZooKeeper ${since.join(' or ')} or newer`;
    return {
      subject: origin.spelling,
      message: `${origin.spelling} needs ${needed}; this is ${version}`,
      fix: `unset ${origin.spelling}, or use ${needed}`,
    };
  });
}

function jsonWithoutLogback(settings: Settings, version: string): readonly Finding[] {
  if (settings.values.logFormat !== 'json' || isAtLeast(version, '3.8.0')) return [];
  const subject = spelling(settings, 'logFormat');
  return [
    {
      subject,
      message: `${subject}=json needs ZooKeeper 3.8.0 or newer; this is ${version}, whose log4j cannot write JSON`,
      fix: `unset ${subject}, or use ZooKeeper 3.8.0 or newer`,
    },
  ];
}

/** Before 3.7 a server demands SASL of its clients, or nothing. */
function newerSchemes(settings: Settings, version: string): readonly Finding[] {
  const { requireAuth } = settings.values;
  const isSaslAlone = requireAuth?.length === 1 && requireAuth[0] === 'sasl';
  if (requireAuth === undefined || isSaslAlone || enforcesSchemes(version)) return [];
  const subject = spelling(settings, 'requireAuth');
  // With dynamic membership sasl alone is refused.
  const older = settings.values.membership === 'dynamic' ? ' to an empty string' : '=sasl';
  return [
    {
      subject,
      message: `${subject}=${requireAuth.join(',')} needs ZooKeeper 3.7.0 or newer; this is ${version}, which can enforce only sasl`,
      fix: `set ${subject}${older}, or use ZooKeeper 3.7.0 or newer`,
    },
  ];
}
