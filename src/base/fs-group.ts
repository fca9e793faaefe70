// Words the alternative to fsGroup, which hostPath and NFS volumes ignore. Startup as root chowns the server's files itself.

export const startAsRootFix =
  'if the volume ignores fsGroup, start the container as root (chart: security.enabled=false)';
