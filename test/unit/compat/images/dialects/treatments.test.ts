import { expect, it } from 'vitest';
import { javaBoolean, parseMebibytes } from '../../../../../src/compat/images/dialects/treatments.ts';

// In both tables, `undefined` means that the text is rejected.
it.each([
  ['true', 'true'],
  ['FALSE', 'false'],
  ['yes', undefined],
  ['1', undefined],
])('javaBoolean maps "%s" to %s', (text, value) => {
  expect(javaBoolean.convert(text)).toMatchObject(value === undefined ? { ok: false } : { ok: true, value });
});

it.each([
  ['512', '512m'],
  ['512m', undefined],
  ['0512', undefined],
  ['x512', undefined],
])('parseMebibytes maps "%s" to %s', (text, value) => {
  expect(parseMebibytes(text)).toMatchObject(value === undefined ? { ok: false } : { ok: true, value });
});
