// Tests the detection of JVM flags with which the installed Java release would refuse to start.
import { describe, expect, it } from 'vitest';
import { findRemovedFlags } from '../../../../src/config/rules/removed-flags.ts';

/** Returns the flags that are reported for a Java release. */
function rejectedBy(
  release: number | undefined,
  flags: readonly string[],
  { isOpenJ9 = false } = {},
): readonly string[] {
  const jvmFlags = flags.map((flag) => ({ flag, from: 'ZK_JVM_FLAGS' }));
  const java = { path: '/usr/bin/java', release, isOpenJ9 };
  return findRemovedFlags(java, jvmFlags).map(({ subject }) => subject);
}

describe('findRemovedFlags', () => {
  // Each row maps Java releases to whether they reject the flag.
  it.each([
    // The JVM starts rejecting this flag somewhere between 11 and 17, but only 17 was tested.
    ['-XX:+UseConcMarkSweepGC', { 11: false, 16: false, 17: true, 21: true, 25: true, 30: true }],
    ['-XX:-UseConcMarkSweepGC', { 11: false, 17: true }],
    ['-XX:CMSInitiatingOccupancyFraction=70', { 11: false, 17: true }],
    ['-XX:+CMSIncrementalMode', { 8: false, 11: true, 17: true }],
    ['-XX:+PrintGCDateStamps', { 8: false, 11: true, 25: true }],
    ['-XX:+PrintGCDetails', { 8: false, 11: false, 25: false }],
    ['-XX:MaxPermSize=128m', { 8: false, 11: false, 17: true }],
    ['-XX:+ProfileVM', { 11: false, 17: true }],
    ['-XX:+UseBiasedLocking', { 17: false, 21: true }],
    ['-XX:MaxRAMFraction=1', { 21: false, 25: true }],
    ['-XX:MaxRAMPercentage=60', { 25: false }],
    ['-XX:+ZGenerational', { 21: false, 25: false, 26: true }],
    ['-Xincgc', { 8: false, 11: true }],
    ['-Xconcgc', { 11: false, 17: true }],
    ['-Xfuture', { 21: false, 25: true }],
    ['-Djava.ext.dirs=/ext', { 8: false, 11: true }],
    ['-Xbootclasspath/p:/patch.jar', { 8: false, 11: true }],
    ['-Xbootclasspath/a:/more.jar', { 25: false }],
    ['-Djava.security.manager', { 21: false, 25: true }],
    ['-Djava.security.manager=allow', { 21: false, 25: true }],
    ['-Djava.security.manager=disallow', { 21: false, 25: false }],
    ['-Djava.security.manager.class=x', { 25: false }],
  ])('reports %s only on the Java releases that reject it: %o', (flag, expected) => {
    const actual = Object.keys(expected).map((release) => [
      release,
      rejectedBy(Number(release), [flag]).length > 0,
    ]);
    expect(Object.fromEntries(actual)).toEqual(expected);
  });

  it('reports nothing for an unknown Java release', () => {
    expect(rejectedBy(undefined, ['-XX:+UseConcMarkSweepGC'])).toEqual([]);
  });

  it('reports every removed flag', () => {
    const flags = ['-XX:+UseParNewGC', '-XX:+UseG1GC', '-XX:+UseConcMarkSweepGC'];
    expect(rejectedBy(25, flags)).toEqual(['-XX:+UseParNewGC', '-XX:+UseConcMarkSweepGC']);
  });

  // This option and OpenJ9 both tolerate unknown flags, but the JVM still refuses a few flags by name.
  it('reports only explicitly rejected flags with -XX:+IgnoreUnrecognizedVMOptions', () => {
    const flags = ['-XX:+UseConcMarkSweepGC', '-Xincgc', '-Djava.security.manager', '-Djava.ext.dirs=/ext'];
    expect(rejectedBy(25, [...flags, '-XX:+IgnoreUnrecognizedVMOptions'])).toEqual(flags.slice(2));
  });

  it('reports only explicitly rejected flags on OpenJ9', () => {
    const flags = ['-XX:+UseConcMarkSweepGC', '-XX:+PrintGCDateStamps', '-Djava.security.manager'];
    expect(rejectedBy(25, flags, { isOpenJ9: true })).toEqual(['-Djava.security.manager']);
  });

  it.each([
    '-d64',
    '-Xconcgc',
    '-Xfuture',
    '-Xbootclasspath:',
    '-Djava.security.manager',
    '-XX:+UseConcMarkSweepGC',
  ])('rejects %s, but not inside a property value', (flag) => {
    expect(rejectedBy(25, [flag, `-Dnote=${flag}`])).toEqual([flag]);
  });

  it('ignores a flag that only starts with a removed name', () => {
    expect(rejectedBy(25, ['-d640', '-Xconcgcs', '-Xfutures'])).toEqual([]);
  });
});
