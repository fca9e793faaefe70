// The problems of the Java runtime and the flags of its JVM. The server starts with all but the first.
import type { ProblemPages } from './page.ts';

export const startup = {
  'jvm-flag-removed': {
    severity: 'error',
    title: 'The installed Java version no longer supports a JVM flag',
    meaning:
      'Examples are -XX:+PrintGCDateStamps after Java 8, -XX:+UseConcMarkSweepGC after 11, -XX:+UseBiasedLocking after 17, and -XX:MaxRAMFraction and -Djava.security.manager after 21. The message shows the last LTS release that supports the flag. Flags that the JVM ignores are not reported.',
    without: 'the JVM crash-loops with exit code 1 and "Unrecognized VM option".',
    fix: 'Remove the flag from ZK_JVM_FLAGS, SERVER_JVMFLAGS, JVMFLAGS, JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS or _JAVA_OPTIONS. Most need no replacement; use -Xlog:gc* for GC logging. Alternatively, add -XX:+IgnoreUnrecognizedVMOptions or use an older Java version.',
  },
  'class-archive-missing': {
    severity: 'note',
    title: 'The class archive was not found',
    meaning:
      'The server starts more slowly without it. The location is ZK_CLASS_ARCHIVE, by default class-archive in the ZooKeeper directory.',
    fix: 'Run zk-class-archive in the image build, after the last change to ZooKeeper or Java, and check its output. Or set ZK_CLASS_ARCHIVE=off.',
  },
  'class-archive-outdated': {
    severity: 'note',
    title: 'The class archive does not match the installed JARs or Java and is not used',
    meaning: 'File sizes and modification times are compared.',
    without: 'some JVM versions run stale classes, crash or fail to start.',
    fix: 'Run zk-class-archive in the image build, after the last change to ZooKeeper or Java. Preserve timestamps when copying ZooKeeper (cp -a). Or set ZK_CLASS_ARCHIVE=off.',
  },
  'class-archive-excluded': {
    severity: 'note',
    title: 'The JVM configuration is incompatible with the class archive',
    meaning:
      'The archive is skipped if a flag selects another archive or changes the object layout, class path or modules; if the heap is 32 GiB or more; or if zookeeper-env.sh or a user-supplied java.env sets JAVA_HOME. An AOT cache (Java 25 and later) is also incompatible with agents, --add-* module flags and JMX.',
    fix: 'Remove the cause named in the message, or set ZK_CLASS_ARCHIVE=off to suppress this note.',
  },
  'name-cache-not-set': {
    severity: 'note',
    title: 'The JVM caches failed DNS lookups for 10 seconds',
    meaning:
      'A restarted server can then take a minute or more to rejoin. The toolkit cannot disable the cache because you set -Djava.security.properties, and the JVM reads only one such file.',
    fix: 'Add networkaddress.cache.negative.ttl=0 to your file. Then set ZK_NEGATIVE_NAME_TTL=off to suppress this note.',
  },
  'kerberos-needs-export': {
    severity: 'warning',
    title: 'Kerberos with ZooKeeper 3.4 needs a flag on Java 16 and newer',
    without: 'the server rejects every principal in the default realm with KerberosName$NoMatchingRule.',
    fix: 'Add --add-exports=java.security.jgss/sun.security.krb5=ALL-UNNAMED to ZK_JVM_FLAGS, or use ZooKeeper 3.5 or newer.',
  },
} as const satisfies ProblemPages;
