package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FetchRequest;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.node.codec.DeletionsCodec;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Frames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The questions that were sent to one peer and have no answer yet. Each has a number that never repeats. */
final class OpenQuestions {
  /** Beyond this many open questions, {@link #forgetOverdue} gives up on the oldest. */
  static final int MAX_OVERDUE = 2_000;

  private record Sent(int count, long atMs) {}

  private final Map<Long, Question> open = new LinkedHashMap<>();

  /** The unanswered {@link FetchRequest} frames, by their first number. */
  private final Map<Long, Sent> frames = new LinkedHashMap<>();

  private long lastNumber;

  /** The last number at the previous check, and the time of that check. */
  private long checkedNumber;

  private long checkedAtMs;

  int size() {
    return open.size();
  }

  int unansweredFrames() {
    return frames.size();
  }

  /** Returns one frame for all the questions. Without questions, it is a probe. */
  PeerFrame ask(List<Question> questions, long nowMs) {
    long first = lastNumber + 1;
    lastNumber += Math.max(1, questions.size());
    frames.put(first, new Sent(questions.size(), nowMs));
    FetchRequest.Builder request = FetchRequest.newBuilder().setFirst(first);
    @Nullable ObjectKey before = null;
    for (Question question : questions) {
      open.put(first + request.getAddressesCount(), question);
      DeletionQuestion deletions = question.deletions();
      if (deletions != null) {
        request.putDeletions(request.getAddressesCount(), deletions);
      }
      CrdtAddress address = Frames.shortAddress(question.object(), question.name(), before);
      request.addAddresses(address);
      before = question.object();
    }
    return PeerFrame.newBuilder().setFetchRequest(request).build();
  }

  /** Takes an answer whose states are joined. */
  void answered(RestoreAnswer answer) throws MalformedStateException {
    close(answer.getRequest(), answer.getComplete(), DeletionsCodec.decode(answer.getDeletions()));
  }

  /** Takes an answer whose states are joined. Returns when its request was sent, unless that is forgotten. */
  OptionalLong answered(FetchAnswer answer) {
    Sent sent = frames.remove(answer.getFirst());
    if (sent == null) {
      return OptionalLong.empty();
    }
    boolean[] complete = flags(answer.getCompleteList(), sent.count());
    boolean[] deferred = flags(answer.getDeferredList(), sent.count());
    for (int i = 0; i < sent.count(); i++) {
      long number = answer.getFirst() + i;
      if (!deferred[i]) {
        close(number, complete[i], Deletions.UNKNOWN);
      } else if (open.containsKey(number)) {
        open.get(number).deferred();
      }
    }
    return OptionalLong.of(sent.atMs());
  }

  private static boolean[] flags(List<Integer> indexes, int count) {
    boolean[] flags = new boolean[count];
    for (int index : indexes) {
      if (index >= 0 && index < count) {
        flags[index] = true;
      }
    }
    return flags;
  }

  private void close(long number, boolean complete, Deletions deletions) {
    Question question = open.remove(number);
    if (question != null) {
      question.found(deletions);
      question.answered(complete);
    }
  }

  boolean covers(CrdtKey key) {
    return open.values().stream()
        .anyMatch(question -> key.object().equals(question.object())
            && (question.name().isEmpty() || key.name().equals(question.name())));
  }

  /** Removes and returns all questions. A late answer to one of them is ignored. */
  Collection<Question> removeAll() {
    List<Question> all = new ArrayList<>(open.values());
    open.clear();
    frames.clear();
    return all;
  }

  /**
   * Gives up on frames, and on the oldest questions about single names if too many are open, once their callers have timed out. Otherwise
   * a slow peer would cost memory for every new name. The states of a late answer are still joined.
   *
   * @param maxRoundTripMs how long a frame may take and still yield a round trip
   */
  void forgetOverdue(long nowMs, long timeoutMs, long maxRoundTripMs) {
    for (Iterator<Map.Entry<Long, Sent>> all = frames.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, Sent> oldest = all.next();
      if (nowMs - oldest.getValue().atMs() < Math.max(timeoutMs, maxRoundTripMs)) {
        break;
      }
      if (isAnyAwaited(oldest.getKey(), oldest.getValue().count())) {
        continue;
      }
      all.remove();
      for (int i = 0; i < oldest.getValue().count(); i++) {
        Question question = open.remove(oldest.getKey() + i);
        if (question != null) {
          question.unanswered();
        }
      }
    }
    if (nowMs - checkedAtMs < timeoutMs) {
      return;
    }
    for (Iterator<Map.Entry<Long, Question>> all = open.entrySet().iterator();
        all.hasNext() && open.size() > MAX_OVERDUE; ) {
      Map.Entry<Long, Question> oldest = all.next();
      if (oldest.getKey() > checkedNumber) {
        break;
      }
      if (!oldest.getValue().name().isEmpty() && !oldest.getValue().isAwaited()) {
        all.remove();
        oldest.getValue().unanswered();
      }
    }
    checkedNumber = lastNumber;
    checkedAtMs = nowMs;
  }

  private boolean isAnyAwaited(long first, int count) {
    return LongStream.range(first, first + count)
        .mapToObj(open::get)
        .anyMatch(question -> question != null && question.isAwaited());
  }
}
