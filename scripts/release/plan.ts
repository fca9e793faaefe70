// Describes one release: its version, its contents and where it is published.

export interface Settings {
  readonly version: string;
  /** A dry run builds and tests everything, and publishes nothing. */
  readonly isDryRun: boolean;
  /** OWNER/NAME on GitHub. */
  readonly repository: string;
  readonly repositoryUrl: string;
  /** The image repository, including the registry. */
  readonly image: string;
  /** The path that `helm push` appends the chart's name to. */
  readonly chartPath: string;
  readonly publishesToNpm: boolean;
  /** The Maven repository from which the package downloads ZooKeeper. If it is empty, the package needs Maven. */
  readonly localMirror: string;
  readonly imageNames: readonly string[];
  readonly architectures: readonly string[];
  /** Additional arguments for `docker build`. */
  readonly buildFlags: readonly string[];
  /** A cosign private key file. Without it, signatures are keyless and name the workflow. */
  readonly signingKey?: string;
}

/** Everything that the steps after `check` depend on. Jobs on different machines share it as plan.json. */
export interface Plan extends Settings {
  readonly commit: string;
  /** The manual's address, with a trailing slash. */
  readonly siteUrl: string;
  /** The default ZooKeeper release. */
  readonly zookeeper: string;
  /** Maps build arguments to base images with digests, so that all architectures use the same bases. */
  readonly baseImages: Readonly<Record<string, string>>;
}

export const projectName = 'zk-bootstrap';
export const githubRegistry = 'ghcr.io';

export const tagOf = ({ version }: Settings): string => `v${version}`;
export const isPrerelease = ({ version }: Settings): boolean => version.includes('-');
export const chartOf = ({ chartPath }: Settings): string => `${chartPath}/${projectName}`;
export const registryOf = (path: string): string => path.split('/')[0] ?? '';
export const isLoopback = (path: string): boolean => /^(?:127\.0\.0\.1|localhost)[:/]/.test(path);
export const helmFlags = ({ chartPath }: Settings): readonly string[] =>
  isLoopback(chartPath) ? ['--plain-http'] : [];
