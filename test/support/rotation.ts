// Defines the short run of `.ci/run`, which must finish within an hour on two cores. It runs one part of the rotation and
// every file that is in no part, with smaller samples and fewer variants. `.ci/run` selects the part with ZK_TEST_ROTATION.
// Without that variable, every file runs at full size.

const files = (tier: string, names: string) =>
  names.split(/\s+/).map((name) => `test/${tier}/${name}.test.ts`);

/**
 * Parts of similar duration. A server test of the protection of data belongs in none of them. The container tests `compose`,
 * `migration` and `image-change` also check that data survives, but are too slow for every run.
 */
export const rotation: readonly (readonly string[])[] = [
  [...files('server', 'zk-local-start log-format stalled-elections'), ...files('container', 'compose')],
  [...files('server', 'zk-local-faults log-level'), ...files('applications', 'solr')],
  [...files('server', 'zk-local-command probe-real-servers'), ...files('container', 'kubernetes')],
  [...files('server', 'zk-local-scale elections'), ...files('applications', 'kafka')],
  [...files('server', 'zk-local-cleanup tls user-files'), ...files('container', 'compat')],
  [
    ...files('server', 'zk-local-access reverse-dns'),
    ...files('applications', 'curator'),
    ...files('container', 'image-change'),
  ],
  [
    ...files('server', 'zk-local-examples probe-ensemble zk-ok curator liveness'),
    ...files('container', 'restrictions'),
  ],
  [...files('server', 'zk-local-releases zk-local-first-use platforms'), ...files('container', 'documents')],
  [
    ...files('server', 'real-parser client-ports confluent-security'),
    ...files('monitoring', 'alerts'),
    ...files('container', 'bind-address'),
  ],
  [...files('server', 'zk-local-api removed-flags dns'), ...files('container', 'third-party-compose')],
  [
    ...files('server', 'authentication quorum-authentication secrets tls-only-zoo-cfg'),
    ...files('container', 'processes'),
  ],
  [
    ...files('server', 'probe-full-volume class-archive snapshot-acls'),
    ...files('container', 'third-party-charts local'),
  ],
  [...files('server', 'tls-directories peer-ports dns-outage'), ...files('container', 'drop-in')],
  [...files('server', 'tls-peers certificate-renewal'), ...files('container', 'migration')],
  [...files('server', 'installed'), ...files('monitoring', 'live'), ...files('container', 'download')],
  [
    ...files('server', 'client-addresses init-limit znode-procedures du'),
    ...files('container', 'compose-tls'),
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

/** Returns a third of the variants, or one of two. Any three consecutive parts cover all of them. */
export function variantsOfPart<T>(variants: readonly T[], part: number): T[] {
  const period = Math.min(variants.length, 3);
  return variants.filter((_, index) => index % period === (part - 1) % period);
}

/**
 * Returns the variants in which this run repeats a slow scenario, such as membership modes. The variants must be independent
 * of each other. Files list the same variants in different orders, so that every run uses each of them.
 */
export function variantsInRun<T>(variants: readonly T[]): T[] {
  return currentPart ? variantsOfPart(variants, currentPart) : [...variants];
}

/** Each variant runs in every third part, so this many slices of its cases all get a turn. */
export const sliceCount = Math.floor(rotation.length / 3);

/** Returns the slice of a variant's cases that a part runs. It advances once all variants have run. */
export function sliceOfPart(part: number): number {
  return Math.floor((part - 1) / 3) % sliceCount;
}

if (import.meta.main) console.log(currentPart ? `part ${currentPart} of ${rotation.length}` : 'all parts');
