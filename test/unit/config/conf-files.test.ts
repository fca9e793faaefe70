// Tests how the author of an existing configuration file is determined. Only the user's files are never overwritten.
import { expect, it } from 'vitest';
import { findAuthor, withChecksum } from '../../../src/config/conf-files.ts';

const k8szkLog4j = (level: string) =>
  [
    'zookeeper.root.logger=CONSOLE',
    `zookeeper.console.threshold=${level}`,
    `log4j.rootLogger=\${zookeeper.root.logger}`,
    'log4j.appender.CONSOLE=org.apache.log4j.ConsoleAppender',
    `log4j.appender.CONSOLE.Threshold=\${zookeeper.console.threshold}`,
    'log4j.appender.CONSOLE.layout=org.apache.log4j.PatternLayout',
    'log4j.appender.CONSOLE.layout.ConversionPattern=%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n\n',
  ].join('\n');
const k8szkJavaEnv = 'ZOO_LOG_DIR=var/log/zookeeper\nJVMFLAGS="-Xmx2G -Xms2G"\n';
/** Stands in for the java.env of ZooKeeper 3.10.0, whose CRC-32 it has. */
const shippedJavaEnv = '# eceeaeccgcggececcaaaaaaaaaaaaaaaaaaaaaaa\n';
const environment = { JVMFLAGS: '-Dinherited=1' };
const withoutChecksum = `# Written by zk-gen-config at every start
SERVER_JVMFLAGS="-Xmx1g\${SERVER_JVMFLAGS:+ $SERVER_JVMFLAGS}"
`;
const generated = withChecksum(withoutChecksum);

it.each([
  ['toolkit', generated],
  ['toolkit', generated.replace('1g', '2g')],
  ['toolkit', withChecksum('<!-- Written by zk-gen-config at every start -->\n')],
  ['toolkit', withChecksum('// Written by zk-gen-config at every start\n')],
  ['toolkit', ''],
  ['toolkit', '\0\0\0'],
  ['stock', shippedJavaEnv],
  ['stock', k8szkJavaEnv],
  ['stock', k8szkLog4j('WARN')],
  ['stock', 'export JVMFLAGS=" -Xmx1024m -Xms1024m"\n'],
  ['stock', 'export JVMFLAGS="-Dinherited=1 -Xmx512m -Xms512m"\n'],
  ['user', `${k8szkJavaEnv}JMXPORT=9999\n`],
  ['user', `${k8szkLog4j('WARN')}log4j.logger.org.eclipse=OFF\n`],
  ['user', 'export JVMFLAGS="-Dadded=1 -Xmx512m -Xms512m"\n'],
  ['user', 'export JVMFLAGS="-Xmx512m -Xms512m"\n'],
  ['user', `${shippedJavaEnv}ZK_SERVER_HEAP=omit\n`],
  ['user', withoutChecksum],
  ['user', '<!-- Made by zk-gen-config at every start -->\n'],
  ['user', '# Not written by zk-gen-config\n'],
])('attributes to the %s: %j', (author, text) => {
  expect(findAuthor(text, { isMounted: false, environment })).toBe(author);
});

it.each([k8szkJavaEnv, ''])('attributes a mounted file to the user: %j', (text) => {
  expect(findAuthor(text, { isMounted: true, environment })).toBe('user');
});

it.each([
  ['toolkit', generated],
  ['toolkit', generated.replace('-Xmx1g', '\0\0\0\0\0\0')],
  ['user', generated.replace('1g', '2g')],
  ['user', withoutChecksum],
])('attributes to the %s a mounted file with the header: %j', (author, text) => {
  expect(findAuthor(text, { isMounted: true, environment })).toBe(author);
});
