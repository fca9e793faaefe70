// Turns two vulnerability scans of an image, as published and as rebuilt today, into what the maintainer must do.
import type { AcceptedFinding } from './accepted-findings.ts';

/** The fields of a match in grype's JSON report. */
export interface Match {
  readonly vulnerability: {
    readonly id: string;
    readonly severity: string;
    readonly fix: { readonly versions: readonly string[] };
  };
  readonly artifact: {
    readonly name: string;
    readonly version: string;
    readonly type: string;
    readonly locations?: readonly { readonly path: string }[] | null;
  };
}

const isSevere = ({ vulnerability }: Match): boolean => ['High', 'Critical'].includes(vulnerability.severity);
const keyOf = ({ vulnerability, artifact }: Match): string => `${vulnerability.id} ${artifact.name}`;

/**
 * The official base image has Ubuntu's gosu, which is built with an old Go runtime. No rebuild updates it, and the toolkit never
 * runs it.
 */
function isInOfficialGosu(target: string, { artifact }: Match): boolean {
  const paths = artifact.locations?.map(({ path }) => path) ?? [];
  return target === 'official' && paths.length > 0 && paths.every((path) => path === '/usr/sbin/gosu');
}

export interface Advice {
  /** A Markdown list item. */
  readonly text: string;
  /** If true, the maintainer has nothing to do. */
  readonly isAccepted: boolean;
}

/** Returns the advice for each severe vulnerability of the published image. A finding that a rebuild fixes is never accepted. */
export function advise(
  target: string,
  published: readonly Match[],
  rebuilt: readonly Match[],
  accepted: readonly AcceptedFinding[] = [],
): readonly Advice[] {
  const remaining = new Set(rebuilt.map(keyOf));
  const findings = published.filter((match) => isSevere(match) && !isInOfficialGosu(target, match));
  const advice = findings.map((match): Advice => {
    const { vulnerability, artifact } = match;
    const item = `- ${vulnerability.id} in ${artifact.name} ${artifact.version} (fixed in ${vulnerability.fix.versions.join(', ')})`;
    if (!remaining.has(keyOf(match)))
      return { text: `${item}: a rebuild fixes it; tag a patch release`, isAccepted: false };
    const entry = accepted.find(
      ({ ids, package: name }) => name === artifact.name && ids.includes(vulnerability.id),
    );
    if (entry) return { text: `${item}: accepted. ${entry.reason}`, isAccepted: true };
    return {
      text: `${item}: a rebuild is not enough; update ${findOrigin(target, match)}`,
      isAccepted: false,
    };
  });
  return [...new Map(advice.map((item) => [item.text, item])).values()];
}

function findOrigin(target: string, { artifact }: Match): string {
  if (artifact.type === 'npm') return 'package-lock.json';
  if (artifact.type === 'java-archive')
    return 'ZooKeeper (node scripts/releases.ts, and ZOOKEEPER_VERSION in the Dockerfile)';
  if (artifact.name === 'node') return 'NODE_IMAGE in the Dockerfile';
  return `${target === 'official' ? 'OFFICIAL_IMAGE' : 'JRE_IMAGE'} in the Dockerfile`;
}
