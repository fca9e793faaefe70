// Defines the input of the checks that read a volume's snapshots and logs.
import type { VolumeState } from '../../state.ts';
import type { DataDirs, Volume } from '../../volume.ts';
import type { Redundancy } from '../redundancy.ts';

export interface DiagnosedServer extends DataDirs {
  readonly volume: Volume;
  readonly state: VolumeState;
  readonly isStandalone: boolean;
  /** Whether the other voters are a quorum, a minority, or do not exist. */
  readonly redundancy: Redundancy;
  /** The fix for data that was replaced on purpose, if it is safe for this server. */
  readonly adoption?: string | undefined;
  /** The size in bytes of the largest record that ZooKeeper reads: jute.maxbuffer plus a margin. */
  readonly recordLimit: number;
}
