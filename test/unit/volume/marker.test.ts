import { describe, expect, it } from 'vitest';
import {
  discardsNewer,
  newMark,
  parseChoice,
  parseMark,
  renderChoice,
  renderMark,
} from '../../../src/volume/marker.ts';

describe('the mark of a first start', () => {
  it.each([
    ['bootstrap 2 of 1 2 3\n', { voters: [1, 2, 3], seen: [2] }],
    ['bootstrap of 1 2 3\n', { voters: [1, 2, 3], seen: [] }],
    ['bootstrap 2 3\n', { voters: undefined, seen: [2, 3] }],
    [newMark, undefined],
    ['', undefined],
    [undefined, undefined],
  ])('%j is %j', (text, expected) => {
    expect(parseMark(text)).toEqual(expected);
    if (expected?.voters) expect(renderMark(expected)).toBe(text);
  });
});

describe('the word of an operator', () => {
  it.each([
    ['', 'any', false],
    ['restored\n', 'any', false],
    [renderChoice([1, 2, 3], false), [1, 2, 3], false],
    [renderChoice([1], true), [1], true],
    [newMark, undefined, false],
    ['bootstrap of 1 2 3\n', undefined, false],
    [undefined, undefined, false],
  ])('%j is for the list %j', (text, expected, discards) => {
    expect([parseChoice(text), discardsNewer(text)]).toEqual([expected, discards]);
  });
});

it('a mark that is damaged names no list', () => {
  expect(parseMark('bootstrap 2 of 1 2\0\0')).toEqual({ voters: undefined, seen: [] });
});
