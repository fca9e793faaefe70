// Tests the Kafka recipe of docs/clients.md through a leader restart, an undelete and a restore.
import { globSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Ensemble } from '../support/applications/ensemble.ts';
import { applicationFlags, javaSource } from '../support/applications/jars.ts';
import { type JavaClient, JavaServer, startClient } from '../support/applications/processes.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { freePort } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';

const resources = new AsyncDisposableStack();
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

it('keeps all messages, and stores new ones, after the documented restore', async () => {
  // Each restart raises the leader epoch above the one in the backup.
  for (const broker of brokers) {
    await stop([broker]);
    await start([broker]);
    await expectWorkingTopic();
  }
  await stop(brokers);
  await zk.restore();
  await zk.shell(readSectionCode('docs/clients.md', 'Kafka').join(''));
  for (const file of globSync(`${zk.directory}/kafka-*/*/leader-epoch-checkpoint`)) rmSync(file);
  // If both brokers started together, the follower would count as in sync without having fetched.
  await brokers[1]?.start(async () => (await client.send('brokers')) === '1');
  await start(brokers.slice(0, 1));
  await expectWorkingTopic();
});
