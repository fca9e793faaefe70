// Detects which ZooKeeper image a container was configured for: the official, Bitnami or Confluent image. Only that image's
// variables, its "dialect", are then read. There are three kinds of evidence:
//
// - A variable that only the users of one image would set, such as ZOO_MY_ID. It makes that image a candidate.
// - The layout, which is where an image keeps its data, such as /bitnami/zookeeper/data. A volume that is mounted there
//   is enough even without data, so that the first startup and later restarts reach the same result.
// - Directory variables such as ZOO_DATA_DIR=/data, which the Dockerfiles of the official image and of zk-bootstrap's drop-in
//   replacement set. They show which image runs the container, but not which variables the operator chose.

import type { Host } from '../../base/host.ts';
import { isProblem, type Problem } from '../../base/problem.ts';
import type { SettingDefinition } from '../../settings/definition.ts';
import {
  type Environment,
  findNativeOrigin,
  isSetNatively,
  type SettingSources,
} from '../../settings/sources.ts';
import { ensembleAndIdentitySettings, type SettingName, settingsTable } from '../../settings/table.ts';
import { findTargetSetting } from '../setting-keys.ts';
import type { Dialect } from './dialects/dialect.ts';
import { official } from './dialects/official.ts';
import { dialects } from './known-variables.ts';
import {
  type DetectedLayout,
  defaultLayout,
  detectLayout,
  type Layout,
  layouts,
  type Storage,
} from './layout.ts';
import { hasOfficialDirectories } from './official-directories.ts';
import {
  type ConfiguredVariable,
  findDefinition,
  hasValue,
  isSetByUser,
  readConfiguredVariables,
  stripFileSuffix,
} from './variables.ts';

export interface ImageDetection {
  readonly dialect: Dialect | undefined;
  /** What identifies the image in messages, such as ZOO_MY_ID or "the data in /data". Empty if ZK_DIALECT names the image. */
  readonly evidence: readonly string[];
  /** True if the image was inferred from its layout or defaults, because no variable identifies it. */
  readonly isInferred?: true;
  /** Where data or a volume was found. Undefined if neither was found, or if ZK_ settings made the search unnecessary. */
  readonly detectedLayout?: Layout | undefined;
  /** The error if the variables belong to several images, and none can be chosen. */
  readonly problem?: Problem;
}

interface Candidate extends ImageDetection {
  readonly dialect: Dialect;
}

const noImage: ImageDetection = { dialect: undefined, evidence: [] };

/** An operator who sets ZK_REPLICAS, ZK_SERVERS or ZK_MY_ID is not relying on another image's variables. */
const settingsThatDisableDetection: readonly SettingName[] = ['replicas', 'members', 'myId'];

/** True if the operator's settings rule out the variables of every other image. */
export function ignoresOtherImages(sources: SettingSources): boolean {
  const selected = findNativeOrigin('dialect', sources);
  if (selected) return isProblem(selected) || findDialect(selected.text) === undefined;
  return settingsThatDisableDetection.some((name) => isSetNatively(name, sources));
}

function findDialect(text: string): Dialect | undefined {
  return dialects.find(({ name }) => name === text.toLowerCase());
}

export function detectDialect(sources: SettingSources, host: Host, storage: Storage): ImageDetection {
  // An invalid ZK_DIALECT is reported when the setting is parsed.
  if (ignoresOtherImages(sources)) return noImage;
  const selected = findNativeOrigin('dialect', sources);
  if (selected && !isProblem(selected)) return { dialect: findDialect(selected.text), evidence: [] };

  const candidates = findCandidates(sources.environment);
  const hasCandidates = candidates.length > 0;
  const suggestedLayouts = hasCandidates
    ? candidates.map(({ dialect }) => layouts[dialect.name])
    : [defaultLayout];
  const detected = isSetNatively('dataDir', sources) ? undefined : detectLayout(storage, suggestedLayouts);
  const detection = hasCandidates
    ? chooseImage(candidates, detected, sources)
    : inferImage(detected, sources, host);
  return { ...detection, detectedLayout: detected?.layout };
}

