package zkbootstrap;

import java.io.File;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.MultipleAddresses;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.slf4j.LoggerFactory;

/**
 * Authenticates with SASL on every election connection that this server opens.
 *
 * <p>Of two servers, the one with the higher ID opens that connection, but ZooKeeper authenticates only to a peer in its view. A joining
 * server with a lower ID is not in the view yet, so it would reject every connection and never find the leader.
 *
 * <p>Invariant: only the connecting thread sees the peer in the view, so no election or quorum counts it. Incoming connections
 * are authenticated by ZooKeeper alone.
 */
final class AuthenticatingPeer extends ResolvingPeer {
  private static final ThreadLocal<Map<Long, QuorumServer>> VIEW_WHILE_CONNECTING = new ThreadLocal<>();

  AuthenticatingPeer(File dataLogDir) throws SaslException {
    super(dataLogDir);
  }

  @Override
  public QuorumCnxManager createCnxnManager() {
    QuorumCnxManager original = super.createCnxnManager();
    try {
      Overrides.require(AuthenticatingManager.class);
      // The JVM links a call when it first runs. A failure must occur here, and not during an election.
      viewWith(-1L, getElectionAddress());
      QuorumCnxManager manager = new AuthenticatingManager(original);
      LoggerFactory.getLogger(QuorumAuthenticationHook.class).info("The quorum authentication hook is active");
      return manager;
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      QuorumAuthenticationHook.warnDisabled(error);
      return original;
    }
  }

  @Override
  public Map<Long, QuorumServer> getView() {
    Map<Long, QuorumServer> view = VIEW_WHILE_CONNECTING.get();
    return view == null ? super.getView() : view;
  }

  /** Releases without ZOOKEEPER-4886 look the peer up among the voters. */
  @Override
  public Map<Long, QuorumServer> getVotingView() {
    Map<Long, QuorumServer> view = VIEW_WHILE_CONNECTING.get();
    return view == null ? super.getVotingView() : view;
  }

  /** A member keeps its own entry, because Kerberos derives the service principal from the host name in it. */
  private Map<Long, QuorumServer> viewWith(Long id, MultipleAddresses electionAddresses) {
    Map<Long, QuorumServer> view = new HashMap<>(super.getView());
    if (!view.containsKey(id)) {
      InetSocketAddress address = electionAddresses.getOne();
      QuorumServer peer = new QuorumServer(id, address);
      peer.hostname = address.getHostString();
      view.put(id, peer);
    }
    return view;
  }

  private final class AuthenticatingManager extends ResolvingManager {
    AuthenticatingManager(QuorumCnxManager original) throws ReflectiveOperationException {
      super(AuthenticatingPeer.this, original, quorumCnxnThreadsSize);
    }

    @Override
    public void initiateConnection(MultipleAddresses electionAddresses, Long id) {
      VIEW_WHILE_CONNECTING.set(viewWith(id, electionAddresses));
      try {
        super.initiateConnection(electionAddresses, id);
      } finally {
        VIEW_WHILE_CONNECTING.remove();
      }
    }
  }
}
