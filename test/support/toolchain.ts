// Runs the language tools that the tests require but do not install.
import { execa } from 'execa';
import { findExecutable } from '../../src/base/exec.ts';

export function requireCommand(program: string, fix: string): void {
  if (findExecutable(program, process.env.PATH)) return;
  throw new Error(`the tests need ${program}, which is not on PATH\n  fix: ${fix}`);
}

export async function installPythonPackages(requirements: string, directory: string): Promise<void> {
  requireCommand('python3', 'install Python 3.15 with pip');
  const flags = ['--quiet', '--disable-pip-version-check', '--target', directory];
  await execa('python3', ['-m', 'pip', 'install', ...flags, '-r', requirements]);
}
