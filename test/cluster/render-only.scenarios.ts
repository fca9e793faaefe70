// The chart applied with helm template, as Argo CD and similar tools do, under a writer.
import { afterAll, beforeAll, expect } from 'vitest';
import { until } from '../support/process/poll.ts';
import { Release } from './release.ts';
import { scenario } from './scenario.ts';

let release: Release;
beforeAll(async () => {
  release = await Release.create('rendered');
  await sync('membership=static', 3);
});
afterAll(() => release.namespace[Symbol.asyncDispose]());

async function sync(values: string, servers: number): Promise<void> {
  await release.applyRendered(`${values},servers=${servers}`);
  await release.untilSettled(servers);
}

const pinned = 'membership=dynamic,bootstrapServers=3';

scenario('rendered-over-static', () =>
  release.underWriter(3, async () => {
    await release.applyRendered('servers=5');
    const namesFix = async () =>
      /fix: .*ZK_MEMBERSHIP=dynamic/.test((await release.namespace.tryType('kubectl logs zk-4')).text);
    await until('the added pod to log the fix', namesFix, 120_000);
    await sync(pinned, 3);
  }),
);

scenario('rendered-pinned', async () => {
  const uid = await release.namespace.uidOf('zk-0');
  const measured = await release.underWriter(3, async () => {
    await sync(pinned, 1);
    await sync(pinned, 3);
  });
  expect(await release.namespace.uidOf('zk-0')).toBe(uid);
  return { ...measured, note: 'the remaining pod did not restart' };
});
