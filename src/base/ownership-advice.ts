// Chooses the advice for a path that a user cannot access. What can work depends on how the process started: root chowns the
// server's files, but not on NFS with root_squash, and hostPath and NFS volumes ignore fsGroup.

import type { Owner } from './accounts.ts';

/** The user who needs the access. */
export interface DeniedUser extends Owner {
  /** True even if the process has dropped its privileges since. */
  readonly startedAsRoot: boolean;
}

export interface AccessDenial {
  readonly path: string;
  readonly owner: Owner;
  readonly user: DeniedUser;
  /** False for a path in the image, which has no host to chown it on. */
  readonly isVolume: boolean;
}

/** @param usualFix the advice for a container that starts without root, on a volume that honors fsGroup */
export function suggestOwnershipFix(denial: AccessDenial, usualFix: string): string {
  const { owner, user, isVolume } = denial;
  if (user.uid === 0) return suggestForSquashedRoot(denial);
  // The mode is at fault, which neither startup nor a chown changes.
  if (owner.uid === user.uid) return usualFix;
  if (user.startedAsRoot) return suggestAfterFailedChown(denial);
  if (!isVolume) return usualFix;
  return `${usualFix}; if the volume ignores fsGroup, chown on its host or NFS server, or, for a server's own directories, start the container as root (chart: security.enabled=false)`;
}

function suggestAfterFailedChown({ path, owner, user }: AccessDenial): string {
  const chown = `chown ${path} and the server's other files there to ${formatOwner(user)} on the NFS server or the volume's host; if the container lacks the CHOWN capability, add it`;
  // With root_squash, a server that runs as root could not write root's files either.
  return owner.uid === 0
    ? chown
    : `run the server as the owner, with ZK_USER=${formatOwner(owner)}; or ${chown}`;
}

/**
 * Root itself was denied. ZK_USER cannot help, because root reads the volume before it switches to that user. Group 0 can
 * write the image's conf and log directories, on which the chart mounts volumes.
 */
function suggestForSquashedRoot({ path, owner }: AccessDenial): string {
  const cause = 'root has no privileges here, as on NFS with root_squash';
  return owner.uid === 0
    ? `${cause}: chown ${path} to another user on the NFS server or the volume's host, and start the container as that user in group 0`
    : `${cause}: start the container as the owner in group 0 (Docker: --user ${owner.uid}:0; Kubernetes: runAsUser: ${owner.uid} and runAsGroup: 0; chart: security.enabled=true and security.runAsUser=${owner.uid})`;
}

function formatOwner({ uid, gid }: Owner): string {
  return `${uid}:${gid}`;
}
