package zkbootstrap;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads Linux's table of TCP connections, which needs no privilege. Other systems have no such table, and yield no results. */
final class TcpTable {
  private static final List<Path> FILES = Arrays.asList(Paths.get("/proc/net/tcp"), Paths.get("/proc/net/tcp6"));
  private static final int LOCAL_COLUMN = 1;
  private static final int REMOTE_COLUMN = 2;
  private static final int RETRANSMISSIONS_COLUMN = 6;

  private TcpTable() {}

  /** Returns the sockets that have retransmitted at least this many times since their last acknowledgment. */
  static Set<Socket> findRetransmitting(Set<Socket> sockets, int minimum) throws IOException {
    Set<Socket> found = new HashSet<>();
    for (Path file : FILES) {
      if (!Files.isReadable(file)) {
        continue;
      }
      try (BufferedReader reader = Files.newBufferedReader(file)) {
        // The first line is the header.
        reader.readLine();
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          String[] row = line.trim().split(" ", RETRANSMISSIONS_COLUMN + 2);
          if (Long.parseLong(row[RETRANSMISSIONS_COLUMN], 16) >= minimum) {
            InetSocketAddress local = parseEndpoint(row[LOCAL_COLUMN]);
            InetSocketAddress remote = parseEndpoint(row[REMOTE_COLUMN]);
            sockets.stream()
                .filter(socket -> local.equals(socket.getLocalSocketAddress()) && remote.equals(socket.getRemoteSocketAddress()))
                .forEach(found::add);
          }
        }
      }
    }
    return found;
  }

  /** Parses a hexadecimal ADDRESS:PORT. The address consists of 32-bit words in the machine's byte order. */
  private static InetSocketAddress parseEndpoint(String text) throws IOException {
    int colon = text.indexOf(':');
    ByteBuffer address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int start = 0; start < colon; start += 8) {
      address.putInt(Integer.parseUnsignedInt(text.substring(start, start + 8), 16));
    }
    return new InetSocketAddress(InetAddress.getByAddress(address.array()), Integer.parseInt(text.substring(colon + 1), 16));
  }
}
