// A plan for the tests of scripts/release.
import type { Plan } from '../../scripts/release/plan.ts';
import { readSettings } from '../../scripts/release/settings.ts';

/** The variables of a workflow run for a pushed tag. */
export const tagPush = {
  GITHUB_REPOSITORY: 'Acme/Ensemble',
  GITHUB_EVENT_NAME: 'push',
  GITHUB_REF_TYPE: 'tag',
  GITHUB_REF_NAME: 'v1.2.3',
};

export const plan: Plan = {
  ...readSettings(tagPush, '0.1.0'),
  commit: 'c0ffee',
  siteUrl: 'https://acme.example/manual/',
  zookeeper: '3.9.7',
  baseImages: {},
};
