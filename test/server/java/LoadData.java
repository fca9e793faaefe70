// Runs ZooKeeper's own loader. Each input line is "load DIRECTORY" or "purge DIRECTORY", and gets one line of JSON.
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

public class LoadData {
  public static void main(String[] arguments) throws Exception {
    // PurgeTxnLog prints to standard output.
    PrintStream answers = System.out;
    System.setOut(System.err);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      File directory = new File(line.substring(line.indexOf(' ') + 1));
      if (line.startsWith("purge")) PurgeTxnLog.purge(directory, directory, 3);
      try {
        answers.println(load(directory));
      } catch (Exception | Error failure) {
        answers.printf("{\"error\":\"%s\"}%n", failure.toString().replaceAll("[^\\w .:=-]", "?"));
      }
    }
  }

  static String load(File directory) throws Exception {
    FileTxnSnapLog files = new FileTxnSnapLog(directory, directory);
    DataTree tree = new DataTree();
    List<String> replayed = new ArrayList<>();
    // The leader logs the digest of its tree with each transaction.
    boolean[] matchesLeader = {true};
    long last = files.restore(tree, new ConcurrentHashMap<>(), (header, transaction, digest) -> {
      replayed.add("\"" + header.getZxid() + "\"");
      if (digest != null) matchesLeader[0] = digest.getTreeDigest() == tree.getTreeDigest();
    });
    return String.format("{\"snapshot\":\"%d\",\"last\":\"%d\",\"matchesLeader\":%b,\"replayed\":%s}",
        files.getLastSnapshotInfo().zxid, last, matchesLeader[0], replayed);
  }
}
