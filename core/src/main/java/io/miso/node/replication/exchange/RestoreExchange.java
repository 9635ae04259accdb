package io.miso.node.replication.exchange;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.Packing;
import io.miso.node.replication.outbox.Packing.Outgoing;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What this node asked one peer for and still waits for, and what it answers when the peer asks: pure. Every question gets one answer;
 * a broken stream answers "nothing".
 */
public final class RestoreExchange {

  /** Receives whether the peer had a full state. */
  public interface Listener extends Consumer<Boolean> {
    /** Is called instead if the peer will not answer. */
    default void unanswered() {
      accept(false);
    }
  }

  /**
   * The answer to a peer.
   *
   * @param left what is too large for it: it is complete once they are with the peer
   */
  public record Reply(RestoreAnswer answer, Set<CrdtKey> left) {}

  /** Of one answer; a frame of a small node is smaller. */
  private static final long MOST_BYTES = 1 << 20;

  /** Beyond this many open questions, {@link #forgetOverdue} gives up on a slow peer. */
  public static final int MAX_OVERDUE = 2_000;

  private record Question(ObjectKey object, String name, Listener answered) {
    private boolean covers(CrdtKey key) {
      return key.object().equals(object) && (name.isEmpty() || key.name().equals(name));
    }
  }

  private final Map<Long, Question> open = new TreeMap<>();
  private long lastRequest;

  /** The last request at the previous check, and the time of that check. */
  private long checkedRequest;

  private long checkedAtMs;

  /**
   * The frame that asks.
   *
   * @param answered told whether the peer had something, which is all joined
   */
  public PeerFrame ask(ObjectKey object, String name, Listener answered) {
    long request = ++lastRequest;
    open.put(request, new Question(object, name, answered));
    return Frames.restoreRequest(request, object, name);
  }

  /** The frames that ask over another stream what was not answered over the one before. */
  public List<PeerFrame> again() {
    return open.entrySet().stream()
        .map(entry -> Frames.restoreRequest(
            entry.getKey(), entry.getValue().object(), entry.getValue().name()))
        .toList();
  }

  /** The peer's answer is joined. */
  public void answered(RestoreAnswer answer) {
    Question question = open.remove(answer.getRequest());
    if (question != null) {
      question.answered().accept(answer.getComplete());
    }
  }

  /** Whether the peer has not answered yet what it has of a CRDT. */
  public boolean isAsked(CrdtKey key) {
    return open.values().stream().anyMatch(question -> question.covers(key));
  }

  /**
   * Answers the oldest questions about single names with "nothing", if too many are open although
   * their callers have timed out. Otherwise a slow peer would cost memory for every new name. A late
   * answer is still joined.
   */
  public void forgetOverdue(long nowMs, long timeoutMs) {
    if (nowMs - checkedAtMs < timeoutMs) {
      return;
    }
    for (Iterator<Map.Entry<Long, Question>> all = open.entrySet().iterator();
        all.hasNext() && open.size() > MAX_OVERDUE; ) {
      Map.Entry<Long, Question> oldest = all.next();
      Question question = oldest.getValue();
      if (oldest.getKey() > checkedRequest) {
        break;
      }
      if (!question.name().isEmpty()) {
        all.remove();
        question.answered().unanswered();
      }
    }
    checkedRequest = lastRequest;
    checkedAtMs = nowMs;
  }

  public void streamLost() {
    open.values().forEach(question -> question.answered().unanswered());
    open.clear();
  }

  /** What this node holds of what a peer asks for. */
  public static Reply reply(RestoreRequest request, Copies copies, long maxFrameBytes) {
    RestoreAnswer.Builder answer = RestoreAnswer.newBuilder().setRequest(request.getRequest());
    Set<CrdtKey> left = new HashSet<>();
    long room = Math.min(maxFrameBytes / 2, MOST_BYTES);
    for (Copies.Copy copy : copies.asked(request.getAddress())) {
      CrdtKey key = copy.key();
      Crdt<?> state = copy.latest().state();
      if (state.isEmpty()) {
        continue;
      }
      // A copy that never asked its own peers may lack what others have: it is joined, and does not
      // end the restore.
      answer.setComplete(answer.getComplete() || copy.latest().restored());
      room -= Outgoing.Item.weight(key, state);
      if (room < 0 || state.weight() > Packing.DIRECT_BYTES) {
        left.add(key);
      } else {
        answer.addUpdates(Frames.update(key, state, true));
      }
    }
    return new Reply(answer.build(), left);
  }
}
