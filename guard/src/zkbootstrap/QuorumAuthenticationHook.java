package zkbootstrap;

import static zkbootstrap.Fields.readField;

import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.slf4j.LoggerFactory;

/**
 * Selects AuthenticatingPeer for a server that authenticates to its peers with SASL.
 *
 * <p>Invariant: a ZooKeeper build that this hook does not fit still runs the rest of the guard.
 */
final class QuorumAuthenticationHook {
  private static final String PEER_CLASS = "zkbootstrap.AuthenticatingPeer";

  private QuorumAuthenticationHook() {}

  static GuardedPeer createPeer(QuorumPeerConfig config) throws SaslException {
    try {
      if ((Boolean) readField(config, "quorumLearnerRequireSasl")) {
        Overrides.require(Class.forName(PEER_CLASS));
        return GuardedPeer.createSubclass(PEER_CLASS, config.getDataLogDir());
      }
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      warnDisabled(error);
    }
    return ElectionHook.createPeer(config);
  }

  static void warnDisabled(Throwable cause) {
    LoggerFactory.getLogger(QuorumAuthenticationHook.class)
        .warn(
            "Starting without the quorum authentication hook, which does not fit this ZooKeeper build: {}."
                + " With quorum SASL, a new member with a lower ID may be unable to join (docs/guard.md#quorum-authentication)",
            cause.toString());
  }
}
