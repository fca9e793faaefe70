package zkbootstrap;

import java.io.IOException;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.audit.ZKAuditProvider;
import org.apache.zookeeper.server.ExitCode;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog.DatadirException;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.slf4j.LoggerFactory;

/** Runs ZooKeeper's main class with a {@link GuardedDatabase}. See docs/guard.md. */
public final class GuardedQuorumPeerMain extends QuorumPeerMain {
  private QuorumPeerConfig config;

  private GuardedQuorumPeerMain() {}

  /** The arguments are the name of ZooKeeper's main class, which tools look for in the process list, and zoo.cfg. */
  public static void main(String[] arguments) {
    String[] zooCfg = {arguments[arguments.length - 1]};
    // This hook is independent of the rest, so it also applies to a build that runs unguarded.
    AdminServerHook.install();
    Optional<String> incompatibility = findIncompatibility();
    if (incompatibility.isPresent()) {
      warnUnguarded(incompatibility.get());
      QuorumPeerMain.main(zooCfg);
      return;
    }
    StandaloneHook.install(zooCfg[0]);
    try {
      new GuardedQuorumPeerMain().initializeAndRun(zooCfg);
    } catch (Exception error) {
      String message = reasonFor(error) + ", exiting abnormally";
      LoggerFactory.getLogger(QuorumPeerMain.class).error(message, error);
      System.err.println(message);
      ZKAuditProvider.addServerStartFailureAuditLog();
      System.exit(exitCodeFor(error).getValue());
    }
    System.exit(ExitCode.EXECUTION_FINISHED.getValue());
  }

  static void warnUnguarded(String reason) {
    LoggerFactory.getLogger(GuardedQuorumPeerMain.class)
        .warn("Starting without the server guard, which does not fit this ZooKeeper build: {}", reason);
  }

  /** A partial guard is worse than none: it would enable log sync, and let the next startup skip the scan of the logs. */
  private static Optional<String> findIncompatibility() {
    try {
      return Overrides.findMissing(
          GuardedQuorumPeerMain.class,
          GuardedPeer.class,
          GuardedDatabase.class,
          GuardedDatabase.GaplessProposals.class,
          GuardedTree.class);
    } catch (LinkageError error) {
      // A superclass is missing, or an overridden method is final.
      return Optional.of(error.toString());
    }
  }

  /** QuorumPeerMain.main cannot run a subclass, so its exit codes are repeated here. */
  private static ExitCode exitCodeFor(Exception error) {
    if (error instanceof IllegalArgumentException || error instanceof ConfigException) {
      return ExitCode.INVALID_INVOCATION;
    }
    if (error instanceof DatadirException) {
      return ExitCode.UNABLE_TO_ACCESS_DATADIR;
    }
    if (error instanceof AdminServerException) {
      return ExitCode.ERROR_STARTING_ADMIN_SERVER;
    }
    return ExitCode.UNEXPECTED_ERROR;
  }

  private static String reasonFor(Exception error) {
    switch (exitCodeFor(error)) {
      case INVALID_INVOCATION:
        return "Invalid config";
      case UNABLE_TO_ACCESS_DATADIR:
        return "Unable to access datadir";
      case ERROR_STARTING_ADMIN_SERVER:
        return "Unable to start AdminServer";
      default:
        return "Unexpected exception";
    }
  }

  /** Not called for a standalone server. */
  @Override
  public void runFromConfig(QuorumPeerConfig config) throws IOException, AdminServerException {
    StandaloneHook.disable();
    this.config = config;
    super.runFromConfig(config);
  }

  @Override
  protected QuorumPeer getQuorumPeer() throws SaslException {
    GuardedPeer peer = QuorumAuthenticationHook.createPeer(config);
    ElectionHook.install(peer);
    return peer;
  }
}
