// Tests how the operator's JVM flags are collected from variables, and which settings they imply.
import { describe, expect, it } from 'vitest';
import { commandLineJvmFlags, findProperty, indirectJvmFlags } from '../../../../src/config/jvm/flags.ts';
import { withSnapshotTrust } from '../../../../src/config/jvm/snapshot-trust.ts';
import { buildSettings } from '../../../support/fixtures/settings.ts';

describe("the operator's JVM flags", () => {
  it('lists command-line flags in order, with their sources', () => {
    const settings = buildSettings({ ZK_JVM_FLAGS: '-Da=1 -Db=2' });
    expect(commandLineJvmFlags(settings, { JVMFLAGS: '-Dd=4', SERVER_JVMFLAGS: ' -Dc=3 ' })).toEqual([
      { flag: '-Da=1', from: 'ZK_JVM_FLAGS' },
      { flag: '-Db=2', from: 'ZK_JVM_FLAGS' },
      { flag: '-Dc=3', from: 'SERVER_JVMFLAGS' },
      { flag: '-Dd=4', from: 'JVMFLAGS' },
    ]);
  });

  it('returns no flags by default', () => {
    expect(commandLineJvmFlags(buildSettings({}), {})).toEqual([]);
  });

  it("finds flags in the JVM's own variables", () => {
    const environment = {
      JAVA_TOOL_OPTIONS: '-Da=1',
      JDK_JAVA_OPTIONS: '-Db=2 @file',
      _JAVA_OPTIONS: '-Dc=3',
    };
    const flags = indirectJvmFlags(environment);
    expect(flags).toEqual(
      expect.arrayContaining([
        { flag: '-Da=1', from: 'JAVA_TOOL_OPTIONS' },
        { flag: '-Db=2', from: 'JDK_JAVA_OPTIONS' },
        { flag: '@file', from: 'JDK_JAVA_OPTIONS' },
        { flag: '-Dc=3', from: '_JAVA_OPTIONS' },
      ]),
    );
  });

  it('finds the last flag for a system property', () => {
    const flags = [
      { flag: '-Da=1', from: 'ZK_JVM_FLAGS' },
      { flag: '-Dab=2', from: 'JVMFLAGS' },
      { flag: '-Da=3', from: 'JVMFLAGS' },
    ];
    expect(findProperty(flags, 'a')).toEqual({ flag: '-Da=3', from: 'JVMFLAGS' });
    expect(findProperty(flags, 'b')).toBeUndefined();
  });

  it.each([
    {
      title: 'enables snapshot trust for a flag with the value true',
      environment: {},
      flag: '-Dzookeeper.snapshot.trust.empty=true',
      expected: true,
    },
    {
      title: 'ignores a flag with the value false',
      environment: {},
      flag: '-Dzookeeper.snapshot.trust.empty=false',
      expected: undefined,
    },
    {
      title: 'ignores a value that only starts with true',
      environment: {},
      flag: '-Dzookeeper.snapshot.trust.empty=true1',
      expected: undefined,
    },
    { title: 'ignores an unrelated flag', environment: {}, flag: '-Da=true', expected: undefined },
    {
      title: 'prefers ZK_SNAPSHOT_TRUST_EMPTY to the flag',
      environment: { ZK_SNAPSHOT_TRUST_EMPTY: 'false' },
      flag: '-Dzookeeper.snapshot.trust.empty=true',
      expected: false,
    },
  ])('$title', ({ environment, flag, expected }) => {
    const settings = withSnapshotTrust(buildSettings({ ...environment, ZK_TICK_TIME: '500' }), [
      { flag, from: 'JVMFLAGS' },
    ]);
    expect(settings.values).toMatchObject({ tickTime: 500 });
    expect(settings.values.snapshotTrustEmpty).toBe(expected);
    if (expected)
      expect(settings.origins).toMatchObject({
        tickTime: { text: '500' },
        snapshotTrustEmpty: { displayName: '-Dzookeeper.snapshot.trust.empty in JVMFLAGS', text: 'true' },
      });
  });

  it("keeps the settings' problems when the flag enables snapshot trust", () => {
    const settings = buildSettings({ ZK_TICK_TIME: 'x' });
    const flags = [{ flag: '-Dzookeeper.snapshot.trust.empty=true', from: 'JVMFLAGS' }];
    expect(withSnapshotTrust(settings, flags).problems).toBe(settings.problems);
  });
});
