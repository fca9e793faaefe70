// Tests the Kafka recipe of docs/clients.md through a leader restart, an undelete and a restore.
import { globSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Ensemble } from '../support/applications/ensemble.ts';
import { applicationFlags, javaSource } from '../support/applications/jars.ts';
import { type JavaClient, JavaServer, startClient } from '../support/applications/processes.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { freePort } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';

const resources = new AsyncDisposableStack();
const [restoreRecipe = '', moveFunction = ''] = readSectionCode('docs/clients.md', 'Kafka');
const [, moveCall = ''] = /`(move_later_topics [^`]+)`/.exec(readFileSync('docs/clients.md', 'utf8')) ?? [];
const messages: string[] = [];
let zk: Ensemble;
let brokers: readonly JavaServer[];
let client: JavaClient;

function configureBroker(id: number, address: string, flags: readonly string[]): JavaServer {
  const name = `kafka-${id}`;
  const properties = [
    ...readSectionCode('docs/clients.md', 'Kafka', 'properties').map((recipe) => zk.localize(recipe)),
    `broker.id=${id}`,
    `listeners=PLAINTEXT://${address}`,
    `log.dirs=${zk.directory}/${name}`,
    'log.cleaner.dedupe.buffer.size=2000000',
    'offsets.topic.num.partitions=1',
    'offsets.topic.replication.factor=2',
    'group.initial.rebalance.delay.ms=0',
  ];
  const file = `${zk.directory}/${name}.properties`;
  writeFileSync(file, properties.join('\n'));
  return resources.use(new JavaServer(name, zk.directory, [...flags, 'kafka.Kafka', file]));
}

async function start(stopped: readonly JavaServer[]): Promise<void> {
  await Promise.all(
    stopped.map((broker) => broker.start(async () => (await client.send('brokers')) === '2')),
  );
}

async function stop(running: readonly JavaServer[]): Promise<void> {
  for (const broker of running) await broker.stop();
}

async function untilInSync(): Promise<void> {
  await until('both replicas to be in sync', async () => (await client.send('in-sync')) === '2');
}

async function createTopic(name: string): Promise<void> {
  await until(`the topic ${name} to be created`, async () => (await client.send(`create ${name}`)) === '2');
}

/** Runs the documented call with other paths, which are relative to the test's directory. */
function moveLaterTopics(logDir: string, destination: string): Promise<string> {
  const call = moveCall.replace('/mnt/kafka/data', logDir).replace('/mnt/saved', destination);
  return zk.shell(`${moveFunction}${call}`);
}

/** Returns the names of the files that match a pattern in the test's directory. */
function listNames(...patterns: readonly string[]): readonly string[] {
  return globSync(patterns, { cwd: zk.directory })
    .map((path) => basename(path))
    .sort();
}

/** Checks that a consumer receives every message, including a new one. */
async function expectWorkingTopic(): Promise<void> {
  await untilInSync();
  messages.push(`message-${messages.length}`);
  expect(await client.send(`append events ${messages.at(-1)}`)).toBe(messages.join(' '));
}

beforeAll(async () => {
  const flags = await applicationFlags('kafka');
  zk = resources.use(await Ensemble.start());
  const addresses = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
  brokers = addresses.map((address, id) => configureBroker(id, address, flags));
  client = resources.use(startClient([...flags, javaSource('KafkaClient'), addresses.join()]));
  await start(brokers);
  await createTopic('events');
  await createTopic('recreated');
  // This request creates the topic that stores the group's position, so that the backup includes it.
  expect(await client.send('positions')).toBe('0');
  await untilInSync();
  // No producer has an ID yet, so a restore of this backup issues all of them again.
  await zk.backUp();
});
afterAll(() => resources.disposeAsync());

it('delivers messages before and after a leader restart', async () => {
  await expectWorkingTopic();
  await zk.restartLeader();
  await expectWorkingTopic();
});

it('keeps a topic working after an undelete', async () => {
  // A broker's restart raises the version of the partition's state.
  await stop(brokers.slice(1));
  await start(brokers.slice(1));
  await expectWorkingTopic();
  await zk.deleteAndUndelete('/kafka/brokers/topics/events');
  await expectWorkingTopic();
});

it('rejects the restore recipe while brokers are running', async () => {
  await expect(zk.shell(restoreRecipe)).rejects.toThrow('failed: stop these brokers');
});

