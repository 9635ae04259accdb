package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Result;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.remote.session.Call.OperationCall;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations of a session that numbers them in one sequence. It keeps nothing about a CRDT without unanswered operations. */
final class Sequence implements OperationBacklog {

  private static final int MAX_ADDITIONS = 64;

  /** The tag and length of a group in a frame. */
  private static final int GROUP_BYTES = 6;

  /** A frame is closed at this size, so that the node can start on it while the next one is built. */
  private static final int FULL_BYTES = 8 * 1024;

  /** A group in its slot. It stays after a timeout, because a resent sequence must be complete. */
  private static final class Sent {
    private final Group group;
    private final List<OperationCall<?>> calls;

    /** The number of results on this stream; -1 while the group waits to be resent. */
    private int answered;

    private Sent(Group group, List<OperationCall<?>> calls) {
      this.group = group;
      this.calls = calls;
    }
  }

  private final Endings endings;
  private final long callTimeoutNanos;
  private final ArrayDeque<OperationCall<?>> unsent = new ArrayDeque<>();

  /** By slot, in the order of their numbers. */
  private final Map<Integer, Sent> sent = new LinkedHashMap<>();

  private final ArrayDeque<Sent> toResend = new ArrayDeque<>();
  private final ArrayDeque<Integer> freeSlots = new ArrayDeque<>();

  /** Applied writes that wait for their delivery report, by number. */
  private final Map<Long, OperationCall<?>> unreported = new HashMap<>();

  private long next = 1;
  private long confirmed;
  private int underWay;
  private boolean confirms;
  private boolean isTimeToConfirm;

  Sequence(Endings endings, long callTimeoutNanos) {
    this.endings = endings;
    this.callTimeoutNanos = callTimeoutNanos;
  }

  @Override
  public boolean isBusy() {
    return !sent.isEmpty() || !unsent.isEmpty() || !unreported.isEmpty();
  }

  @Override
  public int waiting() {
    return unsent.size();
  }

  @Override
  public int underWay() {
    return underWay;
  }

  @Override
  public void add(OperationCall<?> operation) {
    unsent.add(operation);
  }

  @Override
  public List<OperationCall<?>> removeUnsent() {
    List<OperationCall<?>> all = List.copyOf(unsent);
    unsent.clear();
    return all;
  }

  @Override
  public void begin(Limits limits, boolean survivesRestart) {
    confirms = survivesRestart;
    // A restarted node may have a lower limit.
    freeSlots.removeIf(slot -> slot >= limits.getUnanswered());
    toResend.addAll(sent.values());
  }

  @Override
  public void lost() {
    underWay = 0;
    confirms = false;
    confirmed = 0;
    toResend.clear();
    for (Sent each : sent.values()) {
      each.answered = -1;
      each.calls.get(0).forgetParts();
    }
    giveUpReports(applied -> true);
  }

  @Override
  public void restart(String reason) {
    List<OperationCall<?>> reads = new ArrayList<>();
    for (Sent each : sent.values()) {
      for (OperationCall<?> call : each.calls) {
        if (call.changes()) {
          call.failed(endings.noAnswer(true, reason));
        } else if (!call.isForsaken()) {
          reads.add(call);
        }
      }
    }
    for (int i = reads.size() - 1; i >= 0; i--) {
      unsent.addFirst(reads.get(i));
    }
    sent.clear();
    freeSlots.clear();
    next = 1;
  }

  @Override
  public void newDeadline(long nowNanos, long withoutStreamNanos) {
    long deadlineNanos =
        nowNanos + (withoutStreamNanos == CONNECTED ? callTimeoutNanos : withoutStreamNanos);
    unsent.forEach(each -> each.deadlineNanos = deadlineNanos);
  }

  @Override
  public boolean hasToConfirm() {
    return confirms && confirmed < next - 1;
  }

  @Override
  public void timeToConfirm() {
    isTimeToConfirm = hasToConfirm() && confirmed < answeredUpTo();
  }

  private long answeredUpTo() {
    return (sent.isEmpty() ? next : sent.values().iterator().next().group.getFirst()) - 1;
  }

  @Override
  public long nextPosition() {
    Call<?> first =
        toResend.isEmpty() ? unsent.peek() : toResend.element().calls.get(0);
    return first == null ? Long.MAX_VALUE : first.position;
  }

  @Override
  public @Nullable ClientFrame nextFrame(int free, Limits limits) {
    if (unsent.isEmpty() && toResend.isEmpty() && !isTimeToConfirm) {
      return null;
    }
    Operations.Builder frame = Operations.newBuilder();
    if (toResend.isEmpty()) {
      addUnsent(frame, underWay + free, limits.getFrameBytes());
    } else {
      addResent(frame, underWay + free, limits);
    }
    boolean onlyConfirms = frame.getGroupsCount() == 0;
    if (onlyConfirms && !(isTimeToConfirm && confirms)) {
      return null;
    }
    isTimeToConfirm = false;
    frame.setConfirmed(confirms ? answeredUpTo() : 0);
    // Only a frame without groups releases the slots that are not reused.
    confirmed = onlyConfirms ? frame.getConfirmed() : confirmed;
    return ClientFrame.newBuilder().setOperations(frame).build();
  }

  private void addResent(Operations.Builder frame, int maxUnderWay, Limits limits) {
    long bytes = 0;
    while (!toResend.isEmpty() && bytes < FULL_BYTES) {
      Sent resent = toResend.element();
      int size = resent.group.getSerializedSize() + GROUP_BYTES;
      if (size > limits.getFrameBytes()
          || resent.group.getCrdt() >= limits.getUnanswered()
          || resent.calls.size() > limits.getUnanswered()) {
        throw new ProtocolFault(
            "the limits of the resumed session are too low for an operation that was already sent");
      }
      bytes += size;
      if (bytes > limits.getFrameBytes() || underWay + resent.calls.size() > maxUnderWay) {
        return;
      }
      toResend.remove().answered = 0;
      underWay += resent.calls.size();
      frame.addGroups(resent.group);
    }
  }

