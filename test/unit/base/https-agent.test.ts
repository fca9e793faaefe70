// Tests the agent with a proxy that leaves a byte unread at the end of the TLS handshake, and with a slow server.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import tls from 'node:tls';
import { expect, it, vi } from 'vitest';
import { Bucket } from '../../../src/tools/backup/store/s3-client.ts';
import { download, openAgents } from '../../../src/tools/local/release/http.ts';
import { fakeServer } from '../../support/fakes/fake-server.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { createCertificate } from '../../support/server/certificates.ts';

const body = '<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>';

async function downloadRelease(url: string, ca: string, proxyEnv: NodeJS.ProcessEnv) {
  const agents = openAgents(proxyEnv);
  agents.tls.options.ca = ca;
  return String(await download(url, agents));
}

async function listBucket(url: string, ca: string, proxyEnv: NodeJS.ProcessEnv) {
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_REGION']) vi.stubEnv(name, 'test');
  vi.stubEnv('AWS_CONFIG_FILE', '/dev/null');
  vi.stubEnv('AWS_ENDPOINT_URL', url);
  const options = {
    forcePathStyle: true,
    defaultRegion: 'test',
    maxAttempts: 1,
    encryption: {},
    ca,
    proxyEnv,
  };
  const { files } = await (await Bucket.open('backups', options, () => {})).list('');
  return files[0]?.name;
}

it.each([
  ['downloads a release', downloadRelease, body],
  ['lists a bucket', listBucket, 'a'],
])('%s through a tunnel with an unread session ticket', async (_title, request, result) => {
  using directory = temporaryDirectory();
  const pem = readFileSync((await createCertificate(directory.path, 'IP:127.0.0.1')).pem, 'utf8');
  await using server = await fakeServer(() => {}, {
    make: (track) =>
      createServer({ key: pem, cert: pem }, (_, response) => response.end(body)).on('connection', track),
  });
  let tunnel: Socket | undefined;
  let bytesAhead = 0;
  await using proxy = await fakeServer((client) =>
    client.setNoDelay().once('data', () => {
      tunnel = client;
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      const upstream = connect(server.port, '127.0.0.1').on('error', () => client.destroy());
      client.pipe(upstream).on('data', (data: Buffer) => {
        client.write(data.subarray(bytesAhead));
        bytesAhead = 0;
      });
    }),
  );
  // The client calls this after its last read of the handshake. Every later TLS 1.3 record starts with the byte 23.
  using check = vi.spyOn(tls, 'checkServerIdentity').mockImplementation(() => {
    tunnel?.write(Buffer.of(23));
    bytesAhead = 1;
    return undefined;
  });
  expect(
    await request(`https://127.0.0.1:${server.port}`, pem, { HTTPS_PROXY: `http://127.0.0.1:${proxy.port}` }),
  ).toBe(result);
  expect([check.mock.calls.length, proxy.connections()]).toEqual([1, 1]);
});

it.each(['a direct connection', 'a tunnel'])(
  'lets a download over %s outlast the connection timeout',
  async (route) => {
    using directory = temporaryDirectory();
    const pem = readFileSync((await createCertificate(directory.path, 'IP:127.0.0.1')).pem, 'utf8');
    const slowServer = createServer({ key: pem, cert: pem }, (_, response) => {
      vi.advanceTimersByTime(600_000);
      response.end(body);
    });
    await using server = await fakeServer(() => {}, { make: (track) => slowServer.on('connection', track) });
    await using proxy = await fakeServer((client) =>
      client.once('data', () => {
        client.write('HTTP/1.1 200 OK\r\n\r\n');
        pipeline(client, connect(server.port, '127.0.0.1'), client, () => {});
      }),
    );
    const proxyEnv = route === 'a tunnel' ? { HTTPS_PROXY: `http://127.0.0.1:${proxy.port}` } : {};
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const result = downloadRelease(`https://127.0.0.1:${server.port}`, pem, proxyEnv);
    expect(await result.finally(() => vi.useRealTimers())).toBe(body);
  },
);
