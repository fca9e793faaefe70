// Tests a server whose own name resolves to loopback, or to both address families. A preload script replaces the DNS lookup
// and the hosts file of the built command, and redirects its connections to a closed local port.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeData } from '../support/data-files/data-directories.ts';
import { closedPort } from '../support/fakes/fake-server.ts';
import { printedIds, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

/** Any machine can bind the wildcard address, so it stands in for the address of the host `pod`. */
const preload = (port: number, hosts: string): string => `
const addresses = { remote: '192.0.2.1', pod: '0.0.0.0' };
require('node:dns/promises').lookup = async (host) => [{ address: addresses[host] ?? '127.0.1.1', family: 4 }];
const fs = require('node:fs'), { readFileSync } = fs;
fs.readFileSync = (path, ...rest) => path === '/etc/hosts' ? ${JSON.stringify(hosts)} : readFileSync(path, ...rest);
const net = require('node:net'), { connect } = net;
net.connect = () => connect(${port}, '127.0.0.1');`;

it.each([
  [
    'listens on all addresses if a peer is remote',
    'own',
    'remote',
    undefined,
    ['listening-on-all-addresses'],
  ],
  ['warns if that is forbidden', 'own', 'remote', '127.0.0.1', ['own-address-not-local']],
  ['stays on loopback if its peers are there too', 'own', 'neighbor', undefined, []],
  ['stays on loopback if it is listed as localhost', 'localhost', 'remote', undefined, []],
])('%s', async (_title, host, peer, clientAddress, ids: readonly string[]) => {
  await expectAddressProblems(ids, {
    ZK_SERVERS: `${host}:2888:3888 ${peer}:2889:3889`,
    ZK_CLIENT_PORT_ADDRESS: clientAddress,
  });
});

const dualStack = '2001:db8::2 POD\n192.0.2.2 pod\n';

it.each([
  ['listens on all addresses if IPv6 is first', dualStack, {}, ['listening-on-all-addresses']],
  [
    'warns if that is forbidden',
    dualStack,
    { ZK_QUORUM_LISTEN_ON_ALL_IPS: 'false' },
    ['own-address-not-local'],
  ],
  ['keeps its address if IPv4 is first', dualStack, { KUBERNETES_SERVICE_HOST: '127.0.0.1' }, []],
  [
    'keeps its address if Java prefers IPv6',
    dualStack,
    { ZK_JVM_FLAGS: '-Djava.net.preferIPv6Addresses=true' },
    [],
  ],
  ['keeps its only address', '2001:db8::2 pod\n127.0.0.1 pod\n192.0.2.2 other # pod\n', {}, []],
])('in a pod, %s', async (_title, hosts, variables, ids: readonly string[]) => {
  const pod = {
    ZK_SERVERS: 'pod:2888:3888 remote:2888:3888',
    KUBERNETES_SERVICE_HOST: '::1',
    ZK_CLIENT_PORT_ADDRESS: undefined,
  };
  await expectAddressProblems(ids, { ...pod, ...variables }, hosts);
});

async function expectAddressProblems(ids: readonly string[], variables: NodeJS.ProcessEnv, hosts = '') {
  using directory = temporaryDirectory();
  const path = (name: string): string => join(directory.path, name);
  writeData({ dataDir: path('data'), dataLogDir: path('log') });
  writeFileSync(path('network.cjs'), preload(await closedPort(), hosts));
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_VERSION: '3.9.4',
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '1',
    ZK_WAIT_FOR_QUORUM: 'false',
    ...variables,
  };
  const command = withNodeFlags('zk-gen-config', '--require', path('network.cjs'));
  const { status, stderr } = await run('zk-gen-config', ['--wait'], environment, command);
  expect(status, stderr).toBe(0);
  expect(printedIds(stderr).filter((id) => id.includes('address'))).toEqual(ids);
  const listensOnAll = readFileSync(path('conf/zoo.cfg'), 'utf8').includes('quorumListenOnAllIPs=true');
  expect(listensOnAll).toBe(ids.includes('listening-on-all-addresses'));
}
