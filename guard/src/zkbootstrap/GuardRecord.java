package zkbootstrap;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.zip.Adler32;

/**
 * Tells the next startup which log the guard was writing, and which transaction was the last to reach the disk. See
 * src/volume/records/guard-record.ts for the format.
 *
 * <p>Invariant: the zxid on disk is never above the logs. It may be below them, so an update needs no fsync, and a failed
 * update is ignored.
 */
final class GuardRecord {
  /** Without forceSync, a commit is not durable, and a power failure could leave the zxid above the logs. */
  private final boolean isCommitDurable = !"no".equals(System.getProperty("zookeeper.forceSync"));

  private final File path;
  private final String runLine;

  /** Not a FileChannel, which closes if its thread is interrupted. */
  private RandomAccessFile file;

  private String logPath;
  private long loggedZxid;

  GuardRecord(File dataLogDir, LastStartup startup) {
    path = new File(dataLogDir, "guard-record");
    runLine = startup.time + "\n";
    loggedZxid = startup.loggedZxid;
  }

  /**
   * Claims the record for this run, which may never write. A JVM that restarts without the toolkit, as after an init
   * container, continues the same run, and keeps that run's record.
   */
  synchronized void adoptLog(String name) {
    try {
      String existing = new String(Files.readAllBytes(path.toPath()), US_ASCII);
      if (existing.endsWith("\n" + runLine)) {
        return;
      }
      if (existing.isEmpty()) {
        // A truncation has cleared the record, and may have removed the history's zxid too.
        loggedZxid = 0;
      }
    } catch (IOException ignored) {
      // There is no record to keep.
    }
    recordLog(name);
  }

  synchronized void recordLog(String name) {
    logPath = "version-2/" + name;
    try {
      if (file != null) {
        file.close();
      }
      file = new RandomAccessFile(path, "rw");
      write();
      file.setLength(file.getFilePointer());
    } catch (IOException ignored) {
      // The next startup scans the logs.
    }
  }

  synchronized void recordCommit(long zxid) {
    if (file == null || !isCommitDurable || zxid == 0 || zxid == loggedZxid) {
      return;
    }
    loggedZxid = zxid;
    try {
      write();
    } catch (IOException ignored) {
      // An earlier zxid remains a lower bound.
    }
  }

  /** Must precede any removal of transactions. The file may be from an earlier process. */
  synchronized void clear() {
    loggedZxid = 0;
    try (RandomAccessFile cleared = new RandomAccessFile(path, "rw")) {
      cleared.setLength(0);
      cleared.getFD().sync();
    } catch (IOException ignored) {
      // A truncation normally begins a later epoch, in which startup ignores the zxid.
    }
  }

  /** A single write, because a concurrent copy of the volume may read the file at any time. */
  private void write() throws IOException {
    StringBuilder line = new StringBuilder();
    if (isCommitDurable) {
      String zxid = toHex(loggedZxid, 16);
      Adler32 checksum = new Adler32();
      checksum.update(zxid.getBytes(US_ASCII));
      line.append(zxid).append(' ').append(toHex(checksum.getValue(), 8)).append(' ');
    }
    file.seek(0);
    file.write(line.append(logPath).append('\n').append(runLine).toString().getBytes(US_ASCII));
  }

  /** String.format is too slow for every commit. */
  private static String toHex(long value, int digits) {
    String padded = "0000000000000000" + Long.toHexString(value);
    return padded.substring(padded.length() - digits);
  }
}
