package zkbootstrap;

import java.io.IOException;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** See {@link StandaloneHook}. */
public final class GuardedNIOServerCnxnFactory extends NIOServerCnxnFactory {
  @Override
  public void startup(ZooKeeperServer server, boolean startServer) throws IOException, InterruptedException {
    StandaloneHook.guard(server);
    super.startup(server, startServer);
  }
}
