// Runs plain ZooKeeper in the compat image as a stand-in for the official image, and fills it with data to migrate.
import { Writer } from '../client/clients.ts';
import type { Container } from './containers.ts';

export const quickJvm = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';

/** @param entries additional zoo.cfg lines, which override the defaults */
export function plainServerScript(entries: readonly string[]): string {
  const zooCfg = `dataDir=/data dataLogDir=/datalog clientPort=2181 tickTime=2000 initLimit=5 syncLimit=2 snapCount=50 preAllocSize=64 ${entries.join(' ')}`;
  return `echo $ZOO_MY_ID >/data/myid; echo '${zooCfg}' | tr ' ' '\\n' >/tmp/zoo.cfg
    exec java ${quickJvm} -cp '/opt/zookeeper/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg`;
}

/** Returns the server's client address. */
export async function untilServing(server: Container) {
  await server.untilSucceeds(['zk-ok', '--ready', '--host', '127.0.0.1:2181']);
  return `${Object.values((await server.inspect()).addresses)[0]}:2181`;
}

export async function writeSeveralLogs(address: string, path = '/writes') {
  const writer = new Writer([address], path, 1);
  writer.start();
  await writer.untilWritten(200).finally(() => writer.stop());
  return writer;
}
