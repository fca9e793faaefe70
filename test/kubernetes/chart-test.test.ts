// Runs the script of the `helm test` pod with a scripted zk-ok, and checks that the NetworkPolicy admits that pod.
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { findManifest, helmTemplate, parseAllManifests } from '../support/kubernetes/manifests.ts';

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

const narrowed = { networkPolicy: { clients: [{ namespaceSelector: { matchLabels: { team: 'search' } } }] } };

it.each([
  ['on the client port if the clients are narrowed', { ...narrowed, clientPort: 2190 }, [2190]],
  ['only on the TLS port', { ...narrowed, tls: { client: { secretName: 'tls', mode: 'allow' } } }, [2281]],
  ['on no port if there are no clients', { networkPolicy: { clients: [] } }, []],
  ['without a rule of its own by default', {}, []],
])('admits the test pod %s', async (_title, values, ports) => {
  const manifests = parseAllManifests((await helmTemplate(values)).stdout);
  const { labels } = findManifest(manifests, 'Pod').metadata;
  const matchLabels = Object.fromEntries(
    ['app.kubernetes.io/instance', 'app.kubernetes.io/component'].map((name) => [name, labels[name]]),
  );
  const rules: readonly unknown[] = findManifest(manifests, 'NetworkPolicy').spec.ingress;
  expect(rules.filter((rule) => JSON.stringify(rule).includes('"test"'))).toEqual(
    ports.map((port) => ({ from: [{ podSelector: { matchLabels } }], ports: [{ port }] })),
  );
});
