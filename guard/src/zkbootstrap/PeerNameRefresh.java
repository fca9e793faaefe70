package zkbootstrap;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.slf4j.LoggerFactory;

/**
 * Resolves the name of a member that has connected until the answer is the connection's address.
 *
 * <p>A DNS cache that serves expired answers refreshes one only after it has returned it. If that lookup were ZooKeeper's, for a new
 * leader, the follower would dial the leader's previous address until initLimit ends.
 *
 * <p>Invariant: a name is resolved only while its member is connected, and for a limited time. Other lookups would fill the caches
 * with answers that delay the member's next return.
 */
final class PeerNameRefresh implements ElectionHook.Task {
  /** Longer than the caches of a cluster, a node and the JVM together keep an answer that has not expired. */
  private static final long LIMIT_SECONDS = 60;

  private final QuorumPeer peer;
  private final ElectionConnections connections;
  private final Map<Socket, Long> startNanos = new HashMap<>();
  private final Set<Socket> finished = new HashSet<>();
  /** For each connection, the latest answer for each of its member's names. */
  private final Map<Socket, Map<String, InetAddress>> answers = new ConcurrentHashMap<>();
  private final Set<Socket> toRepeat = ConcurrentHashMap.newKeySet();

  PeerNameRefresh(QuorumPeer peer, ElectionConnections connections) {
    this.peer = peer;
    this.connections = connections;
  }

  /**
   * Returns the member with the address of its election connection, or null unless that is also the latest answer for its name.
   * The name is then resolved again in the background, because a connection through a proxy can outlive the proxy's address.
   */
  QuorumServer findConnected(long id) throws ReflectiveOperationException {
    QuorumServer member = peer.getView().get(id);
    Socket socket = connections.find(id);
    if (member == null || socket == null) {
      return null;
    }
    for (InetSocketAddress known : member.addr.getAllAddresses()) {
      InetAddress latest = answers.getOrDefault(socket, Collections.emptyMap()).getOrDefault(known.getHostString(), known.getAddress());
      if (latest != null && latest.equals(socket.getInetAddress())) {
        toRepeat.add(socket);
        // Only the known address has the scope of an IPv6 literal.
        InetSocketAddress address = latest.equals(known.getAddress()) ? known : new InetSocketAddress(latest, known.getPort());
        QuorumServer connected = new QuorumServer(id, address);
        connected.hostname = member.hostname;
        return connected;
      }
    }
    return null;
  }

  @Override
  public void runOnce() throws ReflectiveOperationException {
    Map<Socket, Long> current = connections.list();
    startNanos.keySet().retainAll(current.keySet());
    finished.retainAll(current.keySet());
    answers.keySet().retainAll(current.keySet());
    toRepeat.retainAll(current.keySet());
    current.forEach(
        (socket, id) -> {
          if (toRepeat.remove(socket) && finished.remove(socket)) {
            startNanos.remove(socket);
          }
          // A slow lookup can outlast another connection in the list.
          if (!finished.contains(socket) && !socket.isClosed()) {
            refresh(socket, id);
          }
        });
  }

  private void refresh(Socket socket, long id) {
    QuorumServer member = peer.getView().get(id);
    // A joining server connects before it is a member. Its time starts when the configuration names it.
    if (member == null) {
      return;
    }
    startNanos.putIfAbsent(socket, System.nanoTime());
    // A follower dials all addresses of its leader at once, so one current name is enough.
    List<String> names = member.addr.getAllHostStrings();
    InetAddress address = socket.getInetAddress();
    if (names.stream().anyMatch(name -> resolvesToPeer(name, socket))) {
      finished.add(socket);
    } else if (System.nanoTime() - startNanos.get(socket) >= TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) {
      finished.add(socket);
      LoggerFactory.getLogger(PeerNameRefresh.class)
          .info(
              "Server {} is connected from {}, which {} did not resolve to within {} s. That is normal behind a proxy or NAT",
              id,
              address.getHostAddress(),
              String.join(" or ", names),
              LIMIT_SECONDS);
    }
  }

  private boolean resolvesToPeer(String name, Socket socket) {
    try {
      // TLS verifies the certificate against the name in the address, so that name keeps the member's spelling.
      InetAddress answer = InetAddress.getByAddress(name, InetAddress.getByName(inOtherCase(name)).getAddress());
      answers.computeIfAbsent(socket, unused -> new ConcurrentHashMap<>()).put(name, answer);
      return answer.equals(socket.getInetAddress());
    } catch (UnknownHostException notPublishedYet) {
      return false;
    }
  }

  /**
   * DNS caches ignore case, but the JVM caches and locks each spelling separately. ZooKeeper's own lookups therefore never wait for
   * one of these, and never get its outdated answer from the JVM's cache.
   */
  private static String inOtherCase(String name) {
    String upperCase = name.toUpperCase(Locale.ROOT);
    return upperCase.equals(name) ? name.toLowerCase(Locale.ROOT) : upperCase;
  }
}
