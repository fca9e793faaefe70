// Verifies that a Curator client with default settings keeps its connect string and session while the members change.
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { openEnsemble } from '../../src/tools/local/api.ts';
import type { EnsembleDocument } from '../../src/tools/local/document.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';
import { mavenJars } from '../support/server/zookeeper-jars.ts';

const source = join(import.meta.dirname, 'java/CuratorWriter.java');

it('keeps the session through three leader restarts and scaling from 3 to 5 to 3 over TLS', {
  timeout: 400_000,
}, async () => {
  const jars = await mavenJars('curator', ['org.apache.curator:curator-framework:5.9.0']);
  await using sandbox = createSandbox();
  const started = await sandbox.run(['--detach', '--json', '--membership=dynamic', '--tls']);
  expect(started.status, started.stderr).toBe(0);
  const { folder: directory, connect, tls } = JSON.parse(started.stdout) as EnsembleDocument;
  const ensemble = openEnsemble(directory);

  const args = ['-XX:TieredStopAtLevel=1', '-cp', `${jars}/*`, source, connect, tls?.properties ?? ''];
  const curator = execa('java', args, { reject: false });
  onTestFinished(() => void curator.kill('SIGKILL'));
  const lines = curator.iterable();
  const nextResult = async (): Promise<string> => {
    const { value, done } = await lines.next();
    if (done) return (await curator).stderr;
    return value.startsWith('result ') ? value : nextResult();
  };

  const restartLeader = () => ensemble.restart('leader');
  const steps = [
    () => {},
    restartLeader,
    () => ensemble.scale(5),
    restartLeader,
    () => ensemble.scale(3),
    restartLeader,
  ];
  for (const [index, step] of steps.entries()) {
    await step();
    // For each input line, the client creates an ephemeral znode, then prints the number of those znodes and its
    // current connect string. A lost session would reset the number.
    curator.stdin.write(`${index}\n`);
    expect(await nextResult()).toBe(`result ${index + 1} ${connect}`);
  }
});