function findCandidates(environment: Environment): readonly Candidate[] {
  return dialects.flatMap((dialect) => {
    const evidence = Object.keys(environment).filter((name) =>
      identifiesImage(dialect, name, environment[name]),
    );
    return evidence.length > 0 ? [{ dialect, evidence }] : [];
  });
}

function identifiesImage(dialect: Dialect, name: string, text = ''): boolean {
  // Only Bitnami supports NAME_FILE, so that form identifies the image whatever NAME is.
  const isFileForm = stripFileSuffix(dialect, name) !== undefined;
  if (isFileForm) return hasValue(text);
  const definition = findDefinition(dialect, name);
  return (
    definition !== undefined && isSetByUser(definition, text) && dialect.isIdentifiedBy(name, text.trim())
  );
}

/**
 * Operators copy variables between images, so the evidence can conflict. Choosing one image discards the variables of the
 * others. That is acceptable for a stray variable, but could silently misconfigure the server otherwise.
 */
function chooseImage(
  candidates: readonly Candidate[],
  detected: DetectedLayout | undefined,
  sources: SettingSources,
): ImageDetection {
  return chooseByLayout(candidates, detected, sources) ?? chooseByVariables(candidates, sources);
}

function chooseByLayout(
  candidates: readonly Candidate[],
  detected: DetectedLayout | undefined,
  sources: SettingSources,
): Candidate | undefined {
  // A variable and the layout agree, as with ZOO_MY_ID and data in /data. Only another image's member list outweighs that.
  const confirmed = candidates.find(({ dialect }) => layouts[dialect.name] === detected?.layout);
  if (confirmed && !hasCompetingMemberList(confirmed, candidates)) return confirmed;

  // The layout overrules variables that change nothing. With data in /bitnami, Bitnami is chosen despite the official
  // image's ZOO_MY_ID=1, because 1 is the default ID.
  const imageByLayout = findImageByLayout(detected);
  return imageByLayout && isSafeChoice(imageByLayout, candidates, sources) ? imageByLayout : undefined;
}

function chooseByVariables(candidates: readonly Candidate[], sources: SettingSources): ImageDetection {
  const [onlyCandidate, ...others] = candidates;
  if (onlyCandidate && others.length === 0) return onlyCandidate;

  // The official image starts despite a stray variable, such as Bitnami's ALLOW_ANONYMOUS_LOGIN=yes. Its replacement must
  // start too, so any safe choice is better than an error.
  const safeChoice = candidates.find((candidate) => isSafeChoice(candidate, candidates, sources));
  const replacesOfficialImage = hasOfficialDirectories(sources.environment);
  if (safeChoice && replacesOfficialImage) return safeChoice;
  return { ...noImage, problem: ambiguousVariables(candidates) };
}

/** Ignoring another image's member list would turn an ensemble into standalone servers. */
function hasCompetingMemberList(chosen: Candidate, candidates: readonly Candidate[]): boolean {
  return candidates.some(
    (other) => other !== chosen && other.evidence.includes(other.dialect.membersVariable),
  );
}

/** True if choosing this image discards no variable that would change the configuration. */
function isSafeChoice(
  { dialect: chosen }: Candidate,
  candidates: readonly Candidate[],
  sources: SettingSources,
): boolean {
  return candidates
    .filter(({ dialect }) => dialect !== chosen)
    .every(({ dialect: other }) =>
      readConfiguredVariables(other, sources).every((variable) => isSafeToIgnore(variable, other, chosen)),
    );
}

/** True if a variable of the `other` image has no effect, is also read by the `chosen` image, or repeats a default. */
function isSafeToIgnore(variable: ConfiguredVariable, other: Dialect, chosen: Dialect): boolean {
  const { name, displayName, text, definition } = variable;
  if (name === other.membersVariable) return keepsMemberList(variable, other, chosen);
  // Security variables are never silently lost: whichever image is chosen, startup either applies them or fails.
  const { treatedAs } = definition;
  if (treatedAs === 'ignored' || treatedAs === 'security switch' || treatedAs === 'client authentication')
    return true;
  // Look up the name as the operator wrote it: two images read ZOO_TICK_TIME, but only Bitnami reads ZOO_TICK_TIME_FILE.
  const isSharedWithChosen = chosen.variables[displayName]?.treatedAs === treatedAs;
  return isSharedWithChosen || text === defaultOf(findTargetSetting(other, name, definition));
}

