// Applies a change to the sample volume and diagnoses the result.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { diagnose } from '../../../src/volume/checks/damage/diagnose.ts';
import type { DiagnosedServer } from '../../../src/volume/checks/damage/diagnosed-server.ts';
import { findSuffixedFiles, suffixedFileProblem } from '../../../src/volume/checks/stray-files.ts';
import { readVolume } from '../../../src/volume/read.ts';
import { resolveVolumeState } from '../../../src/volume/state.ts';
import type { DataDirs } from '../../../src/volume/volume.ts';
import { temporaryDirectory } from '../process/run.ts';
import { writeData } from './data-directories.ts';

export type Change = (directories: DataDirs) => void;

/** Returns a change that writes files to version-2. A null value removes the file. */
export function withFiles(files: Readonly<Record<string, string | Buffer | null>>): Change {
  return ({ dataDir, dataLogDir }) => {
    for (const [name, content] of Object.entries(files)) {
      const directory = `${name.startsWith('log.') ? dataLogDir : dataDir}/version-2`;
      mkdirSync(directory, { recursive: true });
      if (content === null) rmSync(`${directory}/${name}`);
      else writeFileSync(`${directory}/${name}`, content);
    }
  };
}

export function volumeWithData() {
  const root = temporaryDirectory();
  const directories = { ...root, dataDir: `${root.path}/data`, dataLogDir: `${root.path}/log` };
  writeData(directories);
  return directories;
}

export function diagnosisAfter(change: Change, server: Partial<DiagnosedServer> = {}) {
  using directories = volumeWithData();
  change(directories);
  return diagnosisOf(directories, server);
}

export function suffixedFileProblems(name: string, version: string | undefined) {
  using directories = volumeWithData();
  withFiles({ [name]: '' })(directories);
  const { volume } = readVolume(directories.dataDir, directories.dataLogDir);
  return findSuffixedFiles(directories).map((file) =>
    suffixedFileProblem(file, directories, volume, version),
  );
}

export function diagnosisOf(directories: DataDirs, server: Partial<DiagnosedServer> = {}) {
  const { volume } = readVolume(directories.dataDir, directories.dataLogDir);
  const state = resolveVolumeState(volume);
  const redundancy = server.isStandalone ? 'none' : 'quorum';
  return diagnose({
    ...directories,
    volume,
    state,
    isStandalone: false,
    redundancy,
    recordLimit: 1000,
    ...server,
  });
}
