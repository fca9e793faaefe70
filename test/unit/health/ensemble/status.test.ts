import { expect, it } from 'vitest';
import { evaluateReply } from '../../../../src/health/check.ts';
import { findMissingMetrics } from '../../../../src/health/ensemble/status.ts';
import { memberStates } from '../../../support/fixtures/member-states.ts';

it('reports missing metrics only for a serving member', () => {
  // Each entry is MODE!METRICS. A member without metrics rejects the mntr command.
  const [withMetrics, withoutMetrics, down] = ['leader!zk_uptime=1', 'follower', '-'];
  const states = memberStates(`${withMetrics} ${withoutMetrics} ${down}`);
  expect(findMissingMetrics(states)).toMatchObject([{ subject: 'zk-1' }]);
});

it.each([
  ['timeout', "check the server's load"],
  ['refused', 'repeat the check'],
] as const)('does not blame the whitelist if mntr ends with %s', (kind, fix) => {
  const synced = evaluateReply(
    { host: 'zk-0', port: 2181, level: 'synced' },
    { kind, isConnected: true, text: '' },
  );
  const [note] = findMissingMetrics(memberStates('leader').map((state) => ({ ...state, synced })));
  expect(note?.fix).toContain(fix);
  expect(note?.fix).not.toContain('whitelist');
});
