package zkbootstrap;

import java.lang.reflect.Field;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Lists a member's election connections. ZooKeeper registers a connection only after its TLS and SASL handshakes. */
final class ElectionConnections {
  private final QuorumPeer peer;
  private final Field workersField;
  private final Field socketField;

  ElectionConnections(QuorumPeer peer) throws ReflectiveOperationException {
    this.peer = peer;
    workersField = Fields.find(QuorumCnxManager.class, "senderWorkerMap");
    socketField = Fields.find(Class.forName(QuorumCnxManager.class.getName() + "$SendWorker"), "sock");
  }

  /** Returns each connection's socket, with the ID of the server at its other end. */
  Map<Socket, Long> list() throws ReflectiveOperationException {
    Map<Socket, Long> connections = new HashMap<>();
    // The manager does not exist until the data is loaded, and a reconfiguration can replace it.
    QuorumCnxManager manager = peer.getQuorumCnxManager();
    if (manager != null) {
      for (Map.Entry<?, ?> worker : ((Map<?, ?>) workersField.get(manager)).entrySet()) {
        connections.put((Socket) socketField.get(worker.getValue()), (Long) worker.getKey());
      }
    }
    return connections;
  }

  /** Returns the socket of the connection to a server, or null. */
  Socket find(long id) throws ReflectiveOperationException {
    return list().entrySet().stream().filter(entry -> entry.getValue() == id).map(Map.Entry::getKey).findAny().orElse(null);
  }
}
