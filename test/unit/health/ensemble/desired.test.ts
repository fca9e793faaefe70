// Tests the comparison of an ensemble's members with the desired members. The IDs below 10 are this deployment's.
import { expect, it } from 'vitest';
import {
  compareWithConfigured,
  compareWithDesired,
  type DesiredState,
} from '../../../../src/health/ensemble/desired.ts';
import { isTopology, membersFromConfiguration } from '../../../../src/health/ensemble/members.ts';

const ok = { isHealthy: true, text: 'ok' };
const desired: DesiredState = {
  roles: new Map([1, 2, 3].map((id) => [id, 'participant'])),
  isOwn: ({ id = 0 }) => id < 10,
};

/** Parses IDs with an optional role, such as `1 2 3:observer`. */
function members(text: string) {
  const entries = text.split(' ').map((entry): [string, string] => {
    const [id, role = 'participant'] = entry.split(':');
    return [`server.${id}`, `host-${id}:2888:3888:${role};2181`];
  });
  const topology = membersFromConfiguration(new Map(entries), false, 1);
  return isTopology(topology) ? topology.members : [];
}

it.each([
  ['1 2 3 4 5', 'there are 5 members, but 3 are desired'],
  ['1 3', 'there are 2 members, but 3 are desired (server 2 is not a member)'],
  ['1 2 11', 'server 3 is desired, but is not a member'],
  ['1 2 3:observer', 'server 3 has the role observer instead of participant'],
])('mentions the members %s, and fails them with --strict', (list, difference) => {
  const text = `ok; ${difference}: zk-member status`;
  expect(compareWithDesired(ok, members(list), desired, false)).toEqual({ isHealthy: true, text });
  expect(compareWithDesired(ok, members(list), desired, true)).toEqual({
    isHealthy: false,
    text: `members-differ; ${difference}: zk-member status`,
  });
});

it('passes the desired members', () => {
  expect(compareWithDesired(ok, members('1 2 3'), desired, true)).toEqual(ok);
});

it.each([
  ['1 2 3 4', 'ok'],
  ['3', 'ok; configured servers 1, 2 are not members: zk-member status'],
])('passes the members %s if the desired members are unknown', (list, text) => {
  expect(compareWithConfigured(ok, members(list), [1, 2, 3])).toEqual({ isHealthy: true, text });
});

it.each(['11', '11 12 13 1:observer'])('accepts a deployment that is attached to %s', (list) => {
  expect(compareWithDesired(ok, members(list), desired, true)).toEqual({
    isHealthy: true,
    text: 'ok; this deployment has no vote',
  });
});

it.each(['1 2', '11'])('keeps a failed check failed with the members %s', (list) => {
  expect(
    compareWithDesired({ isHealthy: false, text: 'down' }, members(list), desired, false).isHealthy,
  ).toBe(false);
});
