import { expect, it } from 'vitest';
import { localAddress } from '../../../src/server/local-address.ts';
import type { SettingValues } from '../../../src/settings/table.ts';

it.each([
  ['no bind address', {}, '127.0.0.1'],
  ['a wildcard address', { clientPortAddress: '0.0.0.0' }, '127.0.0.1'],
  ['a bind address', { clientPortAddress: '10.0.0.1' }, '10.0.0.1'],
  ['required TLS', { clientPortAddress: '10.0.0.1', tlsDir: '/tls', clientTls: 'require' }, '127.0.0.1'],
  ['optional TLS', { clientPortAddress: '10.0.0.1', tlsDir: '/tls', clientTls: 'allow' }, '10.0.0.1'],
])('reaches the plaintext port of a server with %s', (_title, values, host) => {
  expect(localAddress({ clientPort: 2181, ...values } as SettingValues)).toEqual({ host, port: 2181 });
});
