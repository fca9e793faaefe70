package zkbootstrap;

import java.util.List;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;

/** A replay that recreates a parent unlinks the children that the snapshot already had. Their own creates link them again. */
final class GuardedTree extends DataTree {
  @Override
  public void createNode(String path, byte[] data, List<ACL> acl, long owner, int cversion, long zxid, long time, Stat stat)
      throws NoNodeException, NodeExistsException {
    try {
      super.createNode(path, data, acl, owner, cversion, zxid, time, stat);
    } catch (NodeExistsException replayed) {
      String parent = path.substring(0, path.lastIndexOf('/'));
      if (getNode(parent).addChild(path.substring(parent.length() + 1))) {
        setCversionPzxid(parent, cversion, zxid);
      }
      throw replayed;
    }
  }
}
