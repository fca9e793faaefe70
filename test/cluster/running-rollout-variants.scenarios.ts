// Tests rollbacks that need not wait for the end of a healthy rollout: with a voter to spare, or a pause between pods.
import { describe } from 'vitest';
import { scenario } from './scenario.ts';
import { useUnwantedUpgrade } from './unwanted-upgrade.ts';

describe('five servers', () => {
  const upgrade = useUnwantedUpgrade('running-5', 5, 'servers=5');

  scenario('running-rollback-5', () => upgrade.rollBackAt(3));
  scenario('running-atomic-5', () => upgrade.timeOutAtomicAfter(60));
});

describe('three servers with migrateFrom', () => {
  const upgrade = useUnwantedUpgrade('running-takeover', 3, 'migrateFrom=bitnami,replicaCount=3');

  scenario('running-rollback-takeover', () => upgrade.rollBackAt(1));
  scenario('running-atomic-takeover', () => upgrade.timeOutAtomicAfter(100));
});
