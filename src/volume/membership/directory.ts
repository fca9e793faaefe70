// Describes the directory on the volume that holds zoo.cfg and the member lists of a server with dynamic membership.
import type { MemberList } from '../../zookeeper/member-list.ts';

/** The contents of the directory. A field is undefined if its file does not exist. */
export interface DynamicConfigState {
  /** The list in the file that zoo.cfg names as dynamicConfigFile. */
  readonly storedList: MemberList | undefined;
  /** The text of zoo.cfg.dynamic.next: the member list of a reconfiguration that may not be committed yet. */
  readonly pendingList: string | undefined;
  /** The text of the toolkit's copy of that file, which ZooKeeper deletes at startup. */
  readonly pendingListCopy: string | undefined;
  /** True if the pending list is known never to have been committed, so the next startup discards it. */
  readonly isPendingListDiscarded: boolean;
  /** The files of the stored list and of its other versions. */
  readonly listPaths: readonly string[];
}

export const noDynamicConfig: DynamicConfigState = {
  storedList: undefined,
  pendingList: undefined,
  pendingListCopy: undefined,
  isPendingListDiscarded: false,
  listPaths: [],
};
