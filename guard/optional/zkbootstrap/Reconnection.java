package zkbootstrap;

import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;

/**
 * Reopens the election connections that a reconfiguration has closed. ZooKeeper would open them in the next election, and both ends of a
 * new connection need a lookup.
 *
 * <p>Invariant: this sends no vote, and connects only to lower IDs, because a higher ID would close its connection to call back.
 */
final class Reconnection implements ElectionHook.Task {
  /** Members apply a reconfiguration at different times. Further attempts would fill DNS caches with answers for an absent member. */
  private static final int ATTEMPTS = 5;

  private final QuorumPeer peer;
  private final Semaphore attempts = new Semaphore(0);

  Reconnection(QuorumPeer peer) {
    this.peer = peer;
  }

  void begin() {
    attempts.drainPermits();
    attempts.release(ATTEMPTS);
  }

  @Override
  public void awaitNextRun() throws InterruptedException {
    attempts.acquire();
    ElectionHook.Task.super.awaitNextRun();
  }

  @Override
  public void runOnce() throws ReflectiveOperationException {
    QuorumCnxManager manager = peer.getQuorumCnxManager();
    long ownId = Fields.find(QuorumCnxManager.class, "mySid").getLong(manager);
    Map<Long, QuorumServer> members = peer.getView();
    if (!members.containsKey(ownId)) {
      return;
    }
    for (QuorumServer member : members.values()) {
      if (member.id < ownId && !manager.connectedToPeer(member.id)) {
        manager.initiateConnectionAsync(member.electionAddr, member.id);
      }
    }
  }
}
