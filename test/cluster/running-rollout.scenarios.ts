// Tests rollbacks during a healthy rollout of three servers, which have no voter to spare.
import { scenario } from './scenario.ts';
import { useUnwantedUpgrade } from './unwanted-upgrade.ts';

const upgrade = useUnwantedUpgrade('running-3', 3, 'servers=3');

scenario('running-rollback-3', () => upgrade.rollBackAt(1));
scenario('running-atomic-3', () => upgrade.timeOutAtomicAfter(100));
