// Follows "Halt a rollout" with both major versions of Helm. Helm 4 uses server-side apply, unless Helm 3 installed the release.
import { describe } from 'vitest';
import { helm as helm4, installHelm3, setup } from '../support/kubernetes/kubernetes-tools.ts';
import { scenario } from './scenario.ts';
import { useUnwantedUpgrade } from './unwanted-upgrade.ts';

await setup();
const helm3 = await installHelm3();

describe('a release that Helm 4 installed', () => {
  const upgrade = useUnwantedUpgrade('halt-4', 3, 'servers=3', helm4);
  scenario('halt-helm-4', () => upgrade.halt(helm4));
  scenario('halt-helm-4-waiting', () => upgrade.halt(helm4, '--rollback-on-failure'));
});

describe('a release that Helm 3 installed', () => {
  const upgrade = useUnwantedUpgrade('halt-3', 3, 'servers=3', helm3);
  scenario('halt-helm-3', () => upgrade.halt(helm3));
  scenario('halt-helm-3-waiting', () => upgrade.halt(helm3, '--atomic'));
  scenario('halt-helm-3-release', () => upgrade.halt(helm4));
});
