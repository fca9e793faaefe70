// Lets zk-bootstrap replace the official, Bitnami, Confluent or k8szk image, by reading that image's environment variables.
// A dialect (dialects/) describes one image's variables. server/load-settings.ts takes four steps:
//
// 1. `readVariables` detects the image, from the variables and the layout of the data, and reads its variables.
// 2. `translateVariables` converts them to settings.
// 3. If no volume is mounted at the default data directory, `findOtherLayout` looks for a volume elsewhere.
// 4. `checkLayout` reports data that the resulting directories would leave behind.

export { checkConfluentTemplate, confluentTemplatePath, readLiteralEntries } from './confluent-template.ts';
export { withPodList } from './k8szk.ts';
export { dialects, unknownVariables } from './known-variables.ts';
export { type Directory, emptyStorage, type Layout, type Storage } from './layout.ts';
export { checkLayout, checkPersistence } from './layout-checks.ts';
export { findOtherLayout } from './other-layout.ts';
export { type ImageVariables, readVariables } from './read-variables.ts';
export { translateVariables } from './translate-variables.ts';
