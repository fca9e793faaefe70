// Checks the GitHub workflows without running them.
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { parse } from 'yaml';

const root = fileURLToPath(new URL('../..', import.meta.url));
const workflows = readdirSync(`${root}/.github/workflows`);
const readWorkflow = (name: string) => parse(readFileSync(`${root}/.github/workflows/${name}.yml`, 'utf8'));

it('the workflows pass actionlint without findings', async () => {
  const actionlint = 'github.com/rhysd/actionlint/cmd/actionlint@v1.7.12';
  const files = workflows.map((name) => `.github/workflows/${name}`);
  // stderr is not compared, because Go reports its downloads there on the first run.
  const { stdout, stderr, exitCode } = await execa('go', ['run', actionlint, '-no-color', ...files], {
    cwd: root,
    reject: false,
  });
  expect({ exitCode, stdout }, stderr).toEqual({ exitCode: 0, stdout: '' });
}, 300_000);

it('ci.yml has jobs for every shard of every tier in .ci/run', () => {
  const { jobs } = readWorkflow('ci');
  const tiers = readFileSync(`${root}/.ci/run`, 'utf8').match(/(?<=\btier )[^;\n]*\bnpm [^;\n]+/g);
  const commands: readonly string[] = jobs.tier.strategy.matrix.command;
  const expected = tiers?.flatMap((tier) => {
    const shards = commands.filter((command) => command.startsWith(`${tier} -- --shard=`));
    return shards.length > 0
      ? shards.map((_, index) => `${tier} -- --shard=${index + 1}/${shards.length}`)
      : tier;
  });
  expect(commands).toEqual(expected);
});

it('runs each file of cluster scenarios in exactly one job, with a unique artifact name', () => {
  const { strategy, steps } = readWorkflow('cluster').jobs.kind;
  const jobs: readonly { name: string; files: string }[] = strategy.matrix.include;
  const listed = jobs.flatMap(({ files }) => files.split(' ').map((file) => `${file}.scenarios.ts`));
  expect(listed.sort()).toEqual(globSync('*.scenarios.ts', { cwd: `${root}/test/cluster` }).sort());
  expect(new Set(jobs.map(({ name }) => name)).size).toBe(jobs.length);
  expect(steps.at(-1).with.name).toContain('matrix.name');
});

it.each(['ci', 'cluster'])('publishes a release only after %s.yml has passed', (name) => {
  const { jobs } = readWorkflow('release');
  const callers = Object.keys(jobs).filter((job) => jobs[job].uses === `./.github/workflows/${name}.yml`);
  expect(jobs.publish.needs).toContain(callers[0]);
  // A condition such as always() would override the dependency.
  expect(jobs.publish).not.toHaveProperty('if');
  expect(readWorkflow(name).on).toHaveProperty('workflow_call');
});

it('runs the same tests for a dry run as for a tag', () => {
  const [ci, cluster, release] = ['ci', 'cluster', 'release'].map(readWorkflow);
  // The two runs differ only in their ref and event.
  expect(JSON.stringify([ci.jobs, cluster.jobs, release.jobs.test, release.jobs.cluster])).not.toMatch(
    /github\.(?:ref|event(?!_name == 'schedule'))/,
  );
  expect(ci.jobs.tier.env.ZK_TEST_RELEASES).toContain(`github.workflow == '${release.name}'`);
});

const filesWithActions = globSync(['workflows/*.yml', 'actions/*/action.yml'], { cwd: `${root}/.github` });

it.each(filesWithActions)('pins the actions in %s to commits, and names no registry', (name) => {
  const text = readFileSync(`${root}/.github/${name}`, 'utf8');
  const actions = [...text.matchAll(/uses: (?!\.\/)(.*)/g)].map(([, action]) => action);
  expect(actions.filter((action) => !/^[\w-]+\/[\w-]+@[0-9a-f]{40} # v[\d.]+$/.test(action ?? ''))).toEqual(
    [],
  );
  expect(text).not.toMatch(/\b(?:ghcr|docker|quay)\.io\b/);
});
