// Rejects an old Node. This file and its importers are plain JavaScript, so that an old Node can run them.
import { rmSync } from 'node:fs';

/** @param {(message: string, fix: string) => never} fail */
export function checkNode(fail) {
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major > 26 || (major === 26 && minor >= 14)) return;
  // npm silently skips a native package that does not support its Node, so the next setup must install again.
  rmSync('node_modules/.package-lock.json', { force: true });
  fail(
    `Node ${process.version} (${process.execPath}) is too old; Node 26.14 or later is needed`,
    'install the latest Node.js 26, put it first on PATH, and run the command again',
  );
}
