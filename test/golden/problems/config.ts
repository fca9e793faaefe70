// Cases that trigger the problems of src/config. The rule cases are shared with the unit tests.

import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { unknownVariables } from '../../../src/compat/images/known-variables.ts';
import { classifyExtraKeys } from '../../../src/config/extra-keys.ts';
import { commandLineJvmFlags } from '../../../src/config/jvm/flags.ts';
import { resolveHeap } from '../../../src/config/jvm/heap.ts';
import { strictModeError } from '../../../src/server/report.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { buildImageServer } from '../../support/fixtures/dialects.ts';
import { findRuleProblems } from '../../support/fixtures/rules.ts';
import { buildSettings } from '../../support/fixtures/settings.ts';
import { ruleCases } from '../../unit/config/rules/cases.ts';
import type { ProblemCase } from './case.ts';

const ruleProblems = Object.entries(ruleCases).map(([id, { failing, machine }]) => ({
  id: id as keyof typeof ruleCases,
  problems: () => findRuleProblems(failing, machine),
}));

const extraKeysCase = (id: ProblemId, lines: string, version?: string): ProblemCase => ({
  id,
  problems: () => classifyExtraKeys(buildSettings({ ZK_EXTRA_CONFIG: lines }), version).problems,
});

const heapCase = (id: ProblemId, environment: Readonly<Record<string, string>>): ProblemCase => ({
  id,
  problems() {
    const settings = buildSettings(environment);
    const heap = resolveHeap(settings, commandLineJvmFlags(settings, {}), undefined);
    return 'id' in heap ? [heap] : [];
  },
});

export const configProblems: readonly ProblemCase[] = [
  ...ruleProblems,
  {
    id: 'heap-exceeds-limit',
    problems: () =>
      findRuleProblems({}, { jvmEnvironment: { JVMFLAGS: '-Xmx4G' }, memoryLimitBytes: 2 * 1024 ** 3 }),
  },
  {
    id: 'heap-percentage-ignored',
    problems: () =>
      [{}, { ZK_HEAP_SIZE: '1g' }].flatMap(
        (heap) =>
          buildPlan(buildImageServer({ ZOO_MY_ID: '1', JVMFLAGS: '-XX:MaxRAMPercentage=25', ...heap }))
            .problems,
      ),
  },
  heapCase('invalid-heap-flag', { ZK_JVM_FLAGS: '-Xmx60%' }),
  heapCase('heap-share-without-limit', { ZK_HEAP_SIZE: '60%' }),
  extraKeysCase('managed-key', 'tickTime=3s', '3.9.4'),
  extraKeysCase('managed-key', 'admin.enableServer=true', '3.9.4'),
  extraKeysCase('setting-in-extra-config', 'tickTime=3000', '3.9.4'),
  extraKeysCase('setting-in-extra-config', 'admin.enableServer=false', '3.9.4'),
  extraKeysCase('managed-key', 'server.9=zk-8:2888:3888', '3.9.4'),
  extraKeysCase('duplicate-extra-key', 'snapCount=1000\nsnapCount=2000', '3.9.4'),
  extraKeysCase('key-needs-newer-zookeeper', 'maxResponseCacheSize=400', '3.4.14'),
  extraKeysCase('key-of-older-zookeeper', 'ipReachableTimeout=1000', '3.9.4'),
  extraKeysCase('misspelt-key', 'autopurge.purgeInteval=1', '3.9.4'),
  extraKeysCase('unknown-key', 'org.example.plugin=on', '3.9.4'),
  extraKeysCase('unknown-key', 'org.example.plugin=on'),
  extraKeysCase('value-ignored', 'skipACL=true\nsnapCount=50000 # each log', '3.9.4'),
  extraKeysCase('invalid-value', 'syncEnabled=nope', '3.9.4'),
  extraKeysCase('invalid-value', 'electionAlg=0', '3.9.4'),
  {
    id: 'warnings-refused',
    problems() {
      const misspelled = unknownVariables({ ZK_TICKTIME: '2000' });
      const error = strictModeError(buildSettings({ ZK_STRICT: 'true' }), misspelled);
      return error ? [error] : [];
    },
  },
  extraKeysCase('blanks-in-jvm-flag', 'jute.maxbuffer=4 194 304', '3.9.4'),
];
