// Uses a volume as a server would. Each input line is "load|continue DATA_DIR LOG_DIR TRUST_EMPTY", and gets one line of JSON
// with the children of the root. "continue" first adds writes and a snapshot, and then loads the volume again.
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;

public class UseVolume {
  static final int LATER_WRITES = 24;

  public static void main(String[] arguments) throws IOException {
    PrintStream answers = System.out;
    System.setOut(System.err);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      System.setProperty("zookeeper.snapshot.trust.empty", words[3]);
      try {
        if (words[0].equals("continue")) open(words[1], words[2], true);
        answers.printf("{\"names\":%s}%n", open(words[1], words[2], false));
      } catch (Exception | Error failure) {
        answers.printf("{\"error\":\"%s\"}%n", failure.toString().replaceAll("[^\\w .:=-]", "?"));
      }
    }
  }

  static String open(String dataDir, String logDir, boolean writes) throws IOException {
    FileTxnSnapLog files = new FileTxnSnapLog(new File(logDir), new File(dataDir));
    try {
      ZKDatabase database = new ZKDatabase(files);
      long zxid = database.loadDataBase();
      if (writes) write(files, database, zxid);
      return database.getDataTree().getNode("/").getChildren().stream()
          .map(name -> "\"" + name + "\"")
          .collect(Collectors.joining(",", "[", "]"));
    } finally {
      files.close();
    }
  }

  /** Stays in the epoch, as a standalone server or a follower does. As under load, the snapshot is named before the log ends. */
  static void write(FileTxnSnapLog files, ZKDatabase database, long zxid) throws IOException {
    for (int index = 0; index < LATER_WRITES; index++) {
      TxnHeader header = new TxnHeader(1, index, ++zxid, System.currentTimeMillis(), ZooDefs.OpCode.create);
      CreateTxn create = new CreateTxn("/later-" + index, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, -1);
      database.append(new Request(1, index, ZooDefs.OpCode.create, header, create, zxid));
      database.getDataTree().processTxn(header, create);
      if (index == LATER_WRITES - 8) files.save(database.getDataTree(), database.getSessionWithTimeOuts(), false);
      if (index == LATER_WRITES - 4) database.rollLog();
    }
    database.commit();
  }
}
