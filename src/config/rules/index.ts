// Runs the rules that check the settings against each other, the ensemble and the machine. All rules run, so that the
// operator sees every problem in one run, in the order in which the rules are listed here.

import type { Problem } from '../../base/problem.ts';
import type { ProblemId } from '../../base/problem-ids.ts';
import type { CustomConfig } from '../../compat/custom-config/index.ts';
import type { Ensemble } from '../../settings/members.ts';
import { parseProperties } from '../../zookeeper/zoo-cfg.ts';
import type { ConfigContext } from '../context.ts';
import { deferToScript } from '../jvm/choose-heap.ts';
import type { ServerHeap } from '../jvm/heap.ts';
import { authRules } from './auth.ts';
import { dynamicRules } from './dynamic.ts';
import { exposureRules } from './exposure.ts';
import { joinRules } from './join.ts';
import { maxBufferRules } from './max-buffer.ts';
import { memberListRules, memberSettingRules, portRules } from './members.ts';
import { memoryRules } from './memory.ts';
import { commandRules, storageRules, timingRules } from './operations.ts';
import { machineRules, versionRules } from './platform.ts';
import { quorumRules } from './quorum.ts';
import type { CustomConfigFiles, Rule, Rules } from './rule.ts';
import { secretRules } from './secrets.ts';
import { tlsRules } from './tls.ts';

const settingRules = (mode: ConfigContext['mode']) => ({
  ...versionRules,
  ...memberSettingRules,
  ...(mode === 'dynamic' ? dynamicRules : {}),
  ...timingRules,
  ...storageRules,
  ...maxBufferRules,
  ...commandRules,
  ...tlsRules,
  ...authRules,
  ...secretRules,
  ...machineRules,
});
const ensembleRules = { ...portRules, ...exposureRules, ...memberListRules, ...quorumRules, ...joinRules };

/** Every rule, keyed by the ID of its problem. */
export const rules = { ...settingRules('dynamic'), ...ensembleRules, ...memoryRules };

/** The ensemble and heap rules are skipped if the ensemble or heap could not be resolved. */
export function checkRules(
  context: ConfigContext,
  ensemble: Ensemble | undefined,
  heap: ServerHeap | undefined,
): readonly Problem[] {
  return [
    ...runRules(settingRules(context.mode), context),
    ...explainStaticMembership(context),
    ...(ensemble ? runRules(ensembleRules, { ...context, ensemble }) : []),
    ...(heap ? runRules(memoryRules, { ...context, heap }) : []).map((problem) =>
      deferToScript(problem, context),
    ),
  ];
}

/** Returns the errors that these settings would cause with ZK_MEMBERSHIP=dynamic. */
export function findDynamicConflicts(context: ConfigContext): readonly Problem[] {
  return runRules(dynamicRules, context).filter(({ severity }) => severity === 'error');
}

/** Returns notes that explain why ZK_MEMBERSHIP=auto selected static membership. */
function explainStaticMembership(context: ConfigContext): readonly Problem[] {
  const { settings } = context;
  if (settings.origins.membership?.text !== 'auto' || context.mode === 'dynamic') return [];
  return findDynamicConflicts(context).map(({ subject, message, fix }) => ({
    id: 'auto-stays-static',
    severity: 'note',
    subject,
    message: `using static membership, so scaling requires a rolling restart: ${message}`,
    fix,
  }));
}

function runRules<S extends ConfigContext>(ruleSet: Rules<S>, context: S): readonly Problem[] {
  // Object.entries widens the problem IDs to strings.
  const entries = Object.entries(ruleSet) as [ProblemId, Rule<S>][];
  return entries.flatMap(([id, rule]) => runRule(id, rule, context));
}

function runRule<S extends ConfigContext>(id: ProblemId, rule: Rule<S>, context: S): readonly Problem[] {
  const { settings, customConfig } = context;
  if (rule.reads.some((name) => settings.invalid.has(name))) return [];
  if (customConfig && rule.withCustomConfig === 'skipped') return [];
  const findings = [rule.find(context) ?? []].flat();
  const { severity, isExemptFromStrict } = rule;
  const problems = findings.map((finding) => ({
    id,
    severity,
    ...(isExemptFromStrict && { isExemptFromStrict }),
    ...finding,
  }));
  const treatment = rule.withCustomConfig;
  if (!customConfig || treatment === 'unchanged') return problems;
  return problems.map((problem) => ({
    ...problem,
    ...(typeof treatment === 'function' && { fix: treatment(listFiles(customConfig), context) }),
    isExemptFromStrict: true,
  }));
}

function listFiles({ path, text }: CustomConfig): CustomConfigFiles {
  return { path, membersPath: new Map(parseProperties(text)).get('dynamicConfigFile')?.trim() ?? path };
}
