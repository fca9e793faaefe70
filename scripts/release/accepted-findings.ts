// Parses the list of vulnerabilities that the weekly scan reports without failing.
//
// The workflow takes the list from the default branch, and this code from the latest release's tag. The list's path and
// format must therefore stay readable for that release.
import { ReleaseError } from './error.ts';

export const acceptedFindingsFile = 'scripts/release/accepted-findings.json';

export interface AcceptedFinding {
  /** The IDs of one vulnerability. grype reports the GitHub advisory's ID for a JAR, and the CVE ID for most other packages. */
  readonly ids: readonly string[];
  /** The package's name in the scan's report. */
  readonly package: string;
  readonly reason: string;
}

/** @throws {ReleaseError} unless the text is a JSON array of complete entries */
export function parseAcceptedFindings(text: string): readonly AcceptedFinding[] {
  const entries = parseJson(text);
  if (!Array.isArray(entries)) throw invalidList('expected a JSON array');
  const index = entries.findIndex((entry) => !isComplete(entry));
  if (index >= 0) throw invalidList(`entry ${index + 1} is incomplete`);
  return entries;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw invalidList(String(error));
  }
}

function isComplete(entry: Readonly<Record<string, unknown>> | null): boolean {
  const isText = (value: unknown): boolean => typeof value === 'string' && value.trim() !== '';
  const { ids, package: name, reason } = entry ?? {};
  return Array.isArray(ids) && ids.length > 0 && [...ids, name, reason].every(isText);
}

function invalidList(detail: string): ReleaseError {
  return new ReleaseError({
    message: `${acceptedFindingsFile}: ${detail}`,
    fix: 'on the default branch, list each finding as { "ids": ["ID"], "package": "NAME", "reason": "TEXT" }',
  });
}
