// Estimates the size of the data from the snapshot files, without reading them.
import { statSync } from 'node:fs';
import { openDataSet } from '../zookeeper/data/files.ts';

/** Neither gzip nor snappy reliably records the original size. */
const assumedCompressionRatio = 4;

/** The uncompressed size; 0 without a readable snapshot, which `readVolume` reports. */
export function readSnapshotBytes(dataDir: string): number {
  try {
    // The newest snapshot may have been truncated by a crash.
    const sizes = openDataSet(dataDir, dataDir)
      .snapshots.slice(-2)
      .map(({ path }) => statSync(path).size * (/\.(?:gz|snappy)$/.test(path) ? assumedCompressionRatio : 1));
    return Math.max(0, ...sizes);
  } catch {
    return 0;
  }
}
