// Defines the short run of `.ci/run`, which must finish within an hour on two cores. It runs one part of the rotation and
// every file that is in no part, with smaller samples. `.ci/run` selects the part with ZK_TEST_ROTATION. Without that
// variable, every file runs at full size.

const files = (tier: string, names: string) =>
  names.split(/\s+/).map((name) => `test/${tier}/${name}.test.ts`);

/** Parts of similar duration. A file that tests the protection of data belongs in none of them. */
export const rotation: readonly (readonly string[])[] = [
  [
    ...files('server', 'zk-local-start real-parser log-format client-ports'),
    ...files('container', 'compose bind-address'),
  ],
  [
    ...files('server', 'zk-local-faults zk-local-api log-level removed-flags dns'),
    ...files('applications', 'solr'),
    ...files('container', 'third-party-compose'),
  ],
  [
    ...files('server', 'zk-local-command probe-real-servers authentication quorum-authentication secrets'),
    ...files('container', 'kubernetes processes'),
  ],
  [
    ...files('server', 'zk-local-scale probe-full-volume class-archive snapshot-acls'),
    ...files('applications', 'kafka'),
    ...files('container', 'third-party-charts local'),
  ],
  [
    ...files('server', 'zk-local-cleanup tls tls-directories user-files peer-ports'),
    ...files('container', 'compat drop-in'),
  ],
  [
    ...files('server', 'zk-local-access tls-peers reverse-dns certificate-renewal'),
    ...files('applications', 'curator'),
    ...files('container', 'migration image-change'),
  ],
  [
    ...files('server', 'zk-local-examples installed probe-ensemble zk-ok curator liveness'),
    ...files('monitoring', 'live'),
    ...files('container', 'restrictions download'),
  ],
  [
    ...files('server', 'zk-local-releases zk-local-first-use platforms client-addresses'),
    ...files('server', 'init-limit znode-procedures du'),
    ...files('container', 'documents compose-tls'),
  ],
];

/** Returns the part, numbered from 1, that any natural number selects, such as a prefix of the commit hash. */
export function selectPart(selector: string): number {
  if (!/^\d{1,15}$/.test(selector))
    throw new Error(`ZK_TEST_ROTATION: expected a part from 1 to ${rotation.length}, got "${selector}"`);
  return Number(selector) % rotation.length || rotation.length;
}

/** Returns the files that a run of this part omits. */
export function filesOutside(part: number): readonly string[] {
  return rotation.filter((_, index) => index + 1 !== part).flat();
}

const selector = process.env.ZK_TEST_ROTATION;

/** Undefined in a full run. */
export const currentPart = selector ? selectPart(selector) : undefined;

/** Returns the number of generated cases or repetitions: the value of the variable, or the default for this run. */
export function sampleSize(variable: string, fullSize: number): number {
  return Number(process.env[variable] ?? (currentPart ? Math.ceil(fullSize / 3) : fullSize));
}

if (import.meta.main) console.log(currentPart ? `part ${currentPart} of ${rotation.length}` : 'all parts');
