package zkbootstrap;

import org.apache.zookeeper.server.quorum.MultipleAddresses;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;

/** A manager of election connections that resolves a member's name on the thread that connects to that member. */
class ResolvingManager extends ObservingManager {
  private final ResolvingPeer peer;

  ResolvingManager(ResolvingPeer peer, QuorumCnxManager original, int threads) throws ReflectiveOperationException {
    super(peer, original, threads);
    this.peer = peer;
  }

  @Override
  public void initiateConnection(MultipleAddresses electionAddresses, Long id) {
    // A member closes its connection when another one arrives, so an attempt must not continue if the lookup has outlasted its reason.
    if (peer.resolveDeferred(id) && (connectedToPeer(id) || peer.getQuorumCnxManager() != this)) {
      return;
    }
    super.initiateConnection(electionAddresses, id);
  }
}
