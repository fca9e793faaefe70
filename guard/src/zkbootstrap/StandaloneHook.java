package zkbootstrap;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.Properties;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * Gives a standalone server a {@link GuardedDatabase}. Only the connection factory receives that server before it has a
 * database, so the configured factory is replaced with a subclass.
 *
 * <p>A system property names the factory. The name is replaced when it is read, which keeps zoo.cfg valid without the guard.
 */
public final class StandaloneHook {
  private static final String PACKAGE = "org.apache.zookeeper.server.";

  /** Null in an ensemble member. */
  private static volatile String zooCfg;

  private StandaloneHook() {}

  static void install(String zooCfgPath) {
    zooCfg = zooCfgPath;
    PropertyHooks.add(ServerCnxnFactory.ZOOKEEPER_SERVER_CNXN_FACTORY, name -> zooCfg == null ? name : chooseFactory(name));
  }

  static void disable() {
    zooCfg = null;
  }

  /** A server with a plaintext and a TLS port has two factories, and the first one starts it. */
  public static void guard(ZooKeeperServer server) throws IOException {
    if (server.getZKDatabase() == null) {
      server.setZKDatabase(new GuardedDatabase(server.getTxnLogFactory(), readDataLogDir()));
    }
  }

  /** FileTxnSnapLog's getter has different names in different releases. */
  private static File readDataLogDir() throws IOException {
    Properties entries = new Properties();
    try (InputStream input = new FileInputStream(zooCfg)) {
      entries.load(input);
    }
    return new File(entries.getProperty("dataLogDir", entries.getProperty("dataDir")).trim());
  }

  private static String chooseFactory(String configured) {
    String guarded;
    if (configured == null || configured.equals(PACKAGE + "NIOServerCnxnFactory")) {
      guarded = "zkbootstrap.GuardedNIOServerCnxnFactory";
    } else if (configured.equals(PACKAGE + "NettyServerCnxnFactory")) {
      guarded = PACKAGE + "GuardedNettyServerCnxnFactory";
    } else {
      GuardedQuorumPeerMain.warnUnguarded("it uses the connection factory " + configured);
      return configured;
    }
    Optional<String> incompatibility = findIncompatibility(guarded);
    if (incompatibility.isPresent()) {
      GuardedQuorumPeerMain.warnUnguarded(incompatibility.get());
      return configured;
    }
    return guarded;
  }

  private static Optional<String> findIncompatibility(String factory) {
    try {
      return Overrides.findMissing(Class.forName(factory, false, StandaloneHook.class.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError | SecurityException error) {
      // A sealed or signed JAR admits no other class to its package.
      return Optional.of(error.toString());
    }
  }
}
