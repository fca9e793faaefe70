// Checks that every instruction to delete or scale the StatefulSet, or to delete a PVC, first says to pause a GitOps sync.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const steps = [
  /(?:delete|scale) (?:statefulset|sts|pvc)\b/,
  /[Dd]elete (?:the|its|their|all|only) (?:\w+ ){0,3}(?:PVC|StatefulSet)/,
  /[Ss]cale (?:the StatefulSet|back|(?:up |down )?to (?:the|\d|\$))/,
];
/** The manual and the chart link to the section, and the source has a constant for the link. */
const pause = /gitops\.md#pause-the-sync|\$\{pauseSync\}/;

function lacksPause(passage: string): boolean {
  const [beforePause = ''] = passage.replace(/\s+/g, ' ').split(pause);
  return steps.some((step) => step.test(beforePause));
}

/** Returns the file and the first line of each passage that lacks the pause. */
function findUnpaused(patterns: string[], separator: RegExp): readonly string[] {
  return globSync(patterns, { cwd: root })
    .sort()
    .flatMap((file) =>
      readFileSync(join(root, file), 'utf8')
        .split(separator)
        .filter(lacksPause)
        .map((passage) => `${file}: ${passage.trim().split('\n')[0]}`),
    );
}

it('links to the pause before such a step in each section of the manual', () => {
  expect(findUnpaused(['README.md', 'docs/*.md', 'deploy/**/README.md'], /^##+ /m)).toEqual([
    'docs/gitops.md: Pause the sync',
    // These PVCs belong to no current pod, so a sync does not interfere.
    'docs/startup.md: An old volume returns',
  ]);
});

it('resumes the sync in each procedure that pauses it', () => {
  // A problem's fix is not a procedure, and the linked section also describes how to resume.
  const sections = globSync('docs/*.md', { cwd: root, exclude: ['docs/problems.md'] }).flatMap((file) =>
    readFileSync(join(root, file), 'utf8').split(/^##+ /m),
  );
  const leftPaused = sections.filter(
    (text) => pause.test(text) && !text.includes('gitops.md#resume-the-sync'),
  );
  expect(leftPaused.map((text) => text.split('\n')[0])).toEqual([]);
});

it('names the pause before such a step in each printed fix', () => {
  const commentOrLineBreak = /\/\*[\s\S]*?\*\/|\/\/ .*|\n/;
  const sources = ['src/**/*.ts', 'deploy/helm/**/*.{ts,tpl,txt,yaml}'];
  expect(findUnpaused(sources, commentOrLineBreak)).toEqual([]);
});
