// Defines the facts about the machine that a translation needs. server/load-settings.ts reads them, so that compat/ does no I/O.

export interface Machine {
  /** Selects this server's line in the member list. Lowercase, with as much of the domain as is known. */
  readonly hostName: string | undefined;
  readonly volume: DataDirectory | undefined;
  /** Undefined if the machine's files are unknown. */
  readonly fileExists?: (path: string) => boolean;
}

export interface DataDirectory {
  readonly path: string;
  /** The content of the myid file, which supplies the server ID if no variable does. */
  readonly myId: string | undefined;
  /** True if the volume is readable, and has no snapshot, transaction log or pending restore. */
  readonly isEmpty?: boolean;
  /** True if zk-bootstrap has started a server on the directory, and that server has served. */
  readonly hasServed?: boolean;
}

/** For a translation that does not depend on the machine, such as the preliminary one that finds the data directory. */
export const unknownMachine: Machine = { hostName: undefined, volume: undefined };
