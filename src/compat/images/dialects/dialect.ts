// zk-bootstrap can replace another ZooKeeper image and keep reading that image's environment variables. A dialect
// describes one such image: its variables, its defaults, and how to recognize it. See official.ts, bitnami.ts and
// confluent.ts.

import type { SettingName } from '../../../settings/table.ts';
import type { ConfigEntry } from '../../../zookeeper/zoo-cfg.ts';
import type { VariableTable } from './treatments.ts';

/** The values of ZK_DIALECT. */
export type DialectName = 'official' | 'bitnami' | 'confluent';

export interface Dialect {
  readonly name: DialectName;
  /** The name in messages, as in "the Bitnami image". */
  readonly title: string;
  /** True if only a user of this image would set the variable to this value. `name` is one of the image's variables. */
  isIdentifiedBy(name: string, text: string): boolean;

  /** The variables in the order in which the image writes them to zoo.cfg, where the last line of a key wins. */
  readonly variables: VariableTable;
  /** The variable that lists the members. */
  readonly membersVariable: string;
  /** The variables that can contain -Dzookeeper.KEY=VALUE flags. */
  readonly jvmVariables: readonly string[];
  readonly linePrefix?: LinePrefix;
  /** True if the image supports NAME_FILE variables, whose file overrides NAME. */
  readonly supportsFileVariables: boolean;
  /** True if the image regenerates zoo.cfg at every startup, overwriting an existing file. */
  readonly overwritesConfig?: true;

  /** Returns the lines that the image writes at the top of zoo.cfg, which can depend on the variables that are set. */
  defaultLines(configuredNames: ReadonlySet<string>): readonly ConfigEntry[];
  /** Settings that are fixed in the image and have no variable or zoo.cfg key. */
  readonly fixedSettings: readonly (readonly [setting: SettingName, text: string])[];
  /** The image's defaults that zk-bootstrap replaces with safer ones. A note at startup lists them. */
  readonly replacedDefaults: readonly (readonly [setting: SettingName, imageDefault: string])[];
}

/** Describes variables that become zoo.cfg lines because of their prefix, such as Bitnami's ZOO_CFG_. */
interface LinePrefix {
  readonly prefix: string;
  /** The image writes the prefixed lines directly before this variable's line. */
  readonly writtenBefore: string;
  /** Converts the rest of the variable's name to the zoo.cfg key. */
  toKey(suffix: string): string;
}
