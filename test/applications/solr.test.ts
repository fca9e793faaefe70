// Tests the Solr recipe of docs/clients.md through a leader restart, an undelete and a restore.
import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Ensemble } from '../support/applications/ensemble.ts';
import { applicationFlags, javaSource } from '../support/applications/jars.ts';
import { JavaServer } from '../support/applications/processes.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { freePort } from '../support/process/free-port.ts';

const configSet = {
  'schema.xml': `<schema name="minimal" version="1.6">
    <fieldType name="text" class="solr.StrField"/>
    <fieldType name="number" class="solr.LongPointField" docValues="true"/>
    <field name="id" type="text"/>
    <field name="_version_" type="number"/>
    <uniqueKey>id</uniqueKey>
  </schema>`,
  'solrconfig.xml': `<config>
    <luceneMatchVersion>LATEST</luceneMatchVersion>
    <schemaFactory class="ClassicIndexSchemaFactory"/>
    <updateHandler><updateLog/></updateHandler>
    <requestHandler name="/select" class="solr.SearchHandler"/>
  </config>`,
};

const resources = new AsyncDisposableStack();
let zk: Ensemble;
let solr: JavaServer;
let home: string;
let port: number;
let documents = 0;

async function request(path: string, body?: string, type = 'application/json'): Promise<unknown> {
  const post = body === undefined ? {} : { method: 'POST', body, headers: { 'content-type': type } };
  const response = await fetch(`http://127.0.0.1:${port}/solr/${path}`, post);
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return response.json();
}

function isHealthy(): Promise<boolean> {
  return request('admin/info/health').then(Boolean, () => false);
}

function createCollection(name: string): Promise<unknown> {
  return request(`admin/collections?action=CREATE&name=${name}&numShards=1&collection.configName=minimal`);
}

function createAlias(name: string): Promise<unknown> {
  return request(`admin/collections?action=CREATEALIAS&name=${name}&collections=articles`);
}

function hasIndex(collection: string): boolean {
  return globSync(`${home}/${collection}_*/data/index`).length > 0;
}

/** Adds a document once Solr has reconnected, and checks that a search finds all documents. */
async function expectWorkingCollection(name = 'articles'): Promise<void> {
  const body = JSON.stringify([{ id: String(++documents) }]);
  await expect.poll(() => request(`${name}/update?commit=true`, body)).toBeDefined();
  expect(await request(`${name}/select?q=*:*`)).toMatchObject({ response: { numFound: documents } });
}

beforeAll(async () => {
  const flags = await applicationFlags('solr');
  zk = resources.use(await Ensemble.start());
  await zk.shell(readSectionCode('docs/clients.md', 'Solr').join(''));
  const [variable = ''] = readSectionCode('docs/clients.md', 'Solr', 'properties');
  [home, port] = [`${zk.directory}/solr`, await freePort()];
  mkdirSync(home);
  const address = `<str name="host">127.0.0.1</str><int name="hostPort">${port}</int>`;
  writeFileSync(`${home}/solr.xml`, `<solr><solrcloud>${address}</solrcloud></solr>`);
  const properties = [
    zk.localize(variable).trim().replace('ZK_HOST', '-DzkHost'),
    `-Dsolr.install.dir=${home}`,
    `-Dsolr.log.dir=${home}`,
  ];
  solr = resources.use(
    new JavaServer('solr', home, [...flags, ...properties, javaSource('RunSolr'), home, String(port)]),
  );
  await solr.start(isHealthy);
  for (const [file, content] of Object.entries(configSet))
    await request(
      `admin/configs?action=UPLOAD&overwrite=true&name=minimal&filePath=${file}`,
      content,
      'application/octet-stream',
    );
  await createCollection('articles');
});
afterAll(() => resources.disposeAsync());

it('shows a green status page with every server', async () => {
  const details = Array(3).fill({ ok: true });
  expect(await request('admin/zookeeper/status')).toMatchObject({ zkStatus: { status: 'green', details } });
});

it('indexes before and after a leader restart', async () => {
  await expectWorkingCollection();
  await zk.restartLeader();
  await expectWorkingCollection();
});

it('keeps its aliases, and creates new ones, after an undelete', async () => {
  for (const name of ['first', 'second']) await createAlias(name);
  await zk.deleteAndUndelete('/solr/aliases.json');
  await createAlias('third');
  for (const name of ['first', 'third']) await expectWorkingCollection(name);
});

it('keeps every index if it is stopped during a restore', async () => {
  await zk.backUp();
  await createCollection('later');
  await expectWorkingCollection();
  await solr.stop();
  await zk.restore();
  await solr.start(isHealthy);
  await expectWorkingCollection();
  await expect.poll(async () => JSON.stringify(await request('admin/cores'))).not.toContain('later_');
  expect(hasIndex('later')).toBe(true);
});
