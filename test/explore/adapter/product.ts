// Connects the model to the product code: startup, the reconciler and the operator's commands.

import { findServingEnsemble } from '../../../src/startup/decision/lineage.ts';
import { checkRecoveryRequest } from '../../../src/startup/decision/recovery-check.ts';
import { buildRecoveryRequest } from '../../../src/startup/decision/recovery-request.ts';
import { checkCutOver } from '../../../src/tools/member/cut-over/check.ts';
import { planStep } from '../../../src/tools/member/plan.ts';
import type { ServerReport } from '../../../src/tools/member/server-report.ts';
import { parseDynamicConfig } from '../../../src/volume/membership/format.ts';
import { createExpiry, defaultLifetimeMs, renderExpiry } from '../../../src/volume/records/expiry.ts';
import { parseHistory, renderHistory } from '../../../src/volume/records/history-json.ts';
import { renderRequest } from '../../../src/volume/records/marker.ts';
import { lastSyncToken } from '../../../src/volume/volume.ts';
import { idOf } from '../../../src/zookeeper/ensemble-id.ts';
import { parsePublishedState, publishedPath } from '../../../src/zookeeper/published-state.ts';
import { memoize } from '../model/intern.ts';
import type { Product } from '../model/product.ts';
import type { Configuration } from '../model/state.ts';
import { desiredMembers, survey } from './network.ts';
import { afterDeadline, forceResync, hasAcceptedRequest, restoredVolume, stageRestore } from './requests.ts';
import { productRules, type Rules, runPipeline } from './startup.ts';
import { buildInputs, formatConfiguration, paths, toModelConfiguration, withFile } from './volume.ts';

export function createProduct(overrides: Partial<Rules> = {}): Product {
  const rules = { ...productRules, ...overrides };
  return {
    start(state, server) {
      const startup = runPipeline(rules, state, server);
      if (rules.honorsSnapshotSync || !startup.jvm) return startup;
      return { ...startup, jvm: { ...startup.jvm, forcesSnapshots: false } };
    },

    // A reconciler that never delays makes every change that a delaying reconciler makes, plus the intermediate changes.
    reconfigure: memoize((configuration, replicas, serving) => {
      const committed = parseDynamicConfig(formatConfiguration(configuration)).servers;
      const step = planStep({
        committed,
        desired: desiredMembers(replicas),
        myId: Math.min(...serving),
        addPolicy: 'all',
        readyIds: new Set(serving),
        mayDelay: false,
      });
      if (step.kind !== 'change') return undefined;
      return [
        ...configuration.voters.filter((id) => !step.leave.includes(id)),
        ...step.join.map(({ id }) => id),
      ].sort();
    }),

    cutOver({ servers, requestedVoters: voters }, committed) {
      if (voters === undefined || voters.join() === committed.voters.join()) return undefined;
      const toList = (configuration: Configuration) => parseDynamicConfig(formatConfiguration(configuration));
      const reports = servers.flatMap(({ id, jvm, leader }): [number, ServerReport][] =>
        jvm && leader
          ? [
              [
                id,
                {
                  mode: 'follower',
                  list: toList(jvm.configuration),
                  startup: parsePublishedState(jvm.environment),
                },
              ],
            ]
          : [],
      );
      const target = toList({ ...committed, voters }).servers;
      return checkCutOver({ current: toList(committed), target, reports: new Map(reports) }).length === 0
        ? voters
        : undefined;
    },

    recover(state, server, flags) {
      const { self, peers } = survey(state, server);
      if (self.content !== 'data' || server.leader || checkRecoveryRequest(self, peers, flags).rejection)
        return undefined;
      const inputs = buildInputs(server.id, state.deployment, server.disk);
      const expiry = renderExpiry(createExpiry(inputs, defaultLifetimeMs));
      const request = buildRecoveryRequest(
        self,
        peers,
        { ...flags, expiry },
        lastSyncToken(inputs.volume.fingerprint),
      );
      return { ...server.disk, marker: renderRequest(request) };
    },

    // The command's safety check is omitted, because startup must not depend on it.
    resync(state, server, confirmsEnsemble) {
      const ensemble = confirmsEnsemble
        ? idOf(findServingEnsemble(survey(state, server).peers)?.identity)
        : '';
      return server.disk.log && withFile(server.disk, paths.resyncRequest, ensemble);
    },

    forget({ id, disk, leader }) {
      const { committed } = disk;
      const { version } = disk.proposal ?? toModelConfiguration(disk.files[paths.proposalCopy] ?? '');
      if (leader || committed?.voters.join() !== `${id}` || version <= committed.version) return undefined;
      return withFile(
        { ...disk, committed: { ...committed, version }, proposal: undefined },
        paths.proposalCopy,
        undefined,
      );
    },

    restore: restoredVolume,
    stageRestore,
    forceResync,
    afterDeadline,
    hasAcceptedRequest,

    withoutIdentity(server) {
      const { disk, jvm } = server;
      const history = parseHistory(disk.files[paths.history]);
      const started = parsePublishedState(jvm?.environment ?? '');
      if (!history || !jvm || !started) return server;
      return {
        ...server,
        disk: withFile(disk, paths.history, renderHistory({ ...history, ensemble: undefined })),
        jvm: {
          ...jvm,
          environment: publishedPath({ voters: started.voters, startedAs: started.startedAs }) ?? '',
        },
      };
    },
  };
}
