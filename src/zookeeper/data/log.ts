// Parses a transaction log as FileTxnLog.FileTxnIterator does, and reports where and why the server would stop reading.
// A log is a file header, then one record per transaction, then preallocated zeros. The parser is a generator that
// yields whenever it needs more input. Its read position is `input.offset` in the file, and `input.at` in the buffer.
import { adler32, initialChecksum } from './adler32.ts';
import { type DecodeOptions, parseLargeTransaction } from './large-transaction.ts';
import {
  FormatError,
  type Input,
  maxBufferedBytes,
  type Parser,
  type Scanner,
  scannerOf,
} from './scanner.ts';
import {
  largestOperation,
  opCodes,
  parseTransaction,
  peekTreeDigest,
  type Transaction,
  txnHeader,
} from './transaction.ts';
import type { ZxidRange } from './zxid.ts';

/** Transactions with consecutive zxids. An election or a snapshot sync starts a new run in the same file. */
export interface Run {
  readonly first: Transaction;
  last: Pick<Transaction, 'zxid' | 'timeMs' | 'treeDigest'>;
}

/** Why a log cannot be read to its end. The quoted texts are the errors that ZooKeeper reports. */
export type LogFault =
  /** Shorter than a header, so it never held a transaction. The server fails with EOFException. */
  | 'truncated-header'
  /** "has invalid magic number 0". */
  | 'zero-filled'
  /** "has invalid magic number". */
  | 'bad-magic'
  /** "CRC check failed". */
  | 'crc'
  /** "Unreasonable length". */
  | 'bad-length'
  /** A record with a valid checksum that cannot be decoded: "Unsupported Txn". */
  | 'bad-record'
  /** Valid records follow an apparent end of the log. The server skips them silently. */
  | 'hole';

interface SkippedRecord extends Pick<Transaction, 'zxid' | 'timeMs'> {
  /** The number of bytes between the last readable record and this record. */
  readonly distance: number;
}

export interface LogScan {
  readonly runs: readonly Run[];
  /** The offset after the last valid record. Preallocated zeros, a partial record or the fault follow. */
  readonly validBytes: number;
  readonly fault: LogFault | undefined;
  /** The valid records after a hole. */
  readonly skipped: readonly SkippedRecord[];
  /**
   * True if the records stop at a disk sector of zeros. Logs are preallocated with zeros, so a blank sector before a
   * `hole` suggests a write that never reached the disk. Repair uses this to tell a power failure from other damage.
   */
  readonly endsAtBlankSector: boolean;
  readonly largestRecordBytes: number;
  /** The znode to which the largest record writes the most data. Only a full scan is certain to find it. */
  readonly largestRecordPath: string | undefined;
  /** The length field of a partial record at `validBytes`, which a crash leaves behind; otherwise 0. */
  readonly partialRecordBytes: number;
  /** True if the file itself ends inside a record, as after an interrupted copy. A crash leaves preallocated zeros. */
  readonly endsInsideRecord: boolean;
  /** The server lines and version of the last reconfiguration. */
  readonly config: string | undefined;
}

/**
 * - `full` validates every record, and searches the rest of the file for records after a hole.
 * - `quick` validates only reconfigurations and the first record of each run, which is enough to trust `runs` and `config`. It
 *   searches the rest of the file only if the log has no readable record.
 */
export type Depth = 'quick' | 'full';

/**
 * Which records a scan validates. A range of zxids selects a quick scan that also validates the transactions in the range. If
 * the log ends before the range does, that scan searches the rest of the file for records after a hole.
 */
type ScanMode = Depth | ZxidRange;

/** @param endOffset the file offset after the record */
export type VisitTransaction = (transaction: Transaction, endOffset: number) => void;

export const logHeaderBytes = 16;
/** The magic number ZKLG and the format version 2, padded with zeros for the 8-byte database ID. */
export const fileHeader = Buffer.concat([Buffer.from('ZKLG\0\0\0\x02')], logHeaderBytes);
/** A record is an 8-byte checksum and a 4-byte length (the prefix), the transaction, and the byte `endOfRecord`. */
export const prefixBytes = 12;
export const endOfRecord = 0x42;
const sectorBytes = 512;
/** The tail of a large record is buffered instead of streamed, because `isInBlankSector` needs the bytes before `endOfRecord`. */
const tailBytes = sectorBytes;
const zeros = Buffer.alloc(4096);
/** Exceeds any jute.maxbuffer in practical use. An incomplete record that claims to be longer has a corrupt length field. */
const maxPartialRecordBytes = 256 * 1024 ** 2;

