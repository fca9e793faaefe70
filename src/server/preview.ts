// Builds the output of `zk-gen-config --print`, `--explain` and `--check`, as text and as JSON. Secrets are redacted.
// A member's plan lists what its startup would write: the configuration (`files`), and the state that goes on the data
// volume (`volumeFiles`), such as the epoch files and, with dynamic membership, the member list.
// The JSON keys are a released interface, so this file spells out each key instead of serializing internal objects.

import { type Problem, redact, redactProblem, selectFix } from '../base/problem.ts';
import type { PlannedFile } from '../volume/changes/next-state.ts';
import { dynamicConfigDirName } from '../volume/paths.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import { comparePlan } from './compare.ts';
import { explainSettings, formatExplanations } from './explain.ts';
import type { Plan } from './render.ts';
import type { Server } from './server.ts';
import { buildPlan, type PlanResult } from './validate.ts';

export interface PreviewedMember {
  readonly server: Server;
  readonly result: PlanResult;
  /** True if the member was selected by ordinal, so that its volume cannot be read from this machine. */
  readonly isRemote: boolean;
}

export interface Report {
  readonly text: string;
  /** An object for a single member, or an array for several. */
  readonly json: unknown;
  /** True if a file on disk differs from the plan. */
  readonly isDifferent: boolean;
}

/** Reports the files that startup would write. */
export function reportFiles(members: readonly PreviewedMember[]): Report {
  const entries = members.map((member) => {
    const { plan } = member.result;
    return {
      ...encodeIdAndProblems(member),
      version: plan?.version ?? null,
      heap: plan?.heap.max.text ?? null,
      files: (plan?.files ?? []).filter(({ isRemoved }) => !isRemoved).map(encodeFile),
      ...encodeCustomZooCfg(plan),
      ...encodeEnvironment(plan),
      volume: plan
        ? groupVolumeFiles(member, plan).map(({ when, files }) => ({ when, files: files.map(encodeFile) }))
        : [],
    };
  });
  return buildReport(entries, ({ files, ownFile, environment, volume }) =>
    [
      formatFiles(files),
      // `ownFile` is the JSON key for the user's own zoo.cfg, which the server uses unchanged.
      ownFile ? `\n### used as it is\n\n${formatFiles([ownFile])}` : '',
      environment ? `\n### in the environment of the server\n\n${formatEnvironment(environment)}` : '',
      ...volume.map((group) => `\n### ${group.when}\n\n${formatFiles(group.files)}`),
    ].join(''),
  );
}

/** Reports every setting with its value, its source and its destination. */
export function reportSettings(members: readonly PreviewedMember[]): Report {
  const entries = members.map((member) => ({
    ...encodeIdAndProblems(member),
    settings: explainSettings(member.server, member.result.derived),
  }));
  return buildReport(entries, ({ settings }) => formatExplanations(settings));
}

/** Reports how the files on disk differ from the plan. */
export function reportDifferences(members: readonly PreviewedMember[]): Report {
  const entries = members.map((member) => {
    const { plan } = member.result;
    const files = (plan ? comparePlan(plan) : []).map(({ path, state, lines }) => ({ path, state, lines }));
    return { ...encodeIdAndProblems(member), files };
  });
  const report = buildReport(
    entries,
    ({ files }) => formatLines(files.flatMap(({ path, state, lines }) => [`${path}: ${state}`, ...lines])),
    { hasTitles: false },
  );
  return { ...report, isDifferent: entries.some(({ files }) => files.some(({ state }) => state !== 'same')) };
}

function buildReport<Entry extends { readonly id: number | null }>(
  entries: readonly Entry[],
  format: (entry: Entry) => string,
  { hasTitles = true } = {},
): Report {
  const [first] = entries;
  if (first && entries.length === 1) return { text: format(first), json: first, isDifferent: false };
  const title = ({ id }: Entry) => (hasTitles ? `### server ${id ?? 'unknown'}\n\n` : '');
  const text = entries.map((entry) => title(entry) + format(entry)).join('\n');
  return { text, json: entries, isDifferent: false };
}

