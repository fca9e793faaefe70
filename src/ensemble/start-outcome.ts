// How a server enters its ensemble: decided in bootstrap/, and written to the volume by volume/ and generate/. Pure.
import type { EnsembleIdentity } from './lineage.ts';

/** The member list that a serving peer reports. */
export interface ReportedConfiguration {
  /** The server, group and weight lines. */
  readonly lines: readonly string[];
  /** 0 for a static list. */
  readonly version: bigint;
  readonly initLimit?: number | undefined;
}

export interface StartOutcome {
  /**
   * `joined` includes an ordinary restart. `following`: an empty volume votes immediately alongside servers with data.
   * `recovered`: a new ensemble continues from this volume.
   */
  readonly kind: 'bootstrapped' | 'joined' | 'following' | 'recovered';
  readonly identity?: EnsembleIdentity | undefined;
  /** The largest limit among the serving peers, for a server that is about to receive their data. */
  readonly initLimit?: number;
  readonly configuration?: ReportedConfiguration | undefined;
}