/**
 * @param visit receives every transaction that is validated
 * @param decodeOptions what to keep of a validated transaction. Without a visitor, the default is a summary.
 */
export function logScanner(
  mode: ScanMode,
  visit?: VisitTransaction,
  decodeOptions: DecodeOptions = { isSummary: !visit },
): Scanner<LogScan> {
  return scannerOf((input) => new LogParser(input, mode, visit, decodeOptions).parse());
}

/** A search for the valid records after a hole. */
type Search = Scanner<LogScan['skipped']>;

class LogParser {
  readonly #input: Input;
  readonly #mode: ScanMode;
  readonly #visit: VisitTransaction | undefined;
  readonly #decodeOptions: DecodeOptions;
  readonly #runs: Run[] = [];
  readonly #sizes = { validBytes: 0, largestRecordBytes: 0, partialRecordBytes: 0 };
  #skipped: LogScan['skipped'] = [];
  #config: string | undefined;
  #largestRecordPath: string | undefined;
  #endsAtBlankSector = false;
  #endsInsideRecord = false;

  constructor(
    input: Input,
    mode: ScanMode,
    visit: VisitTransaction | undefined,
    decodeOptions: DecodeOptions,
  ) {
    this.#input = input;
    this.#mode = mode;
    this.#visit = visit;
    this.#decodeOptions = decodeOptions;
  }

