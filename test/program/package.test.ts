// The built package: its entry points and its SBOM.
import { globSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';

it('can be required by a loader that has no ES module support, such as Jest', async () => {
  const script = "require('zk-bootstrap').startEnsemble({ servers: 0 }).catch((e) => console.log(e.message))";
  const { stdout } = await execa(process.execPath, ['--no-experimental-require-module', '--eval', script]);
  expect(stdout).toContain('zk-local: error[invalid-value]');
});

it('has an SBOM with the locked version of every bundled package', () => {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  const { components } = JSON.parse(readFileSync('dist/sbom.cdx.json', 'utf8'));
  // esbuild marks each module with its path, except in the minified bundles.
  const marked = globSync('dist/*.cjs').flatMap(
    (file) => readFileSync(file, 'utf8').match(/(?<=^\/\/ )\S*node_modules\/(?:@[^/]+\/)?[^/]+/gm) ?? [],
  );
  expect(marked).toContain('node_modules/yargs');
  for (const path of new Set([...marked, 'node_modules/pino', 'node_modules/node-zookeeper-client'])) {
    const name = path.replace(/.*node_modules\//, '').replace('@', '%40');
    expect(components).toContainEqual(
      expect.objectContaining({ purl: `pkg:npm/${name}@${packages[path].version}` }),
    );
  }
});
