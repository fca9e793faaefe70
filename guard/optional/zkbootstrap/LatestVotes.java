package zkbootstrap;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.apache.zookeeper.server.quorum.QuorumCnxManager.Message;
import org.slf4j.LoggerFactory;

/** The last vote that this server has received from each server, including itself. */
final class LatestVotes {
  // Every version of the election protocol starts a message with the sender's state, its candidate, a zxid and its round.
  private static final int STATE_OFFSET = 0;
  private static final int CANDIDATE_OFFSET = 4;
  private static final int ROUND_OFFSET = 20;
  private static final int STATE_LOOKING = 0;

  static final class Vote {
    final boolean isLooking;
    final long candidate;
    final long round;

    private Vote(ByteBuffer message) {
      isLooking = message.getInt(STATE_OFFSET) == STATE_LOOKING;
      candidate = message.getLong(CANDIDATE_OFFSET);
      round = message.getLong(ROUND_OFFSET);
    }
  }

  private final Field bufferField;
  private final Field senderField;
  private final Map<Long, Vote> bySender = new ConcurrentHashMap<>();
  private final Semaphore arrivals = new Semaphore(0);

  LatestVotes() throws NoSuchFieldException {
    bufferField = Fields.find(Message.class, "buffer");
    senderField = Fields.find(Message.class, "sid");
  }

  /** Runs on ZooKeeper's election thread, so it does not block or throw, and does not move the buffer's position. */
  void record(Message message) {
    try {
      bySender.put(senderField.getLong(message), new Vote((ByteBuffer) bufferField.get(message)));
      if (arrivals.availablePermits() == 0) {
        arrivals.release();
      }
    } catch (IllegalAccessException | RuntimeException error) {
      LoggerFactory.getLogger(LatestVotes.class).debug("Ignoring an election message that is not a vote", error);
    }
  }

  /** Returns once a vote has arrived since the previous call. */
  void awaitVote() throws InterruptedException {
    arrivals.acquire();
  }

  void clear() {
    bySender.clear();
  }

  void forEach(BiConsumer<Long, Vote> action) {
    bySender.forEach(action);
  }
}
