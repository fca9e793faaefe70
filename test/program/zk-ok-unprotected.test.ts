// Tests which members `zk-ok --all` reports as unprotected, against fake servers.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fakeServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';

const plain = 'Environment:\njava.class.path=/lib/zookeeper.jar\n';
const published = 'Environment:\njava.class.path=/lib/zookeeper.jar:/zk-bootstrap/voters/1,2/same\n';
const forbidden = 'envi is not executed because it is not in the whitelist.\n';

// Columns: title, each member's envi reply, whether the first member's volume has a lock file, reported members.
it.each<readonly [string, readonly string[], boolean, readonly number[]]>([
  ['reports a peer that publishes no state', [published, plain], true, [1]],
  ['reports the local server by its volume', [forbidden, forbidden], false, [0]],
  ['accepts members that forbid envi', [forbidden, forbidden], true, []],
  ['accepts a single server that publishes no state', [plain], true, []],
])('%s', async (_title, replies, hasLockFile, reported) => {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(temporaryDirectory());
  const ports: number[] = [];
  for (const envi of replies) {
    const srvr = srvrReply(ports.length === 0 ? 'leader' : 'follower');
    const server = await fakeServer(
      (socket) => void socket.once('data', (word) => socket.end(String(word) === 'envi' ? envi : srvr)),
    );
    ports.push(stack.use(server).port);
  }
  const members = ports.map((port, index) => `server.${index + 1}=127.0.0.1:1:2;${port}\n`);
  writeFileSync(join(path, 'zoo.cfg'), `dataDir=${path}\n${members.join('')}`);
  writeFileSync(join(path, 'myid'), '1');
  mkdirSync(join(path, 'version-2'));
  if (hasLockFile) writeFileSync(join(path, 'zk-bootstrap.lock'), '');

  const { status, stderr } = await run('zk-ok', ['--all', '--timeout', '30000'], { ZK_CONF_DIR: path });
  const names = /server-unprotected\]: (.*) started/.exec(stderr)?.[1]?.split(', ') ?? [];
  expect({ status, names }).toEqual({
    status: 0,
    names: reported.map((index) => `127.0.0.1:${ports[index]}`),
  });
});
