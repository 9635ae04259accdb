package io.miso.node.session;

import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Results;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.session.Session.Reply;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.Tellings;
import io.miso.node.session.frame.Tellings.Telling;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a client is to be told. It is encoded when a frame of it is written and not before, so that what waits is references to states that
 * there are anyway. A large value goes in parts, where the client takes them: only what concerns the same CRDT waits for it.
 */
public final class Answers {

  /** A result or delivery report. Those with equal {@code order} keys concern one CRDT, and are sent in order. */
  private sealed interface Waiting {
    Object order();
  }

  private static final class Answered implements Waiting {
    private final Group group;
    private final List<StepResult> results;
    private int told;

    /** Whether the next result goes in parts. */
    private boolean isInParts;

    /** Null until it is read. */
    private @Nullable Telling telling;

    private final Object order;

    Answered(Group group, List<StepResult> results, Object order) {
      this.order = order;
      this.group = group;
      this.results = results;
    }

    @Override
    public Object order() {
      return order;
    }

    private boolean isTold() {
      return told == results.size();
    }
  }

  private record Due(Delivered delivered, Object order) implements Waiting {}

  private record Replied(Reply reply, int weight) {}

  private final FrameRoom room;
  private final Tellings tellings;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** By CRDT, what waits behind a result that goes in parts, which is the first of each; the CRDT whose turn it is comes first. */
  private final Map<Object, Deque<Waiting>> inParts = new LinkedHashMap<>();

  private final Deque<Replied> replies = new ArrayDeque<>();
  private int delivered;
  private int unanswered;

  /**
   * Nothing to tell.
   *
   * @param room of a frame
   */
  Answers(FrameRoom room, Tellings tellings) {
    this.room = room;
    this.tellings = tellings;
  }

  /** Operations and requests were taken. */
  void taken(int count) {
    unanswered += count;
  }

  /** How many were taken and are not written. */
  int unanswered() {
    return unanswered;
  }

  void add(Group group, List<StepResult> results, Object order) {
    waiting.add(new Answered(group, results, order));
  }

  /**
   * Tells the answer to a request.
   *
   * @param weight as how many the request was taken
   */
  void add(Reply reply, int weight) {
    replies.add(new Replied(reply, weight));
  }

  /** It is written after all results that were added before, and before any that are added later, so that what waits stays bounded. */
  void add(Delivered report, Object order) {
    waiting.add(new Due(report, order));
    delivered++;
  }

  /** Whether everything is written. */
  boolean isEmpty() {
    return unanswered == 0 && delivered == 0;
  }

  /** The next frame to write; null where there is nothing to tell but parts. */
  @Nullable
  ServerFrame next() {
    Replied replied = replies.poll();
    if (replied != null) {
      unanswered -= replied.weight();
      return ServerFrame.newBuilder()
          .setResponse(room.fitting(replied.reply().told().get()))
          .build();
    }
    if (waiting.isEmpty()) {
      return null;
    }
    Results.Builder results = Results.newBuilder();
    int bytes = 0;
    while (bytes < FrameRoom.FULL_BYTES && !waiting.isEmpty()) {
      Waiting next = waiting.element();
      Deque<Waiting> before = inParts.isEmpty() ? null : inParts.get(next.order());
      if (before != null) {
        before.add(waiting.remove());
      } else if (next instanceof Answered answered) {
        bytes += addGroup(results, answered, bytes);
        if (answered.isInParts) {
          inParts.put(next.order(), new ArrayDeque<>(List.of(waiting.remove())));
        } else if (answered.isTold()) {
          waiting.remove();
        }
      } else if (results.getGroupsCount() > 0) {
        break;
      } else {
        waiting.remove();
        delivered--;
        return ServerFrame.newBuilder()
            .setDelivered(room.fitting(((Due) next).delivered()))
            .build();
      }
    }
    return results.getGroupsCount() == 0
        ? null
        : ServerFrame.newBuilder().setResults(results).build();
  }

