// Tests which JVM flags are found in the user's zookeeper-env.sh and java.env without running them.
import { expect, it } from 'vitest';
import { certainFlags, findJavaHomeScript, possibleFlags } from '../../../../src/config/jvm/scripts.ts';

const path = '/conf/java.env';
const fromScript = (flags: readonly string[]) => flags.map((flag) => ({ flag, from: path }));

it.each([
  ['JVMFLAGS=-Xint', ['-Xint']],
  ['export JVMFLAGS="-Xmx1g"\n', ['-Xmx1g']],
  ['[ -f /a ] && JVMFLAGS="-Da=b -Dc=d";-x', ['-f', '-Da=b', '-Dc=d', '-x']],
  ['  # JVMFLAGS="-Xint"\nexport A=b', []],
  ['JVMFLAGS="-Da=b#c"\n# -Xint\nA="-Dd=e"', ['-Da=b#c', '-Dd=e']],
  ['JVMFLAGS=-Xmx1g; A=b # was -Xmx4g', ['-Xmx1g']],
  ['JVMFLAGS="-Da=-1 \\\n  -Db=2"', ['-Da=-1', '-Db=2']],
  ['CLIENT_JVMFLAGS="-Xmx64m\n-Da=b"\nJVMFLAGS=-Xint', ['-Xint']],
  [`JVMFLAGS="-Xmx\${HEAP}m -Xms"$HEAP`, []],
  [`JVMFLAGS="-Da=b\${JVMFLAGS:+ $JVMFLAGS}"`, ['-Da=b']],
  [`JVMFLAGS="\${JVMFLAGS:--Xms512m -Xmx1g}"`, []],
  ['flags=(-Xms512m -Xmx1g)', []],
  ['JVMFLAGS="-Xmx512"$UNIT', []],
  ['JVMFLAGS=-Xmx1g; if [ "$SMALL" ]; then JVMFLAGS=-Xmx256; fi', ['-Xmx1g']],
  ['JVMFLAGS=-Xmx1073741824', ['-Xmx1073741824']],
  ['export ZK_SERVER_HEAP=512', ['-Xmx512m']],
  ['JVMFLAGS="-Djaas=$ZOOCFGDIR/jaas.conf"', ['-Djaas=/conf/jaas.conf']],
])('finds the possible flags in %j', (text, flags) => {
  expect(possibleFlags({ path, text })).toEqual(fromScript(flags));
});

it.each([
  ['export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Xint"\nUNUSED=-Da=b\nCLIENT_JVMFLAGS=-Dc=d', ['-Xint']],
  ['if [ "$OLD_JAVA" ]; then JVMFLAGS=-Xint; fi', []],
  ['[ "$OLD_JAVA" ] && JVMFLAGS=-Xint', []],
])('finds the certain flags in %j', (text, flags) => {
  expect(certainFlags({ path, text })).toEqual(fromScript(flags));
});

it.each([
  ['export JAVA_HOME=/jdk\n', path],
  ['[ -d /jdk ] && JAVA_HOME=/jdk', path],
  ['# JAVA_HOME=/jdk\nPATH=$JAVA_HOME/bin:$PATH\n', undefined],
])('determines whether %j sets JAVA_HOME', (text, expected) => {
  expect(findJavaHomeScript([{ path, text }])).toBe(expected);
});
