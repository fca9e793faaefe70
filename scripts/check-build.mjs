// Checks that scripts/build.ts can run, which would otherwise fail with a stack trace. Like setup.mjs, this file is plain
// JavaScript that an old Node can run.
import { createRequire } from 'node:module';

try {
  createRequire(import.meta.url).resolve('esbuild');
} catch {
  fail('the development packages are not installed', 'npm run setup');
}
// Those packages include Node only on Linux.
if (!process.features.typescript)
  fail(
    `Node ${process.version} cannot run TypeScript, which the build needs`,
    'install Node.js 24, and run the command again',
  );

function fail(message, fix) {
  console.error(`build: error: ${message}\n  fix: ${fix}`);
  process.exit(69);
}
