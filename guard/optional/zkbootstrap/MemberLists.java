package zkbootstrap;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;

/**
 * Reads the member list in a vote or in a leader's message. ZooKeeper's parser resolves every name, even in a list that it then ignores.
 *
 * <p>Invariant: a list that can change the members is left to that parser. ZooKeeper adopts only a list with a later version, so the
 * current members can stand in for those of any other list, such as a peer's static list that names the peer 0.0.0.0.
 */
final class MemberLists {
  private static final Pattern VERSION = Pattern.compile("(?<=\nversion=)\\p{XDigit}+$");
  private static final Pattern SERVER_LINE = Pattern.compile("(?m)^(server\\.\\d+)=.*:\\d+:(participant|observer)(?:;.*)?$");

  interface Parser {
    QuorumVerifier parse(String text) throws IOException, ConfigException;
  }

  private MemberLists() {}

  /** A copy shares its members with the current list, as after an incremental reconfiguration. Only lookups modify a member. */
  static QuorumVerifier read(String text, QuorumVerifier current, Parser parser) throws IOException, ConfigException {
    Matcher match = VERSION.matcher(text);
    if (!match.find()) {
      return parser.parse(text);
    }
    long version = Long.parseLong(match.group(), 16);
    String currentMembers = VERSION.matcher(current.toString()).replaceFirst(match.group());
    if (version > current.getVersion() && !text.equals(currentMembers)) {
      return parser.parse(text);
    }
    // The parser still builds the copy, so that groups, weights and an oracle apply. A literal address needs no lookup.
    QuorumVerifier copy = parser.parse(SERVER_LINE.matcher(currentMembers).replaceAll("$1=127.0.0.1:1:2:$2"));
    for (Map<Long, QuorumServer> members : Arrays.asList(copy.getAllMembers(), copy.getVotingMembers(), copy.getObservingMembers())) {
      members.replaceAll((id, placeholder) -> current.getAllMembers().get(id));
    }
    return copy;
  }
}
