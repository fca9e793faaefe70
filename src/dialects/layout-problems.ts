// Checks a data directory that the operator did not set against the data and volumes that the container has elsewhere.
import type { Problem } from '../problem.ts';
import { table } from '../settings/table.ts';
import type { Choice } from './choose.ts';
import { defaultVolume, directoryWithData, type Layout, layouts, type Storage } from './layout.ts';

const directorySettings = `${table.dataDir.env} and ${table.dataLogDir.env}`;

export function checkLayout(used: Layout, choice: Choice, storage: Storage): readonly Problem[] {
  const problem =
    checkSecondCopy(used, choice, storage) ??
    checkUnusedVolume(used, storage) ??
    checkConfluent(used, choice, storage);
  return problem ? [problem] : [];
}

function checkSecondCopy(used: Layout, { layout }: Choice, storage: Storage): Problem | undefined {
  const subject = directoryWithData(used, storage);
  const others = Object.values(layouts)
    .flatMap((other) => directoryWithData(other, storage) ?? [])
    .filter((path) => path !== used.dataDir && path !== used.dataLogDir)
    .join(' and ');
  if (subject === undefined || others === '') return undefined;
  const fix = `set ${directorySettings} to the directories with the current data, or unmount the other volume`;
  return layout === undefined || storage(used.dataDir).isManaged
    ? {
        id: 'unused-data-directory',
        severity: 'warning',
        subject,
        message: `the server uses ${subject} and ignores the ZooKeeper data in ${others}`,
        fix,
      }
    : {
        id: 'data-directory-ambiguous',
        severity: 'error',
        subject,
        message: `found ZooKeeper data in ${subject} and in ${others}; starting from the wrong directory would serve stale data`,
        fix,
      };
}

function checkUnusedVolume({ dataDir, dataLogDir }: Layout, storage: Storage): Problem | undefined {
  if (storage(dataDir).mount.kind === 'explicit') return undefined;
  const unused = [...Object.values(layouts).map((layout) => layout.dataDir), defaultVolume]
    .filter((path) => path !== dataLogDir)
    .map(storage)
    .find(({ mount, hasOtherFiles }) => mount.kind === 'explicit' && !hasOtherFiles);
  return (
    unused && {
      id: 'data-not-on-volume',
      severity: 'warning',
      subject: dataDir,
      message: `${dataDir} is not on the volume mounted at ${unused.mount.path}; the data is lost when the container is removed`,
      fix: `save any data with zk-backup, mount volumes at ${[...new Set([dataDir, dataLogDir])].join(' and ')}, then run zk-restore`,
    }
  );
}

/** Compose reattaches an anonymous volume only if the new image declares exactly the same path. */
function checkConfluent(used: Layout, { dialect }: Choice, storage: Storage): Problem | undefined {
  const { kind, path } = storage(used.dataDir).mount;
  const isUndeclared = dialect?.name === 'confluent' && kind !== 'none' && path === defaultVolume;
  if (!isUndeclared || directoryWithData(used, storage) !== undefined) return undefined;
  return {
    id: 'confluent-volumes-not-attached',
    severity: 'warning',
    subject: used.dataDir,
    message: `${used.dataDir} is empty; if this container replaces the Confluent image, the data is in anonymous volumes that this image does not attach`,
    fix: `find them with "docker volume ls --filter dangling=true" and mount them at ${used.dataDir} and ${used.dataLogDir}; migrate other servers with the build target confluent`,
  };
}
