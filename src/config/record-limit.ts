// Computes the size of the largest record that ZooKeeper reads from a snapshot or transaction log: jute.maxbuffer plus a
// margin (BinaryInputArchive.checkLength). Startup needs it to tell whether the server can load its data. When in doubt,
// the result is too high, so that data which the server would load is never rejected.

import { isAtLeast } from '../zookeeper/version.ts';
import type { ConfigContext } from './context.ts';
import { findPropertyValue } from './jvm/flags.ts';
import { defaultMaxBuffer, maxBufferProperty } from './jvm/max-buffer.ts';

const minMarginBytes = 1024;

interface OptionNames {
  readonly zooCfgKey: string;
  readonly systemProperty: string;
}

const maxBufferNames: OptionNames = { zooCfgKey: maxBufferProperty, systemProperty: maxBufferProperty };
const marginKey = 'jute.maxbuffer.extrasize';
const marginNames: OptionNames = { zooCfgKey: marginKey, systemProperty: `zookeeper.${marginKey}` };

export function recordLimit(context: ConfigContext): number {
  const { settings, version, allJvmFlags } = context;
  // An options file could set any limit.
  if (allJvmFlags.some(({ flag }) => /^(?:@|-XX:VMOptionsFile=)/.test(flag))) return Infinity;
  const limits = [findLargestValue(context, maxBufferNames), settings.values.maxBuffer];
  const validLimits = limits.filter((bytes): bytes is number => bytes !== undefined && bytes > 0);
  const maxBuffer = validLimits.length > 0 ? Math.max(...validLimits) : defaultMaxBuffer;
  // Before 3.5.7, the margin is 1024 bytes. Since then it is configurable, and defaults to jute.maxbuffer itself.
  const hasFixedMargin = version !== undefined && !isAtLeast(version, '3.5.7');
  if (hasFixedMargin) return maxBuffer + minMarginBytes;
  const margin = findLargestValue(context, marginNames) ?? maxBuffer;
  return maxBuffer + Math.max(margin, minMarginBytes);
}

/** Searches ZK_EXTRA_CONFIG and the JVM flags. A non-numeric value, such as a shell variable, is treated as unlimited. */
function findLargestValue(
  { settings, allJvmFlags }: ConfigContext,
  { zooCfgKey, systemProperty }: OptionNames,
): number | undefined {
  const { extraConfig = [] } = settings.values;
  const fromExtraConfig = extraConfig.filter(([key]) => key === zooCfgKey).map(([, text]) => text);
  const fromFlags = allJvmFlags.flatMap((flag) => findPropertyValue([flag], systemProperty) ?? []);
  const values = [...fromExtraConfig, ...fromFlags].map((text) => Number(text) || Infinity);
  return values.length > 0 ? Math.max(...values) : undefined;
}
