package zkbootstrap;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;
import org.apache.zookeeper.server.quorum.Vote;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;
import org.slf4j.LoggerFactory;

/**
 * Makes an election's winner give up once it has lost its majority to a later round.
 *
 * <p>A follower tries the winner's quorum port for less than half a second, and then starts a new round. It cannot return without a
 * majority that already follows, and plain ZooKeeper's winner waits for it until initLimit ends.
 *
 * <p>Invariant: this only ends that wait early, before the winner has an epoch, and with the result of ZooKeeper's own timeout.
 */
final class LostMajorityCheck implements ElectionHook.Task {
  private static final long INTERVAL_MS = 50;

  /** A server whose votes arrive late could still complete the majority, so the election must eventually be left to ZooKeeper. */
  private static final int MAX_QUITS_PER_EPOCH = 5;

  final LatestVotes votes = new LatestVotes();

  private final QuorumPeer peer;
  private final Field waitingField = Fields.find(Leader.class, "waitingForNewEpoch");
  private final Field connectedField = Fields.find(Leader.class, "connectingFollowers");
  private final Field hasQuitField = Fields.find(Leader.class, "quitWaitForEpoch");
  private final Method quitLeading = Leader.class.getDeclaredMethod("quitLeading");
  private boolean isElecting;
  private long epoch = -1;
  private int quits;

  LostMajorityCheck(QuorumPeer peer) throws ReflectiveOperationException {
    this.peer = peer;
    quitLeading.setAccessible(true);
  }

  /** Every election begins with the server's vote for itself. The decisive vote can arrive before ZooKeeper has a Leader object. */
  @Override
  public void awaitNextRun() throws InterruptedException {
    if (isElecting) {
      Thread.sleep(INTERVAL_MS);
    } else {
      votes.awaitVote();
    }
  }

  @Override
  public void runOnce() throws ReflectiveOperationException, IOException {
    Leader leader;
    Vote won;
    synchronized (peer) {
      leader = peer.leader;
      won = peer.getCurrentVote();
      isElecting = peer.getPeerState() == ServerState.LOOKING || peer.getPeerState() == ServerState.LEADING;
    }
    if (leader == null) {
      return;
    }
    Set<?> connected = (Set<?>) connectedField.get(leader);
    Set<Long> supporters = new HashSet<>();
    synchronized (connected) {
      isElecting = waitingField.getBoolean(leader);
      connected.forEach(id -> supporters.add((Long) id));
    }
    if (isElecting && !hasQuitField.getBoolean(leader)) {
      quitIfAbandoned(leader, won, supporters);
    }
  }

  private void quitIfAbandoned(Leader leader, Vote won, Set<Long> supporters) throws ReflectiveOperationException, IOException {
    Set<Long> inLaterRound = new TreeSet<>();
    votes.forEach(
        (id, vote) -> {
          if (vote.isLooking && vote.round > won.getElectionEpoch()) {
            inLaterRound.add(id);
          } else if (vote.candidate == won.getId() && vote.round == won.getElectionEpoch()) {
            supporters.add(id);
          }
        });
    QuorumVerifier members = peer.getQuorumVerifier();
    inLaterRound.retainAll(members.getVotingMembers().keySet());
    supporters.retainAll(members.getVotingMembers().keySet());
    // A member that can never connect starts a new round after every election. It must not unseat a winner that has other voters.
    if (inLaterRound.isEmpty() || members.containsQuorum(supporters)) {
      return;
    }
    if (epoch != peer.getAcceptedEpoch()) {
      epoch = peer.getAcceptedEpoch();
      quits = 0;
    }
    if (quits < MAX_QUITS_PER_EPOCH) {
      quits++;
      LoggerFactory.getLogger(LostMajorityCheck.class)
          .info("Giving up the leadership of round {}, because the servers {} are in a later round", won.getElectionEpoch(), inLaterRound);
      quitLeading.invoke(leader);
    }
  }
}
