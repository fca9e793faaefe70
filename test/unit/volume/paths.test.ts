// Checks that docs/volume.md lists exactly the files that a volume can have.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import * as paths from '../../../src/volume/paths.ts';

/** ZooKeeper's data files and the log configuration, which other modules name. */
const otherFiles = ['version-2/snapshot.ZXID', 'version-2/log.ZXID', 'zk-logback.xml', 'zk-log4j.properties'];

it('documents every file on a volume, and no other', () => {
  const { epochPath, ...others } = paths;
  const named = [
    ...paths.epochFiles.map((file) => epochPath('NAME', file)),
    ...Object.values(others).flatMap((path) => (typeof path === 'function' ? [path('NAME', 'TIME')] : [])),
  ].map((path) => path.replace('NAME/', ''));

  const page = readFileSync(new URL('../../../docs/volume.md', import.meta.url), 'utf8');
  const section = page.split(/^## /m).find((text) => text.startsWith('Files\n')) ?? '';
  const firstColumn = section.match(/^\|[^|]*/gm)?.join('') ?? '';
  const documented = [...firstColumn.matchAll(/`(.+?)`/g)].map(([, name]) => name);

  expect(new Set(documented)).toEqual(new Set([...named, ...otherFiles]));
});
