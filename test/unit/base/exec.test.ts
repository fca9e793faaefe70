import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findExecutable, isExecutable, resolveCommand } from '../../../src/base/exec.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { catchOperationalError } from './operational-error.ts';

/**
 * Creates the PATH directories `one` and `two`, each with the executable `tool`. `plain` is executable only in `two`, and
 * `one/folder` is a directory.
 */
function createCommands() {
  const directory = temporaryDirectory();
  const at = (...names: string[]) => join(directory.path, ...names);
  for (const name of ['one', 'two']) {
    mkdirSync(at(name));
    writeFileSync(at(name, 'tool'), '#!/bin/sh\n');
    chmodSync(at(name, 'tool'), 0o755);
  }
  mkdirSync(at('one', 'folder'));
  mkdirSync(at('two', 'only'));
  writeFileSync(at('one', 'plain'), 'text');
  chmodSync(at('one', 'plain'), 0o644);
  writeFileSync(at('two', 'plain'), '');
  chmodSync(at('two', 'plain'), 0o755);
  return { at, [Symbol.dispose]: directory[Symbol.dispose] };
}

describe('findExecutable', () => {
  // Columns: title, command name, directories on PATH, expected match.
  it.each([
    ['returns the first match on PATH', 'tool', ['one', 'two'], 'one/tool'],
    ['follows the order of PATH', 'tool', ['two', 'one'], 'two/tool'],
    ['skips a missing directory', 'tool', ['none', 'two'], 'two/tool'],
    ['skips a file that is not executable', 'plain', ['one', 'two'], 'two/plain'],
    ['does not match a directory', 'folder', ['one'], undefined],
    ['returns undefined for an unknown command', 'stranger', ['one', 'two'], undefined],
  ])('%s', (_title, name, directories, expected) => {
    using commands = createCommands();
    const path = directories.map((directory) => commands.at(directory)).join(':');
    expect(findExecutable(name, path)).toBe(expected && commands.at(expected));
  });

  // Columns: title, command name, PATH, expected result.
  it.each([
    [
      'returns a name with a slash unchanged, even if it does not exist',
      './stranger',
      undefined,
      './stranger',
    ],
    ['finds nothing if PATH is unset', 'sh', undefined, undefined],
    ['finds nothing if PATH is empty', 'sh', '', undefined],
  ])('%s', (_title, name, path, expected) => {
    expect(findExecutable(name, path)).toBe(expected);
  });
});

describe('isExecutable', () => {
  it.each([
    { name: 'one/tool', expected: true },
    { name: 'one/plain', expected: false },
    { name: 'one/folder', expected: false },
    { name: 'none', expected: false },
  ])('returns $expected for $name', ({ name, expected }) => {
    using commands = createCommands();
    expect(isExecutable(commands.at(name))).toBe(expected);
  });
});

describe('resolveCommand', () => {
  it('rejects a script whose interpreter is followed by a carriage return', () => {
    using commands = createCommands();
    const script = commands.at('one/tool');
    writeFileSync(script, '#!/bin/sh\r\ntrue\r\n');
    expect(catchOperationalError(() => resolveCommand([script], {})).problems).toMatchObject([
      { id: 'program-not-executable', message: expect.stringContaining('CRLF') },
    ]);
  });

  it('finds an interpreter whose path is not ASCII', () => {
    using commands = createCommands();
    const [script, interpreter] = [commands.at('one/tool'), commands.at('voilà')];
    writeFileSync(interpreter, '', { mode: 0o755 });
    writeFileSync(script, `#!${interpreter}\n`);
    expect(resolveCommand([script], {})).toEqual([script]);
  });
});
