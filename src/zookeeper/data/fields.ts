// Parses the Jute fields of variable length from a stream, in bounded memory. jute.ts reads them from a complete record.
import type { AclEntry } from '../znode.ts';
import { FormatError, type Input, maxBufferedBytes, type Parser } from './scanner.ts';

/**
 * Appended to a string that was truncated to save memory. ZooKeeper rejects this character in a path, so no real path has it.
 */
export const cutMarker = '\ufffd';

/** Validates a length field, and returns the number of bytes or items that follow. -1 encodes null. */
export function checkedLength(length: number): number {
  if (length < -1) throw new FormatError(`it has an unreasonable length, ${length}`);
  return Math.max(0, length);
}

export function* parseLength(input: Input): Parser<number> {
  yield* input.need(4);
  return checkedLength(input.int());
}

export function* parseString(input: Input, maxBytes = maxBufferedBytes): Parser<string> {
  const length = yield* parseLength(input);
  const keptBytes = Math.min(length, maxBytes);
  yield* input.need(keptBytes);
  const text = input.take(keptBytes).toString();
  input.skip(length - keptBytes);
  return keptBytes < length ? text + cutMarker : text;
}

/** Passes each entry of an ACL to `visit`, so that a corrupt count takes no memory. */
export function* parseAcl(input: Input, visit: (entry: AclEntry) => void, maxIdBytes?: number): Parser<void> {
  for (let entries = yield* parseLength(input); entries > 0; entries -= 1) {
    yield* input.need(4);
    const permissions = input.int();
    const scheme = yield* parseString(input);
    // No server accepts such an entry. Without this check, a region of zeros would pass for millions of entries.
    if (scheme === '') throw new FormatError('an ACL has no scheme');
    visit({ permissions, scheme, id: yield* parseString(input, maxIdBytes) });
  }
}
