import { expect, it } from 'vitest';
import { membershipEntries } from '../../../../src/volume/membership/membership-entries.ts';

it('enables reconfiguration and the superuser only with dynamic membership', () => {
  expect(membershipEntries('dynamic', 'digest')).toEqual([
    ['standaloneEnabled', 'false'],
    ['reconfigEnabled', 'true'],
    ['DigestAuthenticationProvider.superDigest', 'super:digest'],
  ]);
  // `kept` is the mode of an ensemble that was switched from dynamic back to static membership.
  expect(membershipEntries('kept', 'digest')).toEqual([
    ['standaloneEnabled', 'false'],
    ['reconfigEnabled', 'false'],
  ]);
});
