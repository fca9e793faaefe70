// Applies the chart with `helm template`, as Argo CD and similar tools do, while a client writes.
import { until } from '../support/process/poll.ts';
import { Release } from './release.ts';
import { scenario, shareDeployment } from './scenario.ts';

let release: Release;
shareDeployment(async () => {
  release = await Release.create('rendered');
  await sync('membership=static', 3);
});

async function sync(values: string, servers: number): Promise<void> {
  await release.applyRendered(`${values},servers=${servers}`);
  await release.untilSettled(servers);
}

const pinned = 'membership=dynamic,bootstrapServers=3';

scenario('rendered-over-static', () =>
  release.measureDuring(3, () =>
    release.namespace.withoutReplacing(['zk-0', 'zk-1', 'zk-2'], async () => {
      await release.applyRendered('servers=5');
      const fix = /fix: the ensemble has static membership: .*restore the previous ZK_REPLICAS.* scale back/;
      const hasLoggedFix = async () => fix.test((await release.namespace.tryShell('kubectl logs zk-4')).text);
      await until('the added pod to log the fix', hasLoggedFix, 120_000);
      await sync('membership=static', 3);
    }),
  ),
);

scenario('rendered-pinned', async () => {
  await sync(pinned, 3);
  const measurements = await release.measureDuring(3, () =>
    release.namespace.withoutReplacing(['zk-0'], async () => {
      await sync(pinned, 1);
      await sync(pinned, 3);
    }),
  );
  return { ...measurements, note: 'the remaining pod did not restart' };
});
