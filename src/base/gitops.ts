// Words the first step of every fix that scales the StatefulSet. Argo CD or Flux would otherwise undo the fix.

export const pauseSync = 'pause any GitOps sync (docs/gitops.md)';
