// The largest record that the server reads from a snapshot or transaction log (BinaryInputArchive.checkLength).
import { isAtLeast } from '../zookeeper/version.ts';
import type { Situation } from './situation.ts';

const defaultMaxBuffer = 0xfffff;
const minExtraSize = 1024;

/** Errs on the high side, so that data which the server would load is never refused. */
export function recordLimit(situation: Situation): number {
  const { version, allJvmFlags } = situation;
  if (allJvmFlags.some(({ flag }) => /^(?:@|-XX:VMOptionsFile=)/.test(flag))) return Infinity;
  const maxBuffer = largestValue(situation, 'jute.maxbuffer') ?? defaultMaxBuffer;
  if (version !== undefined && !isAtLeast(version, '3.5.7')) return maxBuffer + minExtraSize;
  return maxBuffer + Math.max(largestValue(situation, 'jute.maxbuffer.extrasize') ?? maxBuffer, minExtraSize);
}

/** A value that is not a number, such as a variable in a script, counts as unlimited. */
function largestValue({ settings, allJvmFlags }: Situation, property: string): number | undefined {
  const properties = [
    ...(settings.values.extraConfig ?? []),
    ...allJvmFlags.map(({ flag }) => flag.replace(/^-D(?:zookeeper\.(?=[\w.]+extrasize))?/, '').split('=')),
  ];
  const values = properties.filter(([key]) => key === property).map(([, text]) => Number(text) || Infinity);
  return values.length > 0 ? Math.max(...values) : undefined;
}
