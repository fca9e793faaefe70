// Supports a user-supplied zoo.cfg. zk-bootstrap never modifies that file, but reads its settings from it, so that validation
// and the startup checks see the values that the server will use.
//
// 1. `translateZooCfg` converts the file to settings.
// 2. `checkCustomConfig` checks the remaining keys, once the ZooKeeper version is known.
// 3. `customConfigFlags` passes the keys that zk-bootstrap depends on as JVM flags.

export { checkCustomConfig } from './check-version.ts';
export type { CustomConfig, ParsedZooCfg } from './file.ts';
export { customConfigFlags, flagsNotPassed } from './jvm-flags.ts';
export { translateZooCfg } from './translate-zoo-cfg.ts';
