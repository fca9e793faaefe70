// Extracts fenced code blocks from the documentation, so that tests run exactly what readers type.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));

export interface Block {
  /** The heading of the enclosing section, or '' before the first level-2 heading. */
  readonly heading: string;
  /** The fence's language tag: `sh` for commands, or `console` for prompts with their output. */
  readonly language: string;
  /** The content, with any list indentation removed. */
  readonly code: string;
}

/** Returns all code blocks of a page, in order. `$ZK` and `$PVC` are expanded to the names that the tests deploy. */
export function readBlocks(page: string): readonly Block[] {
  return readLiteralBlocks(page).map((block) => ({
    ...block,
    code: block.code.replaceAll(/\$PVC\b/g, 'data-zk').replaceAll(/\$ZK\b/g, 'zk'),
  }));
}

/** Returns all code blocks of a page exactly as they are printed. */
export function readLiteralBlocks(page: string): readonly Block[] {
  const text = `\n${readFileSync(join(root, page), 'utf8')}`;
  let heading = '';
  const pattern = /^##+ (?<title>.*)$|^(?<indent> *)```(?<language>\w*)\n(?<code>[\s\S]*?)^ *```$/gm;
  return [...text.matchAll(pattern)].flatMap(({ groups = {} }) => {
    const { title, indent = '', language = '', code = '' } = groups;
    if (title === undefined)
      return [{ heading, language, code: code.replaceAll(new RegExp(`^${indent}`, 'gm'), '') }];
    heading = title;
    return [];
  });
}

/**
 * Returns the code of each block in a section.
 * @throws if the section has no such block, so that a change to the document fails the test
 */
export function readSectionCode(page: string, heading: string, language = 'sh'): readonly string[] {
  const matching = readBlocks(page).filter(
    (block) => block.heading === heading && block.language === language,
  );
  if (matching.length === 0) throw new Error(`expected ${language} code below ${heading} in ${page}`);
  return matching.map(({ code }) => code);
}

/** Returns the shell lines in a section that begin with `prefix`. Throws if there are none. */
export function readSectionLines(page: string, heading: string, prefix: string): readonly string[] {
  const lines = readSectionCode(page, heading).join('\n').split('\n');
  const matching = lines.filter((line) => line.startsWith(prefix));
  if (matching.length === 0) throw new Error(`expected a line "${prefix}..." below ${heading} in ${page}`);
  return matching;
}
