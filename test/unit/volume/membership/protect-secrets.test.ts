// Tests which directories on the volume are closed to other users, and to whom.
import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { execaSync } from 'execa';
import { expect, it } from 'vitest';
import { actAs } from '../../../../src/base/accounts.ts';
import { protectSecrets } from '../../../../src/volume/membership/protect-secrets.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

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

it.runIf(process.getuid?.() === 0).each(['755', '775'])(
  "prints a command that clears the warning about another user's directory with mode %s",
  (mode) => {
    using dataDir = temporaryDirectory();
    const directory = `${dataDir.path}/membership`;
    mkdirSync(directory);
    for (const path of [dataDir.path, directory]) chmodSync(path, mode);
    writeFileSync(`${directory}/zoo.cfg`, `${secret}\n`);
    const check = () =>
      actAs({ uid: 12_345, gid: statSync(directory).gid }, () => protectSecrets(dataDir.path));
    execaSync('sh', ['-c', check()[0]?.fix.split('run: ')[1] ?? 'false']);
    expect(check()).toEqual([]);
  },
);
