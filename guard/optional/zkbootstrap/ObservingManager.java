package zkbootstrap;

import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthLearner;
import org.apache.zookeeper.server.quorum.auth.QuorumAuthServer;

/** A copy of ZooKeeper's manager of election connections that passes each received message to its peer first. */
class ObservingManager extends QuorumCnxManager {
  private final ObservingPeer peer;

  ObservingManager(ObservingPeer peer, QuorumCnxManager original, int threads) throws ReflectiveOperationException {
    super(
        peer,
        (Long) read(original, "mySid"),
        peer.getView(),
        (QuorumAuthServer) read(original, "authServer"),
        (QuorumAuthLearner) read(original, "authLearner"),
        (Integer) read(original, "socketTimeout"),
        (Boolean) read(original, "listenOnAllIPs"),
        threads,
        (Boolean) read(original, "quorumSaslAuthEnabled"));
    this.peer = peer;
  }

  private static Object read(QuorumCnxManager manager, String name) throws ReflectiveOperationException {
    return Fields.find(QuorumCnxManager.class, name).get(manager);
  }

  @Override
  public Message pollRecvQueue(long timeout, TimeUnit unit) throws InterruptedException {
    Message message = super.pollRecvQueue(timeout, unit);
    if (message != null) {
      peer.observe(message);
    }
    return message;
  }
}
