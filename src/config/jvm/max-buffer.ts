// Resolves jute.maxbuffer, the size limit of a request or reply. It comes from ZK_MAX_BUFFER, unless a JVM flag overrides it.

import { maxJavaInt } from '../../base/parsers.ts';
import { displayName, type Settings } from '../../settings/resolve.ts';
import { findProperty, type JvmFlag } from './flags.ts';

export const maxBufferProperty = 'jute.maxbuffer';
export const defaultMaxBuffer = 0xfffff;

export interface MaxBuffer {
  readonly bytes: number;
  /** The flag that determines the limit; undefined if the setting does. */
  readonly sourceFlag?: JvmFlag;
}

/** ZK_MAX_BUFFER is passed on the command line, so it overrides a flag in these variables. Any other flag overrides it. */
const weakerSources = ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS'];
/** Java removes the quotes in these variables. zkServer.sh passes on the quotes in its own. */
const unquotingSources = [...weakerSources, '_JAVA_OPTIONS'];

/**
 * Returns undefined if nothing sets the limit.
 * @param jvmFlags the operator's JVM flags from every source
 */
export function resolveMaxBuffer(settings: Settings, jvmFlags: readonly JvmFlag[]): MaxBuffer | undefined {
  const { maxBuffer } = settings.values;
  const strongerFlags = jvmFlags.filter(({ from }) => !weakerSources.includes(from));
  const strongerFlag = findProperty([...maxBufferEntries(settings), ...strongerFlags], maxBufferProperty);
  if (strongerFlag) return limitFromFlag(strongerFlag);
  if (maxBuffer !== undefined) return { bytes: maxBuffer };
  const weakerFlag = findProperty(jvmFlags, maxBufferProperty);
  return weakerFlag && limitFromFlag(weakerFlag);
}

function limitFromFlag(sourceFlag: JvmFlag): MaxBuffer {
  return { bytes: decodeJavaInt(splitProperty(sourceFlag).value) ?? defaultMaxBuffer, sourceFlag };
}

/** Returns the flags that jute.maxbuffer entries in ZK_EXTRA_CONFIG become. */
export function maxBufferEntries(settings: Settings): readonly JvmFlag[] {
  return (settings.values.extraConfig ?? [])
    .filter(([key]) => key === maxBufferProperty)
    .map(([key, value]) => ({ flag: `-D${key}=${value}`, from: displayName(settings, 'extraConfig') }));
}

export function serverMaxBufferFlags({ values }: Settings): readonly string[] {
  return values.maxBuffer === undefined ? [] : [`-D${maxBufferProperty}=${values.maxBuffer}`];
}

/** Passes a raised limit on to zkCli.sh. A lowered limit would only keep it from reading the existing larger znodes. */
export function clientMaxBufferFlags(settings: Settings, jvmFlags: readonly JvmFlag[]): readonly string[] {
  const bytes = resolveMaxBuffer(settings, jvmFlags)?.bytes ?? defaultMaxBuffer;
  return bytes > defaultMaxBuffer ? [`-D${maxBufferProperty}=${bytes}`] : [];
}

/** Splits -DNAME=VALUE. Both parts are empty for any other kind of flag. */
export function splitProperty({ flag, from }: JvmFlag): { readonly name: string; readonly value: string } {
  const [, name = '', value = ''] = /^-D([^=]*)=?(.*)$/.exec(flag) ?? [];
  return { name, value: unquotingSources.includes(from) ? value.replace(/^(["'])(.*)\1$/, '$2') : value };
}

/** Parses a positive number as Integer.getInteger does, which silently uses the default for any text that it cannot parse. */
export function decodeJavaInt(text: string): number | undefined {
  const match = /^\+?(?:(?:0x|#)([\da-f]+)|0([0-7]+)|([1-9]\d*))$/i.exec(text);
  if (!match) return undefined;
  const [, hexadecimal, octal, decimal] = match;
  const value = Number(decimal ?? (octal ? `0o${octal}` : `0x${hexadecimal}`));
  return value > 0 && value <= maxJavaInt ? value : undefined;
}
