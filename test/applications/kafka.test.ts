// Tests the Kafka recipe of docs/clients.md through a leader restart, an undelete and a restore.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Ensemble } from '../support/applications/ensemble.ts';
import { applicationFlags, javaSource } from '../support/applications/jars.ts';
import { type JavaClient, JavaServer, startClient } from '../support/applications/processes.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { freePort } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';

const resources = new AsyncDisposableStack();
const restoreRecipe = readSectionCode('docs/clients.md', 'Kafka').join('');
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

/** Checks that a consumer receives every message, including a new one. */
async function expectWorkingTopic(): Promise<void> {
  await untilInSync();
  messages.push(`message-${messages.length}`);
  expect(await client.send(`append ${messages.at(-1)}`)).toBe(messages.join(' '));
}

beforeAll(async () => {
  const flags = await applicationFlags('kafka');
  zk = resources.use(await Ensemble.start());
  const addresses = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
  brokers = addresses.map((address, id) => configureBroker(id, address, flags));
  client = resources.use(startClient([...flags, javaSource('KafkaClient'), addresses.join()]));
  await start(brokers);
  await until('the topic to be created', async () => (await client.send('create')) === '2');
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

it('keeps all messages and the position of a consumer group after the documented restore', async () => {
  // The leader epoch must rise further than the elections after the restore raise it again.
  for (const id of ['0', '1', '0', '1', '0', '1'])
    await until(`broker ${id} to lead`, async () => (await client.send(`elect ${id}`)) === id);
  await expectWorkingTopic();
  expect(await client.send('consume')).toBe(messages.join(' '));
  const readCount = messages.length;
  await expectWorkingTopic();
  await stop(brokers);
  await zk.restore();
  await zk.shell(restoreRecipe);
  // If both brokers started together, the follower would count as in sync without having fetched.
  await brokers[1]?.start(async () => (await client.send('brokers')) === '1');
  await start(brokers.slice(0, 1));
  await expectWorkingTopic();
  expect(await client.send('consume')).toBe(messages.slice(readCount).join(' '));
});
