// Stamps the repository's own files, so that a change that would break a release fails here.
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { renderNotes } from '../../../../scripts/release/notes.ts';
import { chartDirectory, needsStamp, stamp } from '../../../../scripts/release/stamp.ts';
import { plan } from '../../../support/release-plan.ts';

const stamped = (path: string) => stamp(path, readFileSync(path, 'utf8'), plan);
const files = globSync(['README.md', '{deploy,docker,docs}/**']).filter(
  (path) => needsStamp(path) && statSync(path).isFile(),
);
const chart = 'oci://ghcr.io/acme/charts/zk-bootstrap --version 1.2.3';

describe('the released files', () => {
  it.each(['values.yaml', 'files/defaults.yaml'])(
    "sets the image and the runbook in the chart's %s",
    (name) => {
      expect(parse(stamped(`${chartDirectory}/${name}`))).toMatchObject({
        image: { repository: plan.image },
        metrics: { prometheusRule: { runbookUrl: `${plan.siteUrl}troubleshooting.html` } },
      });
    },
  );

  it("adds the release's version, addresses and commit to the chart", () => {
    expect(parse(stamped(`${chartDirectory}/Chart.yaml`))).toMatchObject({
      version: '1.2.3',
      appVersion: '1.2.3',
      home: plan.siteUrl,
      sources: [plan.repositoryUrl],
      annotations: {
        'artifacthub.io/license': 'Apache-2.0',
        'artifacthub.io/prerelease': 'false',
        'org.opencontainers.image.revision': plan.commit,
      },
    });
  });

  it('links the chart and the alerts only to pages that exist', () => {
    const texts = files
      .filter((path) => /^deploy\/(?:helm\/|monitoring\/.*yaml)/.test(path))
      .map(stamped)
      .join('\n');
    expect(texts.match(/(?<![\w/])docs\/\S+|runbook_url is relative/g)).toBeNull();
    const pages = [...texts.matchAll(/acme\.example\/manual\/([\w/-]+)\.html/g)].map(
      ([, page]) => `docs/${page}.md`,
    );
    expect(pages).toContain('docs/migrating.md');
    expect(pages.filter((page) => !existsSync(page))).toEqual([]);
  });

  it('leaves no installation step that needs a clone', () => {
    const pages = files.filter((path) => path.endsWith('.md'));
    expect(
      pages.flatMap(
        (path) =>
          stamped(path).match(
            /\b(?:helm |repository: ).*deploy\/helm.*|.*(?:path\/to\/the\/clone|0\.1\.0\.tgz|git\+file:|registry\.example\/zk-bootstrap).*/g,
          ) ?? [],
      ),
    ).toEqual([]);
  });

  it.each(['README.md', `${chartDirectory}/README.md`])(
    'shows the published chart in %s, with absolute links',
    (path) => {
      expect(stamped(path)).toContain(`helm install zk ${chart}`);
      expect(
        stamped(path).match(
          /\]\((?!https:|#)[^)]*\)|--set image\.\S+|image: registry\.example\/zk-bootstrap:0\.1\.0/g,
        ),
      ).toBeNull();
    },
  );

  it('deploys the published chart with Argo CD, Flux and k3s', () => {
    const examples = [...stamped('docs/gitops.md').matchAll(/^```yaml\n(.*?)```/gms)].map(([, code = '']) =>
      parse(code),
    );
    const specOf = (kind: string) => examples.find((example) => example.kind === kind).spec;
    expect(specOf('Application').source).toEqual({
      repoURL: plan.chartPath,
      chart: 'zk-bootstrap',
      targetRevision: '1.2.3',
      helm: expect.anything(),
    });
    expect(specOf('HelmRelease').chart.spec).toEqual({
      chart: 'zk-bootstrap',
      version: '1.2.3',
      sourceRef: { kind: 'HelmRepository', name: 'zk-bootstrap' },
    });
    expect(specOf('HelmChart')).toMatchObject({
      chart: `oci://${plan.chartPath}/zk-bootstrap`,
      version: '1.2.3',
    });
    expect(specOf('HelmRepository')).toEqual({
      interval: '10m',
      type: 'oci',
      url: `oci://${plan.chartPath}`,
    });
  });

  it('runs the published image with Compose, without a build', () => {
    const text = stamped('docker/compose.yaml');
    const services: readonly { image: string }[] = Object.values(parse(text, { merge: true }).services);
    expect(new Set(services.map(({ image }) => image))).toEqual(new Set([`${plan.image}:1.2.3`]));
    expect(text).not.toMatch(/build|docker\//i);
  });
});

describe('a page', () => {
  const stampPage = (text: string) => stamp('docs/page.md', text, plan);

  it('loses its unreleased blocks, and keeps the text between them', () => {
    const block = '<!-- unreleased -->\nNo image is published.\n<!-- /unreleased -->\n';
    expect(stampPage(`a\n${block}b\n${block}c`)).toBe('a\nb\nc');
  });

  it('is rejected if it would say that nothing is published', () => {
    expect(() => stampPage('No image or package is published yet.')).toThrow('docs/page.md would say');
  });

  it('keeps a Helm command intact when its last line is removed', () => {
    const flags = '--set image.repository=registry.example/zk-bootstrap --set image.tag=0.1.0';
    expect(stampPage(`helm install zk deploy/helm/zk-bootstrap --wait \\\n  ${flags}\nhelm test zk\n`)).toBe(
      `helm install zk ${chart} --wait\nhelm test zk\n`,
    );
  });
});

describe('the notes', () => {
  it("accept only signatures from this tag's workflow", () => {
    const identity = `--certificate-identity ${plan.repositoryUrl}/.github/workflows/release.yml@refs/tags/v1.2.3 `;
    expect(renderNotes(plan).split(identity)).toHaveLength(4);
    expect(renderNotes(plan)).not.toMatch(/insecure|plain-http/);
  });

  it('require Maven unless the package has a repository to download from', () => {
    expect(renderNotes(plan)).toContain('with Java, Maven and Node.js');
    expect(renderNotes({ ...plan, localMirror: 'https://maven.example' })).toContain('with Java and Node.js');
  });

  it('install the package by name only if the release publishes it to npm', () => {
    expect(renderNotes({ ...plan, publishesToNpm: true })).toContain(
      'npm install --save-dev zk-bootstrap@1.2.3',
    );
    expect(renderNotes(plan)).toContain('npm install --save-dev ./zk-bootstrap-npm-1.2.3.tgz');
  });
});
