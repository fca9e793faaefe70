// Tests the startup state that a server publishes as a fake class path entry, which its peers read with `envi`.
import { expect, it } from 'vitest';
import {
  parsePublishedState,
  publishedPath,
  withOnlyPublishedVoters,
} from '../../../src/zookeeper/published-state.ts';
import { recoveredIdentity } from '../../support/fixtures/peer-states.ts';

// `changed` means that the server started with data, and with a different member list than it last served with.
const withoutIdentity = { voters: [1, 2, 3], startedAs: 'changed' } as const;
const withIdentity = {
  ...withoutIdentity,
  membershipMode: 'dynamic',
  identity: recoveredIdentity,
} as const;
const votersOnly = { voters: [1, 2, 3], startedAs: undefined };

it.each([
  [
    'an entry at the end of the class path',
    `java.class.path=/lib/a.jar:/conf:${publishedPath(withoutIdentity)}\n`,
    withoutIdentity,
  ],
  ['an entry with only the voters', `java.class.path=${publishedPath(votersOnly)}:/lib/a.jar\n`, votersOnly],
  ['no entry', 'java.class.path=/lib/a.jar:/conf:\n', undefined],
  ['an entry with an identity', `java.class.path=${publishedPath(withIdentity)}:/conf\n`, withIdentity],
  ['no text', '', undefined],
])('parses an envi reply with %s', (_title, text, expected) => {
  expect(parsePublishedState(text)).toEqual(expected);
});

it.each([
  withoutIdentity,
  withIdentity,
  { ...withoutIdentity, membershipMode: 'kept', keptVersion: 0x1an } as const,
])('publishes a ready time without changing the other values, case %#', (state) => {
  const settling = { ...state, readyAtSeconds: 1_800_000_038 };
  expect(parsePublishedState(`${publishedPath(settling)}:/conf\n`)).toEqual(settling);
});

it.each([withoutIdentity, withIdentity])('ignores a segment that it does not know, case %#', (state) => {
  expect(parsePublishedState(`${publishedPath(state)}/movable:/conf\n`)).toEqual(state);
});

it('shortens an entry whose data was restored from a volume ID, which has hyphens', () => {
  const identity = { ...recoveredIdentity, restoredFrom: ['0b6f3c1e-52a7-4d09-9c3e-7f1a2b4c5d6e'] };
  expect(withOnlyPublishedVoters(`CLASSPATH="${publishedPath({ ...withIdentity, identity })}:/conf"`)).toBe(
    'CLASSPATH="/zk-bootstrap/voters/1,2,3:/conf"',
  );
});