it('fails the restore recipe without partitions, or if it cannot read or write one', async () => {
  const cli = (...commands: readonly string[]): Promise<string> =>
    zk.shell(`zkCli.sh -server 127.0.0.1:2181 <<'END'\n${commands.join('\n')}\nEND`);
  const recipe = restoreRecipe.replace('CHROOT=/kafka', 'CHROOT=');
  const parents = ['/brokers', '/brokers/partitions', '/brokers/partitions/0'];
  const state = `${parents.at(-1)}/state`;
  await cli('create /latest_producer_id_block', ...parents.map((path) => `create ${path}`));
  await expect(zk.shell(recipe)).rejects.toThrow('failed: no partitions');
  await cli(`create ${state}`);
  await expect(zk.shell(recipe)).rejects.toThrow('failed: cannot read every partition');
  await cli(`set ${state} {"leader_epoch":1}`, `setAcl ${state} world:anyone:r`);
  await expect(zk.shell(recipe)).rejects.toThrow('failed: not every value was stored');
});

it('moves only the partitions of unlisted topics, and nothing without a list or a safe destination', async () => {
  const id = 'a'.repeat(32);
  const kept = [
    '__cluster_metadata-0',
    'a.b-0',
    'a.b-10',
    `a.b-2.${id}-future`,
    `gone-0.${id}-delete`,
    'lost+found',
  ];
  const later = ['-v-0', '.hidden-0', 'a-0', 'a.b-1-0', 'a_b-0', `later-0.${id}-future`];
  const files = ['meta.properties', 'notes-1'];
  for (const name of [...kept, ...later]) mkdirSync(`${zk.directory}/log dir/${name}`, { recursive: true });
  for (const name of files) writeFileSync(`${zk.directory}/log dir/${name}`, '');
  mkdirSync(`${zk.directory}/aside`);
  const list = `${zk.directory}/kafka-topics.txt`;

  // A failed listing also invalidates the list of an earlier run.
  writeFileSync(list, 'a.b\n');
  await expect(zk.shell(restoreRecipe.replace('CHROOT=/kafka', 'CHROOT=/wrong'))).rejects.toThrow(
    'failed: cannot list',
  );
  await expect(moveLaterTopics('"log dir"', 'aside')).rejects.toThrow('failed: no topics');
  renameSync(list, `${list}.old`);
  await expect(moveLaterTopics('"log dir"', 'aside')).rejects.toThrow('failed: no topics');
  writeFileSync(list, 'a.b\n');
  await expect(moveLaterTopics('.', 'aside')).rejects.toThrow('failed: the first argument');
  for (const destination of ['', 'missing', '"log dir"', '"log dir/lost+found"', 'kafka-0'])
    await expect(moveLaterTopics('"log dir"', destination)).rejects.toThrow('failed: the second argument');
  expect(listNames('aside/*')).toEqual([]);

  await moveLaterTopics('"log dir"', 'aside');
  expect(listNames('aside/*/*', 'aside/*/.*')).toEqual(later);
  expect(listNames('log dir/*', 'log dir/.*')).toEqual([...kept, ...files]);
});

it('keeps all messages and the position of a consumer group after the documented restore', async () => {
  // The leader epoch must rise further than the elections after the restore raise it again.
  for (const id of ['0', '1', '0', '1', '0', '1'])
    await until(`broker ${id} to lead`, async () => (await client.send(`elect ${id}`)) === id);
  await expectWorkingTopic();
  expect(await client.send('consume')).toBe(messages.join(' '));
  const readCount = messages.length;
  await expectWorkingTopic();
  expect(await client.send('delete recreated')).toBe('deleted');
  for (const topic of ['later', 'recreated']) {
    await createTopic(topic);
    await untilInSync();
    expect(await client.send(`append ${topic} old`)).toBe('old');
  }
  await stop(brokers);
  await zk.restore();
  await zk.shell(restoreRecipe);
  mkdirSync(`${zk.directory}/saved`);
  for (const logDir of ['kafka-0', 'kafka-1']) {
    await moveLaterTopics(logDir, 'saved');
    renameSync(`${zk.directory}/${logDir}/recreated-0`, `${zk.directory}/saved/${logDir}-recreated-0`);
  }
  // If both brokers started together, the follower would count as in sync without having fetched.
  await brokers[1]?.start(async () => (await client.send('brokers')) === '1');
  await start(brokers.slice(0, 1));
  await expectWorkingTopic();
  expect(await client.send('consume')).toBe(messages.slice(readCount).join(' '));
});

it('accepts messages in topics that were created after the backup, and keeps their old directories', async () => {
  await createTopic('later');
  for (const topic of ['later', 'recreated']) expect(await client.send(`append ${topic} new`)).toBe('new');
  expect(listNames('saved/later-topics-*/*')).toEqual(['later-0', 'later-0']);
});
