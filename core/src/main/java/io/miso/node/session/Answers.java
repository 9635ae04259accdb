package io.miso.node.session;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Results;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.node.engine.read.Reads;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.session.Session.Reply;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.Tellings;
import io.miso.node.session.frame.Tellings.Telling;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Queues the results and responses for one client. They are encoded only when their frame is
 * written, so the queue holds just references to states that exist anyway. If the client supports
 * it, a large value is sent in parts, which delays only the later results of the same CRDT.
 */
public final class Answers {

  /** A result or delivery report. Those with equal {@code order} keys concern one CRDT, and are sent in order. */
  private sealed interface Waiting {
    Object order();
  }

  private static final class Answered implements Waiting {
    private final Group group;

    /** The type that the client named; null if the name is invalid. */
    private final @Nullable CrdtType type;

    private final List<StepResult> results;
    private int told;

    /** True if the next result is sent in parts. */
    private boolean isInParts;

    /** Null until the value has been read. */
    private @Nullable Telling telling;

    private final Object order;

    Answered(Group group, @Nullable CrdtType type, List<StepResult> results, Object order) {
      this.type = type;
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

  /**
   * For each CRDT, a result that is being sent in parts, followed by the items that wait for it.
   * The map's first CRDT is served next.
   */
  private final Map<Object, Deque<Waiting>> inParts = new LinkedHashMap<>();

  private final Deque<Replied> replies = new ArrayDeque<>();
  private int delivered;
  private int unanswered;

  /**
   * Creates an empty queue.
   *
   * @param room the limits of a frame
   */
  Answers(FrameRoom room, Tellings tellings) {
    this.room = room;
    this.tellings = tellings;
  }

  /** Counts newly accepted operations and requests as unanswered. */
  void taken(int count) {
    unanswered += count;
  }

  /** Returns the number of accepted operations and requests whose results are not written yet. */
  int unanswered() {
    return unanswered;
  }

  /** @param type the type that the client named */
  void add(Group group, CrdtType type, List<StepResult> results, Object order) {
    waiting.add(new Answered(group, type, results, order));
  }

  /** Queues a refusal for each operation of a group whose CRDT name is invalid. */
  void refuse(Group group, Refused refused, Object order) {
    List<StepResult> results = Collections.nCopies(StepCodec.count(group), StepResult.of(refused));
    waiting.add(new Answered(group, null, results, order));
  }

  /**
   * Queues the response to a request.
   *
   * @param weight the number of operations that the request was counted as
   */
  void add(Reply reply, int weight) {
    replies.add(new Replied(reply, weight));
  }

  /**
   * Queues a delivery report. It is written in order with the results, which keeps the queue
   * bounded.
   */
  void add(Delivered report, Object order) {
    waiting.add(new Due(report, order));
    delivered++;
  }

  /** Returns true if everything has been written. */
  boolean isEmpty() {
    return unanswered == 0 && delivered == 0;
  }

  /** Returns the next frame, or null if there is nothing to send except parts. */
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
            .setDelivered(room.fitting(((Due) next).delivered(), 0))
            .build();
      }
    }
    return results.getGroupsCount() == 0
        ? null
        : ServerFrame.newBuilder().setResults(results).build();
  }

  /** Returns the next part of a large result, or null if none is ready. */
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
   * @param before the bytes already in the frame
   * @return the bytes added, or enough bytes to mark the frame as full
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
              FrameRoom.FULL_BYTES; // It is encoded again as the first result of the next frame.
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

  /** Encodes the next result of a group. Returns null if it has to be sent in parts. */
  private @Nullable Result encoded(Answered group, StepResult result) {
    if (result instanceof StepResult.Answer answer && room.takesParts()) {
      return wholeOrInParts(group, answer.result());
    }
    if (!(result instanceof StepResult.State state)) {
      return room.fitting(ResultCodec.encode(result), 0);
    }
    Operation asked = asked(group.group, group.told);
    CrdtType type = Objects.requireNonNull(group.type);
    if (!room.takesParts()) {
      return room.fitting(room.encode(result, type, asked), 0);
    }
    Question question = StepCodec.question(asked);
    if (Reads.isSlow(type, state.state(), question)) {
      group.isInParts = true;
      tellings.read(() -> Reads.answer(type, state, question), telling -> group.telling = telling);
      return null;
    }
    return wholeOrInParts(group, Reads.answer(type, state, question));
  }

  private static @Nullable Result wholeOrInParts(Answered group, OperationResult result) {
    Telling telling = new Telling(result);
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
