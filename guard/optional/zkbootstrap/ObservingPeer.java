package zkbootstrap;

import java.io.File;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;

/** An ensemble member that shows each vote that it receives to a {@link LostMajorityCheck}. */
class ObservingPeer extends GuardedPeer {
  private volatile LostMajorityCheck check;
  private boolean isDisabled = System.getProperty("zookeeper.leader.maxTimeToWaitForEpoch") != null;

  ObservingPeer(File dataLogDir) throws SaslException {
    super(dataLogDir);
  }

  /** ZooKeeper calls this again after some reconfigurations, always with this object's lock. */
  @Override
  public QuorumCnxManager createCnxnManager() {
    // A manager has no thread or socket until the caller starts it, so the original can be discarded.
    QuorumCnxManager original = super.createCnxnManager();
    if (isDisabled) {
      return original;
    }
    try {
      Overrides.require(ObservingManager.class);
      QuorumCnxManager manager = new ObservingManager(this, original, quorumCnxnThreadsSize);
      if (check == null) {
        check = new LostMajorityCheck(this);
        ElectionHook.start(ElectionHook.LOST_MAJORITY_CHECK, () -> check);
      }
      // With a new manager, ZooKeeper counts the rounds from 1 again, so earlier votes cannot be compared with them.
      check.votes.clear();
      return manager;
    } catch (ReflectiveOperationException | LinkageError | RuntimeException error) {
      isDisabled = true;
      ElectionHook.warnDisabled(ElectionHook.LOST_MAJORITY_CHECK, error);
      return original;
    }
  }

  void observe(QuorumCnxManager.Message message) {
    if (check != null) {
      check.votes.record(message);
    }
  }
}
