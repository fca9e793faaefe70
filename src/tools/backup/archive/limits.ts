// Defines the limits of an archive, so that a small crafted file cannot consume unbounded memory or time.
// docs/backup-reference.md lists them. The size of a znode is not limited.
import { formatSize } from '../../../base/format.ts';

/** Thrown for an archive that exceeds a limit. Unlike a corrupt archive, it may be intact. */
export class LimitError extends Error {}

const limits = {
  fileBytes: [1024 ** 4, (max: number) => `a file is larger than ${formatSize(max)}`],
  holeBytes: [8 * 1024 ** 3, (max: number) => `the holes of a sparse file exceed ${formatSize(max)}`],
  sparseRegions: [100_000, (max: number) => `a sparse file has more than ${max} regions`],
  extensionBytes: [
    4 * 1024 ** 2,
    (max: number) => `the extended headers of a file exceed ${formatSize(max)}`,
  ],
  files: [100_000, (max: number) => `it has more than ${max} files`],
  metadataBytes: [16 * 1024 ** 2, (max: number) => `its file names and metadata exceed ${formatSize(max)}`],
} as const;

/** @throws {LimitError} if the value exceeds the limit */
export function checkLimit(name: keyof typeof limits, value: number): void {
  const [max, describe] = limits[name];
  if (value > max) throw new LimitError(describe(max));
}
