package org.apache.zookeeper.server;

import java.io.IOException;
import zkbootstrap.StandaloneHook;

/** See {@link StandaloneHook}. This class is in ZooKeeper's package, because the superclass's constructor is package-private. */
public final class GuardedNettyServerCnxnFactory extends NettyServerCnxnFactory {
  @Override
  public void startup(ZooKeeperServer server, boolean startServer) throws IOException, InterruptedException {
    StandaloneHook.guard(server);
    super.startup(server, startServer);
  }
}
