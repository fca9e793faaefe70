package zkbootstrap;

import static zkbootstrap.Fields.readField;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.Socket;
import java.net.SocketOption;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.UnifiedServerSocket.UnifiedSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps election connections alive, and ends dead ones, which ZooKeeper then reopens when it has a vote to send.
 *
 * <p>These connections are idle for as long as the leader lives. If a firewall has forgotten one, the next election's votes are
 * lost (ZOOKEEPER-1748). ZooKeeper's tcpKeepAlive does not prevent that, because the kernel's first probe comes after two hours.
 */
final class ElectionKeepAlive implements ElectionHook.Task {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionKeepAlive.class);

  /** About 25 seconds without an acknowledgment, because the timeout starts at 0.2 seconds and doubles. */
  private static final int MAX_RETRANSMISSIONS = 7;

  private final QuorumPeer peer;
  private final ElectionConnections connections;
  // The guard is compiled for Java 8, which lacks these methods and options.
  private final Method getOption = Socket.class.getMethod("getOption", SocketOption.class);
  private final Method setOption = Socket.class.getMethod("setOption", SocketOption.class, Object.class);
  private final Map<Object, Integer> limits = new HashMap<>();
  private Set<Socket> configured = Collections.emptySet();
  private boolean wasLooking;

  ElectionKeepAlive(QuorumPeer peer, ElectionConnections connections) throws ReflectiveOperationException {
    this.peer = peer;
    this.connections = connections;
    Class<?> options = Class.forName("jdk.net.ExtendedSocketOptions");
    limits.put(options.getField("TCP_KEEPIDLE").get(null), 30);
    limits.put(options.getField("TCP_KEEPINTERVAL").get(null), 10);
    limits.put(options.getField("TCP_KEEPCOUNT").get(null), 3);
  }

  @Override
  public void runOnce() throws ReflectiveOperationException {
    Map<Socket, Long> current = connections.list();
    for (Socket socket : current.keySet()) {
      if (!configured.contains(socket)) {
        enableKeepAlive(socket);
      }
    }
    configured = current.keySet();

    // Reading the kernel's table is expensive on a busy host, so only an election that lasts does it.
    boolean isLooking = !current.isEmpty() && peer.getPeerState() == QuorumPeer.ServerState.LOOKING;
    if (isLooking && wasLooking) {
      closeUnacknowledged(current);
    }
    wasLooking = isLooking;
  }

  private void enableKeepAlive(Socket connection) throws ReflectiveOperationException {
    try {
      Socket socket = unwrap(connection);
      for (Map.Entry<Object, Integer> limit : limits.entrySet()) {
        // A lower value comes from the operator's sysctl.
        int value = Math.min((Integer) invoke(getOption, socket, limit.getKey()), limit.getValue());
        invoke(setOption, socket, limit.getKey(), value);
      }
      socket.setKeepAlive(true);
    } catch (IOException error) {
      LOG.debug("Cannot enable keepalive on an election connection that has just ended", error);
    }
  }

  /** With quorum TLS or port unification, an accepted socket is a wrapper that does not forward setOption. */
  private static Socket unwrap(Socket socket) throws ReflectiveOperationException, IOException {
    if (!(socket instanceof UnifiedSocket)) {
      return socket;
    }
    UnifiedSocket wrapper = (UnifiedSocket) socket;
    return wrapper.isSecureSocket() ? wrapper.getSslSocket() : (Socket) readField(wrapper, "prependableSocket");
  }

  private static Object invoke(Method method, Socket socket, Object... arguments) throws IllegalAccessException, IOException {
    try {
      return method.invoke(socket, arguments);
    } catch (InvocationTargetException error) {
      if (error.getCause() instanceof IOException) {
        throw (IOException) error.getCause();
      }
      throw new UnsupportedOperationException(error.getCause());
    }
  }

  /**
   * The kernel sends no probe while a vote is unacknowledged, and retransmits it for 15 minutes. That happens if the election begins
   * before the probes have failed, as when a firewall loses all its connections. Java has no TCP_USER_TIMEOUT to shorten that time.
   */
  private static void closeUnacknowledged(Map<Socket, Long> current) {
    try {
      for (Socket socket : TcpTable.findRetransmitting(current.keySet(), MAX_RETRANSMISSIONS)) {
        LOG.warn("Closing the election connection to server {}, which acknowledges no packets", current.get(socket));
        socket.close();
      }
    } catch (IOException error) {
      LOG.debug("Cannot close the dead election connections", error);
    }
  }
}
