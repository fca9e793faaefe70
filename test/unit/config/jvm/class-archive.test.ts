// Covers each way in which a server can differ from the environment that built its class archive. Remarks such as
// "crashes" describe what a JVM does if it receives the archive anyway.

import { describe, expect, it } from 'vitest';
import { type ArchiveInputs, chooseClassArchive } from '../../../../src/config/jvm/class-archive.ts';
import { commandLineJvmFlags, indirectJvmFlags, jmxVariable } from '../../../../src/config/jvm/flags.ts';
import { resolveHeap } from '../../../../src/config/jvm/heap.ts';
import { findJavaHomeScript, possibleFlags } from '../../../../src/config/jvm/scripts.ts';
import type { ArchiveKind, ArchiveParts, ClassArchive } from '../../../../src/zookeeper/class-archive.ts';
import { buildSettings } from '../../../support/fixtures/settings.ts';

const directory = '/opt/zookeeper/class-archive';
/** The files as the manifest recorded them when the archive was built. `seconds` is the modification time. */
const recorded: ArchiveParts = {
  archive: { size: 25_079_808, seconds: 1_700_000_100 },
  javaRelease: 'IMPLEMENTOR="Debian"\nJAVA_RUNTIME_VERSION="25.0.5+8-1"',
  jvm: { size: 24_112_704, seconds: 1_690_000_000 },
  jars: new Map([
    ['lib/netty-common-4.1.130.Final.jar', { size: 724_544, seconds: 1_700_000_000 }],
    ['lib/zookeeper-3.9.5.jar', { size: 1_367_207, seconds: 1_700_000_000 }],
  ]),
};

type Environment = Readonly<Record<string, string>>;

/** How the server differs from the build: in its files, settings, JVM variables or zookeeper-env.sh. */
interface Difference {
  readonly current?: Partial<ArchiveParts>;
  readonly settings?: Environment;
  readonly variables?: Environment;
  readonly script?: string;
}

function buildInputs(
  kind: ArchiveKind,
  { current = {}, settings: environment = {}, variables = {}, script }: Difference,
): ArchiveInputs {
  const settings = buildSettings(environment);
  const commandLineFlags = commandLineJvmFlags(settings, variables);
  const heap = resolveHeap(settings, commandLineFlags, undefined);
  const archive: ClassArchive = {
    directory,
    manifest: { kind, recorded },
    current: { ...recorded, ...current },
  };
  const scripts =
    script === undefined ? [] : [{ path: '/opt/zookeeper/conf/zookeeper-env.sh', text: script }];
  return {
    settings,
    archive,
    jvmFlags: [...commandLineFlags, ...scripts.flatMap(possibleFlags), ...indirectJvmFlags(variables)],
    heap: 'max' in heap ? heap.max : undefined,
    jmxSource: jmxVariable(variables),
    javaHomeScript: findJavaHomeScript(scripts),
  };
}

/** Returns the chosen flag, or the ID of the note. */
function choose(kind: ArchiveKind, difference: Difference): string | undefined {
  const { flag, problem } = chooseClassArchive(buildInputs(kind, difference));
  return flag ?? problem?.id;
}

// The possible outcomes: the flag for either kind of archive, or the ID of the note that explains why none is used.
const archive = `-XX:SharedArchiveFile=${directory}/classes.jsa`;
const cache = `-XX:AOTCache=${directory}/classes.aot`;
const outdated = 'class-archive-outdated';
const excluded = 'class-archive-excluded';

const withFlags = (flags: string): Difference => ({ settings: { ZK_JVM_FLAGS: flags } });
const withJars = (change: (jars: Map<string, { size: number; seconds: number }>) => void): Difference => {
  const jars = new Map(recorded.jars);
  change(jars);
  return { current: { jars } };
};
const jar = 'lib/zookeeper-3.9.5.jar';
const stamp = { size: 1_367_207, seconds: 1_700_000_000 };

