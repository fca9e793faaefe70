// Generates the package's type declarations.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Writes the declarations for src/NAME.ts, and for every file that they import, to the directory. */
export function writeTypes(name: string, outDir: string): void {
  using tempDir = mkdtempDisposableSync(join(tmpdir(), 'zk-types-'));
  const options = ['--noEmit', 'false', '--declaration', '--emitDeclarationOnly', '--rootDir', 'src'];
  execFileSync('tsc', ['-p', 'scripts/types.json', ...options, '--outDir', tempDir.path], {
    stdio: 'inherit',
  });
  const queue = [`${name}.d.ts`];
  for (const file of queue) {
    const text = readFileSync(join(tempDir.path, file), 'utf8');
    for (const [, path = ''] of text.matchAll(/from '(\.[^']*)\.ts'/g)) {
      const imported = `${join(dirname(file), path)}.d.ts`;
      if (!queue.includes(imported)) queue.push(imported);
    }
    mkdirSync(dirname(join(outDir, file)), { recursive: true });
    copyFileSync(join(tempDir.path, file), join(outDir, file));
    writeFileSync(join(outDir, file.replace(/ts$/, 'cts')), text.replaceAll(".ts'", ".cjs'"));
  }
}
