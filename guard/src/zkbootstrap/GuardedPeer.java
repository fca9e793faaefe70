package zkbootstrap;

import java.io.File;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** An ensemble member with a {@link GuardedDatabase}. */
class GuardedPeer extends QuorumPeer {
  /** Null if the refresh does not fit this ZooKeeper build. */
  volatile PeerNameRefresh nameRefresh;

  private final File dataLogDir;

  GuardedPeer(File dataLogDir) throws SaslException {
    this.dataLogDir = dataLogDir;
  }

  /** Loads the class by name, so that a ZooKeeper build that it does not fit fails here, and not in a class that links to it. */
  static GuardedPeer createSubclass(String name, File dataLogDir) throws ReflectiveOperationException {
    return (GuardedPeer) Class.forName(name).getDeclaredConstructor(File.class).newInstance(dataLogDir);
  }

  @Override
  public void setZKDatabase(ZKDatabase replaced) {
    super.setZKDatabase(new GuardedDatabase(getTxnFactory(), dataLogDir));
  }
}
