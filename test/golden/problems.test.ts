// Triggers every problem through the real code and compares the messages with problems.txt.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { formatProblem, type Problem } from '../../src/base/problem.ts';
import { findEntry, problemIds } from '../../src/base/problem-reference.ts';
import { followedIds } from '../support/fixes/cases.ts';
import { affectsData, unmarkedIds } from '../support/fixes/unmarked.ts';
import { backupProblems } from './problems/backup.ts';
import { baseProblems } from './problems/base.ts';
import type { ProblemCase } from './problems/case.ts';
import { commandLineProblems } from './problems/command-line.ts';
import { compatProblems } from './problems/compat.ts';
import { configProblems } from './problems/config.ts';
import { ensembleProblems } from './problems/ensemble.ts';
import { healthProblems } from './problems/health.ts';
import { localProblems } from './problems/local.ts';
import { membershipProblems } from './problems/membership.ts';
import { moveProblems } from './problems/move.ts';
import { servedRecordProblems } from './problems/served-record.ts';
import { serverProblems } from './problems/server.ts';
import { settingsProblems } from './problems/settings.ts';
import { startupProblems } from './problems/startup.ts';
import { startupDecisionProblems } from './problems/startup-decision.ts';
import { tlsProblems } from './problems/tls.ts';
import { undeleteProblems } from './problems/undelete.ts';
import { volumeProblems } from './problems/volume.ts';
import { repairProblems } from './problems/volume-repair.ts';

const cases: readonly ProblemCase[] = [
  ...commandLineProblems,
  ...settingsProblems,
  ...compatProblems,
  ...ensembleProblems,
  ...configProblems,
  ...volumeProblems,
  ...repairProblems,
  ...startupDecisionProblems,
  ...servedRecordProblems,
  ...membershipProblems,
  ...moveProblems,
  ...serverProblems,
  ...startupProblems,
  ...tlsProblems,
  ...baseProblems,
  ...healthProblems,
  ...localProblems,
  ...backupProblems,
  ...undeleteProblems,
];
// Run every case once, and keep the problems that have the ID that the case is meant to trigger.
const results = await Promise.all(
  cases.map(async ({ id, problems }) => {
    const matching = (await problems()).filter((problem) => problem.id === id);
    return { id, matching };
  }),
);
const messages = results.flatMap(({ matching }) => matching);
const allFixes = messages.flatMap(({ id, fix, inPod }) => [
  { id, fix },
  ...(inPod ? [{ id, fix: inPod.fix }] : []),
]);

