// Tests point-in-time recovery from a recursive delete, with concurrent writes and frequent snapshots.
import { join } from 'node:path';
import type zookeeper from 'node-zookeeper-client';
import { expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { Writer, withSession } from '../support/client/clients.ts';
import { readTree } from '../support/client/tree.ts';
import { quickJvmFlags } from '../support/process/quick-start.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { Pods } from '../support/server/pods.ts';
import { releaseHome } from '../support/server/release-home.ts';
import { releaseMatrix } from '../support/server/zookeeper-jars.ts';

const jvmFlags = `${quickJvmFlags} -Dzookeeper.snapCount=40 -Dzookeeper.preAllocSize=64`;
const paths = ['/app', ...Array.from({ length: 100 }, (_, index) => `/app/${index}`)];

function commit(transaction: zookeeper.Transaction): Promise<void> {
  return new Promise((resolve, reject) => transaction.commit((error) => (error ? reject(error) : resolve())));
}

type Tree = ReadonlyMap<string, string>;

function subtree(prefix: string, tree: Tree): Tree {
  return new Map([...tree].filter(([path]) => path.startsWith(prefix)));
}

async function lastZxid(port: number): Promise<bigint> {
  const reply = await sendCommand({ host: '127.0.0.1', port, word: 'srvr', timeoutMs: 30_000 });
  return BigInt(/Zxid: (\w+)/.exec(reply.kind === 'answer' ? reply.text : '')?.[1] ?? 'no zxid');
}

it.each(releaseMatrix())(
  'restores ZooKeeper %s to the transaction before a recursive delete',
  async (release) => {
    using directory = temporaryDirectory();
    await using pods = await Pods.create(1, {
      ZK_HOME: await releaseHome(release, directory.path),
      ZK_JVM_FLAGS: jvmFlags,
    });
    const pod = pods.pod(1);
    const succeed = async (name: string, ...args: readonly string[]): Promise<string> => {
      const { status, stdout, stderr } = await run(name, args, pod.environment());
      expect(status, stderr).toBe(0);
      return stdout;
    };
    pod.start();
    await pod.untilServing();
    await withSession(pod.address, (client) =>
      commit(paths.reduce((all, path) => all.create(path, Buffer.from(path)), client.transaction())),
    );
    const app = subtree('/app', await readTree(pod.address));

    const writer = new Writer([pod.address], '/writes', 2);
    await using _ = { [Symbol.asyncDispose]: () => writer.stop() };
    writer.start();
    await writer.untilWritten(150);
    const acknowledged = writer.acknowledged.map((name) => `/writes/${name}`);
    // Delete as zkCli's deleteall does: with multi operations, children first.
    await withSession(pod.address, async (client) => {
      for (const path of paths.toReversed()) await commit(client.transaction().remove(path, -1));
    });
    await writer.untilWritten(100);

    const backup = join(directory.path, 'backup.tar');
    await succeed('zk-backup', '--all', `--output=${backup}`);
    // Find the first delete in the backup's log, and restore to the transaction before it.
    const [, firstDelete = ''] =
      /(0x\w+) +0x\w+ +multi:delete/.exec(await succeed('zk-backup', 'log', '--path=/app', backup)) ?? [];
    const target = BigInt(firstDelete) - 1n;
    // Without a confirmation flag, zk-restore rejects the request and prints the flag to use.
    const [replace = ''] =
      /--replace=0x\w+/.exec((await run('zk-restore', [backup], pod.environment())).stderr) ?? [];
    await writer.untilWritten(5);
    await succeed('zk-restore', replace, `--to-zxid=0x${target.toString(16)}`, backup);
    await writer.stop();
    // Each entry starts with the zxid that created the znode.
    const written = [...subtree('/writes', await readTree(pod.address))].filter(
      ([, stat]) => BigInt(`0x${stat.slice(0, 16)}`) <= target,
    );
    const seenByClients = await lastZxid(pod.ports.client);

    await pod.stop();
    pod.start();
    await pod.untilServing();
    expect(await lastZxid(pod.ports.client)).toBeGreaterThan(seenByClients);
    const restored = await readTree(pod.address);
    expect(subtree('/app', restored)).toEqual(app);
    expect([...subtree('/writes', restored).keys()].sort()).toEqual(written.map(([path]) => path).sort());
    expect(acknowledged.filter((path) => !restored.has(path))).toEqual([]);
    expect(pod.output).not.toMatch(/digest mismatch|Digests are not matching/i);
  },
);
