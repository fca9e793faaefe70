package zkbootstrap;

import static zkbootstrap.Fields.readField;

import java.io.File;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.slf4j.LoggerFactory;

/**
 * Selects AuthenticatingPeer for a server that authenticates to its peers with SASL.
 *
 * <p>Invariant: a ZooKeeper build that this hook does not fit still runs the data guard. The class is therefore loaded by name,
 * and no other class links to it.
 */
final class QuorumAuthenticationHook {
  private QuorumAuthenticationHook() {}

  static GuardedPeer createPeer(QuorumPeerConfig config) throws SaslException {
    try {
      if ((Boolean) readField(config, "quorumLearnerRequireSasl")) {
        Class<?> peer = Class.forName("zkbootstrap.AuthenticatingPeer");
        requireOverrides(peer);
        return (GuardedPeer) peer.getDeclaredConstructor(File.class).newInstance(config.getDataLogDir());
      }
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      warnDisabled(error);
    }
    return new GuardedPeer(config.getDataLogDir());
  }

  static void requireOverrides(Class<?> subclass) throws NoSuchMethodException {
    Optional<String> missing = Overrides.findMissing(subclass);
    if (missing.isPresent()) {
      throw new NoSuchMethodException(missing.get());
    }
  }

  static void warnDisabled(Throwable cause) {
    LoggerFactory.getLogger(QuorumAuthenticationHook.class)
        .warn(
            "Starting without the quorum authentication hook, which does not fit this ZooKeeper build: {}."
                + " With quorum SASL, a new member with a lower ID may be unable to join (docs/guard.md#quorum-authentication)",
            cause.toString());
  }
}
