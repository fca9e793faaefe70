// Reports attempts to set jute.maxbuffer that have no effect. Neither Java nor ZooKeeper reports them.

import { findIntendedValue } from '../../base/intended-value.ts';
import { closestMatch } from '../../base/suggest.ts';
import { type Settings, suggestSetting, variableFor } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';
import type { ConfigContext } from '../context.ts';
import type { JvmFlag } from '../jvm/flags.ts';
import {
  decodeJavaInt,
  maxBufferEntries,
  maxBufferProperty,
  resolveMaxBuffer,
  splitProperty,
} from '../jvm/max-buffer.ts';
import { type Finding, formatAssignment, type Rules, unsetInstruction } from './rule.ts';

export const maxBufferRules = {
  'maxbuffer-flag-ignored': {
    severity: 'warning',
    reads: ['maxBuffer', 'jvmFlags'],
    withCustomConfig: 'unchanged',
    find: (context) =>
      [...context.allJvmFlags, ...maxBufferEntries(context.settings)].flatMap(
        (flag) => checkFlag(flag, context) ?? [],
      ),
  },
  'maxbuffer-overridden': {
    severity: 'warning',
    reads: ['maxBuffer', 'jvmFlags'],
    withCustomConfig: 'unchanged',
    find({ settings, allJvmFlags }) {
      const { maxBuffer } = settings.values;
      const { bytes, sourceFlag } = resolveMaxBuffer(settings, allJvmFlags) ?? {};
      if (maxBuffer === undefined || sourceFlag === undefined || bytes === maxBuffer) return undefined;
      return {
        subject: sourceFlag.from,
        message: `${sourceFlag.flag} in ${sourceFlag.from} overrides ${formatAssignment(settings, 'maxBuffer')}`,
        fix: `keep the higher limit: remove the flag, or ${unsetInstruction(settings, 'maxBuffer')}`,
      };
    },
  },
} satisfies Rules;

function checkFlag(jvmFlag: JvmFlag, { settings, userScripts }: ConfigContext): Finding | undefined {
  const { flag, from } = jvmFlag;
  const { name, value } = splitProperty(jvmFlag);
  const ignored = (reason: string): Finding => ({
    subject: from,
    message: `${flag} in ${from} is ignored, because ${reason}`,
    fix: suggestLimit(value, settings),
  });
  if (name !== maxBufferProperty)
    return resemblesMaxBuffer(name) ? ignored(`the property is named ${maxBufferProperty}`) : undefined;
  // A value in a script is unknown if it uses a variable or a command. A quoted value, as in -Djute.maxbuffer="4194304", is
  // unknown too: jvm/scripts.ts splits flags at quotes, which leaves the value empty.
  const isComputed = userScripts.some(({ path }) => path === from) && /^$|[$`]/.test(value);
  if (isComputed || decodeJavaInt(value) !== undefined) return undefined;
  return ignored('Java expects a number of bytes below 2 GiB, without a unit');
}

function resemblesMaxBuffer(name: string): boolean {
  // zookeeper.jute.maxbuffer.extrasize is a different property.
  if (/extra/i.test(name)) return false;
  const unprefixed = name.replace(/^zookeeper\./, '');
  return /jute.?max.?buf/i.test(name) || closestMatch(unprefixed, [maxBufferProperty]) !== undefined;
}

function suggestLimit(value: string, settings: Settings): string {
  const { parser } = settingsTable.maxBuffer;
  const intended = findIntendedValue(String(decodeJavaInt(value) ?? value), parser) ?? '';
  const size = parser.parse(intended);
  if (!size.ok) return `remove it, and set ${variableFor(settings, 'maxBuffer')} to ${parser.expected}`;
  return `remove it, and set ${suggestSetting(settings, 'maxBuffer', intended)}; applications need the same limit: -D${maxBufferProperty}=${size.value}`;
}
