// Finds out whether a host is this machine, by binding to its addresses.
import { createServer } from 'node:net';
import { errorCode } from '../../problem.ts';
import { lookup } from './lookup.ts';

/** Undefined if the name does not resolve. */
export async function locate(host: string): Promise<'local' | 'remote' | undefined> {
  const found = await lookup(host);
  if (found.kind !== 'found') return undefined;
  const areLocal = await Promise.all(found.addresses.map(({ address }) => isLocal(address)));
  return areLocal.includes(true) ? 'local' : 'remote';
}

function isLocal(address: string): Promise<boolean> {
  return new Promise((settle) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error) => settle(!['EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(errorCode(error))));
    server.listen({ host: address, port: 0 }, () => server.close(() => settle(true)));
  });
}
