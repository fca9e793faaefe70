// Tests the two formats of the marker file: a bootstrap mark (`bootstrap PREPARED_VOTERS of VOTERS`) and a recovery
// request (`chosen of VOTERS`). A marker without voters applies to any member list.
import { describe, expect, it } from 'vitest';
import {
  newVolumeMarker,
  parseBootstrapMarker,
  parseRequest,
  renderBootstrapMarker,
  renderRequest,
} from '../../../../src/volume/records/marker.ts';
import { renderIdentity } from '../../../../src/zookeeper/ensemble-id.ts';
import { recoveredIdentity } from '../../../support/fixtures/peer-states.ts';

describe('parseBootstrapMarker', () => {
  it.each([
    ['bootstrap 2 of 1 2 3\n', { voters: [1, 2, 3], preparedVoters: [2] }],
    ['bootstrap of 1 2 3\n', { voters: [1, 2, 3], preparedVoters: [] }],
    ['bootstrap 2 3\n', { voters: undefined, preparedVoters: [2, 3] }],
    [newVolumeMarker, undefined],
    ['', undefined],
    [undefined, undefined],
  ])('returns for the marker %j the result %j', (text, expected) => {
    expect(parseBootstrapMarker(text)).toEqual(expected);
    if (expected?.voters) expect(renderBootstrapMarker(expected)).toBe(text);
  });

  it('finds no voters in a corrupt mark', () => {
    expect(parseBootstrapMarker('bootstrap 2 of 1 2\0\0')).toEqual({ voters: undefined, preparedVoters: [] });
  });
});

describe('parseRequest', () => {
  it.each([
    { text: '', voters: undefined, discardsNewer: false },
    { text: 'restored\n', voters: undefined, discardsNewer: false },
    { text: 'chosen of 1 2 3\n', voters: [1, 2, 3], discardsNewer: false },
    { text: 'chosen of 1 discarding newer data\n', voters: [1], discardsNewer: true },
  ])('parses the marker $text as a recovery request', ({ text, voters, discardsNewer }) => {
    const request = parseRequest(text);
    expect(request).toBeDefined();
    expect(request?.voters).toEqual(voters);
    expect(request?.discardsNewer === true).toBe(discardsNewer);
  });

  it.each([newVolumeMarker, 'bootstrap of 1 2 3\n', undefined])('finds no request in %j', (text) => {
    expect(parseRequest(text)).toBeUndefined();
  });
});

describe('the stored marker', () => {
  const ensembleLine = `ensemble ${renderIdentity(recoveredIdentity)}\n`;

  it('encodes and decodes every field of a recovery request', () => {
    const request = {
      voters: [1, 2],
      discardsNewer: true,
      lost: [2],
      replaces: 'none',
      replacedEpoch: 0,
      lastSync: '2@1.5',
      proposedIdentity: recoveredIdentity,
    };
    const text = `chosen of 1 2 discarding newer data\nlost 2\nreplaces none\nreplaced-epoch 0\nsynced 2@1.5\n${ensembleLine}`;
    expect(renderRequest(request)).toBe(text);
    expect(parseRequest(text)).toEqual(request);
  });

  it('encodes and decodes every field of a bootstrap mark', () => {
    const mark = { voters: [1, 2], preparedVoters: [2], proposedIdentity: recoveredIdentity };
    const text = `bootstrap 2 of 1 2\n${ensembleLine}`;
    expect(renderBootstrapMarker(mark)).toBe(text);
    expect(parseBootstrapMarker(text)).toEqual(mark);
  });
});