  /** A part of a large result; null where none is ready. */
  @Nullable
  ServerFrame nextPart() {
    if (inParts.isEmpty()) {
      return null;
    }
    for (Deque<Waiting> each : inParts.values()) {
      Answered first = (Answered) each.element();
      if (first.telling != null) {
        return part(first, first.telling, each);
      }
    }
    return null;
  }

  private ServerFrame part(Answered of, Telling telling, Deque<Waiting> behind) {
    GroupResults.Builder part = GroupResults.newBuilder()
        .setCrdt(of.group.getCrdt())
        .setFirst(of.group.getFirst() + of.told)
        .addResults(telling.next(FrameRoom.FULL_BYTES));
    inParts.remove(of.order());
    if (telling.isOver()) {
      of.telling = null;
      of.isInParts = false;
      of.told++;
      unanswered--;
      if (of.isTold()) {
        behind.remove();
      }
      while (!behind.isEmpty()) {
        waiting.addFirst(behind.removeLast());
      }
    } else {
      part.setUnfinished(true);
      inParts.put(of.order(), behind);
    }
    return ServerFrame.newBuilder()
        .setResults(Results.newBuilder().addGroups(part))
        .build();
  }

  /**
   * Adds results of a group until the frame is full.
   *
   * @param before bytes in the frame
   * @return how many more there are, or as many as make it full
   */
  private int addGroup(Results.Builder results, Answered group, int before) {
    GroupResults.Builder builder = GroupResults.newBuilder()
        .setCrdt(group.group.getCrdt())
        .setFirst(group.group.getFirst() + group.told);
    int told = group.told;
    boolean counts = true;
    for (int i = told; counts && i < group.results.size(); i++) {
      counts = group.results.get(i) instanceof StepResult.Count;
    }
    int bytes = FrameRoom.FRAMING_BYTES;
    while (!group.isTold() && (before + bytes < FrameRoom.FULL_BYTES || group.told == told)) {
      StepResult result = group.results.get(group.told);
      if (counts) {
        builder.addCounts(((StepResult.Count) result).value());
        bytes += Long.BYTES;
      } else {
        Result encoded = encoded(group, result);
        if (encoded == null) {
          break;
        }
        int size = encoded.getSerializedSize() + FrameRoom.RESULT_BYTES;
        if (before + bytes + size > room.mostBytes() && before + group.told - told > 0) {
          bytes =
              FrameRoom.FULL_BYTES; // it is encoded anew for the next frame, where it is the first
          break;
        }
        builder.addResults(encoded);
        bytes += size;
      }
      group.told++;
    }
    if (group.told > told) {
      results.addGroups(builder);
    }
    unanswered -= group.told - told;
    return bytes;
  }

  /** The next result of a group; null where it goes in parts. */
  private @Nullable Result encoded(Answered group, StepResult result) {
    Operation asked = asked(group.group, group.told);
    if (!room.takesParts() || !(result instanceof StepResult.State state)) {
      return room.fitting(ResultCodec.encode(result, asked), 0);
    }
    Question question = StepCodec.question(asked);
    boolean isOfAll =
        question.what() instanceof Question.Whole || question.what() instanceof Question.Range;
    if (isOfAll && Tellings.isLong(state.state(), question.path())) {
      group.isInParts = true;
      tellings.read(state.state(), question, telling -> group.telling = telling);
      return null;
    }
    Telling telling = new Telling(OperationResult.of(state.state(), question));
    Result whole = telling.whole(FrameRoom.FULL_BYTES);
    if (whole == null) {
      group.isInParts = true;
      group.telling = telling;
    }
    return whole;
  }

  private static Operation asked(Group group, int index) {
    int operation = index - group.getAdditionsCount();
    return operation < 0 ? Operation.getDefaultInstance() : group.getOperations(operation);
  }
}
