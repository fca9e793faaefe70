// Follows the fix for a user-supplied zoo.cfg that has only a TLS port, on servers with their own loopback interfaces.
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { launcherPath } from '../support/process/run.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const onlyFile = { ZK_REPLICAS: undefined, ZK_TICK_TIME: undefined };

/** TLS uses the default client port, so the fix must choose another. */
function writeZooCfg({ directory }: NamespacedServer, ensemble: NamespacedServers): string {
  const lines = [
    `dataDir=${directory}/data`,
    ...['tickTime=1000', 'initLimit=20', 'syncLimit=10', 'admin.enableServer=false', 'secureClientPort=2181'],
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    `ssl.keyStore.location=${ensemble.directory}/store.pem`,
    `ssl.trustStore.location=${ensemble.directory}/cert.pem`,
    ...ensemble.servers.map(({ id, host }) => `server.${id}=${host}:2888:3888`),
  ];
  mkdirSync(`${directory}/conf`);
  writeFileSync(`${directory}/conf/zoo.cfg`, `${lines.join('\n')}\n`);
  return `${directory}/conf/zoo.cfg`;
}

it.each([1, 3])('serves without remote plaintext after the fix, with %i servers', async (size) => {
  await using ensemble = await NamespacedServers.create(current, size);
  const createStore =
    'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=zk -keyout store.pem -out cert.pem && cat cert.pem >> store.pem';
  await execa('sh', ['-c', createStore], { cwd: ensemble.directory });
  for (const server of ensemble.servers) {
    const path = writeZooCfg(server, ensemble);
    const { stderr } = await server.exec([launcherPath('zk-entrypoint')], onlyFile);
    appendFileSync(
      path,
      extract(findFix(stderr, 'zoo-cfg-incomplete'), /^add (.*?) to /).replace(', ', '\n'),
    );
    server.start(onlyFile);
  }
  await ensemble.untilAllReady();
  const last = ensemble.server(size);
  expect(await sendCommand({ host: last.address, port: 2182, word: 'srvr', timeoutMs: 10_000 })).toEqual({
    kind: 'refused',
  });
  const zkCli = async (...command: readonly string[]) =>
    (await last.exec([`${ensemble.home}/bin/zkCli.sh`, '-server', '127.0.0.1:2182', ...command])).stdout;
  await zkCli('create', '/kept');

  await last.stop();
  if (size > 1) rmSync(`${last.directory}/data`, { recursive: true });
  last.start(onlyFile);
  await last.untilReady();
  expect(await zkCli('ls', '/')).toContain('[kept, zookeeper]');
});
