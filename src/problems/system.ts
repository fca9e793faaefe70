// The problems of files, privileges and programs.
import type { ProblemPages } from './page.ts';

export const system = {
  'folder-not-writable': {
    severity: 'error',
    title: 'A directory cannot be created',
    meaning: 'The parent directory is read-only or owned by another user, or part of the path is a file.',
    fix: 'Mount a writable volume there, or set the runAsUser or fsGroup that the message suggests. To use another path, set ZK_DATA_DIR, ZK_DATA_LOG_DIR, ZK_LOG_DIR or ZK_CONF_DIR.',
  },
  'file-not-writable': {
    severity: 'error',
    title: 'A file cannot be written',
    meaning: 'The file or its directory is read-only or owned by another user, or the disk is full.',
    fix: 'Free disk space, or set the runAsUser or fsGroup that the message suggests. Files on a read-only mount must match the output of zk-gen-config --print.',
  },
  'link-not-followed': {
    severity: 'error',
    title: 'A directory path contains a symbolic link that root does not own',
    meaning:
      'When started as root, the toolkit changes directory ownership to the server user. Following this link could let that user take over any directory.',
    fix: 'Use the real path in ZK_DATA_DIR, ZK_DATA_LOG_DIR, ZK_LOG_DIR or ZK_CONF_DIR, run chown -h root on the link, or start the container as the server user.',
  },
  'cannot-drop-privileges': {
    severity: 'error',
    title: 'The container runs as root without the SETUID and SETGID capabilities',
    without: 'the server runs as root.',
    fix: 'Start the container as the server user (runAsUser), or add the SETUID, SETGID and CHOWN capabilities.',
  },
  'stdout-not-writable': {
    severity: 'error',
    title: 'Writing to stdout failed',
    without: 'a script could use truncated output.',
    fix: 'Free disk space, or redirect the output to another file.',
  },
  'start-stalled': {
    severity: 'error',
    title: 'Startup stalled just before executing the server',
    meaning:
      'The launcher shell (PID 1) waited 30 seconds for the preparation process to pass it the server command and exit. The container exits with code 70.',
    fix: 'Let Kubernetes or Docker restart the container. If the error recurs, check for CPU starvation or an unresponsive volume.',
  },
  'program-not-found': {
    severity: 'error',
    title: 'The command passed to zk-entrypoint was not found',
    meaning: 'The exit code is 127, as in a shell.',
    fix: 'Check the command name and PATH, or use an absolute path.',
  },
  'program-not-executable': {
    severity: 'error',
    title: 'The command is not executable, or its shebang interpreter is missing',
    meaning: 'The exit code is 126, as in a shell.',
    fix: 'Make the file executable, or install the interpreter.',
  },
} as const satisfies ProblemPages;
