// Carries out, as printed, the fixes that need a running ensemble or another program.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findExecutable } from '../../src/base/exec.ts';
import { create, read, untilRead } from '../support/client/clients.ts';
import { ensembleCases, recordedRelease, useRecording } from '../support/fixes/ensembles.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { backupPath, unpackVolumes, volumeCommits, writtenPaths } from '../support/last-release/volumes.ts';
import { launcherPath, temporaryDirectory } from '../support/process/run.ts';
import { installPackages } from '../support/server/debian-packages.ts';
import { Pods } from '../support/server/pods.ts';

const release = volumeCommits.at(-1) ?? '';

describe('a member of a serving ensemble', () => {
  let pods: Pods;
  beforeAll(async () => {
    pods = await Pods.create(3);
    unpackVolumes(recordedRelease, 'served', pods);
    for (const pod of pods.pods(2, 3)) pod.start();
    await pods.untilAllServe(2, 3);
    await create(pods.pod(2).address, '/later', '/later');
  });
  afterAll(() => pods[Symbol.asyncDispose]());

  it.each(ensembleCases)(
    'serves the data after the fix for $id',
    async ({ id, arrange, follow, givesUpEnsemble }) => {
      const pod = pods.pod(1);
      if (pod.isRunning) await pod.kill();
      await pods.untilAllServe(2, 3);
      useRecording(pods);
      await arrange(pod, pods);
      pod.start();
      expect(await pod.untilExited(), pod.output).toBe(78);
      await follow(findFix(pod.output, id), pod, pods);

      pod.start();
      await pods.untilAllServe();
      for (const path of writtenPaths) await untilRead(pod.address, path, path);
      expect(await read(pod.address, '/later')).toBe(givesUpEnsemble ? undefined : '/later');
    },
  );
});

/** Each command converts the directory `files`, and writes to stdout. */
const formats = [
  { program: 'xz', debianPackage: 'xz-utils', pack: 'tar -c files | xz' },
  { program: 'bzip2', debianPackage: 'bzip2', pack: 'tar -c files | bzip2' },
  { program: 'lz4', debianPackage: 'lz4', pack: 'tar -c files | lz4' },
  { program: 'pzstd', debianPackage: 'zstd', pack: 'tar -c files | pzstd' },
  { program: 'unzip', debianPackage: 'unzip', pack: 'jar -cM files' },
  { program: 'cpio', debianPackage: 'cpio', pack: 'find files | cpio -o -H newc' },
];

describe('the fix for backup-format-unsupported', () => {
  beforeAll(async () => {
    const missing = formats.filter(({ program }) => findExecutable(program, process.env.PATH) === undefined);
    if (missing.length > 0) await installPackages(missing.map(({ debianPackage }) => debianPackage));
  });

  it.each(formats)('converts with $program, and overwrites no file', async ({ pack }) => {
    using directory = temporaryDirectory();
    const options = { cwd: directory.path, reject: false, stdin: 'ignore' } as const;
    const sh = (command: string) => execa('sh', ['-c', command], options);
    const du = (path: string) => execa(launcherPath('zk-backup'), ['du', '--json', path], options);
    const name = "Bob's backup (1).tar";
    await sh(`mkdir files && tar -xf ${backupPath(release)} -C files && ${pack} > "${name}"`);
    writeFileSync(join(directory.path, 'converted.tar'), 'unrelated');
    const readOriginals = () =>
      [name, 'converted.tar'].map((file) => readFileSync(join(directory.path, file)));
    const originals = readOriginals();

    const command = extract(findFix((await du(name)).stderr, 'backup-format-unsupported'), /: (.*)/);
    expect(await sh(command)).toMatchObject({ exitCode: 0 });
    expect((await sh(command)).exitCode, 'a second attempt').not.toBe(0);
    expect(readOriginals()).toEqual(originals);
    const { stdout } = await du(extract(command, /(converted[\w.-]*)/));
    for (const path of writtenPaths) expect(stdout).toContain(`"${path}"`);
  });
});
