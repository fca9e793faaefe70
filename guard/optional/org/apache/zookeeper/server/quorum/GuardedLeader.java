package org.apache.zookeeper.server.quorum;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A leader that resolves its own name only if this machine does not have the known address. It overrides a package-private method. */
public final class GuardedLeader extends Leader {
  private GuardedLeader(QuorumPeer peer, FileTxnSnapLog log) throws IOException {
    super(peer, new LeaderZooKeeperServer(log, peer, peer.getZkDb()));
  }

  public static Leader create(QuorumPeer peer, FileTxnSnapLog log) throws IOException {
    // The member's entry is updated too, because a leader with an outdated entry would hand over at the next reconfiguration.
    if (!peer.getQuorumListenOnAllIPs() && !peer.getQuorumAddress().getAllAddresses().stream().allMatch(GuardedLeader::isLocal)) {
      peer.getQuorumAddress().recreateSocketAddresses();
    }
    return new GuardedLeader(peer, log);
  }

  /** This has no Override annotation, because the guard also compiles against 3.6 and 3.7, which bind without a lookup. */
  InetSocketAddress recreateInetSocketAddr(String host, int port) {
    return self.getQuorumAddress().getAllAddresses().stream()
        .filter(known -> known.getHostString().equals(host) && known.getPort() == port)
        .findAny()
        .orElseGet(() -> new InetSocketAddress(host, port));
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
