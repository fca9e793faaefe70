// Turns two vulnerability scans of an image, as published and as rebuilt today, into what the maintainer must do.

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

/** Returns a Markdown list item for each severe vulnerability of the published image. */
export function advise(
  target: string,
  published: readonly Match[],
  rebuilt: readonly Match[],
): readonly string[] {
  const remaining = new Set(rebuilt.map(keyOf));
  const findings = published.filter((match) => isSevere(match) && !isInOfficialGosu(target, match));
  const lines = findings.map((match) => {
    const { vulnerability, artifact } = match;
    const action = remaining.has(keyOf(match))
      ? `a rebuild is not enough; update ${findOrigin(target, match)}`
      : 'a rebuild fixes it; tag a patch release';
    return `- ${vulnerability.id} in ${artifact.name} ${artifact.version} (fixed in ${vulnerability.fix.versions.join(', ')}): ${action}`;
  });
  return [...new Set(lines)];
}

function findOrigin(target: string, { artifact }: Match): string {
  if (artifact.type === 'npm') return 'package-lock.json';
  if (artifact.type === 'java-archive')
    return 'ZooKeeper (node scripts/releases.ts, and ZOOKEEPER_VERSION in the Dockerfile)';
  if (artifact.name === 'node') return 'NODE_IMAGE in the Dockerfile';
  return `${target === 'official' ? 'OFFICIAL_IMAGE' : 'JRE_IMAGE'} in the Dockerfile`;
}
