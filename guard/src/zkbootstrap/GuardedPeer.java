package zkbootstrap;

import java.io.File;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** An ensemble member with a {@link GuardedDatabase}. */
class GuardedPeer extends QuorumPeer {
  private final File dataLogDir;

  GuardedPeer(File dataLogDir) throws SaslException {
    this.dataLogDir = dataLogDir;
  }

  @Override
  public void setZKDatabase(ZKDatabase replaced) {
    super.setZKDatabase(new GuardedDatabase(getTxnFactory(), dataLogDir));
  }
}
