package zkbootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The toolkit's last startup, from the volume history (src/volume/records/history-json.ts). JVM flags cannot carry it,
 * because a single server's java.env must be the same at every startup.
 */
final class LastStartup {
  /** Identifies the run. Empty without a history. */
  final String time;

  /** The zxid of the previous run's record, if startup found it in the logs; otherwise 0. */
  final long loggedZxid;

  LastStartup(File dataDir) {
    String history = read(new File(dataDir, "zk-bootstrap.json"));
    time = findValue(history, "time", "[^\"]+", "");
    loggedZxid = Long.parseUnsignedLong(findValue(history, "loggedZxid", "[0-9a-f]{1,16}", "0"), 16);
  }

  private static String read(File file) {
    try {
      return new String(Files.readAllBytes(file.toPath()), UTF_8);
    } catch (IOException missing) {
      return "";
    }
  }

  private static String findValue(String history, String key, String format, String fallback) {
    Matcher entry = Pattern.compile("(?s)\"started\":.*?\"" + key + "\": ?\"(" + format + ")\"").matcher(history);
    return entry.find() ? entry.group(1) : fallback;
  }
}
