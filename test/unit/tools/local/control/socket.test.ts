// Tests that an unexpected error on the control socket is not reported as a stopped ensemble.
import { symlinkSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { openControlSocket, sendRequest } from '../../../../../src/tools/local/control/socket.ts';
import {
  claimDirectory,
  controlSocketPath,
  releaseDirectory,
} from '../../../../../src/tools/local/directory.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

function ensembleDirectory() {
  const directory = temporaryDirectory();
  releaseDirectory(claimDirectory(directory.path), { keep: true });
  return directory;
}

const failure = (status: number, cause: string) => ({
  status,
  problems: [{ id: 'ensemble-request-failed', message: expect.stringContaining(cause) }],
});

it.each([
  ['EISDIR', 74, async (path: string) => writeFileSync(path, '')],
  ['a bug', 70, () => Promise.reject(new Error('a bug'))],
])('passes on %s in the handler with exit code %i', async (cause, status, handle) => {
  using directory = ensembleDirectory();
  const close = await openControlSocket(directory.path, () => handle(directory.path));
  const reply = sendRequest(directory.path, { command: 'start' }).finally(close);
  await expect(reply).rejects.toMatchObject(failure(status, cause));
});

it('reports why the socket is inaccessible', async () => {
  using directory = ensembleDirectory();
  symlinkSync(controlSocketPath(directory.path), controlSocketPath(directory.path));
  await expect(sendRequest(directory.path, { command: 'status' })).rejects.toMatchObject(
    failure(69, 'ELOOP'),
  );
});