  private void addUnsent(Operations.Builder frame, int maxUnderWay, int maxBytes) {
    long bytes = 0;
    while (!unsent.isEmpty() && underWay < maxUnderWay && bytes < FULL_BYTES) {
      List<OperationCall<?>> calls = removeGroup(Math.min(MAX_ADDITIONS, maxUnderWay - underWay));
      Group group = encode(calls);
      int size = group.getSerializedSize() + GROUP_BYTES;
      if (size > maxBytes) {
        calls.forEach(call -> call.failed(endings.tooLarge(size, maxBytes)));
      } else if (bytes + size > maxBytes) {
        for (int i = calls.size() - 1; i >= 0; i--) {
          unsent.addFirst(calls.get(i));
        }
        return;
      } else {
        freeSlots.poll();
        sent.put(group.getCrdt(), new Sent(group, calls));
        next += calls.size();
        underWay += calls.size();
        bytes += size;
        frame.addGroups(group);
      }
    }
  }

  /** Removes the next operation, and the additions to the same counter that directly follow an addition. */
  private List<OperationCall<?>> removeGroup(int max) {
    OperationCall<?> first = unsent.remove();
    if (max == 1 || !continuesRun(first)) {
      return List.of(first);
    }
    List<OperationCall<?>> run = new ArrayList<>();
    run.add(first);
    do {
      run.add(unsent.remove());
    } while (run.size() < max && continuesRun(first));
    return run;
  }

  private boolean continuesRun(OperationCall<?> first) {
    OperationCall<?> following = unsent.peek();
    return following != null
        && first.isAddition()
        && following.isAddition()
        && following.crdt().equals(first.crdt());
  }

  private Group encode(List<OperationCall<?>> calls) {
    CrdtRef crdt = calls.get(0).crdt();
    Group.Builder group = Group.newBuilder()
        .setCrdt(freeSlots.isEmpty() ? sent.size() : freeSlots.element())
        .setFirst(next)
        .setObjectId(crdt.objectId())
        .setName(crdt.name())
        .setType(OperationCodec.type(crdt.kind()));
    for (int i = 0; i < calls.size(); i++) {
      calls.get(i).addTo(group, calls.get(i).isAddition());
    }
    return group.build();
  }

  @Override
  public void results(GroupResults results, long nowNanos) {
    Sent slot = sent.get(results.getCrdt());
    int counts = results.getCountsCount();
    int others = results.getResultsCount();
    if (slot == null
        || slot.answered < 0
        || results.getFirst() != slot.group.getFirst() + slot.answered
        || (counts == 0) == (others == 0)
        || counts + others > slot.calls.size() - slot.answered) {
      throw new ProtocolFault("unexpected " + counts + " counts and " + others + " results in slot "
          + Integer.toUnsignedString(results.getCrdt()) + ", starting at " + results.getFirst());
    }
    for (int i = 0; i < counts; i++) {
      answer(slot, true, nowNanos).count(results.getCounts(i));
    }
    for (int i = 0; i < others; i++) {
      Result result = results.getResults(i);
      if (results.getUnfinished() && i == others - 1) {
        slot.calls.get(slot.answered).part(result);
        extendDeadlines(slot.calls.get(0).crdt(), nowNanos);
      } else {
        answer(slot, !result.hasRefusal() || result.getRefusal().getApplied(), nowNanos)
            .result(result);
      }
    }
  }

  /** A large result delays the later results of its CRDT. */
  private void extendDeadlines(CrdtRef crdt, long nowNanos) {
    for (Sent each : sent.values()) {
      if (each.calls.get(0).crdt().equals(crdt)) {
        each.calls.forEach(call -> call.deadlineNanos = nowNanos + callTimeoutNanos);
      }
    }
  }

  /** Returns the call that the next result of a slot belongs to. */
  private OperationCall<?> answer(Sent slot, boolean isApplied, long nowNanos) {
    OperationCall<?> call = slot.calls.get(slot.answered++);
    if (slot.answered == slot.calls.size()) {
      underWay -= slot.answered;
      sent.remove(slot.group.getCrdt());
      freeSlots.push(slot.group.getCrdt());
    }
    if (call.deliveryMillis() > 0 && isApplied && !call.isForsaken()) {
      call.deadlineNanos =
          nowNanos + TimeUnit.MILLISECONDS.toNanos(call.deliveryMillis()) + callTimeoutNanos;
      unreported.put(slot.group.getFirst(), call);
    }
    return call;
  }

  @Override
  public void delivered(Delivered report) {
    OperationCall<?> applied = unreported.remove(report.getNumber());
    if (applied != null) {
      applied.delivered(report);
    }
  }

  @Override
  public void expire(long nowNanos, Supplier<MisoException> why) {
    for (Sent each : sent.values()) {
      for (OperationCall<?> call : each.calls) {
        if (call.isOverdue(nowNanos) && !call.isForsaken()) {
          call.failed(endings.noAnswer(call.changes(), "the deadline passed"));
        }
      }
    }
    while (!unsent.isEmpty() && unsent.element().isOverdue(nowNanos)) {
      unsent.remove().failed(why.get());
    }
    giveUpReports(applied -> applied.isOverdue(nowNanos));
  }

  private void giveUpReports(Predicate<OperationCall<?>> which) {
    unreported.values().removeIf(applied -> {
      boolean isGivenUp = which.test(applied);
      if (isGivenUp) {
        applied.notDelivered(endings.notReported());
      }
      return isGivenUp;
    });
  }
}
