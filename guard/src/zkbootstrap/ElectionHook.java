package zkbootstrap;

import java.util.concurrent.Callable;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member ready for its next election, with {@link ElectionKeepAlive} and {@link PeerNameRefresh}.
 *
 * <p>Invariant: none of this code runs on ZooKeeper's threads once the server has started, or holds one of its locks while it
 * waits. Each task has its own daemon thread, so one that blocks or fails affects neither the server nor the other task.
 */
final class ElectionHook {
  private static final long INTERVAL_MS = 1000;

  interface Task {
    void runOnce() throws ReflectiveOperationException;
  }

  private ElectionHook() {}

  /** Requires a parsed zoo.cfg, whose tcpKeepAlive becomes a system property. */
  static void install(QuorumPeer peer) {
    try {
      ElectionConnections connections = new ElectionConnections(peer);
      start("peer name refresh", () -> new PeerNameRefresh(peer, connections));
      if (Boolean.parseBoolean(System.getProperty("zookeeper.tcpKeepAlive", "true"))) {
        start("election keepalive", () -> new ElectionKeepAlive(peer, connections));
      }
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      warnDisabled("election keepalive and peer name refresh", error);
    }
  }

  private static void start(String name, Callable<Task> factory) {
    Thread thread = new Thread(() -> repeat(name, factory), "guard " + name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void repeat(String name, Callable<Task> factory) {
    try {
      Task task = factory.call();
      while (true) {
        Thread.sleep(INTERVAL_MS);
        task.runOnce();
      }
    } catch (Exception | LinkageError error) {
      warnDisabled(name, error);
    }
  }

  private static void warnDisabled(String name, Throwable cause) {
    LoggerFactory.getLogger(ElectionHook.class)
        .warn(
            "Running without the {}, because the guard does not fit this ZooKeeper build or Java: {} (docs/guard.md#elections)",
            name,
            cause.toString());
  }
}
