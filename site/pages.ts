// Selects the repository's Markdown files that make up the site, and maps links between them to site addresses.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

/** VitePress builds from one directory, so each build copies the pages here. */
export const stagingDirectory = join(root, 'site/.cache/pages');

/** The path under which the site is served, with both slashes. */
export const base = posix.join('/', process.env.SITE_BASE ?? '', '/');

/** The repository's web address. Without it, links to source files become plain text. */
export const repository = process.env.SITE_REPOSITORY?.replace(/\/$/, '');

/** Maps each published file's path in the repository to its path on the site. */
export const publishedFiles: ReadonlyMap<string, string> = new Map([
  ...globSync('docs/**/*.{md,svg}', { cwd: root }).map(
    (file) => [file, file.replace('docs/', '').replace('README.md', 'index.md')] as const,
  ),
  ...globSync('bench/*.svg', { cwd: root }).map((file) => [file, file] as const),
  ['README.md', 'overview.md'],
  ['CHANGELOG.md', 'changelog.md'],
  ['SECURITY.md', 'security.md'],
  ['bench/README.md', 'benchmarks.md'],
  ['bench/DETAILS.md', 'further-benchmarks.md'],
  ['bench/CLUSTER.md', 'cluster-results.md'],
  ['deploy/helm/zk-bootstrap/README.md', 'chart.md'],
  ['deploy/monitoring/README.md', 'monitoring.md'],
]);

/**
 * Returns the site's address for a link in a repository file, or undefined if the target has no address.
 * @throws if the link names a file that does not exist
 */
export function resolveLink(file: string, link: string): string | undefined {
  if (/^(?:[a-z]+:|#)/.test(link)) return link;
  const [path = '', fragment] = link.split('#');
  const target = posix.join(posix.dirname(file), path);
  const anchor = fragment === undefined ? '' : `#${fragment}`;
  if (!existsSync(join(root, target))) throw new Error(`${file} links to ${link}, which does not exist`);
  const published = publishedFiles.get(target);
  if (published !== undefined) return `/${published}${anchor}`;
  return repository && `${repository}/blob/${process.env.SITE_REF ?? 'HEAD'}/${target}${anchor}`;
}

export interface SidebarGroup {
  readonly text: string;
  readonly items: { readonly text: string; readonly link: string }[];
}

const contents = 'docs/README.md';
const readSections = (): readonly string[] => readFileSync(join(root, contents), 'utf8').split(/^## /m);

/** Returns the table of contents without the sections that the sidebar shows. */
export function readHomePage(): string {
  const titles = readSidebar().map(({ text }) => `${text}\n`);
  return readSections()
    .filter((section) => !titles.some((title) => section.startsWith(title)))
    .join('## ');
}

/** Builds the sidebar from the manual's table of contents: one group for each section that lists pages. */
export function readSidebar(): SidebarGroup[] {
  return readSections()
    .slice(1)
    .map((section) => ({
      text: section.slice(0, section.indexOf('\n')),
      items: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].flatMap(([, text = '', target = '']) => {
        const link = resolveLink(contents, target);
        return link ? [{ text, link }] : [];
      }),
    }))
    .filter(({ items }) => items.length > 0);
}
