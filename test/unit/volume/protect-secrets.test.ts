// Tests which directories on the volume are closed to other users, and to whom.
import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { protectSecrets } from '../../../src/volume/dynamic-config/protect-secrets.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const secret = 'metricsProvider.ssl.keyStore.password=hunter2';
const noSecret = 'DigestAuthenticationProvider.superDigest=super\\:abc\nssl.keyStore.passwordPath=/run/a';

it.each([
  ['closes a directory with a secret', 'membership', secret, 0o755, 0o700],
  ['closes a copy that was set aside', 'membership.aside-1', secret, 0o755, 0o700],
  ["keeps the fsGroup's access", 'membership', secret, 0o2775, 0o2770],
  ['leaves a directory without a secret open', 'membership', noSecret, 0o755, 0o755],
])('%s', (_title, name, entries, before, after) => {
  using dataDir = temporaryDirectory();
  const directory = `${dataDir.path}/${name}`;
  mkdirSync(directory);
  chmodSync(directory, before);
  writeFileSync(`${directory}/zoo.cfg`, `reconfigEnabled=true\n${entries}\n`);
  expect(protectSecrets(dataDir.path)).toEqual([]);
  expect(statSync(directory).mode & 0o7777).toBe(after);
});