/** Returns the keys that start a member's entry in every report. */
function encodeIdAndProblems({ server, result: { plan, problems } }: PreviewedMember) {
  const shown = problems.map((problem) => redactProblem(selectFix(problem, server.host.isPod)));
  return { id: plan?.ensemble.myId ?? null, problems: shown.map(encodeProblem) };
}

function encodeProblem({ id, severity, subject, message, fix }: Problem) {
  return { id, severity, subject, message, fix };
}

function encodeFile({ path, text, redactedText = text }: PlannedFile) {
  return { path, text: redact(redactedText) };
}

function encodeCustomZooCfg(plan: Plan | undefined) {
  return plan?.customZooCfg ? { ownFile: encodeFile(plan.customZooCfg) } : {};
}

/** Encodes the variables that stand in for java.env, if that file cannot be generated. */
function encodeEnvironment(plan: Plan | undefined) {
  const variables = Object.entries(plan?.environment ?? {}).map(
    ([name, value]) => [name, redact(value)] as const,
  );
  return variables.length > 0 ? { environment: Object.fromEntries(variables) } : {};
}

interface FileGroup {
  /** The heading, which says where the files go and under which condition. */
  readonly when: string;
  readonly files: readonly PlannedFile[];
}

/**
 * The files on the volume can depend on whether the server bootstraps a new ensemble or joins an existing one. A preview
 * does not query the peers to find out, so it shows one group of files per case.
 */
function groupVolumeFiles(member: PreviewedMember, plan: Plan): readonly FileGroup[] {
  const { server, isRemote } = member;
  // A static server's volume files all depend on what is on its volume now, which is unknown for a remote member.
  if (server.mode === 'static' && isRemote) return [];
  const dependsOnPeers = plan.prerequisite === 'consult-peers';
  if (!dependsOnPeers) return [{ when: 'on the volume', files: plan.volumeFiles }];
  return server.mode === 'static' ? groupStaticFiles(server) : groupDynamicFiles(member);
}

function groupStaticFiles(server: Server): readonly FileGroup[] {
  const groupForOutcome = (kind: StartupOutcome['kind'], when: string) => {
    const { plan } = buildPlan(server, { kind });
    return plan ? [{ when, files: plan.volumeFiles }] : [];
  };
  // A server that already has data cannot bootstrap an empty ensemble, so there is only one case to show.
  if (server.volumeState.content === 'data') return groupForOutcome('joined', 'on the volume');
  return [
    ...groupForOutcome('bootstrapped', "on the volume, when every member's volume is empty"),
    ...groupForOutcome('joined', 'on the volume, when an ensemble serves already'),
  ];
}

/** Only a bootstrap can be previewed, because in any other case the peers supply the member list. */
function groupDynamicFiles({ server, isRemote }: PreviewedMember): readonly FileGroup[] {
  const { plan } = buildPlan(server, { kind: 'bootstrapped' });
  // A server that is not among the initial members cannot bootstrap, so its plan still depends on its peers.
  if (plan === undefined || plan.prerequisite === 'consult-peers') return [];
  // A remote member's volume cannot be read, so show only the files that do not depend on its content.
  const isZooCfgOrMemberList = ({ path }: PlannedFile) => path.includes(`/${dynamicConfigDirName}/`);
  const files = isRemote ? plan.volumeFiles.filter(isZooCfgOrMemberList) : plan.volumeFiles;
  const when =
    "on the volume, when every member's volume is empty; otherwise the peers supply the member list";
  return [{ when, files }];
}

function formatFiles(files: readonly PlannedFile[]): string {
  return files.map(({ path, text }) => `==> ${path} <==\n${text}`).join('\n');
}

function formatEnvironment(environment: Readonly<Record<string, string>>): string {
  return formatLines(Object.entries(environment).map(([name, value]) => `${name}=${value}`));
}

function formatLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}
