package zkbootstrap;

import java.io.File;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The main class for bin/zk-class-archive. An archive holds the classes that one JVM has loaded, and that JVM runs an ensemble
 * member. This class first loads the whole guard, including the parts that only a standalone server uses.
 */
public final class ArchiveTraining {
  private ArchiveTraining() {}

  public static void main(String[] arguments) throws Exception {
    File path = new File(ArchiveTraining.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (ZipFile jar = new ZipFile(path)) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().endsWith(".class")) {
          load(entry.getName().replace(".class", "").replace('/', '.'));
        }
      }
    }
    GuardedQuorumPeerMain.main(arguments);
  }

  private static void load(String name) throws ClassNotFoundException {
    try {
      Class.forName(name, false, ArchiveTraining.class.getClassLoader());
    } catch (LinkageError | SecurityException ignored) {
      // The class does not fit this ZooKeeper build, so no server can load it either.
    }
  }
}
