package zkbootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.quorum.Leader.Proposal;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A database that never appends after a failed log write, and never syncs a learner across a gap in the logs. */
final class GuardedDatabase extends ZKDatabase {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedDatabase.class);

  /** EX_IOERR, which the toolkit's commands also use for a failed write. */
  private static final int IO_ERROR = 74;

  private final File dataLogDir;

  private final GuardRecord record;

  /** Maps the first zxid of an epoch to the transaction that this process applied immediately before it. */
  private final Map<Long, Long> epochPredecessors = new ConcurrentHashMap<>();

  private volatile boolean nextAppendOpensLog = true;

  /** The last transaction that this process has appended; 0 after a truncation. */
  private volatile long appendedZxid;

  /** Distinguishes new transactions from those that are replayed at startup. */
  private volatile boolean hasAppended;

  private volatile boolean forcesSnapshotsUntilWrite = Boolean.getBoolean("zkbootstrap.guard.snapshotSyncUntilWrite");

  GuardedDatabase(FileTxnSnapLog files, File dataLogDir) {
    super(files);
    this.dataLogDir = dataLogDir;
    record = new GuardRecord(dataLogDir, new LastStartup(files.getSnapDir().getParentFile()));
    // zookeeper.snapshotSizeFactor stays negative, so that a server without this class never syncs from its logs.
    if (Boolean.getBoolean("zkbootstrap.guard.logSync")) {
      setSnapshotSizeFactor(DEFAULT_SNAPSHOT_SIZE_FACTOR);
    }
    LOG.info("The server guard is active");
    Util.sortDataDir(new File(dataLogDir, "version-2").listFiles(), "log", false).stream()
        .map(File::getName)
        .filter(Util::isLogFileName)
        .findFirst()
        .ifPresent(record::adoptLog);
  }

  @Override
  public DataTree createDataTree() {
    return new GuardedTree();
  }

  @Override
  public boolean append(Request request) {
    try {
      boolean appended = super.append(request);
      hasAppended = true;
      if (appended) {
        appendedZxid = request.getHdr().getZxid();
        if (nextAppendOpensLog) {
          nextAppendOpensLog = false;
          record.recordLog(Util.makeLogName(appendedZxid));
        }
      }
      return appended;
    } catch (IOException error) {
      throw halt(error);
    }
  }

  @Override
  public void commit() {
    try {
      long zxid = appendedZxid;
      super.commit();
      record.recordCommit(zxid);
    } catch (IOException error) {
      throw halt(error);
    }
  }

  @Override
  public void rollLog() {
    try {
      super.rollLog();
      nextAppendOpensLog = true;
    } catch (IOException error) {
      throw halt(error);
    }
  }

  /**
   * ZooKeeper would rejoin and append after the torn record. The next startup takes that record for the end of the log
   * and drops every later write. Shutdown hooks are skipped, because nothing may flush the log again.
   */
  private Error halt(IOException error) {
    try {
      String message = "Cannot write the transaction log in " + dataLogDir + ": " + error
          + "; exiting to protect acknowledged writes. If the volume is full, expand it.";
      if (LOG.isErrorEnabled()) {
        LOG.error(message);
      } else {
        System.err.println(message);
      }
      Files.write(Paths.get("/dev/termination-log"), (message + "\n").getBytes(UTF_8), WRITE, TRUNCATE_EXISTING);
    } catch (IOException ignored) {
      // Only Kubernetes provides the file.
    } finally {
      Runtime.getRuntime().halt(IO_ERROR);
    }
    return new AssertionError(error);
  }

  @Override
  public void addCommittedProposal(Request request) {
    // Zero after a snapshot sync or a truncation, when the predecessor is unknown.
    long previous = getmaxCommittedLog();
    if (ZxidUtils.getCounterFromZxid(request.zxid) == 1 && previous > 0 && previous < request.zxid) {
      epochPredecessors.put(request.zxid, previous);
    }
    super.addCommittedProposal(request);
    if (hasAppended && forcesSnapshotsUntilWrite) {
      // A recovered leader needs forced snapshots only until its first write; see src/server/recovery-flags.ts.
      forcesSnapshotsUntilWrite = false;
      System.clearProperty("zookeeper.forceSnapshotSync");
    }
  }

  /** Before 3.9.4, the transactions that follow a truncation bypass the committed log, which would then have a gap. */
  @Override
  public boolean truncateLog(long zxid) throws IOException {
    appendedZxid = 0;
    record.clear();
    boolean truncated = super.truncateLog(zxid);
    logLock.writeLock().lock();
    try {
      committedLog.clear();
      minCommittedLog = 0;
      maxCommittedLog = 0;
    } finally {
      logLock.writeLock().unlock();
    }
    nextAppendOpensLog = true;
    return truncated;
  }

  /**
   * This is the only path from the logs to a learner. The proposals start exactly at the learner's last transaction and
   * end at the first gap. Unless they reach the committed log, LearnerHandler discards them and sends a snapshot.
   */
  @Override
  public Iterator<Proposal> getProposalsFromTxnLog(long learnerZxid, long sizeLimit) {
    try {
      TxnIterator log = snapLog.readTxnLog(learnerZxid, true);
      if (log.getHeader() != null && log.getHeader().getZxid() == learnerZxid && log.getStorageSize() <= sizeLimit) {
        return new GaplessProposals(log);
      }
      log.close();
    } catch (IOException error) {
      LOG.warn("Cannot read the transaction logs; the learner will receive a snapshot", error);
    }
    return TxnLogProposalIterator.EMPTY_ITERATOR;
  }

  /** Ends before the first transaction that is not known to follow the previous record directly. */
  final class GaplessProposals extends TxnLogProposalIterator {
    private final TxnIterator log;
    private boolean atGap;

    GaplessProposals(TxnIterator log) {
      super(log);
      this.log = log;
    }

    @Override
    public boolean hasNext() {
      return !atGap && super.hasNext();
    }

    @Override
    public Proposal next() {
      long zxid = log.getHeader().getZxid();
      Proposal proposal = super.next();
      if (super.hasNext()) {
        long following = log.getHeader().getZxid();
        atGap = zxid != epochPredecessors.getOrDefault(following, following - 1);
      }
      return proposal;
    }
  }
}