/** True if `chosen` can read the member list. The official and Bitnami images both read ZOO_SERVERS, but in different syntax. */
function keepsMemberList({ name, text }: ConfiguredVariable, other: Dialect, chosen: Dialect): boolean {
  const isReadableOnlyByOther = other.isIdentifiedBy(name, text);
  return name === chosen.membersVariable && !isReadableOnlyByOther;
}

function defaultOf(setting: SettingName): SettingDefinition['default'] {
  const definition: SettingDefinition = settingsTable[setting];
  // myId has no default in the settings table, but a standalone server gets the ID 1.
  return setting === 'myId' ? '1' : definition.default;
}

/** Infers the image if there is no candidate. The official image, for example, runs without any variable. */
function inferImage(
  detected: DetectedLayout | undefined,
  sources: SettingSources,
  host: Host,
): ImageDetection {
  // Without a member list, a dialect starts a standalone server. That must not happen to a member of an ensemble.
  if (mayHavePeers(sources, host)) return noImage;
  const imageByLayout = findImageByLayout(detected);
  if (imageByLayout) return imageByLayout;
  const isOfficial =
    hasOfficialDirectories(sources.environment) &&
    (canUseOfficialDirectories(detected, sources, host) || needsOnlyOfficialVariables(sources));
  return isOfficial ? { dialect: official, evidence: ['the image defaults'], isInferred: true } : noImage;
}

function mayHavePeers(sources: SettingSources, host: Host): boolean {
  // Pod 1 implies that pod 0 exists. Pod 0 proves nothing, because a standalone server's StatefulSet has it too.
  const isLaterPod = host.isPod && (findOrdinal(host) ?? 0) > 0;
  return isLaterPod || ensembleAndIdentitySettings.some((name) => isSetNatively(name, sources));
}

/** Accepts at most four digits, so that the random five-character suffix of a Deployment's pod never matches. */
function findOrdinal(host: Host): number | undefined {
  const digits = /-(\d{1,4})(?:\.|$)/.exec(host.name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** False if the server may have run on zk-bootstrap's defaults. Switching to /data would then leave its data behind. */
function canUseOfficialDirectories(
  detected: DetectedLayout | undefined,
  sources: SettingSources,
  host: Host,
): boolean {
  const hasConfiguredDirectory = isSetNatively('dataDir', sources) || isSetNatively('dataLogDir', sources);
  if (!detected && !hasConfiguredDirectory) return true;
  // zk-bootstrap's defaults reject a pod without a StatefulSet ordinal, so such a pod never ran on them.
  return host.isPod && findOrdinal(host) === undefined;
}

/** True if a variable such as ZOO_TICK_TIME needs translating, and the data cannot move because ZK_ settings pin it. */
function needsOnlyOfficialVariables(sources: SettingSources): boolean {
  const hasZooCfgVariable = readConfiguredVariables(official, sources).some(
    ({ definition }) => definition.treatedAs === 'zoo.cfg value',
  );
  return hasZooCfgVariable && isSetNatively('dataDir', sources) && isSetNatively('dataLogDir', sources);
}

/** Returns the image that uses the layout. The default layout identifies none: zk-bootstrap shares it with Confluent. */
function findImageByLayout(detected: DetectedLayout | undefined): Candidate | undefined {
  if (detected === undefined || detected.layout === defaultLayout) return undefined;
  const dialect = dialects.find(({ name }) => layouts[name] === detected.layout);
  return dialect && { dialect, evidence: [detected.reason], isInferred: true };
}

function ambiguousVariables(candidates: readonly Candidate[]): Problem {
  const [subject = ''] = candidates.map(({ evidence }) => evidence.join(', '));
  const descriptions = candidates.map(({ dialect, evidence }) => `${evidence.join(', ')} (${dialect.title})`);
  const assignments = candidates.map(({ dialect }) => `${settingsTable.dialect.env}=${dialect.name}`);
  return {
    id: 'dialect-ambiguous',
    severity: 'error',
    subject,
    message: `the variables belong to different images: ${descriptions.join(' and ')}`,
    fix: `set ${assignments.join(' or ')} to match the previous image, or remove the other image's variables`,
  };
}
