package zkbootstrap;

import java.io.File;
import java.io.IOException;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Follower;
import org.apache.zookeeper.server.quorum.GuardedLeader;
import org.apache.zookeeper.server.quorum.GuardedLearners;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.Observer;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import org.slf4j.LoggerFactory;

/**
 * An ensemble member whose elections do not wait for DNS.
 *
 * <p>Invariant: no address is used only because DNS once returned it, since another ensemble's leader can have taken it. A lookup is
 * skipped only if its result would be ignored, or if a connection or a local interface shows that the address is still current.
 */
class ResolvingPeer extends ObservingPeer {
  private final OptionalPart listCopy = new OptionalPart("member list copy");
  private final OptionalPart backgroundLookup = new OptionalPart("background lookup");
  private final OptionalPart connectedLeader = new OptionalPart("connected leader's address");
  private final OptionalPart ownAddress = new OptionalPart("leader's own address");
  private Reconnection reconnection;

  ResolvingPeer(File dataLogDir) throws SaslException {
    super(dataLogDir);
    listCopy.check(
        () -> {
          Overrides.require(ResolvingPeer.class, "configFromString", "processReconfig");
          getClass().getMethod("initConfigInZKDatabase");
        });
    backgroundLookup.check(
        () -> {
          Overrides.require(ResolvingPeer.class, "createCnxnManager", "recreateSocketAddresses");
          Overrides.require(ResolvingManager.class);
          QuorumCnxManager.class.getMethod("connectedToPeer", long.class);
        });
    connectedLeader.check(
        () -> {
          Overrides.require(ResolvingPeer.class, "makeFollower", "makeObserver");
          Overrides.require(GuardedLearners.GuardedFollower.class);
          Overrides.require(GuardedLearners.GuardedObserver.class);
        });
    ownAddress.check(
        () -> {
          Overrides.require(ResolvingPeer.class, "makeLeader");
          Overrides.require(GuardedLeader.class);
          reportMissingBindHook();
        });
  }

  /** The releases without this method bind without a lookup, so its absence is not a warning. */
  private static void reportMissingBindHook() {
    try {
      Leader.class.getDeclaredMethod("recreateInetSocketAddr", String.class, int.class);
    } catch (NoSuchMethodException missing) {
      LoggerFactory.getLogger(ResolvingPeer.class).info("ZooKeeper binds the leader's port itself, because it lacks {}", missing.getMessage());
    }
  }

  @Override
  public QuorumVerifier configFromString(String text) throws IOException, ConfigException {
    if (listCopy.isEnabled()) {
      try {
        return MemberLists.read(text, getQuorumVerifier(), super::configFromString);
      } catch (LinkageError | UnsupportedOperationException error) {
        listCopy.disable(error);
      }
    }
    return super.configFromString(text);
  }

  /** Every election ends with this call. ZooKeeper ignores a list that is not newer, but since 3.10 it first resolves every name in it. */
  @Override
  public boolean processReconfig(QuorumVerifier members, Long suggestedLeaderId, Long zxid, boolean restartsElection) {
    if (listCopy.isEnabled() && isReconfigEnabled() && members.getVersion() <= getQuorumVerifier().getVersion()) {
      initConfigInZKDatabase();
      return false;
    }
    return super.processReconfig(members, suggestedLeaderId, zxid, restartsElection);
  }

  @Override
  public QuorumCnxManager createCnxnManager() {
    QuorumCnxManager original = super.createCnxnManager();
    Optional<QuorumCnxManager> manager = backgroundLookup.get(() -> new ResolvingManager(this, original, quorumCnxnThreadsSize));
    if (manager.isPresent() && getQuorumCnxManager() != null) {
      reconnect();
    }
    return manager.orElse(original);
  }

  private void reconnect() {
    if (reconnection == null) {
      reconnection = new Reconnection(this);
      ElectionHook.start("reconnection", () -> reconnection);
    }
    reconnection.begin();
  }

  /** ZooKeeper calls this before it connects, on the thread that sends all votes, and with the locks that receiving them needs. */
  @Override
  public void recreateSocketAddresses(long id) {
    if (!backgroundLookup.isEnabled()) {
      super.recreateSocketAddresses(id);
    }
  }

  /** Makes the lookup that {@link #recreateSocketAddresses} has omitted. Returns false if that method omits none. */
  boolean resolveDeferred(long id) {
    if (backgroundLookup.isEnabled()) {
      super.recreateSocketAddresses(id);
    }
    return backgroundLookup.isEnabled();
  }

  @Override
  protected Follower makeFollower(FileTxnSnapLog log) throws IOException {
    Follower original = super.makeFollower(log);
    return connectedLeader.get(() -> GuardedLearners.copy(original, this::findConnectedLeader)).orElse(original);
  }

  @Override
  protected Observer makeObserver(FileTxnSnapLog log) throws IOException {
    Observer original = super.makeObserver(log);
    return connectedLeader.get(() -> GuardedLearners.copy(original, this::findConnectedLeader)).orElse(original);
  }

  private Optional<QuorumServer> findConnectedLeader() {
    return connectedLeader.get(() -> nameRefresh == null ? null : nameRefresh.findConnected(getCurrentVote().getId()));
  }

  @Override
  protected Leader makeLeader(FileTxnSnapLog log) throws IOException, X509Exception {
    if (ownAddress.isEnabled()) {
      try {
        return GuardedLeader.create(this, log);
      } catch (LinkageError error) {
        ownAddress.disable(error);
      }
    }
    return super.makeLeader(log);
  }
}
