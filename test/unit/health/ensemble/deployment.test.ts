// Tests when zk-ok --all accepts the reply on a server's other client port.
import { expect, it } from 'vitest';
import { retryOnOtherPort } from '../../../../src/health/ensemble/deployment.ts';
import { notServing } from '../../../../src/zookeeper/status.ts';
import { srvrReply } from '../../../support/fixtures/replies.ts';

it.each([
  ['reports a server that waits on its plaintext port', {}, notServing, 'answer'],
  ['does not hide a closed TLS port behind a healthy reply', {}, srvrReply('leader'), 'closed'],
  ['finds a running server on its TLS port', undefined, srvrReply('leader'), 'answer'],
])('%s', async (_title, tls, text, kind) => {
  const deployment = { queryEitherPort: async () => ({ kind: 'answer' as const, text }) };
  const response = { host: 'zk-0', port: 2281, tls, reply: { kind: 'closed' as const } };
  expect((await retryOnOtherPort(deployment, response, 'srvr', 0)).reply.kind).toBe(kind);
});
