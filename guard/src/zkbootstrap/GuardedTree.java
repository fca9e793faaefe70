package zkbootstrap;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;

/**
 * A tree that replays transactions correctly onto a fuzzy snapshot, at startup and after a snapshot sync. docs/versions.md
 * describes the defects.
 *
 * <p>A znode is "ahead" if the snapshot has it in a state that the replay has yet to reach. No znode is ahead of a live
 * transaction, so ZooKeeper applies those unchanged.
 */
final class GuardedTree extends DataTree {
  /** An empty list would allow everything. */
  private static final List<ACL> NO_ACCESS = Collections.singletonList(new ACL(0, Ids.ANYONE_ID_UNSAFE));

  private long lastCreateZxid;

  /** The first path created at lastCreateZxid. The operations of a multi share a zxid, so czxid does not show their order. */
  private String firstCreatedPath;

  /** The other paths created at that zxid. A single create, the usual case, leaves the set untouched. */
  private Set<String> otherCreatedPaths = new HashSet<>();

  @Override
  public void createNode(String path, byte[] data, List<ACL> acl, long owner, int cversion, long zxid, long time, Stat stat)
      throws NoNodeException, NodeExistsException {
    try {
      super.createNode(path, data, acl, owner, cversion, zxid, time, stat);
    } catch (NodeExistsException exists) {
      // Before ZOOKEEPER-4846, the znode keeps an ACL ID that is missing or now stands for another ACL.
      if (isCreatedLater(path, zxid)) {
        setACL(path, acl, getNode(path).stat.getAversion());
      }
      throw exists;
    }
    if (zxid == lastCreateZxid) {
      otherCreatedPaths.add(path);
      return;
    }
    lastCreateZxid = zxid;
    firstCreatedPath = path;
    if (!otherCreatedPaths.isEmpty()) {
      // The time for clear() would depend on the largest multi so far.
      otherCreatedPaths = new HashSet<>();
    }
  }

  /**
   * ZooKeeper would leave the descendants of a znode that is ahead in its path index, where no snapshot reaches them. They are
   * younger than this delete, so the rest of the replay creates them again.
   */
  @Override
  public void deleteNode(String path, long zxid) throws NoNodeException {
    if (!isCreatedLater(path, zxid)) {
      super.deleteNode(path, zxid);
      return;
    }
    for (String member : listSubtreeBottomUp(path)) {
      retainAcl(getNode(member));
      super.deleteNode(member, zxid);
    }
  }

  @Override
  public Stat setACL(String path, List<ACL> acl, int version) throws NoNodeException {
    DataNode node = getNode(path);
    if (node != null && (node.stat.getAversion() >= version || node.stat.getCzxid() > lastProcessedZxid)) {
      retainAcl(node);
    }
    return super.setACL(path, acl, version);
  }

  /**
   * Since 3.8.4 and 3.9.2, a write looks up ACLs to filter its watch events. An ACL that only a later transaction supplies
   * would abort the replay. ZooKeeper has already logged the missing ID.
   */
  @Override
  public List<ACL> getACL(DataNode node) {
    try {
      return super.getACL(node);
    } catch (RuntimeException missing) {
      return NO_ACCESS;
    }
  }

  private boolean isCreatedLater(String path, long zxid) {
    DataNode node = getNode(path);
    return node != null && node.stat.getCzxid() >= zxid && !hasJustCreated(path, zxid);
  }

  private boolean hasJustCreated(String path, long zxid) {
    return zxid == lastCreateZxid && (path.equals(firstCreatedPath) || otherCreatedPaths.contains(path));
  }

  private List<String> listSubtreeBottomUp(String top) {
    List<String> paths = new ArrayList<>();
    paths.add(top);
    for (int index = 0; index < paths.size(); index++) {
      String parent = paths.get(index);
      for (String child : getNode(parent).getChildren()) {
        paths.add(parent + "/" + child);
      }
    }
    Collections.reverse(paths);
    return paths;
  }

  /**
   * A snapshot's ACL table precedes its znodes, so a znode that is ahead can hold a reference that was never counted. Releasing
   * it would drop an ACL that other znodes use (ZOOKEEPER-4689). A surplus reference only keeps an ACL until the next load.
   */
  private void retainAcl(DataNode node) {
    getReferenceCountedAclCache().addUsage(aclIdOf(node));
  }

  /** The field is not public. In the snapshot format, it follows the data, whose length is -1 for null. */
  private static long aclIdOf(DataNode node) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      node.serialize(BinaryOutputArchive.getArchive(bytes), "node");
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    ByteBuffer record = ByteBuffer.wrap(bytes.toByteArray());
    return record.getLong(Integer.BYTES + Math.max(0, record.getInt(0)));
  }
}
