// Encodes the metadata of a backup: the manifest, and the checksums in the format that `sha256sum --check` reads.

/** The stored format of manifest.json, which `--json` also prints. Its keys must never change. */
export interface Manifest {
  readonly format: 1;
  /** When the backup started, in ISO 8601. */
  readonly time: string;
  /** The toolkit version. */
  readonly toolkit: string;
  /** The ZooKeeper version; null if it could not be determined. */
  readonly zookeeper: string | null;
  readonly host: string;
  /** The content of myid; null if the file does not exist. */
  readonly id: string | null;
  /** The `server.N` lines of the last startup; empty for a standalone server or a volume without a history. */
  readonly members: readonly string[];
  /** The snapshot's file name; null for a ZooKeeper 3.4 server that has not written a snapshot yet. */
  readonly snapshot: string | null;
  /** The last transaction. Its time is null if no transaction was logged after the snapshot. */
  readonly last: { readonly zxid: string; readonly time: string | null };
  /** The server's jute.maxbuffer; absent if it is the default, and in backups of earlier releases. */
  readonly maxBuffer?: number;
  /** Absent in backups of earlier releases. */
  readonly sourceState?: SourceState;
}

/**
 * What was known about the server when the backup started.
 * - `serving`: it was serving clients, so the backup has the writes up to that time.
 * - `single`: it was not seen serving, but its volume lists no other voter that could have accepted writes.
 * - `unconfirmed`: it is a member that was not seen serving, so the backup can lack any write after its last transaction.
 */
export type SourceState = 'serving' | 'single' | 'unconfirmed';

export const manifestPath = 'manifest.json';
/** The last file in a backup. An archive without it is truncated. */
export const checksumsPath = 'SHA256SUMS';

/** Matches the content of an epoch file. A server that has never synced writes -1. */
export const epochPattern = /^\s*(?:-1|\d{1,10})\s*$/;

export function renderManifest(manifest: Manifest): string {
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

/** Returns undefined for another tool's manifest or a newer format. */
export function parseManifest(text: string | undefined): Manifest | undefined {
  try {
    const parsed: Manifest = JSON.parse(text ?? '');
    return parsed.format === 1 && /^0x[0-9a-f]+$/.test(parsed.last.zxid) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

export function renderChecksums(checksums: ReadonlyMap<string, string>): string {
  return [...checksums].map(([path, sum]) => `${sum}  ${path}\n`).join('');
}
