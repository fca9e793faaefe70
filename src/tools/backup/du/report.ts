// Formats the result of `zk-backup du`.
import { formatColumns, formatSize } from '../../../base/format.ts';
import { encodePoint, formatJsonLine, formatPath, formatPoint, type Point } from '../format.ts';
import type { Usage, Value } from './tally.ts';

export interface Report extends Usage {
  readonly last: Point;
  readonly maxBuffer: number;
}

/** jute.maxbuffer limits a whole reply, which also has a header (16 bytes), a length (4) and the znode's stat (68). */
const replyOverheadBytes = 88;

function shareOfLimit(bytes: number, maxBuffer: number): number {
  return (bytes + replyOverheadBytes) / maxBuffer;
}

export function formatAsJson(report: Report): string {
  const { last, maxBuffer, subtrees, omittedSubtrees, largestValues, largestChildLists } = report;
  const withShare = (entry: Value): object => ({
    ...entry,
    shareOfLimit: shareOfLimit(entry.bytes, maxBuffer),
  });
  return formatJsonLine({
    last: encodePoint(last),
    maxBuffer,
    subtrees,
    omittedSubtrees,
    largestValues: largestValues.map(withShare),
    largestChildLists: largestChildLists.map(withShare),
  });
}

export function formatAsText(report: Report): string {
  const { last, maxBuffer, omittedSubtrees } = report;
  const sizeCells = (bytes: number): readonly string[] => [
    formatSize(bytes),
    `${Math.floor(100 * shareOfLimit(bytes, maxBuffer))}%`,
  ];
  const subtrees = report.subtrees.map(({ znodes, dataBytes, pathBytes, path }) => [
    String(znodes),
    formatSize(dataBytes),
    formatSize(pathBytes),
    formatPath(path),
  ]);
  if (omittedSubtrees > 0)
    subtrees.push([`and ${omittedSubtrees} more; select fewer with --path or --depth`]);
  const values = report.largestValues.map(({ bytes, path }) => [...sizeCells(bytes), formatPath(path)]);
  const childLists = report.largestChildLists.map(({ bytes, children, path }) => [
    ...sizeCells(bytes),
    String(children),
    formatPath(path),
  ]);
  return [
    `As of ${formatPoint(last)}. The limit (jute.maxbuffer) is ${maxBuffer} bytes.\n`,
    formatTable(['ZNODES', 'DATA', 'PATHS', 'SUBTREE'], subtrees),
    formatTable(['VALUE', 'OF LIMIT', 'ZNODE'], values),
    formatTable(['CHILD LIST', 'OF LIMIT', 'CHILDREN', 'ZNODE'], childLists),
  ].join('');
}

function formatTable(headers: readonly string[], rows: readonly (readonly string[])[]): string {
  return rows.length === 0 ? '' : `\n${formatColumns([headers, ...rows])}`;
}
