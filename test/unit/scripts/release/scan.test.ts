// Tests which findings fail the weekly scan. The scan runs as in its workflow, with stand-ins for the external tools.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  acceptedFindingsFile,
  parseAcceptedFindings,
} from '../../../../scripts/release/accepted-findings.ts';
import type { Match } from '../../../../scripts/release/advice.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

const tools = {
  git: 'if [ "$1" = describe ]; then echo v1.2.3; else echo 0123456789abcdef0123456789abcdef01234567; fi',
  docker: 'if [ "$1" = login ]; then cat >/dev/null; fi',
  syft: `for word; do :; done
    echo '{"source":"'$2'","components":[{"name":"node"},{"name":"libatomic1"},{"name":"yargs"}]}' >"\${word#--output=*=}"`,
  grype: `if grep -q rebuilt "\${1#sbom:}"; then echo "$REBUILT"; else echo "$PUBLISHED"; fi`,
};

const match = (id: string, name: string): Match => ({
  vulnerability: { id, severity: 'High', fix: { versions: ['2'] } },
  artifact: { name, version: '1', type: 'java-archive' },
});
const accepted = { ids: ['CVE-1', 'GHSA-1'], package: 'jetty-http', reason: 'No fix is public.' };
const jetty = match('GHSA-1', 'jetty-http');

/** Scans a checkout in which only `accepted` is accepted. Returns the exit code and the job's summary. */
async function scan(published: readonly Match[], rebuilt: readonly Match[]) {
  using checkout = temporaryDirectory();
  const at = (name: string): string => join(checkout.path, name);
  for (const [name, script] of Object.entries(tools))
    writeFileSync(at(name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  cpSync('Dockerfile', at('Dockerfile'));
  mkdirSync(dirname(at(acceptedFindingsFile)), { recursive: true });
  writeFileSync(at(acceptedFindingsFile), JSON.stringify([accepted]));
  writeFileSync(at('summary'), '');
  const env = {
    PATH: `${checkout.path}:${process.env.PATH}`,
    PUBLISHED: JSON.stringify({ matches: published }),
    REBUILT: JSON.stringify({ matches: rebuilt }),
    RELEASE_IMAGES: 'final',
    GITHUB_REPOSITORY: 'example/zk-bootstrap',
    GITHUB_ACTOR: 'example',
    GH_TOKEN: 'example',
    GITHUB_STEP_SUMMARY: at('summary'),
  };
  const main = join(process.cwd(), 'scripts/release/main.ts');
  const options = { cwd: checkout.path, env, extendEnv: false, reject: false };
  const { exitCode } = await execa(process.execPath, [main, 'scan'], options);
  return { exitCode, summary: readFileSync(at('summary'), 'utf8') };
}

it.each(accepted.ids)('reports the accepted finding %s with its reason, and passes', async (id) => {
  const found = [match(id, 'jetty-http')];
  expect(await scan(found, found)).toEqual({
    exitCode: 0,
    summary: expect.stringContaining(`- ${id} in jetty-http 1 (fixed in 2): accepted. No fix is public.`),
  });
});

it.each([
  ['another ID in an accepted package', match('CVE-2', 'jetty-http')],
  ['an accepted ID in another package', match('CVE-1', 'jetty-server')],
])('fails for %s, and still reports the accepted finding', async (_, other) => {
  expect(await scan([jetty, other], [jetty, other])).toEqual({
    exitCode: 1,
    summary: expect.stringMatching(/: accepted\..*\n.*a rebuild is not enough/),
  });
});

it('fails for an accepted finding that a rebuild fixes', async () => {
  expect(await scan([jetty], [])).toEqual({
    exitCode: 1,
    summary: expect.stringContaining('a rebuild fixes it'),
  });
});

it.each([
  ['invalid JSON', '['],
  ['an object', JSON.stringify(accepted)],
  ['null as an entry', '[null]'],
  ...[{ ids: [] }, { ids: 'CVE-1' }, { ids: [''] }, { package: null }, { reason: ' ' }].map((change) => [
    `an entry with ${JSON.stringify(change)}`,
    JSON.stringify([{ ...accepted, ...change }]),
  ]),
])('rejects %s in the list of accepted findings', (_, text = '') => {
  expect(() => parseAcceptedFindings(text)).toThrow(`error: ${acceptedFindingsFile}`);
});

it('has a valid list of accepted findings', () => {
  expect(() => parseAcceptedFindings(readFileSync(acceptedFindingsFile, 'utf8'))).not.toThrow();
});

it("replaces the tag's list with the default branch's list before the scan", async () => {
  const steps: readonly { run?: string; with?: Record<string, string> }[] = parse(
    readFileSync('.github/workflows/images.yml', 'utf8'),
  ).jobs.scan.steps;
  const index = steps.findIndex((step) => step.with?.ref?.includes('default_branch'));
  expect(steps[index]?.with?.['sparse-checkout']).toBe(dirname(acceptedFindingsFile));
  expect(steps.findIndex(({ run }) => run?.endsWith('-- scan'))).toBeGreaterThan(index + 1);
  using checkout = temporaryDirectory();
  for (const directory of ['.', steps[index]?.with?.path ?? '']) {
    const file = join(checkout.path, directory, acceptedFindingsFile);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, directory === '.' ? 'tag' : 'default branch');
  }
  await execa('bash', ['-ec', steps[index + 1]?.run ?? ''], { cwd: checkout.path });
  expect(readFileSync(join(checkout.path, acceptedFindingsFile), 'utf8')).toBe('default branch');
});
