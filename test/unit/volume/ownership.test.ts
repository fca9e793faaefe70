// Checks that root chowns every file that paths.ts names.
import { expect, it } from 'vitest';
import type { OwnedContent } from '../../../src/base/directories.ts';
import { volumeContent } from '../../../src/volume/ownership.ts';
import * as paths from '../../../src/volume/paths.ts';

function includes({ files, directories }: OwnedContent, [name = '', ...rest]: readonly string[]): boolean {
  const directory = directories?.[name];
  if (directory) return rest.length === 0 || includes(directory, rest);
  return rest.length === 0 && (files === 'all' || files.includes(name));
}

it('includes every path on a volume, except earlier data', () => {
  const omitted = Object.entries(paths).filter(
    ([, path]) =>
      typeof path === 'function' && !includes(volumeContent, path('', 'currentEpoch').split('/').slice(1)),
  );
  expect(omitted.map(([name]) => name).sort()).toEqual(['asidePath', 'replacedPath', 'undonePath']);
});
