// Defines the result of translating another image's variables or a user-supplied zoo.cfg (translate.ts).

import type { Problem } from '../base/problem.ts';
import type { TranslatedSettings } from '../settings/sources.ts';
import type { DialectName } from './images/dialects/dialect.ts';
import type { DroppedVariable } from './images/dropped-variables.ts';

export interface Translation extends TranslatedSettings {
  /** The dialect that translated the variables, if any. */
  readonly dialectName: DialectName | undefined;
  readonly problems: readonly Problem[];
  /** Set to ZOO_ENABLE_AUTH if Bitnami's image would restrict the root znode of a new ensemble (startup/root-acl.ts). */
  readonly rootAclVariable?: string | undefined;
  readonly droppedVariables?: readonly DroppedVariable[];
  /** Changes to the environment of zkServer.sh. An undefined value unsets the variable. */
  readonly serverEnvironment: Readonly<Record<string, string | undefined>>;
}