describe.each<[title: string, difference: Difference, dynamicArchive: string, aotCache: string]>([
  ['no change', {}, archive, cache],
  ['the smallest heap', { settings: { ZK_HEAP_SIZE: '64m' } }, archive, cache],
  ['a heap of 31 GiB', { settings: { ZK_HEAP_SIZE: '31g' } }, archive, cache],
  ['a percentage heap flag', withFlags('-XX:MaxRAMPercentage=50'), archive, cache],
  ['the serial collector', withFlags('-XX:+UseSerialGC'), archive, cache],
  ['the parallel collector', withFlags('-XX:+UseParallelGC'), archive, cache],
  ['G1', withFlags('-XX:+UseG1GC'), archive, cache],
  ['Shenandoah', withFlags('-XX:+UseShenandoahGC'), archive, cache],
  ['a heap of 32 GiB', { settings: { ZK_HEAP_SIZE: '32g' } }, excluded, excluded],
  ['a heap of 32 GiB in JVMFLAGS', { variables: { JVMFLAGS: '-Xmx32g' } }, excluded, excluded],
  ['uncompressed pointers', withFlags('-XX:-UseCompressedOops'), excluded, excluded],
  ['ZGC', withFlags('-XX:+UseZGC'), excluded, excluded],
  ['a different object alignment', withFlags('-XX:ObjectAlignmentInBytes=16'), excluded, excluded],
  [
    'a different Java release (may reject the flag)',
    { current: { javaRelease: 'JAVA_RUNTIME_VERSION="17.0.15+6"', jvm: { size: 1, seconds: 2 } } },
    outdated,
    outdated,
  ],
  [
    'a different build of the same Java release',
    { current: { jvm: { size: 24_112_704, seconds: 1_690_000_001 } } },
    outdated,
    outdated,
  ],
  [
    'a different set of modules',
    { current: { javaRelease: `${recorded.javaRelease}\nMODULES="java.base"` } },
    outdated,
    outdated,
  ],
  ['an unidentified Java runtime', { current: { javaRelease: '', jvm: undefined } }, outdated, outdated],
  ['a custom CLASSPATH', { variables: { CLASSPATH: '/extra.jar' } }, archive, cache],
  ['a new jar that sorts last', withJars((jars) => jars.set('lib/zz.jar', stamp)), outdated, outdated],
  [
    'a new jar that sorts first (Java 25.0.3 would use the cache)',
    withJars((jars) => jars.set('lib/aa.jar', stamp)),
    outdated,
    outdated,
  ],
  ['a new jar in the middle', withJars((jars) => jars.set('lib/patch.jar', stamp)), outdated, outdated],
  [
    'a removed jar',
    withJars((jars) => jars.delete('lib/netty-common-4.1.130.Final.jar')),
    outdated,
    outdated,
  ],
  [
    'a ZooKeeper jar with a new date (Java 25.0.3 would run the old classes)',
    withJars((jars) => jars.set(jar, { ...stamp, seconds: stamp.seconds + 1 })),
    outdated,
    outdated,
  ],
  [
    'a ZooKeeper jar with a new size',
    withJars((jars) => jars.set(jar, { ...stamp, size: stamp.size + 1 })),
    outdated,
    outdated,
  ],
  ['JMX on', { variables: { JMXDISABLE: 'false' } }, archive, excluded],
  ['a JMX port', { variables: { JMXPORT: '9999' } }, archive, excluded],
  ['a JMX port but JMX disabled', { variables: { JMXPORT: '9999', JMXDISABLE: 'true' } }, archive, cache],
  ['JMX flags', withFlags('-Dcom.sun.management.jmxremote.port=9999'), archive, excluded],
  ['--add-opens', withFlags('--add-opens=java.base/java.lang=ALL-UNNAMED'), archive, excluded],
  ['--add-modules', withFlags('--add-modules=java.sql'), archive, excluded],
  ['an agent', withFlags('-javaagent:/agent.jar=7070:/config.yaml'), archive, excluded],
  [
    'an agent in JAVA_TOOL_OPTIONS',
    { variables: { JAVA_TOOL_OPTIONS: '-javaagent:/a.jar' } },
    archive,
    excluded,
  ],
  ['a debugger', withFlags('-agentlib:jdwp=transport=dt_socket,server=y'), archive, excluded],
  ['--limit-modules', withFlags('--limit-modules=java.base'), excluded, excluded],
  ['-Xshare:off (the JVM would not start with a cache)', withFlags('-Xshare:off'), excluded, excluded],
  ['-Xshare:auto (the JVM would not start with a cache)', withFlags('-Xshare:auto'), excluded, excluded],
  ['-Xshare in JVMFLAGS', { variables: { JVMFLAGS: '-Xshare:auto' } }, excluded, excluded],
  ['-Xshare in SERVER_JVMFLAGS', { variables: { SERVER_JVMFLAGS: '-Xshare:auto' } }, excluded, excluded],
  ['-Xshare in JDK_JAVA_OPTIONS', { variables: { JDK_JAVA_OPTIONS: '-Xshare:auto' } }, excluded, excluded],
  ['-Xshare in _JAVA_OPTIONS', { variables: { _JAVA_OPTIONS: '-Xshare:auto' } }, excluded, excluded],
  [
    '-Xshare in zookeeper-env.sh',
    { script: 'export JVMFLAGS="-Xshare:auto $JVMFLAGS"\n' },
    excluded,
    excluded,
  ],
  [
    'JAVA_HOME in zookeeper-env.sh (that Java may reject the flag)',
    { script: 'export JAVA_HOME=/opt/jdk\n' },
    excluded,
    excluded,
  ],
  ['a custom archive', withFlags('-XX:SharedArchiveFile=/own.jsa'), excluded, excluded],
  ['an automatic archive', withFlags('-XX:+AutoCreateSharedArchive'), excluded, excluded],
  ['a dump of the class list', withFlags('-XX:DumpLoadedClassList=/classes'), excluded, excluded],
  ['a class list', withFlags('-XX:SharedClassListFile=/classes'), excluded, excluded],
  ['disabled sharing', withFlags('-XX:-UseSharedSpaces'), excluded, excluded],
  ['no shared memory for counters', withFlags('-XX:+PerfDisableSharedMem'), archive, cache],
  ['a custom AOT cache', withFlags('-XX:AOTCache=/own.aot'), excluded, excluded],
  ['an explicit AOT mode', withFlags('-XX:AOTMode=off'), excluded, excluded],
  ['a flags file', withFlags('-XX:Flags=/flags'), excluded, excluded],
  ['a custom class path flag', { variables: { JVMFLAGS: '-cp /all/*' } }, excluded, excluded],
  ['a missing archive file', { current: { archive: undefined } }, outdated, outdated],
  [
    'an empty archive file',
    { current: { archive: { size: 0, seconds: 1_700_000_100 } } },
    outdated,
    outdated,
  ],
  [
    'a truncated archive (Java 17 dies with SIGBUS)',
    { current: { archive: { size: 12_539_904, seconds: 1_700_000_100 } } },
    outdated,
    outdated,
  ],
  [
    'a modified archive (Java 21 and 25 crash)',
    { current: { archive: { size: 25_079_808, seconds: 1_700_000_200 } } },
    outdated,
    outdated,
  ],
])('chooseClassArchive with %s', (_title, difference, dynamicArchive, aotCache) => {
  it.each([
    ['dynamic-archive', dynamicArchive],
    ['aot-cache', aotCache],
  ] as const)('gives a server with the archive kind %s the outcome %s', (kind, expected) => {
    expect(choose(kind, difference)).toBe(expected);
  });
});

