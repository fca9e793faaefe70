// Tests that the exchange with peers can run indefinitely. wait.test.ts covers the protocol.
import { setImmediate } from 'node:timers/promises';
import { promiseHooks } from 'node:v8';
import { expect, it } from 'vitest';
import { Exchange } from '../../../../src/startup/peers/exchange.ts';
import { systemPeerIo } from '../../../../src/startup/peers/io.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import { localState } from '../../../support/fixtures/peer-states.ts';

it('accumulates no pending promises', async ({ onTestFinished }) => {
  const exchange = new Exchange(
    {
      program: 'zk-entrypoint',
      self: localState({}),
      notes: [],
      members: parseMemberList([]),
      lastMembers: undefined,
      otherMembers: [{ id: 2, host: 'zk-1', serverPort: 2888, electionPort: 3888, role: 'participant' }],
      clientPort: 2181,
      address: undefined,
      checkInputs: () => {},
    },
    {
      ...systemPeerIo,
      network: { ...systemPeerIo.network, lookup: async () => ({ kind: 'failed', code: 'ENOTFOUND' }) },
      listen: async () => ({ close: async () => {} }),
      pause: () => setImmediate(),
    },
    new Map(),
  );
  await exchange.open();
  onTestFinished(() => exchange.close());
  const queries = 500;
  let pending = 0;
  const stopCounting = promiseHooks.createHook({ init: () => pending++, settled: () => pending-- });
  onTestFinished(() => stopCounting());
  for (let count = 0; count < queries; count++) await exchange.waitForNextReply();
  expect(pending).toBeLessThan(queries / 2);
});
