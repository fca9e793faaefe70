// If the operator has set no data directory, a new server would write to the default directory even if its only volume is
// mounted where another image keeps its data. This file finds that volume, and decides whether the server adopts it.

import { type Directory, directoryWithData, type Layout, layouts, type Storage } from './layout.ts';

interface OtherLayout {
  readonly layout: Layout;
  /** True if the server uses the layout. Otherwise the operator must choose it. */
  readonly isAdopted: boolean;
}

/**
 * Looks for another layout if the default data directory has no explicit volume and has never been used. In order, it returns:
 * 1. The only volume that this server has claimed by writing a file to it at an earlier startup. The server adopts it.
 * 2. The layout with another image's data, or nothing if there are several. The data may be stale, so it is never adopted.
 * 3. The first empty volume. The server adopts it only if there is no other empty volume.
 * @param defaults the directories that the server would use, and ZK_RESTORE_FROM
 */
export function findOtherLayout(
  defaults: Layout & { readonly restoreFrom?: string | undefined },
  inspect: Storage,
): OtherLayout | undefined {
  const { mount, isManaged: hasRunServer } = inspect(defaults.dataDir);
  if (mount.kind === 'explicit' || hasRunServer || directoryWithData(defaults, inspect)) return undefined;

  const others = Object.values(layouts).filter(
    (layout) => layout.dataDir !== defaults.dataDir && !holdsBackup(layout, defaults.restoreFrom, inspect),
  );
  const mounted = others.filter(({ dataDir }) => isVolume(inspect(dataDir)));
  const [claimed, secondClaimed] = mounted.filter(({ dataDir }) => inspect(dataDir).isClaimed);
  if (claimed && !secondClaimed) return { layout: claimed, isAdopted: true };

  const [withData, secondCopy] = others.filter((layout) => directoryWithData(layout, inspect));
  if (withData) return secondCopy ? undefined : { layout: withData, isAdopted: false };

  const [empty, secondEmpty] = mounted.filter(({ dataDir }) => !inspect(dataDir).hasOtherFiles);
  return empty && { layout: empty, isAdopted: secondEmpty === undefined };
}

/** A tmpfs does not survive even a restart of the container. */
function isVolume({ mount }: Directory): boolean {
  return mount.kind === 'explicit' && mount.scratch !== 'tmpfs';
}

/** True if the layout overlaps with the backup in ZK_RESTORE_FROM, which must never be written to. */
function holdsBackup(
  { dataDir, dataLogDir }: Layout,
  restoreFrom: string | undefined,
  inspect: Storage,
): boolean {
  if (restoreFrom === undefined) return false;
  return [dataDir, dataLogDir].some((directory) => {
    const { mount } = inspect(directory);
    const areDataFilesInBackup = isWithin(`${directory}/version-2`, restoreFrom);
    const isBackupOnVolume = mount.kind !== 'none' && isWithin(restoreFrom, mount.path);
    // A server may keep a backup on its own volume, so a volume that it has claimed stays usable.
    return areDataFilesInBackup || (isBackupOnVolume && !inspect(dataDir).isClaimed);
  });
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(directory.replace(/\/*$/, '/'));
}
