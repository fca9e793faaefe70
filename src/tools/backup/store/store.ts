// Defines a store, which is a place that holds backups: a directory, or a prefix in an S3 bucket. Listing, reading and
// retention use only this interface, so they work in the same way for both.

/** The number of requests to send to a store concurrently. */
export const maxStoreRequests = 16;

/** Writes one chunk, and resolves when the caller may reuse the chunk and write the next. */
export type Write = (chunk: Buffer) => Promise<void>;

/** Writes the content of a file. The file appears only if this succeeds. */
export type Produce = (write: Write) => Promise<void>;

/** The direct children of a store. */
export interface Listing {
  readonly files: readonly { readonly name: string; readonly bytes: number }[];
  readonly directories: readonly string[];
}

/** Every operation reports its failures as an OperationalError. */
export interface Store {
  /** The path or URL. */
  readonly location: string;
  locationOf(name: string): string;
  subdirectory(name: string): Store;
  parent(): Store;
  list(): Promise<Listing>;
  read(name: string): AsyncIterable<Buffer>;
  /** Returns fewer than `length` bytes at the end of the file. */
  readRange(name: string, position: number, length: number): Promise<Buffer>;
  /** Creates or replaces a file. */
  write(name: string, produce: Produce): Promise<void>;
  /**
   * Creates a file without replacing another, even one that a concurrent process creates.
   * @param nextName returns another name on each call, until a name is free
   * @returns the name of the file
   */
  create(nextName: () => string, produce: Produce): Promise<string>;
  remove(name: string): Promise<void>;
}

/** True for any URL, so that an unsupported scheme gets its own error instead of being treated as a path. */
export function isStoreUrl(location: string): boolean {
  return /^[a-z][a-z0-9+]*:\/\//i.test(location);
}
