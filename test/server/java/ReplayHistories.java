// Takes every fuzzy snapshot that a history allows, and replays the history onto each, with ZooKeeper's own classes.
// test/support/replay/replayer.ts sends the commands, and the model in that directory judges the trees.
import java.io.*;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.*;
import org.apache.zookeeper.server.*;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.*;

public class ReplayHistories {
  static final String QUOTA = "/zookeeper/quota/a";

  public static void main(String[] arguments) throws Exception {
    Constructor<?> constructor = Class.forName("zkbootstrap.GuardedTree").getDeclaredConstructor();
    constructor.setAccessible(true);
    Callable<DataTree> guarded = () -> (DataTree) constructor.newInstance();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] fields = line.split("\\|");
      Set<String> outcomes = new TreeSet<>();
      int count = 0;
      if (fields[0].equals("load")) {
        DataTree tree = guarded.call();
        new FileTxnSnapLog(new File(fields[1]), new File(fields[1])).restore(tree, new HashMap<>(), (header, body, digest) -> {});
        outcomes.add(Inspection.describe(tree));
      } else {
        History history = new History(Integer.parseInt(fields[2]), fields[3]);
        Replays replays = new Replays(history, fields[1].equals("plain") ? DataTree::new : guarded, outcomes);
        replays.applyLive();
        for (Snapshot snapshot : history.takeSnapshots()) {
          if (fields[0].equals("write")) history.write(snapshot, new File(fields[1], String.valueOf(count)));
          else replays.from(snapshot);
          count++;
        }
      }
      System.out.printf("{\"snapshots\":%d,\"outcomes\":%s}%n", count, outcomes.stream().map(text -> '"' + text + '"').toList());
    }
  }

  /** A transaction, or one operation of a multi. */
  record Change(TxnHeader header, Record body) {
    /** The words are the zxid, the session, the operation and its fields. */
    static Change parse(String text) {
      String[] words = text.split(" ");
      String path = words[3];
      if (words[2].equals("close")) return of(words, OpCode.closeSession, new CloseSessionTxn(List.of(words).subList(3, words.length)));
      if (words[2].equals("delete")) return of(words, OpCode.delete, new DeleteTxn(path));
      int version = Integer.parseInt(words[4]);
      if (words[2].equals("setACL")) return of(words, OpCode.setACL, new SetACLTxn(path, aclNamed(words[5]), version));
      byte[] data = words[5].getBytes();
      if (words[2].equals("setData")) return of(words, OpCode.setData, new SetDataTxn(path, data, version));
      List<ACL> acl = aclNamed(words[6]);
      return switch (words[7]) {
        case "container" -> of(words, OpCode.createContainer, new CreateContainerTxn(path, data, acl, version));
        case "ttl" -> of(words, OpCode.createTTL, new CreateTTLTxn(path, data, acl, version, 1000));
        default -> of(words, OpCode.create, new CreateTxn(path, data, acl, words[7].equals("ephemeral"), version));
      };
    }

    static Change of(String[] words, int type, Record body) {
      long zxid = Long.parseLong(words[0]);
      return new Change(new TxnHeader(Long.parseLong(words[1]), 0, zxid, zxid, type), body);
    }

    static List<ACL> aclNamed(String name) {
      return List.of(new ACL(31, new Id(name.equals("anyone") ? "world" : "digest", name)));
    }

    static Change transactionOf(List<Change> operations) throws IOException {
      if (operations.size() == 1) return operations.get(0);
      List<Txn> parts = new ArrayList<>();
      for (Change operation : operations) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        operation.body.serialize(BinaryOutputArchive.getArchive(bytes), "txn");
        parts.add(new Txn(operation.header.getType(), bytes.toByteArray()));
      }
      TxnHeader first = operations.get(0).header;
      return new Change(new TxnHeader(first.getClientId(), 0, first.getZxid(), first.getTime(), OpCode.multi), new MultiTxn(parts));
    }
  }

  /** The schedule is the number of operations that run before each read of the tree. */
  record Snapshot(byte[] bytes, List<Integer> schedule) {}

  static class History {
    final int snapshotZxid;
    final List<Change> operations;
    final List<Change> transactions = new ArrayList<>();
    final List<TxnDigest> digests = new ArrayList<>();
    /** An unguarded server that never restarts. */
    final DataTree leader = withQuota(new DataTree());

    History(int snapshotZxid, String text) throws Exception {
      this.snapshotZxid = snapshotZxid;
      operations = Arrays.stream(text.split(",")).map(Change::parse).toList();
      for (List<Change> group : new TreeMap<>(operations.stream().collect(Collectors.groupingBy(each -> each.header.getZxid()))).values()) {
        Change transaction = Change.transactionOf(group);
        leader.processTxn(transaction.header, transaction.body);
        transactions.add(transaction);
        digests.add(new TxnDigest(leader.getLastProcessedZxidDigest().getDigestVersion(), leader.getTreeDigest()));
      }
    }

    /** Counts through the schedules like an odometer, and returns the distinct snapshots. */
    Collection<Snapshot> takeSnapshots() throws Exception {
      Map<ByteBuffer, Snapshot> distinct = new LinkedHashMap<>();
      LinkedList<Integer> schedule = new LinkedList<>();
      while (true) {
        byte[] bytes = serialize(new ChangingTree(this, schedule));
        distinct.putIfAbsent(ByteBuffer.wrap(bytes), new Snapshot(bytes, List.copyOf(schedule)));
        while (!schedule.isEmpty() && schedule.getLast() == operations.size()) schedule.removeLast();
        if (schedule.isEmpty()) return distinct.values();
        schedule.add(schedule.removeLast() + 1);
      }
    }

    void write(Snapshot snapshot, File directory) throws Exception {
      FileTxnSnapLog files = new FileTxnSnapLog(directory, directory);
      files.save(new ChangingTree(this, snapshot.schedule), new ConcurrentHashMap<>(), false);
      for (int index = 0; index < transactions.size(); index++) {
        TxnHeader header = transactions.get(index).header;
        Request request = new Request(header.getClientId(), 0, header.getType(), header, transactions.get(index).body, header.getZxid());
        if (ZooKeeperServer.isDigestEnabled()) request.setTxnDigest(digests.get(index));
        files.append(request);
      }
      files.commit();
      files.close();
    }
  }

  /** Applies operations while it is serialized, even in the middle of a multi. It extends a schedule that is too short. */
  static class ChangingTree extends DataTree {
    final List<Change> operations;
    final List<Integer> schedule;
    int applied;
    int reads;
    boolean isSerializing;

    ChangingTree(History history, List<Integer> schedule) throws Exception {
      operations = history.operations;
      this.schedule = schedule;
      withQuota(this);
      while (lastProcessedZxid < history.snapshotZxid) applyNext();
    }

    @Override
    public void serialize(OutputArchive archive, String tag) throws IOException {
      isSerializing = true;
      // The first read is of the ACL table.
      advance();
      super.serialize(archive, tag);
      while (operations.get(applied - 1).header.getZxid() > lastProcessedZxid) applyNext();
    }

    @Override
    public DataNode getNode(String path) {
      if (isSerializing && !path.startsWith("/zookeeper")) advance();
      return super.getNode(path);
    }

    void advance() {
      if (reads == schedule.size()) schedule.add(applied);
      for (int target = schedule.get(reads++); applied < target; ) applyNext();
    }

    void applyNext() {
      Change next = operations.get(applied++);
      boolean continues = applied < operations.size() && operations.get(applied).header.getZxid() == next.header.getZxid();
      processTxn(next.header, next.body, continues);
    }
  }

  record Replays(History history, Callable<DataTree> newTree, Set<String> outcomes) {
    void applyLive() {
      observe(() -> {
        DataTree tree = replay(withQuota(newTree.call()), 0, history.transactions.size());
        check(Arrays.equals(serialize(tree), serialize(history.leader)), "a live tree differs from ZooKeeper's");
        check(Inspection.aclCounts(tree).equals(Inspection.aclCounts(history.leader)), "live ACL counts differ from ZooKeeper's");
        return tree;
      });
    }

    void from(Snapshot snapshot) {
      int start = history.snapshotZxid;
      int end = history.transactions.size();
      observe(() -> {
        DataTree tree = load(snapshot.bytes, start, true);
        check(!raisesAlarm(tree), "digest alarm");
        // A snapshot sync sends no digest that marks the snapshot's end, so plain ZooKeeper raises false alarms there.
        check(!isQuietWithoutGuard(snapshot) || !raisesAlarm(load(snapshot.bytes, start, false)), "new digest alarm after a sync");
        return tree;
      });
      // A follower applies some transactions to the leader's snapshot, saves its own, and later restarts from that one. If it
      // has applied them all, this is also the second restart of any server.
      for (int zxid = start; zxid <= end; zxid++) {
        int saved = zxid;
        observe(() -> replay(load(serialize(replay(load(snapshot.bytes, start, false), start, saved)), saved, false), saved, end));
      }
      // The leader queues transactions before it labels the snapshot, so the follower can also receive earlier ones.
      observe(() -> replay(load(snapshot.bytes, start, false), 0, end));
    }

    boolean raisesAlarm(DataTree loaded) {
      List<Long> alarms = new ArrayList<>();
      loaded.addDigestWatcher(alarms::add);
      if (loaded.getDigestFromLoadedSnapshot() != null) loaded.compareSnapshotDigests(history.snapshotZxid);
      replay(loaded, history.snapshotZxid, history.transactions.size());
      return !alarms.isEmpty();
    }

    boolean isQuietWithoutGuard(Snapshot snapshot) throws Exception {
      DataTree plain = new Replays(history, DataTree::new, outcomes).load(snapshot.bytes, history.snapshotZxid, false);
      try {
        return !raisesAlarm(plain);
      } catch (RuntimeException missingAcl) {
        return false;
      }
    }

    void observe(Callable<DataTree> run) {
      try {
        DataTree tree = run.call();
        outcomes.add(Inspection.describe(tree));
        check(tree.getTreeDigest() == history.leader.getTreeDigest(), "the digest differs from the leader's");
      } catch (Exception failure) {
        outcomes.add(String.valueOf(failure.getMessage()).replace('"', '\''));
      }
    }

    DataTree load(byte[] snapshot, long zxid, boolean withDigest) throws Exception {
      DataTree tree = newTree.call();
      BinaryInputArchive archive = BinaryInputArchive.getArchive(new ByteArrayInputStream(snapshot));
      tree.deserialize(archive, "tree");
      if (withDigest) tree.deserializeZxidDigest(archive, zxid);
      tree.lastProcessedZxid = zxid;
      return tree;
    }

    DataTree replay(DataTree tree, int afterZxid, int lastZxid) {
      for (int index = afterZxid; index < lastZxid; index++) {
        Change transaction = history.transactions.get(index);
        tree.processTxn(transaction.header, transaction.body, history.digests.get(index));
      }
      return tree;
    }
  }

  /** Lists the znodes that clients can reach, and checks ZooKeeper's indexes and counters against them. */
  static class Inspection {
    static String describe(DataTree tree) throws Exception {
      SortedMap<String, DataNode> nodes = new TreeMap<>();
      collect(tree, "/", nodes);
      // The root has two paths.
      check(tree.getNodeCount() == nodes.size() + 1, "a znode is unlinked from its parent");
      nodes.keySet().removeIf(path -> path.startsWith("/zookeeper"));
      checkQuota(tree, nodes.subMap("/a", "/b").values());
      Map<String, String> kinds = new HashMap<>();
      tree.getContainers().forEach(path -> kinds.merge(path, "container 0", String::concat));
      tree.getTtls().forEach(path -> kinds.merge(path, "ttl 0", String::concat));
      tree.getEphemerals().forEach((owner, paths) -> paths.forEach(path -> kinds.merge(path, "ephemeral " + owner, String::concat)));
      check(nodes.keySet().containsAll(kinds.keySet()), "an index has a deleted znode");
      Map<Long, Long> aclCounts = aclCounts(tree);
      StringJoiner lines = new StringJoiner(",");
      for (String path : nodes.keySet()) {
        DataNode node = nodes.get(path);
        String acl = tree.getACL(path, new Stat()).get(0).getId().getId();
        long aclId = (Long) readField(node, "acl");
        check(aclId == -1 || aclCounts.merge(aclId, -1L, Long::sum) >= 0, "an ACL has more users than references");
        StatPersisted stat = node.stat;
        lines.add(path + " " + new String(node.getData()) + " " + acl + " " + kinds.getOrDefault(path, "persistent 0")
            + " " + stat.getCzxid() + " " + stat.getMzxid() + " " + stat.getPzxid()
            + " " + stat.getVersion() + " " + stat.getAversion() + " " + stat.getCversion());
      }
      return lines.toString();
    }

    static void collect(DataTree tree, String path, Map<String, DataNode> nodes) {
      nodes.put(path, tree.getNode(path));
      for (String child : tree.getNode(path).getChildren()) collect(tree, (path.equals("/") ? "" : path) + "/" + child, nodes);
    }

    static void checkQuota(DataTree tree, Collection<DataNode> subtree) {
      StatsTrack usage = new StatsTrack(new String(tree.getNode(QUOTA + "/zookeeper_stats").getData()));
      int bytes = subtree.stream().mapToInt(node -> node.getData().length).sum();
      check(usage.getCount() == subtree.size() && usage.getBytes() == bytes, "wrong quota usage");
    }

    static Map<Long, Long> aclCounts(DataTree tree) throws Exception {
      Map<Long, Long> counts = new HashMap<>();
      Map<?, ?> counters = (Map<?, ?>) readField(tree.getReferenceCountedAclCache(), "referenceCounter");
      counters.forEach((id, count) -> counts.put((Long) id, ((Number) count).longValue()));
      return counts;
    }

    static Object readField(Object owner, String name) throws Exception {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    }
  }

  static DataTree withQuota(DataTree tree) throws Exception {
    for (String path : List.of(QUOTA, QUOTA + "/zookeeper_limits", QUOTA + "/zookeeper_stats")) {
      tree.createNode(path, "count=-1,bytes=-1".getBytes(), null, 0, -1, 0, 0);
    }
    return tree;
  }

  static byte[] serialize(DataTree tree) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
    tree.serialize(archive, "tree");
    tree.serializeZxidDigest(archive);
    return bytes.toByteArray();
  }

  static void check(boolean condition, String failure) {
    if (!condition) throw new IllegalStateException(failure);
  }
}
