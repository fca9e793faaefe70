// Reports JVM flags that the installed Java no longer supports. HotSpot exits on any unrecognized flag. OpenJ9 ignores
// unknown -XX flags (see IgnoreUnrecognizedXXColonOptions in its documentation) and has different -X flags.
import type { Java } from '../../zookeeper/installation.ts';
import type { JvmFlag } from '../jvm/flags.ts';
import {
  otherFlagsRemovedAfter,
  rejectedAfter,
  testedReleases,
  xxNamesRemovedAfter,
} from './removed-flags-table.ts';
import type { Finding } from './rule.ts';

/** @param jvmFlags only flags that the JVM is certain to receive, because each finding prevents startup */
export function findRemovedFlags(java: Java | undefined, jvmFlags: readonly JvmFlag[]): readonly Finding[] {
  if (!java?.release) return [];
  const { release } = java;
  const ignoresUnrecognized =
    java.isOpenJ9 || jvmFlags.some(({ flag }) => flag === '-XX:+IgnoreUnrecognizedVMOptions');
  return jvmFlags.flatMap((jvmFlag) => {
    const lastAccepting = lastAcceptingRelease(jvmFlag.flag, ignoresUnrecognized);
    if (lastAccepting === undefined || !isKnownToFail(release, lastAccepting)) return [];
    return describeRemoval(jvmFlag, lastAccepting, release);
  });
}

/**
 * True if a tested release up to this one rejects the flag. If Java 11 accepts a flag and 17 rejects it, it is assumed to
 * work on 12 to 16, which were not tested.
 */
function isKnownToFail(release: number, lastAccepting: number): boolean {
  return testedReleases.some((tested) => tested > lastAccepting && tested <= release);
}

/** Returns the last tested release that accepts the flag, or undefined if the flag is still supported or ignored. */
function lastAcceptingRelease(flag: string, ignoresUnrecognized: boolean): number | undefined {
  const name = /^-XX:[+-]?(\w+)/.exec(flag)?.[1];
  const isUnrecognizedAfter = (release: number) =>
    otherFlagsRemovedAfter[release]?.test(flag) ||
    (name !== undefined && buildRemovedNamesPattern(release).test(name));
  return testedReleases.find(
    (release) => rejectedAfter[release]?.test(flag) || (!ignoresUnrecognized && isUnrecognizedAfter(release)),
  );
}

/** Returns a pattern for the names of the -XX flags that were removed after this release. */
function buildRemovedNamesPattern(release: number): RegExp {
  return new RegExp(`^(?:${(xxNamesRemovedAfter[release] ?? '').trim().split(/\s+/).join('|')})$`);
}

function describeRemoval({ flag, from }: JvmFlag, lastAccepting: number, release: number): Finding {
  return {
    subject: flag,
    message: `${from} has ${flag}, which was removed after Java ${lastAccepting}; Java ${release} would fail to start`,
    fix: `remove it from ${from}, or build the image with a Java version that supports it`,
  };
}
