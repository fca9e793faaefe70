// Lists the settings for the server process: its JVM, logging, 4lw commands and additional zoo.cfg entries.

import { directory, fourLetterCommands, heap, jvmFlags, keywordOr, oneOf } from '../../base/parsers.ts';
import { newestTestedLine } from '../../zookeeper/release-lines.ts';
import { type SettingGroup, zooCfg } from '../definition.ts';
import { extraConfig } from '../extra-config.ts';

export const serverSettings = {
  heapSize: {
    env: 'ZK_HEAP_SIZE',
    flagAliases: ['heap'],
    description: 'Server heap, as a size or a percentage of the container memory limit',
    parser: heap,
    // 60% of the container's memory limit, or 2G if there is no limit.
    default: '60% or 2G',
    example: '2G',
    writtenTo: { file: 'java.env', location: '-Xmx and -Xms in SERVER_JVMFLAGS' },
  },
  jvmFlags: {
    env: 'ZK_JVM_FLAGS',
    description: 'Additional server JVM flags',
    parser: jvmFlags,
    example: '-XX:+UseG1GC -Djute.maxbuffer=4194304',
    separator: ' ',
    writtenTo: { file: 'java.env', location: 'SERVER_JVMFLAGS, after the heap' },
  },
  classArchive: {
    env: 'ZK_CLASS_ARCHIVE',
    description:
      'Directory created by zk-class-archive, used only if it matches the installed ZooKeeper and Java; auto means class-archive in the ZooKeeper installation directory',
    parser: keywordOr(['auto', 'off'], directory),
    default: 'auto',
    writtenTo: { file: 'java.env', location: '-XX:SharedArchiveFile or -XX:AOTCache in SERVER_JVMFLAGS' },
  },
  // The guard is a Java add-on that stops the server after a failed log write, and lets a leader sync a follower from
  // its transaction logs only if no transactions are missing from them (docs/guard.md). To load the guard, java.env
  // points JAVA_HOME at a wrapper script for `java`.
  guard: {
    env: 'ZK_GUARD',
    description: `Server guard, which exits after a failed transaction log write, syncs lagging servers from gapless logs and keeps election connections alive; auto enables it on ZooKeeper 3.6 to ${newestTestedLine}`,
    parser: oneOf('auto', 'off'),
    default: 'auto',
    writtenTo: { file: 'java.env', location: 'JAVA_HOME' },
  },
  logLevel: {
    env: 'ZK_LOG_LEVEL',
    description: 'Server console log level; DEBUG also makes zk-entrypoint log each file that it writes',
    parser: oneOf('OFF', 'FATAL', 'ERROR', 'WARN', 'INFO', 'DEBUG', 'TRACE', 'ALL'),
    default: 'INFO',
    // Here and in `logFormat`, "the console" is the console appender.
    writtenTo: { file: 'log configuration', location: 'the level of the console' },
  },
  logFormat: {
    env: 'ZK_LOG_FORMAT',
    description:
      'Log format for the server and the toolkit; json writes one object per line and requires ZooKeeper 3.8.0 or later',
    parser: oneOf('text', 'json'),
    default: 'text',
    writtenTo: { file: 'log configuration', location: 'the pattern of the console' },
  },
  commandWhitelist: {
    env: 'ZK_4LW_COMMANDS_WHITELIST',
    description:
      'Enabled four-letter (4lw) commands; probes need ruok and srvr, and startup checks need srvr, conf and envi',
    parser: fourLetterCommands,
    default: 'ruok, srvr, mntr, conf, envi, stat, isro',
    writtenTo: zooCfg('4lw.commands.whitelist'),
    since: ['3.4.10', '3.5.3'],
  },
  extraConfig: {
    env: 'ZK_EXTRA_CONFIG',
    lineFlag: 'set',
    description: 'Additional zoo.cfg entries, one key=value per line',
    parser: extraConfig,
    example: 'globalOutstandingLimit=2000',
    separator: '\n',
    // Each key=value line of the setting becomes a line of zoo.cfg.
    writtenTo: { file: 'zoo.cfg', location: 'the lines themselves' },
  },
} as const satisfies SettingGroup;
