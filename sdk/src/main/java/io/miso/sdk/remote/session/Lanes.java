package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Confirmation;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Reference;
import io.miso.grpc.session.v1.Result;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.remote.session.Call.OperationCall;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations of a session with a node of release 0.2, which numbers them per CRDT. See {@link Sequence} for later nodes. */
final class Lanes implements OperationBacklog {

  /** The maximum size of a confirmation: tags, a length, the reference and the number. */
  private static final int CONFIRMATION_BYTES = 24;

  private final Endings endings;
  private final long callTimeoutNanos;
  private final Map<CrdtRef, Lane> lanes = new HashMap<>();

  /** The highest operation number of any discarded lane. A new lane continues above it. */
  private long forgotten;

  /** The lanes with pending operations or reports. */
  private final Set<Lane> busy = new LinkedHashSet<>();

  /** The lanes that wait for their turn to send. */
  private final Set<Lane> ready = new LinkedHashSet<>();

  /** The lanes with results that have not been confirmed to the node. */
  private final Set<Lane> toConfirm = new LinkedHashSet<>();

  /** The lanes by their references on this stream. */
  private final List<Lane> bound = new ArrayList<>();

  /** The bound lanes, least recently used first. */
  private final LinkedHashMap<Lane, Boolean> byUse = new LinkedHashMap<>(16, 0.75f, true);

  private int mostBound;
  private boolean isTimeToConfirm;
  private int unsent;
  private int underWay;

  /** Bytes that are left in the frame being built. */
  private long room;

  Lanes(Endings endings, long callTimeoutNanos) {
    this.endings = endings;
    this.callTimeoutNanos = callTimeoutNanos;
  }

  @Override
  public int waiting() {
    return unsent;
  }

  @Override
  public int underWay() {
    return underWay;
  }

  @Override
  public boolean isBusy() {
    return !busy.isEmpty();
  }

  @Override
  public boolean hasToConfirm() {
    return !toConfirm.isEmpty();
  }

  @Override
  public List<OperationCall<?>> removeUnsent() {
    List<OperationCall<?>> all = new ArrayList<>(unsent);
    eachBusy(lane -> {
      all.addAll(lane.unsent());
      lane.unsent().clear();
    });
    unsent = 0;
    return all;
  }

  @Override
  public void add(OperationCall<?> operation) {
    Lane lane = lanes.computeIfAbsent(operation.crdt(), crdt -> new Lane(crdt, forgotten));
    if (!lane.hasToSend()) { // otherwise it is in both
      busy.add(lane);
      ready.add(lane);
    }
    lane.unsent().add(operation);
    unsent++;
  }

  @Override
  public void begin(Limits limits, boolean survivesRestart) {
    mostBound = limits.getReferences();
    ready.addAll(busy);
  }

  @Override
  public void lost() {
    underWay = 0;
    ready.clear();
    toConfirm.clear();
    for (Lane lane : bound) {
      lane.unbind();
      forget(lane);
    }
    bound.clear();
    byUse.clear();
    busy.forEach(Lane::rewind);
    // The node waits no longer than its stream.
    eachBusy(lane -> lane.giveUpReports(applied -> true, endings::notReported));
  }

  @Override
  public void restart(String reason) {
    eachBusy(lane ->
        unsent += lane.restart(sent -> sent.failed(endings.noAnswer(sent.changes(), reason))));
    lanes.values().removeIf(lane -> !lane.isBusy());
  }

  @Override
  public void newDeadline(long nowNanos, long withoutStreamNanos) {
    long deadlineNanos =
        nowNanos + (withoutStreamNanos == CONNECTED ? callTimeoutNanos : withoutStreamNanos);
    for (Lane lane : busy) {
      lane.unsent().forEach(each -> each.deadlineNanos = deadlineNanos);
    }
  }

  /** The lanes take turns, so the operations have no common order. */
  @Override
  public long nextPosition() {
    return Long.MAX_VALUE;
  }

  @Override
  public @Nullable ClientFrame nextFrame(int free, Limits limits) {
    Operations.Builder frame = Operations.newBuilder();
    int most = underWay + free;
    room = limits.getFrameBytes();
    for (int turns = ready.size(); turns > 0 && underWay < most; turns--) {
      Lane lane = ready.iterator().next();
      boolean isWanted = lane.isBusy(); // its queued operations may have expired meanwhile
      boolean isBound = lane.reference != Lane.UNBOUND || (isWanted && bind(lane));
      if (isWanted && isBound && !place(lane, frame, most - underWay, limits)) {
        break;
      }
      isTimeToConfirm |= isWanted && !isBound;
      ready.remove(lane);
      if (lane.hasToSend() || (isWanted && !isBound)) {
        ready.add(lane); // behind the others
      }
    }
    if (isTimeToConfirm) {
      confirm(frame);
    }
    boolean isEmpty = frame.getGroupsCount() == 0
        && frame.getReferencesCount() == 0
        && frame.getConfirmationsCount() == 0;
    return isEmpty ? null : ClientFrame.newBuilder().setOperations(frame).build();
  }

