package org.apache.zookeeper.server.quorum;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.stream.Collectors;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/**
 * A leader that waits for a lookup of its own name only if this machine does not have the known address.
 *
 * <p>The package-private methods have no Override annotation, because the guard also compiles against releases that lack them, and that
 * make no lookup there.
 */
public final class GuardedLeader extends Leader {
  private GuardedLeader(QuorumPeer peer, FileTxnSnapLog log) throws IOException {
    super(peer, new LeaderZooKeeperServer(log, peer, peer.getZkDb()));
  }

  public static Leader create(QuorumPeer peer, FileTxnSnapLog log) throws IOException {
    if (peer.getQuorumListenOnAllIPs()) {
      return new GuardedLeader(peer, log);
    }
    MultipleAddresses own = peer.getQuorumAddress();
    if (!own.getAllAddresses().stream().allMatch(GuardedLeader::isLocal)) {
      own.recreateSocketAddresses();
      return new GuardedLeader(peer, log);
    }
    // If the name has moved to another address of this machine, the followers will call that one, so the next term must bind it.
    Thread lookup = new Thread(own::recreateSocketAddresses, "own name lookup");
    lookup.setDaemon(true);
    // The constructor binds the port, so a linkage error after it would keep ZooKeeper's own leader from binding.
    Leader leader = new GuardedLeader(peer, log);
    lookup.start();
    return leader;
  }

  /** Since 3.8, ZooKeeper binds the result. */
  InetSocketAddress recreateInetSocketAddr(String host, int port) {
    return self.getQuorumAddress().getAllAddresses().stream()
        .filter(known -> known.getHostString().equals(host) && known.getPort() == port)
        .findAny()
        .orElseGet(() -> new InetSocketAddress(host, port));
  }

  /** Since 3.10, ZooKeeper compares the results for its current and its next entry, to decide whether it remains the leader. */
  MultipleAddresses recreateSocketAddresses(MultipleAddresses entry) {
    return new MultipleAddresses(
        entry.getAllAddresses().stream()
            .map(address -> recreateInetSocketAddr(address.getHostString(), address.getPort()))
            .collect(Collectors.toSet()));
  }

  private static boolean isLocal(InetSocketAddress known) {
    InetAddress address = known.getAddress();
    try {
      return address != null && (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
    } catch (SocketException unknown) {
      return false;
    }
  }
}
