// Tests rollbacks during a healthy rollout of three servers, which have no voter to spare.
import { execa } from 'execa';
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { scenario } from './scenario.ts';
import { useUnwantedUpgrade } from './unwanted-upgrade.ts';

const upgrade = useUnwantedUpgrade('running-3', 3, 'servers=3');

scenario('running-rollback-3', () => upgrade.rollBackAt(1));
scenario('running-atomic-3', () => upgrade.timeOutAtomicAfter(100));

scenario('running-halt', async () => {
  const [printed = ''] = readSectionCode('docs/kubernetes.md', 'Halt a rollout');
  const { stdout: version } = await execa('helm', ['version', '--short']);
  const commands = version.startsWith('v3') ? printed.replace('--force-conflicts', '') : printed;
  const uid = await upgrade.podUid('zk-0');
  const measurements = await upgrade.rollBackAt(1, commands);
  expect(await upgrade.podUid('zk-0')).toBe(uid);
  return measurements;
});
