// Checks the files in deploy/monitoring: generated files are up to date, every alert has a runbook, and queries use only
// series that every supported ZooKeeper version exports.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { rows } from '../../scripts/monitoring/dashboard.ts';
import { dashboardFile, prometheusRule } from '../../scripts/monitoring/generate.ts';
import { renamedSeries } from '../../scripts/monitoring/renamed-series.ts';
import { releases } from '../support/monitoring/metrics-jars.ts';
import { promtool } from '../support/monitoring/prometheus.ts';
import { namesPath } from '../support/monitoring/recording.ts';
import { temporaryDirectory } from '../support/process/run.ts';
import { rules } from './rules.ts';

const root = join(import.meta.dirname, '../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

test('keeps prometheus-rule.yaml in sync with alerts.yaml', () => {
  const alerts = read('deploy/monitoring/alerts.yaml');
  const generated = read('deploy/monitoring/prometheus-rule.yaml');
  expect(generated).toBe(prometheusRule(alerts));
  expect(parse(generated).spec).toEqual(parse(alerts));
});

test('keeps dashboard.json in sync with its generator', async () => {
  expect(read('deploy/monitoring/dashboard.json')).toBe(await dashboardFile());
});

describe.each(rules)('$alert', ({ alert, labels, annotations }) => {
  test('has a severity and names the server, the ensemble or the volume', () => {
    expect(labels.severity).toMatch(/^(?:warning|critical)$/);
    expect(annotations.summary).toMatch(/\$labels\.(?:pod \$labels\.instance|job|persistentvolumeclaim)/);
    expect(annotations.description).toContain('$value');
  });

  test('has a section in docs/troubleshooting.md that names it', () => {
    const [file = '', anchor = ''] = annotations.runbook_url.split('#');
    const heading = `## ${anchor.replaceAll('-', ' ')}\n`;
    const [, section = ''] = read(file).split(new RegExp(heading, 'i'));
    expect(section.trimStart().split('\n')[0]).toContain(`\`${alert}\`, ${labels.severity}.`);
  });
});

const queries = [
  ...rules.map(({ alert, expr }) => ({ source: alert, query: expr })),
  ...Object.values(rows)
    .flat()
    .flatMap(({ title, queries }) => Object.values(queries).map((query) => ({ source: title, query }))),
];

test.each(releases)('uses only series that ZooKeeper %s exports', (release) => {
  const exported = new Set(readFileSync(namesPath(release), 'utf8').split('\n'));
  const isExported = (name: string) =>
    seriesAliases(name).some((alias) => exported.has(alias)) || name === 'up' || /^kube(?:let)?_/.test(name);
  const missing = queries.flatMap(({ source, query }) =>
    extractSeries(query)
      .filter((name) => !isExported(name))
      .map((name) => `${source}: ${name}`),
  );
  expect(missing).toEqual([]);
});

test('queries both the old and the new name of every renamed series', () => {
  const incomplete = queries.filter(({ query }) => {
    const used = extractSeries(query);
    return used.some((name) => seriesAliases(name).some((alias) => !used.includes(alias)));
  });
  expect(incomplete).toEqual([]);
});

test('extracts the series names from a query', () => {
  const query = 'sum by (job) (rate(a_sum{x="b"}[5m])) / c and on (pod) d > 1e3 unless floor(e_total) == 0';
  expect(extractSeries(query)).toEqual(['a_sum', 'c', 'd', 'e_total']);
});

test('certificates.yaml has valid rules and a valid scrape configuration', async () => {
  using directory = temporaryDirectory();
  const example = parse(read('deploy/monitoring/certificates.yaml'));
  const files = {
    rules: join(directory.path, 'rules.yaml'),
    prometheus: join(directory.path, 'prometheus.yaml'),
  };
  for (const [part, file] of Object.entries(files)) writeFileSync(file, stringify(example[part]));
  await promtool('check', 'rules', files.rules);
  await promtool('check', 'config', files.prometheus);
  expect(Object.keys(example.blackbox.modules)).toEqual(example.prometheus.scrape_configs[0].params.module);
  // The exporter's other expiry metric omits the trusted CA.
  expect(example.rules.groups[0].rules[0].expr).toContain('probe_ssl_last_chain_expiry_timestamp_seconds');
});

/** Returns a series' names before and since ZooKeeper 3.10, or its only name if it was not renamed. */
function seriesAliases(name: string): readonly string[] {
  return Object.entries(renamedSeries).find((names) => names.includes(name)) ?? [name];
}

/** Extracts the series names from a PromQL query. */
function extractSeries(query: string): readonly string[] {
  const bare = query
    .replaceAll(/\{[^}]*\}|\[[^\]]*\]|"[^"]*"/g, '')
    .replaceAll(/\b(?:by|on|without|ignoring)\s*\([^)]*\)/g, '');
  const identifiers = bare.matchAll(/(?<![\w.])[a-z_]\w*(?!\w|\s*\()/gi);
  const operators = ['and', 'or', 'unless', 'by', 'on', 'without', 'group_left'];
  return [...identifiers]
    .map(([identifier]) => identifier)
    .filter((identifier) => !operators.includes(identifier));
}
