// The problems of extra lines of zoo.cfg.
import type { ProblemPages } from './page.ts';

export const extraConfig = {
  'managed-key': {
    severity: 'error',
    title: 'An extra zoo.cfg entry conflicts with a generated entry',
    without: 'the later entry silently takes precedence.',
    fix: 'Remove the line and use the setting that the message names. Member lines (server.N, group.N, weight.N) come from ZK_REPLICAS or ZK_SERVERS, ZK_GROUPS and ZK_WEIGHTS.',
  },
  'setting-in-extra-config': {
    severity: 'warning',
    title: 'An extra zoo.cfg entry has a dedicated setting',
    meaning: 'The value is validated and applied as if you had used that setting.',
    fix: 'Remove the line and use the setting that the message names.',
  },
  'value-ignored': {
    severity: 'warning',
    title: 'ZooKeeper ignores the value of a key',
    meaning:
      'The key expects a different format, such as yes or no instead of true or false, or a number with no trailing text.',
    fix: 'Use the format shown in the message. In zoo.cfg, put comments on separate lines.',
  },
  'duplicate-extra-key': {
    severity: 'error',
    title: 'An extra zoo.cfg key is set twice',
    without: 'the later entry silently takes precedence.',
    fix: 'Remove the duplicate. The --set flag appends to ZK_EXTRA_CONFIG and does not override its entries.',
  },
  'key-needs-newer-zookeeper': {
    severity: 'error',
    title: 'An extra zoo.cfg key requires a later ZooKeeper version',
    without: 'ZooKeeper ignores it silently.',
    fix: 'Remove the entry or upgrade ZooKeeper. If the detected version is wrong, set ZK_VERSION.',
  },
  'key-of-older-zookeeper': {
    severity: 'error',
    title: 'The installed ZooKeeper version no longer supports a key',
    fix: 'Remove the line.',
  },
  'misspelt-key': {
    severity: 'error',
    title: 'A zoo.cfg key appears to be misspelled',
    without:
      'ZooKeeper silently ignores the key. With autopurge.purgeInteval, for example, purging never runs.',
    fix: 'Use the key that the message suggests.',
  },
  'metrics-provider-not-found': {
    severity: 'error',
    title: 'The class in metricsProvider.className is not installed',
    meaning: 'This check is skipped if CLASSPATH is set or the version was not detected from the JAR files.',
    without: 'ZooKeeper 3.6 and later exit with code 2 and "metrics provider class was not found".',
    fix: "Correct the class name, or add its JAR to ZooKeeper's lib directory. For Prometheus, remove the entry and set ZK_METRICS_PORT.",
  },
  'unknown-key': {
    severity: 'warning',
    title: 'ZooKeeper does not recognize a zoo.cfg key',
    meaning: 'The key becomes the system property zookeeper.KEY, which a custom plugin can read.',
    fix: "Check the spelling in the ZooKeeper Administrator's Guide. If a plugin reads the property, ignore this warning.",
  },
  'blanks-in-jvm-flag': {
    severity: 'error',
    title: 'A JVM flag value contains whitespace',
    meaning: 'ZooKeeper reads this key only from a JVM flag, and zkServer.sh splits flags at whitespace.',
    fix: 'Remove the whitespace from the value.',
  },
} as const satisfies ProblemPages;
