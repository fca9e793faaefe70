// Checks the lists from which test/server/earlier-volumes.test.ts takes the recorded archives.
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { dynamicCommits, volumeCommits } from '../support/last-release/volumes.ts';

it('lists the commit of every recorded archive in test/support/last-release/volumes.ts', () => {
  const listed = [
    ...volumeCommits.flatMap((commit) => [`${commit}-served.tar.gz`, `${commit}-start-failed.tar.gz`]),
    ...dynamicCommits.flatMap((commit) => [`${commit}-dynamic.tar.gz`, `${commit}-backup.tar`]),
  ];
  expect(listed.sort()).toEqual(readdirSync('test/support/last-release/volumes').sort());
});
