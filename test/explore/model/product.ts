// What the model needs from the product. The implementation is in ../adapter.
import type { Configuration, Disk, Jvm, Server, State } from './state.ts';

/** One pass through the startup pipeline. With neither `jvm` nor `error`, the server keeps waiting. */
export interface Startup {
  readonly decision: string;
  /** The volume after each file that is written. */
  readonly disks: readonly Disk[];
  readonly jvm?: Omit<Jvm, 'proposal'>;
  readonly error?: string;
  readonly mode?: Server['mode'];
  readonly createsIdentity?: boolean;
}

export interface RecoverOptions {
  readonly lost?: readonly number[];
  readonly discardsNewer?: boolean;
}

/** A command returns the volume as it leaves it, or undefined if it fails. */
export interface Product {
  start(state: State, server: Server): Startup;
  /** The voters that the helper asks for; undefined if it changes nothing. */
  reconfigure(
    committed: Configuration,
    replicas: number,
    serving: readonly number[],
  ): readonly number[] | undefined;
  recover(state: State, server: Server, options: RecoverOptions): Disk | undefined;
  resync(state: State, server: Server, confirmsEnsemble: boolean): Disk | undefined;
  forget(server: Server): Disk | undefined;
  restore(state: State, server: Server, replacesEnsemble: boolean): Disk;
  /** The server as a release without ensemble identities would have started it. */
  withoutIdentity(server: Server): Server;
}
