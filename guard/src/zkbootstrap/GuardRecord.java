package zkbootstrap;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.zip.Adler32;
import org.slf4j.LoggerFactory;

/**
 * Tells the next startup which log the guard was writing, and which transaction was the last to reach the disk. See
 * src/volume/records/guard-record.ts for the format.
 *
 * <p>Invariant: the zxid on disk is never above the logs. It may be below them, so an update needs no fsync, and a failed
 * update only warns.
 */
final class GuardRecord {
  private static final int ZXID_DIGITS = 16;
  private static final int CHECKSUM_DIGITS = 8;
  private static final String BLANK_FIELDS = "0000000000000000 00000000 ";
  private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(US_ASCII);

  /** Without forceSync, a commit is not durable, and a power failure could leave the zxid above the logs. */
  private final boolean isCommitDurable = !"no".equals(System.getProperty("zookeeper.forceSync"));

  private final File path;
  private final String runLine;
  private final Adler32 checksum = new Adler32();

  /** Not a FileChannel, which closes if its thread is interrupted. */
  private RandomAccessFile file;

  /** The whole record. A commit changes only its digits, and so allocates nothing. */
  private byte[] content;

  private long loggedZxid;
  private boolean hasWarned;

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
    content = ((isCommitDurable ? BLANK_FIELDS : "") + "version-2/" + name + "\n" + runLine).getBytes(US_ASCII);
    try {
      if (file != null) {
        file.close();
        file = null;
      }
      file = new RandomAccessFile(path, "rw");
      write();
      file.setLength(content.length);
    } catch (IOException error) {
      // The next startup scans the logs.
      warnOnce(error);
    }
  }

  synchronized void recordCommit(long zxid) {
    if (file == null || !isCommitDurable || zxid == 0 || zxid == loggedZxid) {
      return;
    }
    loggedZxid = zxid;
    try {
      write();
    } catch (IOException error) {
      // An earlier zxid remains a lower bound.
      warnOnce(error);
    }
  }

  /** Must precede any removal of transactions. The file may be from an earlier process. */
  synchronized void clear() {
    loggedZxid = 0;
    try (RandomAccessFile cleared = new RandomAccessFile(path, "rw")) {
      cleared.setLength(0);
      cleared.getFD().sync();
    } catch (IOException error) {
      // A truncation normally begins a later epoch, in which startup ignores the zxid.
      warnOnce(error);
    }
  }

  /** A single write, because a concurrent copy of the volume may read the file at any time. */
  private void write() throws IOException {
    if (isCommitDurable) {
      putHex(loggedZxid, 0, ZXID_DIGITS);
      checksum.reset();
      checksum.update(content, 0, ZXID_DIGITS);
      putHex(checksum.getValue(), ZXID_DIGITS + 1, CHECKSUM_DIGITS);
    }
    file.seek(0);
    file.write(content);
  }

  private void putHex(long value, int offset, int digits) {
    for (int index = 0; index < digits; index++) {
      content[offset + digits - 1 - index] = HEX_DIGITS[(int) (value >>> 4 * index) & 0xf];
    }
  }

  private void warnOnce(IOException error) {
    if (!hasWarned) {
      hasWarned = true;
      LoggerFactory.getLogger(GuardRecord.class).warn("Cannot write the guard's record " + path + ": " + error
          + "; the next startup may not detect a transaction log that was cut short."
          + " Make the file writable by this user, and restart the server.");
    }
  }
}
