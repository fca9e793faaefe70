// What a plan depends on: all that gather.ts found in the environment, on the machine and on the volume.

import type { ModeChoices } from '../bootstrap/states.ts';
import type { MachineFacts } from '../config/situation.ts';
import type { MembershipMode } from '../ensemble/started-as.ts';
import type { SuperUser } from '../membership/reconfig/secrets.ts';
import type { ConfFolder } from '../membership/stored/conf-folder.ts';
import type { Problem } from '../problem.ts';
import type { Values } from '../settings/table.ts';
import type { Host } from '../system/host.ts';
import type { Certificates } from '../tls/certificate.ts';
import type { Unreadable, Volume } from '../volume/contents.ts';
import type { OtherFolder } from '../volume/other-folders.ts';

/** Everything a plan depends on. */
export interface Facts extends MachineFacts {
  readonly host: Host;
  /** The problems of variables that no setting reads, and of those of another image. */
  readonly unknownVariables: readonly Problem[];
  /** Variables that zkServer.sh is to have in addition to its own; undefined for those that it must not see. */
  readonly serverEnvironment: Readonly<Record<string, string | undefined>>;
  /** The folders of certificates, as the user of the server reads them. */
  readonly certificates: Certificates;
  readonly volume: Volume;
  /** Which member list counts; in `settings` membership is then static or dynamic, never auto. */
  readonly mode: MembershipMode;
  /** The modes that the setting and the volume allow. */
  readonly modes: ModeChoices;
  /** ZK_MEMBERSHIP as it was set. */
  readonly membershipSetting: Values['membership'];
  /** The members that ZooKeeper keeps on the volume. */
  readonly confFolder: ConfFolder;
  /** The super user that may change the members in this start. */
  readonly superUser: SuperUser;
  /** Paths of the volume that are there and cannot be read. */
  readonly unreadable: readonly Unreadable[];
  /** Folders of other images, and those beside the configured one, that hold data, or may do so. */
  readonly otherFoldersWithData: readonly OtherFolder[];
  /** Random; for a volume that has no id. */
  readonly newVolumeId: string;
  /** Version of zk-bootstrap. */
  readonly toolkit: string;
  /** When the facts were gathered, ISO 8601, UTC. */
  readonly time: string;
}
