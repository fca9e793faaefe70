// The types of the package: the declarations of its entry, and of the files whose types they name.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Writes src/NAME.ts and what it needs as declarations to a folder. */
export function writeTypes(name: string, folder: string): void {
  const made = mkdtempSync(join(tmpdir(), 'zk-types-'));
  try {
    const options = ['--noEmit', 'false', '--declaration', '--emitDeclarationOnly', '--rootDir', 'src'];
    execFileSync('tsc', ['-p', 'scripts/types.json', ...options, '--outDir', made], { stdio: 'inherit' });
    const wanted = [`${name}.d.ts`];
    for (const file of wanted) {
      const text = readFileSync(join(made, file), 'utf8');
      for (const [, path = ''] of text.matchAll(/from '(\.[^']*)\.ts'/g)) {
        const other = `${join(dirname(file), path)}.d.ts`;
        if (!wanted.includes(other)) wanted.push(other);
      }
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      copyFileSync(join(made, file), join(folder, file));
      writeFileSync(join(folder, file.replace(/ts$/, 'cts')), text.replaceAll(".ts'", ".cjs'"));
    }
  } finally {
    rmSync(made, { recursive: true });
  }
}
