// Runs inside a pod, and writes the given number of megabytes to a server, in znodes of 100 kB below /large.
import { promisify } from 'node:util';
import { withSession } from '../support/client/clients.ts';

const [address = '', megabytes = ''] = process.argv.slice(2);
await withSession(address, async (client) => {
  const create = promisify<string, Buffer, string>(client.create.bind(client));
  await create('/large', Buffer.alloc(0));
  for (let index = 0; index < 10 * Number(megabytes); index++)
    await create(`/large/${index}`, Buffer.alloc(100_000, index));
});
process.exit(0);
