// Tests dynamic membership with client and quorum TLS, where member lines publish no client address.
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { until } from '../support/process/poll.ts';
import { temporaryDirectory } from '../support/process/run.ts';
import { variantsInRun } from '../support/rotation.ts';
import type { NamespacedServer } from '../support/server/namespaced-servers.ts';
import { StatefulSet } from '../support/server/stateful-set.ts';
import { current, releases } from '../support/server/zookeeper-jars.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

const isRoot = process.getuid?.() === 0;
/** The newest release line also supports a TLS client port in member lines. */
const newest = releases.at(-1) ?? '';

describe.skipIf(!isRoot)('dynamic membership in a StatefulSet (needs root)', () => {
  it.each(variantsInRun([current, newest]))(
    'grows and shrinks with TLS on ZooKeeper %s',
    { timeout: 300_000 },
    async (release) => {
      using directory = temporaryDirectory();
      const authority = createAuthority('zk', valid);
      const names = [0, 1, 2].map((ordinal) => `zk-${ordinal}.zk-headless.test.svc.cluster.local`);
      const identity = authority.issue({ commonName: 'zk', names, validity: valid });
      const tls = join(directory.path, 'tls');
      projectSecret(tls, secretFiles(identity, [authority]));
      const environment = { ZK_TLS_DIR: tls, ZK_QUORUM_TLS_DIR: tls };
      await using set = await StatefulSet.create({ release, maxReplicas: 3, replicas: 1, environment });
      const [first] = set.pods as [NamespacedServer];
      for (const replicas of [1, 3, 1]) {
        await set.scale(replicas);
        let overview = '';
        await until(
          () => `${replicas} healthy members, got:\n${overview}\n${first.output.slice(-6000)}`,
          async () => {
            const { exitCode, stdout } = await set.runMember(first, ['status']);
            const serving = stdout.match(/ (?:leader|follower) .*:participant$/gm) ?? [];
            if (exitCode !== 0 || serving.length !== replicas) return false;
            overview = await set.overview(first);
            return /^ok: /m.test(overview);
          },
          200_000,
        );
        expect(overview.match(/^zk-\d .*(?:leader|follower)/gm)).toHaveLength(replicas);
      }
      // queryState uses the plaintext port, which is not reachable from outside the pod.
      expect(await set.queryState(first)).toBeUndefined();
    },
  );
});