describe('chooseClassArchive', () => {
  it('returns no flag or note if the archive is disabled', () => {
    expect(choose('aot-cache', { settings: { ZK_CLASS_ARCHIVE: 'off' } })).toBeUndefined();
  });

  it('returns no flag or note if there is no archive', () => {
    const inputs = { ...buildInputs('aot-cache', {}), archive: undefined };
    expect(chooseClassArchive(inputs)).toEqual({});
  });

  it('reports a directory without a manifest', () => {
    const inputs = buildInputs('aot-cache', {});
    const withoutManifest = { directory, manifest: undefined, current: recorded };
    expect(chooseClassArchive({ ...inputs, archive: withoutManifest })).toMatchObject({
      problem: { id: 'class-archive-missing', subject: directory },
    });
  });

  it.each<[difference: Difference, expected: string]>([
    [withFlags('-XX:+UseZGC'), 'ZK_JVM_FLAGS has -XX:+UseZGC'],
    [{ variables: { JMXPORT: '9999' } }, 'JMXPORT'],
    [{ script: 'JVMFLAGS=-Xshare:off' }, '/opt/zookeeper/conf/zookeeper-env.sh has -Xshare:off'],
    [withJars((jars) => jars.set('lib/aa.jar', stamp)), 'lib/aa.jar was added'],
    [withJars((jars) => jars.delete(jar)), `${jar} was removed`],
    [
      { current: { javaRelease: 'JAVA_RUNTIME_VERSION="17.0.15+6"', jvm: { size: 1, seconds: 2 } } },
      'Java 25.0.5+8-1, but the runtime is Java 17.0.15+6',
    ],
  ])('names the cause in the note (case %#)', (difference, expected) => {
    expect(chooseClassArchive(buildInputs('aot-cache', difference)).problem?.message).toContain(expected);
  });

  it.each(['-Xshare', '-XX:+UseZGC', '-cp', '-javaagent'])('ignores %s inside a property value', (flag) => {
    expect(choose('aot-cache', withFlags(`-Dnote=${flag}`))).toBe(cache);
  });

  it('uses the archive if the heap flag is invalid', () => {
    expect(choose('aot-cache', withFlags('-Xmxlarge'))).toBe(cache);
  });
});
