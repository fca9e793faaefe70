// Reads the entries of docs/problems.md for --explain-problem. This is a separate bundle, which startup never loads.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Severity } from './problem.ts';

/** The document as base64-encoded gzip, defined by the build. Unbundled code reads it from the repository instead. */
declare const PROBLEM_REFERENCE: string | undefined;

export interface ProblemEntry {
  readonly id: string;
  /** `reason` marks an entry whose ID is the first word that zk-ok prints when a health check fails. */
  readonly severity: Severity | 'reason';
  readonly title: string;
  readonly paragraphs: readonly string[];
}

const titleLine = /^\*\*(.+)\*\* \((error|warning|note|reason)(?:, data fix)?\)$/;

/** Parses each `### ID` section of the Markdown text into plain text. Throws if a section has no title line. */
function parseEntries(markdown: string): readonly ProblemEntry[] {
  const sections = markdown.split(/^(?=##+ )/m).filter((section) => section.startsWith('### '));
  return sections.map((section) => {
    const [heading = '', firstLine = '', ...paragraphs] = section.trim().split('\n\n');
    const id = heading.slice('### '.length);
    const [, title, severity] = titleLine.exec(firstLine) ?? [];
    if (title === undefined) throw new Error(`docs/problems.md: ${id} must start with **Title** (severity)`);
    return {
      id,
      severity: severity as ProblemEntry['severity'],
      title: toPlainText(title),
      paragraphs: paragraphs.map(toPlainText),
    };
  });
}

function toPlainText(markdown: string): string {
  return markdown.replace(/\\([\\*<|_])/g, '$1');
}

export const problemEntries = parseEntries(
  typeof PROBLEM_REFERENCE === 'string'
    ? gunzipSync(Buffer.from(PROBLEM_REFERENCE, 'base64')).toString()
    : readFileSync(new URL('../../docs/problems.md', import.meta.url), 'utf8'),
);

export const problemIds: readonly string[] = problemEntries.map(({ id }) => id).sort();

export function findEntry(id: string): ProblemEntry | undefined {
  return problemEntries.find((entry) => entry.id === id);
}

export function formatEntry({ severity, id, title, paragraphs }: ProblemEntry): string {
  return `${severity}[${id}]: ${title}\n\n${paragraphs.join('\n\n')}\n`;
}
