package org.apache.zookeeper.server.quorum;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;

/**
 * Copies of ZooKeeper's learners that resolve their leader's name only if a supplier does not provide its address. They are in this
 * package because the constructors are package-private.
 */
public final class GuardedLearners {
  private GuardedLearners() {}

  public static Follower copy(Follower original, Supplier<Optional<QuorumServer>> leader) {
    return new GuardedFollower(original, leader);
  }

  public static Observer copy(Observer original, Supplier<Optional<QuorumServer>> leader) {
    return new GuardedObserver(original, leader);
  }

  public static final class GuardedFollower extends Follower {
    private final Supplier<Optional<QuorumServer>> leader;

    GuardedFollower(Follower original, Supplier<Optional<QuorumServer>> leader) {
      super(original.self, original.fzk);
      this.leader = leader;
    }

    @Override
    protected QuorumServer findLeader() {
      return leader.get().orElseGet(super::findLeader);
    }
  }

  public static final class GuardedObserver extends Observer {
    private final Supplier<Optional<QuorumServer>> leader;

    GuardedObserver(Observer original, Supplier<Optional<QuorumServer>> leader) {
      super(original.self, (ObserverZooKeeperServer) original.zk);
      this.leader = leader;
    }

    @Override
    protected QuorumServer findLeader() {
      return leader.get().orElseGet(super::findLeader);
    }
  }
}
