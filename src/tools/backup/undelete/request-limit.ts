// Measures the server's jute.maxbuffer, which no command reports. The server closes a connection that exceeds it.
import { type Connection, RequestError } from '../../../zookeeper/connection.ts';
import { sendPaddedRead } from '../../../zookeeper/requests.ts';

/** No server works with a lower limit. */
const minLimitBytes = 1024;
const closedCodes = ['ConnectionLoss', 'ECONNRESET', 'EPIPE'];

/**
 * Returns the size of the largest request that the server accepts, up to `neededBytes`. The first attempt has that full size,
 * and normally succeeds. If the server rejects it, a binary search finds the limit.
 * @throws {RequestError} if a session cannot be opened
 */
export async function findRequestLimit(
  connect: () => Promise<Connection>,
  neededBytes: number,
): Promise<number> {
  let [accepted, rejected] = [minLimitBytes, neededBytes + 1];
  let connection: Connection | undefined;
  for (let bytes = neededBytes; accepted + 1 < rejected; bytes = Math.floor((accepted + rejected) / 2)) {
    connection ??= await connect();
    try {
      await sendPaddedRead(connection, bytes);
      accepted = bytes;
    } catch (error) {
      if (!(error instanceof RequestError && closedCodes.includes(error.code))) throw error;
      await connection.close();
      connection = undefined;
      rejected = bytes;
    }
  }
  await connection?.close();
  return accepted;
}