  /** Adds the lane's next group to the frame. Returns false if the frame is too full. */
  private boolean place(Lane lane, Operations.Builder frame, int free, Limits limits) {
    int overhead = Lane.GROUP_BYTES + (lane.isIntroduced ? 0 : lane.referenceBytes());
    int count = lane.fitting(free, room - overhead);
    if (count == 0 && lane.hasToSend()) {
      boolean isFull = frame.getReferencesCount() > 0 || frame.getGroupsCount() > 0;
      if (!isFull) {
        refuseTooLarge(lane, overhead + lane.nextBytes(), limits);
      }
      return !isFull;
    }
    if (!lane.isIntroduced) {
      lane.isIntroduced = true;
      frame.addReferences(Reference.newBuilder().setCrdt(lane.reference).setName(lane.name()));
    }
    room -= overhead;
    if (count > 0) {
      unsent -= lane.isNextUnsent() ? count : 0;
      Group group = lane.send(count).setCrdt(lane.reference).build();
      byUse.get(lane); // marks it as most recently used
      underWay += count;
      room -= group.getSerializedSize();
      frame.addGroups(group);
    } else {
      toConfirm.add(lane); // its confirmation on an earlier stream may have been lost
    }
    return true;
  }

  private void refuseTooLarge(Lane lane, int bytes, Limits limits) {
    if (!lane.isNextUnsent()) {
      throw new ProtocolFault(
          "the frame limit of the resumed session is too small for an operation that was already sent");
    }
    unsent--;
    OperationCall<?> refused = lane.unsent().remove();
    settle(lane);
    refused.failed(endings.tooLarge(bytes, limits.getFrameBytes()));
  }

  @Override
  public void timeToConfirm() {
    isTimeToConfirm = !toConfirm.isEmpty();
  }

  private void confirm(Operations.Builder frame) {
    Iterator<Lane> each = toConfirm.iterator();
    while (room > CONFIRMATION_BYTES && each.hasNext()) {
      Lane lane = each.next();
      each.remove();
      if (!lane.isConfirmed()) {
        frame.addConfirmations(
            Confirmation.newBuilder().setCrdt(lane.reference).setConfirmed(lane.confirm()));
        room -= CONFIRMATION_BYTES;
      }
    }
    isTimeToConfirm = !toConfirm.isEmpty();
  }

  @Override
  public void results(GroupResults told, long nowNanos) {
    Lane lane = boundTo(told.getCrdt());
    int counts = told.getCountsCount();
    int results = told.getResultsCount();
    if (told.getFirst() != lane.answered() + 1 || (counts == 0) == (results == 0)) {
      throw new ProtocolFault("expected either counts or results starting at operation "
          + (lane.answered() + 1) + ", got " + counts + " counts and " + results
          + " results starting at " + told.getFirst());
    }
    for (int i = 0; i < counts; i++) {
      answer(lane, true, nowNanos).count(told.getCounts(i));
    }
    for (int i = 0; i < results; i++) {
      Result result = told.getResults(i);
      if (told.getUnfinished() && i == results - 1) {
        OperationCall<?> goesOn = lane.awaited();
        goesOn.part(result);
        goesOn.deadlineNanos = nowNanos + callTimeoutNanos;
        break;
      }
      boolean isApplied = !result.hasRefusal() || result.getRefusal().getApplied();
      answer(lane, isApplied, nowNanos).result(result);
    }
    toConfirm.add(lane);
    settle(lane);
  }

  private OperationCall<?> answer(Lane lane, boolean isApplied, long nowNanos) {
    OperationCall<?> answered = lane.answer();
    underWay--;
    if (answered.deliveryMillis() > 0 && isApplied && !answered.isForsaken()) {
      long patience = TimeUnit.MILLISECONDS.toNanos(answered.deliveryMillis()) + callTimeoutNanos;
      answered.deadlineNanos = nowNanos + patience;
      lane.awaitReport(lane.answered(), answered);
    }
    return answered;
  }

  @Override
  public void delivered(Delivered report) {
    Lane lane = boundTo(report.getCrdt());
    lane.delivered(report);
    settle(lane);
  }

  @Override
  public void expire(long nowNanos, Supplier<MisoException> why) {
    eachBusy(lane -> {
      lane.expire(
          nowNanos,
          sent -> sent.failed(endings.noAnswer(sent.changes(), "the deadline passed")),
          dropped -> {
            unsent--;
            dropped.failed(why.get());
          });
      lane.giveUpReports(applied -> applied.isOverdue(nowNanos), endings::notReported);
    });
  }

  private Lane boundTo(int reference) {
    if (reference < 0 || reference >= bound.size()) {
      throw new ProtocolFault("reference " + Integer.toUnsignedString(reference) + " is unknown");
    }
    return bound.get(reference);
  }

  /** Assigns a reference to the lane. Returns false if all are in use and none can be reclaimed. */
  private boolean bind(Lane lane) {
    if (bound.size() < mostBound) {
      lane.reference = bound.size();
      bound.add(lane);
    } else {
      Lane leaving = leastRecentlyUsed();
      if (leaving == null) {
        return false;
      }
      byUse.remove(leaving);
      lane.reference = leaving.reference;
      leaving.unbind();
      forget(leaving);
      bound.set(lane.reference, lane);
    }
    byUse.put(lane, true);
    return true;
  }

  /** Discards an idle lane, because a function may use any number of CRDTs over time. */
  private void forget(Lane lane) {
    if (!lane.isBusy()) {
      lanes.remove(lane.crdt());
      forgotten = Math.max(forgotten, lane.answered());
    }
  }

  /**
   * Returns the least recently used lane with nothing in flight and no unconfirmed results, or null
   * if there is none.
   */
  private @Nullable Lane leastRecentlyUsed() {
    for (Lane lane : byUse.keySet()) {
      if (!lane.isUnderWay() && lane.isConfirmed()) {
        return lane;
      }
    }
    return null;
  }

  private void eachBusy(Consumer<Lane> done) {
    for (Lane lane : List.copyOf(busy)) {
      done.accept(lane);
      settle(lane);
    }
  }

  /** Removes the lane from the busy set if it has become idle. */
  private void settle(Lane lane) {
    if (!lane.isBusy()) {
      busy.remove(lane);
    }
  }
}
