// Runs the script of the `helm test` pod with a scripted zk-ok.
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { helmTemplate, parseAllManifests } from '../support/kubernetes/manifests.ts';

const denied = 'echo "unexpected: failed to read /zookeeper (Exception: NO_AUTH[-102])"; false';
const timeout = 'echo "timeout: did not create a node in time"; false';

it.each([
  ['passes after a write', 'echo written', 'echo retried', 0, /^written$/],
  ['retries a failed write', timeout, 'echo retried', 0, /^retried$/],
  ['skips a write that an ACL denies', denied, timeout, 0, /skipped the write/],
  ['skips a write that is denied at the retry', timeout, denied, 0, /skipped the write/],
  ['fails on any other error', timeout, timeout, 1, /^timeout: /],
])('%s', async (_title, first, retry, exitCode, output) => {
  const manifests = parseAllManifests((await helmTemplate({ servers: 1 })).stdout);
  const [shell, flags, script] = manifests.find(({ kind }) => kind === 'Pod').spec.containers[0].command;
  const zkOk = `zk-ok() { case "$*" in *--write*--wait*) ${retry};; *--write*) ${first};; esac; }`;
  const result = await execa(shell, [flags, `${zkOk}\n${script}`], { reject: false });
  expect(result).toMatchObject({ exitCode, stdout: expect.stringMatching(output) });
});
