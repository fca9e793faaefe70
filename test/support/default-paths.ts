// Vitest's global setup: fails the run if a test changed one of the directories that the commands use by default.
import { statSync } from 'node:fs';

const paths = [
  ...['/var/lib/zookeeper', '/var/log/zookeeper', '/opt/zookeeper', '/opt/zookeeper/conf'],
  ...['/conf', '/data/version-2', '/data/myid', '/datalog', '/bitnami', '/opt/bitnami'],
];

export function setup(): () => void {
  const before = paths.map(changeTime);
  return () => {
    const changed = paths.filter((path, index) => changeTime(path) !== before[index]);
    if (changed.length === 0) return;
    process.exitCode = 1;
    console.error(`a test wrote to ${changed.join(', ')}\n  fix: set ZK_*_DIR to a temporary directory`);
  };
}

function changeTime(path: string): number | undefined {
  try {
    return statSync(path).ctimeMs;
  } catch {
    return undefined;
  }
}
