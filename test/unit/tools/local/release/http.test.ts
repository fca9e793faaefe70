// Tests which proxy a download uses, and that it does not wait forever for a tunnel.
import { expect, it } from 'vitest';
import { download, openAgents } from '../../../../../src/tools/local/release/http.ts';
import { answering, fakeServer } from '../../../../support/fakes/fake-server.ts';

const forbid = answering('HTTP/1.1 403 Forbidden\r\n\r\n');

it.each([
  ['uses', 'HTTPS_PROXY', '127.0.0.1', 'https'],
  ['uses', 'https_proxy', 'me:secret@127.0.0.1', 'https'],
  ['uses', 'HTTP_PROXY', '127.0.0.1', 'http'],
  ['ignores', 'HTTPS_PROXY', 'socks5://127.0.0.1', 'https'],
])('%s %s=%s:PORT for an %s mirror', async (result, name, host, scheme) => {
  await using proxy = await fakeServer(forbid);
  await using mirror = await fakeServer(forbid);
  const agents = openAgents({ http_proxy: '', [name]: `${host}:${proxy.port}` });
  await expect(download(`${scheme}://127.0.0.1:${mirror.port}`, agents)).rejects.toThrow(
    'cannot be downloaded',
  );
  expect([proxy.connections(), mirror.connections()]).toEqual(result === 'uses' ? [1, 0] : [0, 1]);
});

it.each(['NO_PROXY', 'no_proxy'])('bypasses the proxy for the first host in %s', async (name) => {
  await using proxy = await fakeServer(forbid);
  await using mirror = await fakeServer(forbid);
  const agents = openAgents({ HTTP_PROXY: `127.0.0.1:${proxy.port}`, [name]: '127.0.0.1,corp.example' });
  await expect(download(`http://127.0.0.1:${mirror.port}`, agents)).rejects.toThrow('HTTP status 403');
  expect([proxy.connections(), mirror.connections()]).toEqual([0, 1]);
});

it.each([
  ['never answers', ''],
  ['opens a tunnel and forwards nothing', 'HTTP/1.1 200 OK\r\n\r\n'],
])('gives up on a proxy that %s', async (_title, reply) => {
  await using proxy = await fakeServer((socket) => socket.once('data', () => socket.write(reply)));
  const agents = openAgents({ HTTPS_PROXY: `http://127.0.0.1:${proxy.port}` });
  // This shortens the timeout only if there is one.
  agents.tls.options.timeout &&= 300;
  await expect(download('https://mirror.example', agents)).rejects.toThrow('cannot be downloaded');
});
