import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { quoteForShell, shell } from '../../../src/base/shell.ts';

const awkward = [
  '',
  'a b',
  "it's",
  '"$HOME" `id` \\',
  '*',
  '~',
  'a;b&c|d>e',
  '#',
  'a\nb\n',
  '\u001b[2J\u202e',
];

describe('shell', () => {
  it.each(['sh', 'bash'])('passes each value to %s as one unchanged argument', (program) => {
    const output = execFileSync(program, ['-c', shell`printf '%s\\0' ${awkward} ${7}`], { encoding: 'utf8' });
    expect(output.split('\0')).toEqual([...awkward, '7', '']);
  });

  it('leaves plain values unquoted', () => {
    expect(shell`zk-restore ${'s3://bucket/a-1.tar.gz'} --id=${1}`).toBe(
      'zk-restore s3://bucket/a-1.tar.gz --id=1',
    );
  });

  it('prints no control characters', () => {
    expect(quoteForShell(awkward.join(''))).toMatch(/^[ -~]+$/);
  });
});