  *parse(): Parser<LogScan> {
    const fault = (yield* this.#parseHeader()) ?? (yield* this.#parseRecords());
    const endOfLog = { skipped: this.#skipped, endsAtBlankSector: this.#endsAtBlankSector };
    return {
      runs: this.#runs,
      endsInsideRecord: this.#endsInsideRecord,
      fault,
      config: this.#config,
      largestRecordPath: this.#largestRecordPath,
      ...endOfLog,
      ...this.#sizes,
    };
  }

  *#parseHeader(): Parser<LogFault | undefined> {
    if (!(yield* this.#input.fill(fileHeader.length))) return 'truncated-header';
    const magic = this.#input.take(fileHeader.length).readInt32BE();
    if (magic === fileHeader.readInt32BE()) return undefined;
    return magic === 0 ? 'zero-filled' : 'bad-magic';
  }

  *#parseRecords(): Parser<LogFault | undefined> {
    const input = this.#input;
    const sizes = this.#sizes;
    for (;;) {
      sizes.validBytes = input.offset;
      // `has` is a fast path for `fill`, which waits for the bytes and returns false at the end of the file.
      if (!input.has(prefixBytes) && !(yield* input.fill(prefixBytes))) {
        this.#endsInsideRecord = input.has(1);
        return yield* this.#searchAfterEnd();
      }
      const length = peekRecordLength(input);
      if (length < 0) return 'bad-length';
      if (length > maxBufferedBytes) {
        const outcome = yield* this.#parseLargeRecord(length);
        if (outcome === 'added') continue;
        return outcome;
      }
      const recordBytes = recordSize(length);
      if (!input.has(recordBytes)) yield* input.fill(recordBytes);
      // This is the normal end of a log: preallocated zeros (length 0), or a record that a crash cut short.
      if (length === 0 || !isComplete(input, length)) {
        sizes.partialRecordBytes = length;
        this.#endsInsideRecord = length > 0 && !input.has(recordBytes);
        // Check the sector where the server stops: at the start of the zeros, or at the missing `endOfRecord`.
        const distanceToStop = length === 0 ? 0 : recordBytes - 1;
        this.#endsAtBlankSector = yield* isInBlankSector(input, distanceToStop);
        return yield* this.#searchAfterEnd();
      }
      const fault = this.#addRecord(length);
      if (fault) return fault;
      sizes.largestRecordBytes = Math.max(sizes.largestRecordBytes, length);
      input.skip(recordBytes);
    }
  }

  /**
   * Parses a record that is too large to buffer, as a stream. If its length field is corrupt, these bytes may hold later
   * records instead. A stream cannot be read twice, so the bytes go to two scanners: `body` decodes them as one transaction,
   * and `search` looks for valid records among them.
   * @returns `added` if the log continues after this record; otherwise the log's fault, if it has one
   */
  *#parseLargeRecord(length: number): Parser<'added' | LogFault | undefined> {
    const input = this.#input;
    const endOffset = input.offset + recordSize(length);
    const storedChecksum = input.view.getBigInt64(input.at);
    const search = this.#needsSearch() ? scannerOf(findValidRecords) : undefined;
    const record = { ...this.#decodeOptions, length, fileOffset: input.offset + prefixBytes };
    const body = scannerOf((bytes) => parseLargeTransaction(bytes, record));
    const prefix = input.take(prefixBytes);
    search?.write(prefix);
    const bytesBeforeTail = recordSize(length) - prefixBytes - tailBytes;
    yield* input.pipe(bytesBeforeTail, search ? [body, search] : [body]);
    const hasTail = yield* input.fill(tailBytes);
    const hasEndOfRecord = hasTail && input.bytes[input.at + tailBytes - 1] === endOfRecord;
    if (!hasEndOfRecord) return yield* this.#endAtPartialLargeRecord(length, search);
    const restOfTransaction = input.take(tailBytes).subarray(0, -1);
    body.write(restOfTransaction);
    const { transaction, checksum } = body.end();
    if (BigInt(checksum) !== storedChecksum) return 'crc';
    if (!transaction) return 'bad-record';
    this.#add(transaction, length, endOffset);
    this.#sizes.largestRecordBytes = Math.max(this.#sizes.largestRecordBytes, length);
    return 'added';
  }

  /** Ends the scan at a large record that lacks `endOfRecord`. The input is at the record's tail, or at the end of the file. */
  *#endAtPartialLargeRecord(length: number, search: Search | undefined): Parser<LogFault | undefined> {
    if (length > maxPartialRecordBytes) return 'bad-length';
    this.#sizes.partialRecordBytes = length;
    this.#endsInsideRecord = !this.#input.has(tailBytes);
    this.#endsAtBlankSector = yield* isInBlankSector(this.#input, tailBytes - 1);
    return yield* this.#searchAfterEnd(search);
  }

  /** A quick scan trusts the header of a record that continues the run. Every other record is validated. */
  #addRecord(length: number): LogFault | undefined {
    const run = this.#runs.at(-1);
    if (!run || this.#mode === 'full') return this.#validateAndAdd(length);
    const next = peekNextInRun(this.#input, length, run);
    if (!next || isInRequestedRange(next.zxid, this.#mode)) return this.#validateAndAdd(length);
    run.last = next;
    return undefined;
  }

  #validateAndAdd(length: number): LogFault | undefined {
    const { bytes, at, offset } = this.#input;
    if (!hasValidChecksum(this.#input, length)) return 'crc';
    let transaction: Transaction;
    try {
      const start = at + prefixBytes;
      const bufferOffset = offset - at; // The position of `bytes` in the file.
      const { needsContent } = this.#decodeOptions;
      transaction = parseTransaction(bytes, start, start + length, needsContent, bufferOffset);
    } catch (error) {
      if (error instanceof FormatError) return 'bad-record';
      throw error;
    }
    this.#add(transaction, length, offset + recordSize(length));
    return undefined;
  }

  #add(transaction: Transaction, length: number, endOffset: number): void {
    if (length > this.#sizes.largestRecordBytes)
      this.#largestRecordPath = largestOperation(transaction.operations)?.path;
    const run = this.#runs.at(-1);
    if (run && transaction.zxid === run.last.zxid + 1n) run.last = transaction;
    else this.#runs.push({ first: transaction, last: transaction });
    // Only a reconfiguration has `config`, and it is always a single operation.
    this.#config = transaction.operations[0]?.config ?? this.#config;
    this.#visit?.(transaction, endOffset);
  }

  /** True if the scan mode calls for a search for valid records after the apparent end of the log. */
  #needsSearch(): boolean {
    const lastZxid = this.#runs.at(-1)?.last.zxid ?? 0n;
    if (isRange(this.#mode)) return lastZxid < this.#mode.last;
    return this.#mode === 'full' || this.#runs.length === 0;
  }

  /**
   * Searches the rest of the file for valid records that the server would never reach.
   * @param startedSearch the search to continue, if it has already received the start of a large record
   */
  *#searchAfterEnd(startedSearch?: Search): Parser<LogFault | undefined> {
    if (!this.#needsSearch()) return undefined;
    if (startedSearch) yield* this.#input.pipe(Number.POSITIVE_INFINITY, [startedSearch]);
    this.#skipped = startedSearch ? startedSearch.end() : yield* findValidRecords(this.#input);
    const [first] = this.#skipped;
    if (!first) return undefined;
    // A corrupt length field makes the partial record span valid records. Any zeros at its end are then the log's padding.
    const hasCorruptLength = first.distance < recordSize(this.#sizes.partialRecordBytes);
    if (hasCorruptLength) this.#endsAtBlankSector = false;
    return 'hole';
  }
}

/** Searches byte by byte, for records that are small enough to buffer. */
function* findValidRecords(input: Input): Parser<LogScan['skipped']> {
  const found: SkippedRecord[] = [];
  const startOffset = input.offset;
  while (input.has(prefixBytes) || (yield* input.fill(prefixBytes))) {
    // A record starts with a 32-bit checksum in a 64-bit field, so its first four bytes are zero.
    if (input.view.getInt32(input.at) !== 0) {
      input.at += 1;
      continue;
    }
    const length = peekRecordLength(input);
    const isSearchable = length >= txnHeader.bytes && length <= maxBufferedBytes;
    if (length === 0) input.at += distanceOverZeros(input);
    else if (isSearchable && (yield* isValidRecord(input, length))) {
      found.push({ ...peekZxidAndTime(input), distance: input.offset - startOffset });
      input.at += recordSize(length);
    } else input.at += 1;
  }
  return found;
}

/**
 * Reads the zxid and time of a record without validating it, for a quick scan. Returns undefined if the record needs full
 * parsing: it does not continue the run, is a reconfiguration or has an implausible header.
 */
function peekNextInRun({ view, at }: Input, length: number, run: Run): Run['last'] | undefined {
  const start = at + prefixBytes;
  if (length < txnHeader.bytes || view.getInt32(start + txnHeader.type) === opCodes.reconfig)
    return undefined;
  const zxid = view.getBigInt64(start + txnHeader.zxid);
  const time = start + txnHeader.time;
  // A real timestamp fits in 48 bits, so its top two bytes are zero.
  if (zxid !== run.last.zxid + 1n || view.getUint16(time) !== 0) return undefined;
  const timeMs = view.getUint32(time) * 2 ** 32 + view.getUint32(time + 4);
  return { zxid, timeMs, treeDigest: peekTreeDigest(view, start + length) };
}

function peekZxidAndTime({ view, at }: Input): Pick<Transaction, 'zxid' | 'timeMs'> {
  const field = (offset: number) => view.getBigInt64(at + prefixBytes + offset);
  return { zxid: field(txnHeader.zxid), timeMs: Number(field(txnHeader.time)) };
}

function isRange(mode: ScanMode): mode is ZxidRange {
  return typeof mode === 'object';
}

function isInRequestedRange(zxid: bigint, mode: ScanMode): boolean {
  return isRange(mode) && zxid >= mode.first && zxid <= mode.last;
}

/** Returns how far the search can advance: almost a whole block if the block is all zeros, or else one byte. */
function distanceOverZeros({ bytes, at, end }: Input): number {
  const blockBytes = Math.min(zeros.length, end - at);
  const isAllZeros = zeros.compare(bytes, at, at + blockBytes, 0, blockBytes) === 0;
  // A record's prefix starts with zeros too, so the last bytes of the block may belong to a record.
  const maxPrefixBytesInBlock = prefixBytes - 1;
  return isAllZeros ? blockBytes - maxPrefixBytesInBlock : 1;
}

/**
 * True if the byte `distance` bytes after the read position is in a disk sector of zeros. Any part of that sector before the
 * read position is ignored.
 */
function* isInBlankSector(input: Input, distance: number): Parser<boolean> {
  const offsetInSector = (input.offset + distance) % sectorBytes;
  // The start of the sector, relative to the read position. It can be negative.
  const start = distance - offsetInSector;
  yield* input.fill(start + sectorBytes);
  const sector = input.bytes.subarray(input.at, input.end).subarray(Math.max(0, start), start + sectorBytes);
  return sector.every((byte) => byte === 0);
}

/** Reads the length field, which follows the 8-byte checksum, without advancing. */
function peekRecordLength({ view, at }: Input): number {
  return view.getInt32(at + 8);
}

/** @param length the length of the transaction, from the record's prefix */
function recordSize(length: number): number {
  return prefixBytes + length + 1;
}

function* isValidRecord(input: Input, length: number): Parser<boolean> {
  yield* input.fill(recordSize(length));
  return isComplete(input, length) && hasValidChecksum(input, length);
}

function isComplete(input: Input, length: number): boolean {
  return input.has(recordSize(length)) && input.bytes[input.at + prefixBytes + length] === endOfRecord;
}

/** The 8-byte checksum field must hold four zero bytes, followed by the Adler-32 checksum of the transaction. */
function hasValidChecksum({ bytes, view, at }: Input, length: number): boolean {
  const start = at + prefixBytes;
  return (
    view.getInt32(at) === 0 &&
    view.getUint32(at + 4) === adler32(bytes, initialChecksum, start, start + length)
  );
}