/** Formats a problem, replacing the values that differ between runs: user IDs, temporary paths and lock holders. */
function formatStable(problem: Problem): string {
  const podFix = problem.inPod ? `  fix in a pod: ${problem.inPod.fix}\n` : '';
  return (formatProblem('zk', problem) + podFix)
    .replace(/ by user \d+/g, ' by user 1000')
    .replace(/[^\s']*zk-bootstrap-test-\w+/g, '/pod')
    .replace(/\(PID \d+\)/g, '(PID 7)')
    .replace(/\S+, process \d+, since [\d:.TZ-]+Z/g, 'zk-0, process 1, since 2026-01-01T00:00:00.000Z');
}

it('the problem messages match problems.txt', async () => {
  const texts = messages.map(formatStable);
  const text = [...new Set(texts)].join('');
  const file = fileURLToPath(new URL('problems.txt', import.meta.url));
  await expect(text).toMatchFileSnapshot(file);
});

it('every problem ID except the zk-ok reasons has a test case', () => {
  const reasons = problemIds.filter((id) => findEntry(id)?.severity === 'reason');
  const produced: readonly string[] = results
    .filter(({ matching }) => matching.length > 0)
    .map(({ id }) => id);
  expect(problemIds.filter((id) => !reasons.includes(id) && !produced.includes(id))).toEqual([]);
  expect(results.filter(({ matching }) => matching.length === 0)).toEqual([]);
});

describe.each(messages.map((problem) => [problem.id, problem] as const))('%s', (id, problem: Problem) => {
  it('has the documented severity, a fix, and a message that names the subject and has no final period', () => {
    // The entry of an error names the case in which it is only a warning that ZK_STRICT ignores.
    const entry = findEntry(id);
    const isLenient = problem.isExemptFromStrict && entry?.paragraphs.join().includes('only a warning');
    expect(problem.severity).toBe(isLenient ? 'warning' : entry?.severity);
    expect(problem.message).toContain(problem.subject);
    expect(problem.message).not.toMatch(/\.$/);
    expect(problem.fix).not.toBe('');
    expect(formatStable(problem)).not.toMatch(/\$\{\w+\./);
  });
});

it('keeps StatefulSets, rollouts and GitOps out of the fixes that a starting server prints outside a pod', () => {
  const found = messages.filter(({ fix }) => /StatefulSet|rollout|rolling update|GitOps/.test(fix));
  const onlyInPod = ['bootstrap-size-exceeds-replicas', 'domain-missing'];
  const fromOtherCommands = ['leader-init-limit-too-short', 'removed-member-wanted'];
  expect(new Set(found.map(({ id }) => id))).toEqual(new Set([...onlyInPod, ...fromOtherCommands]));
});

it('says so in every fix that discards writes', () => {
  const discardsWrites = /resync --force|resync --ensemble|--discard-newer|truncate -s/;
  const namesTheLoss = /discard(?!-newer)|gives? up/;
  const silentFixes = allFixes.filter(({ fix }) => discardsWrites.test(fix) && !namesTheLoss.test(fix));
  expect(silentFixes.map(({ id, fix }) => `${id}: ${fix}`)).toEqual([]);
});

it('offers a safe fix first, and names the consequence, wherever a fix weakens security', () => {
  const weakens =
    /_NAMES=ignore|_AUTH=none|_AUTH to an empty|skipACL=yes|JMXPORT=|ANONYMOUS_LOGIN=yes|from ZK_REQUIRE_AUTH|unset ZK_(?:TLS_DIR|SECURE_CLIENT_PORT|CLIENT_PORT_ADDRESS)/;
  const isExplained = new RegExp(`[,;] (?:or|then) .*(?:${weakens.source})[^,;]*, which `);
  const silentFixes = allFixes.filter(({ fix }) => weakens.test(fix) && !isExplained.test(fix));
  expect(silentFixes.map(({ id, fix }) => `${id}: ${fix}`)).toEqual([]);
});

describe('a fix that affects data', () => {
  const reference = readFileSync(new URL('../../docs/problems.md', import.meta.url), 'utf8');
  const marked = Array.from(reference.matchAll(/^### (\S+)\n\n.*, data fix\)$/gm), ([, id]) => id);

  it('has a case that follows it', () => {
    expect(marked.toSorted()).toEqual([...new Set(followedIds)].sort());
  });

  it('is marked in the reference, or has a reason not to be', () => {
    const found = allFixes.filter(({ id, fix }) => affectsData.test(fix) && !marked.includes(id));
    expect([...new Set(found.map(({ id }) => id))].sort()).toEqual(unmarkedIds.toSorted());
  });
});

it.each(problemIds)('documents %s with a title, complete sentences and a fix', (id) => {
  const { title, paragraphs = [] } = findEntry(id) ?? {};
  expect(title).toMatch(/^(?:[A-Z]|[\w-]+[.-]\w).*[^.]$/);
  // A list belongs to the paragraph that introduces it.
  const blocks = paragraphs.join('\n\n').split(/\n\n(?!- |1\. )/);
  expect(blocks.at(-1)).toMatch(/^Fix: /);
  for (const text of blocks) expect(text).toMatch(/^(?:[A-Z]|[\w-]+[.-]\w).*\S\.$/s);
  expect(id).toMatch(/^[a-z0-9]+(-[a-z0-9]+)*$/);
});
