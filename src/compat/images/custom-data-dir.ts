// Decides whether ZOO_DATA_DIR applies in a container that looks like Bitnami's. That image ignores the variable, and the
// official image reads it. A service that moved from one to the other may have kept its mount point or variables, so only
// the storage shows which directory is in use.

import { isSetNatively, type SettingSources } from '../../settings/sources.ts';
import type { ImageDetection } from './detect.ts';
import { layouts, type Storage } from './layout.ts';

export interface CustomDataDir {
  readonly path: string;
  /** If false, the server keeps the default directory, and `checkLayout` reports any data at `path`. */
  readonly isUsed: boolean;
}

export function findCustomDataDir(
  { dialect, evidence, detectedLayout = layouts.bitnami }: ImageDetection,
  sources: SettingSources,
  inspect: Storage,
): CustomDataDir | undefined {
  const { ZOO_DATA_DIR, ZOO_DATA_LOG_DIR, ZOO_CFG_dataDir } = sources.environment;
  // Without evidence, ZK_DIALECT has named the image.
  const looksLikeBitnami = dialect?.name === 'bitnami' && evidence.length > 0;
  if (!looksLikeBitnami || ZOO_CFG_dataDir || isSetNatively('dataDir', sources)) return undefined;
  const path = parseAbsolutePath(ZOO_DATA_DIR);
  const defaults = [layouts.official, layouts.bitnami, detectedLayout];
  if (path === undefined || defaults.some(({ dataDir }) => dataDir === path)) return undefined;

  const [custom, usual] = [inspect(path), inspect(detectedLayout.dataDir)];
  // A server keeps its directory. A log directory is managed too, but does not show where the snapshots are.
  const logDir = parseAbsolutePath(ZOO_DATA_LOG_DIR);
  if (usual.isManaged && detectedLayout.dataDir !== logDir) return { path, isUsed: false };
  if (custom.isManaged) return { path, isUsed: true };
  // Never leave data behind, and never move a new server off its volume.
  const isUsed = !usual.hasData && (custom.hasData || custom.mount.kind === 'explicit');
  return { path, isUsed };
}

function parseAbsolutePath(text = ''): string | undefined {
  const segments = text.trim().split('/').filter(Boolean);
  return text.trim().startsWith('/') ? `/${segments.join('/')}` : undefined;
}
