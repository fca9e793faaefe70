package zkbootstrap;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member's elections short, with {@link ElectionKeepAlive}, {@link PeerNameRefresh} and the optional LostMajorityCheck.
 *
 * <p>Invariant: no task runs on ZooKeeper's threads, or holds one of its locks while it waits. Each has its own daemon thread, so
 * one that blocks or fails affects neither the server nor another task.
 */
final class ElectionHook {
  static final String LOST_MAJORITY_CHECK = "lost majority check";

  private static final long INTERVAL_MS = 1000;

  interface Task {
    default void awaitNextRun() throws InterruptedException {
      Thread.sleep(INTERVAL_MS);
    }

    void runOnce() throws ReflectiveOperationException, IOException;
  }

  private ElectionHook() {}

  static GuardedPeer createPeer(QuorumPeerConfig config) throws SaslException {
    Optional<GuardedPeer> peer = createSubclass("zkbootstrap.ResolvingPeer", "protection against slow DNS", config);
    if (!peer.isPresent()) {
      peer = createSubclass("zkbootstrap.ObservingPeer", LOST_MAJORITY_CHECK, config);
    }
    return peer.isPresent() ? peer.get() : new GuardedPeer(config.getDataLogDir());
  }

  private static Optional<GuardedPeer> createSubclass(String className, String part, QuorumPeerConfig config) {
    return new OptionalPart(part).get(() -> GuardedPeer.createSubclass(className, config.getDataLogDir()));
  }

  /** Requires a parsed zoo.cfg, whose tcpKeepAlive becomes a system property. */
  static void install(GuardedPeer peer) {
    try {
      ElectionConnections connections = new ElectionConnections(peer);
      peer.nameRefresh = new PeerNameRefresh(peer, connections);
      start("peer name refresh", () -> peer.nameRefresh);
      if (Boolean.parseBoolean(System.getProperty("zookeeper.tcpKeepAlive", "true"))) {
        start("election keepalive", () -> new ElectionKeepAlive(peer, connections));
      }
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      warnDisabled("election keepalive and peer name refresh", error);
    }
  }

  static void start(String name, Callable<Task> factory) {
    Thread thread = new Thread(() -> repeat(name, factory), "guard " + name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void repeat(String name, Callable<Task> factory) {
    try {
      Task task = factory.call();
      while (true) {
        task.awaitNextRun();
        task.runOnce();
      }
    } catch (Exception | LinkageError error) {
      warnDisabled(name, error);
    }
  }

  static void warnDisabled(String name, Throwable cause) {
    LoggerFactory.getLogger(ElectionHook.class)
        .warn(
            "Running without the {}, because the guard does not fit this ZooKeeper build or Java: {} (docs/guard.md#elections)",
            name,
            cause.toString());
  }
}
