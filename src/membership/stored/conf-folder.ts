// The folder on the volume in which a server with dynamic membership has its zoo.cfg, and keeps the members: the
// committed configuration, which zoo.cfg names, and one that was proposed and is not settled. Pure; read.ts reads it.
import { zooCfgFile } from '../../config/files/zoo-cfg.ts';
import type { Line } from '../../ensemble/server-lines.ts';
import type { PlannedFile } from '../../volume/start.ts';
import {
  type Configuration,
  fileOfVersion,
  parseConfiguration,
  renderServers,
  versionOfFile,
} from '../configuration.ts';
import { chooseProposalStep, type StartChoice } from './start.ts';

/** What the folder holds; undefined where there is none. */
export interface ConfFolder {
  readonly committed: Configuration | undefined;
  /** The text of the proposal's file. */
  readonly proposal: string | undefined;
  /** The text of the copy that this toolkit keeps of it. */
  readonly copy: string | undefined;
  /** Whether the proposal was never committed, so that the next start forgets it. */
  readonly isForgotten: boolean;
  /** The paths of all configurations that were committed. */
  readonly files: readonly string[];
}

export const noConfFolder: ConfFolder = {
  committed: undefined,
  proposal: undefined,
  copy: undefined,
  isForgotten: false,
  files: [],
};

export const folderName = 'membership';

export function confFolder(dataDir: string): string {
  return `${dataDir}/${folderName}`;
}

export function zooCfgPath(dataDir: string): string {
  return `${confFolder(dataDir)}/zoo.cfg`;
}

export function proposalPath(dataDir: string): string {
  return `${zooCfgPath(dataDir)}.dynamic.next`;
}

export function proposalCopyPath(dataDir: string): string {
  return `${zooCfgPath(dataDir)}.next-kept`;
}

/** What a start writes into the folder, and what it removes from it, in this order. */
export interface StartFiles {
  readonly written: readonly PlannedFile[];
  readonly removed: readonly string[];
}

/**
 * The files of a start: the members that it begins with, unless they are there, and zoo.cfg, which names them last.
 * @param lines of zoo.cfg, without the members
 */
export function startFiles(
  start: StartChoice,
  { committed, proposal, copy, isForgotten, files }: ConfFolder,
  dataDir: string,
  lines: readonly Line[],
): StartFiles {
  const { servers, version } = start.configuration;
  const path = `${confFolder(dataDir)}/${fileOfVersion(version)}`;
  const kept = copy === undefined ? undefined : parseConfiguration(copy);
  const proposed = parseConfiguration(proposal || copy || '').version;
  const isOvertaken = start.kind === 'write' && proposed > 0n && proposed <= version;
  const step = isForgotten || isOvertaken ? 'forget' : chooseProposalStep(proposal, kept, committed);
  return {
    written: [
      ...(step === 'keep' && proposal !== undefined
        ? [{ path: proposalCopyPath(dataDir), text: proposal }]
        : []),
      ...(step === 'give-back' && copy !== undefined ? [{ path: proposalPath(dataDir), text: copy }] : []),
      ...(start.kind === 'write' ? [{ path, text: renderServers(servers) }] : []),
      { path: zooCfgPath(dataDir), ...zooCfgFile([...lines, ['dynamicConfigFile', path]]) },
    ],
    removed: [
      ...(step === 'forget' ? [proposalPath(dataDir), proposalCopyPath(dataDir)] : []),
      ...files.filter((one) => (versionOfFile(one.slice(one.lastIndexOf('/') + 1)) ?? version) < version),
    ],
  };
}
