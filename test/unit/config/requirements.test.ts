// Tests the comparison of an input's restrictions with the effective configuration.
import { expect, it } from 'vitest';
import { findLackingRequirements } from '../../../src/config/requirements.ts';
import { parseProperties } from '../../../src/zookeeper/zoo-cfg.ts';

const parse = (text: string) => parseProperties(text.replaceAll(' ', '\n'));
const bothPorts = 'clientPort=2181 secureClientPort=2281';

it.each([
  ['sessionRequireClientSASLAuth=TRUE', '', ['client authentication']],
  ['enforce.auth.enabled=true', 'enforce.auth.enabled=false', ['client authentication']],
  ['sessionRequireClientSASLAuth=true', 'enforce.auth.enabled=true', []],
  ['sessionRequireClientSASLAuth=true sessionRequireClientSASLAuth=false', '', []],
  ['authProvider.1=Provider quorum.auth.enableSasl=true', '', []],
  [`${bothPorts} ssl.clientAuth=none`, 'clientPort=2181', ['a TLS client port']],
  [bothPorts, `${bothPorts} ssl.clientAuth=want`, ['client certificates']],
  ['secureClientPort=2281', bothPorts, ['TLS for remote clients']],
  [
    `${bothPorts} clientPortAddress=127.0.0.1`,
    bothPorts,
    ['TLS for remote clients', 'a loopback client address'],
  ],
  ['secureClientPort=2281', `${bothPorts} clientPortAddress=127.0.0.1`, []],
  ['clientPortAddress=[::1]', 'clientPortAddress=0.0.0.0', ['a loopback client address']],
  ['clientPortAddress=localhost', 'clientPortAddress=127.0.0.1', []],
  ['clientPortAddress=10.0.0.1', '', []],
  ['admin.enableServer=false', 'admin.enableServer=true', ['a closed AdminServer']],
  ['admin.serverAddress=127.0.0.1', 'admin.enableServer=true', ['a closed AdminServer']],
  ['admin.serverAddress=127.0.0.1', 'admin.enableServer=false', []],
  ['sslQuorum=true portUnification=true', '', ['outgoing quorum TLS']],
  ['sslQuorum=true', 'sslQuorum=true portUnification=true', ['incoming quorum TLS']],
  ['quorum.auth.learnerRequireSasl=true', '', ['outgoing quorum authentication']],
  ['quorum.auth.serverRequireSasl=true', '', ['incoming quorum authentication']],
])('compares %j with %j', (desired, effective, lacking) => {
  expect(findLackingRequirements(parse(desired), parse(effective), false).map(({ name }) => name)).toEqual(
    lacking,
  );
});

it('ignores the quorum ports of a standalone server', () => {
  expect(
    findLackingRequirements(parse('sslQuorum=true quorum.auth.serverRequireSasl=true'), [], true),
  ).toEqual([]);
});
