// Installs the chart under the restricted Pod Security Standard, and runs the commands from its notes and the guides.
import { describe, expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { Namespace } from './namespace.ts';
import { scenario, shareDeployment } from './scenario.ts';

const guide = 'docs/kubernetes.md';
const pods = ['zk-0', 'zk-1', 'zk-2'];

/** Extracts the commands from the chart's notes, except for port-forward, which never exits. */
function extractCommands(notes: string): readonly string[] {
  const commands = notes
    .split('\n')
    .filter((line) => /^ {2}(?:kubectl|helm) /.test(line) && !/port-forward/.test(line));
  expect(commands.length).toBeGreaterThan(5);
  return commands;
}

describe('the chart', () => {
  const [install = ''] = readSectionCode(guide, 'Install');
  const [installCommand = '', testCommand = ''] = install.split(/^(?=helm -n)/m);
  let namespace: Namespace;
  shareDeployment(async () => {
    namespace = await Namespace.create('chart', 'restricted');
  });

  scenario('chart', async () => {
    const notes = await namespace.runShell(installCommand);
    await namespace.untilReady(pods);
    await namespace.runShell(testCommand);
    const commands = extractCommands(notes);
    const output = await namespace.runShell(commands.join('\n'));
    expect(output).toMatch(/^ok: 3 of 3 serve/m);
    expect(output).toMatch(/^bar$/m);
    return { note: `${commands.length} commands from the notes` };
  });

  scenario(
    'strict',
    async () => {
      const misspelledFlags =
        ' --set strict=true --set-json \'extraEnv=[{"name":"ZK_TICKTIME","value":"3000"}]\'';
      const upgrade = installCommand.replace('helm install', 'helm upgrade').trimEnd() + misspelledFlags;
      await namespace.runShell(upgrade);
      await until(
        'the last pod to fail validation',
        async () =>
          /warning\[unknown-variable\]: ZK_TICKTIME[\s\S]*error\[warnings-refused\]/.test(
            await namespace.kubectl('describe', 'pod', 'zk-2'),
          ),
        120_000,
      );
      await namespace.untilReady(pods.slice(0, 2), 1000);
      return { note: 'the other two servers kept serving; kubectl describe shows the fix' };
    },
    { after: 'chart' },
  );
});

describe('the chart with TLS', () => {
  let namespace: Namespace;
  shareDeployment(async () => {
    namespace = await Namespace.create('tls', 'restricted');
  });

  scenario('tls', async () => {
    const [secrets = ''] = readSectionCode('docs/tls.md', 'Create the Secrets');
    const [install = ''] = readSectionCode('docs/tls.md', 'Enable TLS on a new ensemble');
    const [values = ''] = readSectionCode('docs/tls.md', 'Enable TLS on a new ensemble', 'yaml');
    namespace.write('values.yaml', values);
    await namespace.runShell(secrets);
    const notes = await namespace.runShell(install);
    await namespace.untilReady(['zk-0', 'zk-1', 'zk-2']);
    const commands = extractCommands(notes);
    const output = await namespace.runShell(commands.join('\n'));
    expect(output).toMatch(/^bar$/m);
    // The plaintext port must be unreachable from other pods.
    const plaintextProbe = await namespace.tryShell(
      'kubectl -n zookeeper exec zk-0 -- zk-ok --host zk-1.zk-headless:2181',
    );
    expect(plaintextProbe).toMatchObject({ status: 1, text: expect.stringContaining('refused') });
    return { note: `${commands.length} commands from the notes` };
  });
});
