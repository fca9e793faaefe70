// Configures the site. build.ts stages the pages before VitePress loads this file.
import { defineConfig } from 'vitepress';
import { markdown } from '../markdown.ts';
import { base, readSidebar, repository, stagingDirectory } from '../pages.ts';

export default defineConfig({
  title: 'zk-bootstrap',
  description: 'Runs Apache ZooKeeper in containers and protects its data.',
  base,
  srcDir: stagingDirectory,
  cacheDir: '.cache/vite',
  // Without an icon, browsers request /favicon.ico from outside the base path.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown,
  themeConfig: {
    nav: [
      { text: 'Overview', link: '/overview' },
      { text: 'Quickstart', link: '/quickstart' },
      { text: 'Troubleshooting', link: '/troubleshooting' },
      ...(repository ? [{ text: 'Source', link: repository }] : []),
    ],
    sidebar: readSidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch: { searchOptions: { combineWith: 'AND' } } } },
  },
  // Mermaid's chunks are large, but only a page with a diagram loads them.
  vite: { build: { chunkSizeWarningLimit: 2000, reportCompressedSize: false } },
});
