package zkbootstrap;

import java.io.File;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;

/** An ensemble member that shows each vote that it receives to a {@link LostMajorityCheck}. */
class ObservingPeer extends GuardedPeer {
  private final OptionalPart majorityCheck = new OptionalPart(ElectionHook.LOST_MAJORITY_CHECK);
  private final boolean hasOwnLimit = System.getProperty("zookeeper.leader.maxTimeToWaitForEpoch") != null;
  private volatile LostMajorityCheck check;

  ObservingPeer(File dataLogDir) throws SaslException {
    super(dataLogDir);
    majorityCheck.check(
        () -> {
          Overrides.require(ObservingPeer.class);
          Overrides.require(ObservingManager.class);
        });
  }

  /** ZooKeeper calls this again after some reconfigurations, always with this object's lock. */
  @Override
  public QuorumCnxManager createCnxnManager() {
    // A manager has no thread or socket until the caller starts it, so the original can be discarded.
    QuorumCnxManager original = super.createCnxnManager();
    return hasOwnLimit ? original : majorityCheck.get(() -> createObservingManager(original)).orElse(original);
  }

  private QuorumCnxManager createObservingManager(QuorumCnxManager original) throws ReflectiveOperationException {
    QuorumCnxManager manager = new ObservingManager(this, original, quorumCnxnThreadsSize);
    if (check == null) {
      check = new LostMajorityCheck(this);
      ElectionHook.start(ElectionHook.LOST_MAJORITY_CHECK, () -> check);
    }
    // With a new manager, ZooKeeper counts the rounds from 1 again, so earlier votes cannot be compared with them.
    check.votes.clear();
    return manager;
  }

  void observe(QuorumCnxManager.Message message) {
    if (check != null) {
      check.votes.record(message);
    }
  }
}
