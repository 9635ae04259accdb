package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.remote.session.Call.OperationCall;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A session's unanswered operations on one CRDT, in order. Their numbers follow from the count of
 * operations answered before them, and do not change when they are resent on another stream.
 */
final class Lane {

  /**
   * The maximum overhead of a group: tags, a length, the reference, two numbers, and the length of
   * the packed additions.
   */
  static final int GROUP_BYTES = 48;

  /** The overhead of a reference, excluding the name: tags, lengths and the number. */
  private static final int REFERENCE_BYTES = 24;

  static final int UNBOUND = -1;

  private final CrdtRef crdt;
  private final CrdtName name;

  /** The operations in flight on this stream. */
  private final ArrayDeque<OperationCall<?>> underWay = new ArrayDeque<>(1);

  /** The next operations: sent on an earlier stream, and waiting to be resent. */
  private final ArrayDeque<OperationCall<?>> lost = new ArrayDeque<>(1);

  /** The last operations: never sent. */
  private final ArrayDeque<OperationCall<?>> unsent = new ArrayDeque<>(1);

  /** The applied operations that wait for their delivery reports. */
  private final Map<Long, OperationCall<?>> unreported = new HashMap<>(0);

  /** The number of the last answered operation. */
  private long answered;

  /** The highest number whose result has been confirmed to the node. */
  private long confirmed;

  /** The CRDT's reference on this stream. Managed by {@link Lanes}. */
  int reference = UNBOUND;

  /** True once the reference's binding was sent on this stream. Managed by {@link Lanes}. */
  boolean isIntroduced;

  /** @param earlier an upper bound on the numbers of earlier operations on the CRDT */
  Lane(CrdtRef crdt, long earlier) {
    this.crdt = crdt;
    this.answered = earlier;
    this.confirmed = earlier;
    name = CrdtName.newBuilder()
        .setObjectId(crdt.objectId())
        .setName(crdt.name())
        .setType(OperationCodec.type(crdt.kind()))
        .build();
  }

  CrdtRef crdt() {
    return crdt;
  }

  CrdtName name() {
    return name;
  }

  int referenceBytes() {
    return name.getSerializedSize() + REFERENCE_BYTES;
  }

  /** Returns true if any operation or delivery report is pending. */
  boolean isBusy() {
    return isUnderWay() || hasToSend();
  }

  /** Returns true if the node may still use the reference on this stream. */
  boolean isUnderWay() {
    return !underWay.isEmpty() || !unreported.isEmpty();
  }

  boolean hasToSend() {
    return !lost.isEmpty() || !unsent.isEmpty();
  }

  /** Returns true if the next operations to send are not resends. */
  boolean isNextUnsent() {
    return lost.isEmpty();
  }

  Queue<OperationCall<?>> unsent() {
    return unsent;
  }

  void unbind() {
    reference = UNBOUND;
    isIntroduced = false;
  }

  long answered() {
    return answered;
  }

  boolean isConfirmed() {
    return confirmed == answered;
  }

  /** Marks all received results as confirmed, and returns the number to send to the node. */
  long confirm() {
    confirmed = answered;
    return confirmed;
  }

  /**
   * Returns how many of the next operations fit into a group. A group never mixes resent and new
   * operations.
   *
   * @param most the maximum number of operations
   * @param bytes the space available for the operations
   */
  int fitting(int most, long bytes) {
    boolean packed = true;
    long packedBytes = 0;
    long unpackedBytes = 0;
    int count = 0;
    for (OperationCall<?> each : next()) {
      packed &= each.isAddition();
      packedBytes += packed ? each.packedBytes() : 0;
      unpackedBytes += each.unpackedBytes();
      if (count == most || (packed ? packedBytes : unpackedBytes) > bytes) {
        return count;
      }
      count++;
    }
    return count;
  }

  /** Marks the next operations as in flight, and returns their group without its reference. */
  Group.Builder send(int count) {
    Group.Builder group =
        Group.newBuilder().setFirst(answered + underWay.size() + 1).setConfirmed(confirm());
    Queue<OperationCall<?>> next = next();
    boolean packed = areAdditions(next, count);
    for (int i = 0; i < count; i++) {
      OperationCall<?> each = next.remove();
      each.addTo(group, packed);
      underWay.add(each);
    }
    return group;
  }

  /** Returns the size of the next operation. */
  int nextBytes() {
    return next().element().unpackedBytes();
  }

  private Queue<OperationCall<?>> next() {
    return lost.isEmpty() ? unsent : lost;
  }

  private static boolean areAdditions(Queue<OperationCall<?>> next, int count) {
    int additions = 0;
    for (OperationCall<?> each : next) {
      if (additions == count || !each.isAddition()) {
        break;
      }
      additions++;
    }
    return additions == count;
  }

  /**
   * Returns the operation that is answered next. Throws a {@link ProtocolFault} if none is in
   * flight.
   */
  OperationCall<?> awaited() {
    OperationCall<?> first = underWay.peek();
    if (first == null) {
      throw new ProtocolFault(
          "received a result for operation " + (answered + 1) + ", which was not sent");
    }
    return first;
  }

  /** Removes and returns the first operation in flight, which has been answered. */
  OperationCall<?> answer() {
    OperationCall<?> first = awaited();
    underWay.remove();
    answered++;
    return first;
  }

  /** Queues the operations in flight for resending, after the stream was lost. */
  void rewind() {
    if (!underWay.isEmpty()) {
      underWay.element().forgetParts();
    }
    while (!underWay.isEmpty()) {
      lost.addFirst(underWay.removeLast());
    }
    unbind();
  }

  /**
   * Handles the loss of the session. Writes that were sent are passed to the consumer and dropped.
   * The other operations, including sent reads, are queued as unsent.
   *
   * @return the number of sent operations that were queued again
   */
  int restart(Consumer<OperationCall<?>> unconfirmed) {
    rewind();
    for (OperationCall<?> each : lost) {
      if (each.changes()) {
        unconfirmed.accept(each);
      }
    }
    lost.removeIf(OperationCall::isForsaken);
    int asked = lost.size();
    while (!lost.isEmpty()) {
      unsent.addFirst(lost.removeLast());
    }
    answered = 0;
    confirmed = 0;
    return asked;
  }

  /**
   * Passes each overdue operation to a consumer. Sent operations stay queued, to preserve the
   * numbering.
   */
  void expire(long nowNanos, Consumer<OperationCall<?>> sent, Consumer<OperationCall<?>> dropped) {
    if (expire(underWay, nowNanos, sent)) {
      expire(lost, nowNanos, sent);
    }
    while (!unsent.isEmpty() && unsent.element().isOverdue(nowNanos)) {
      dropped.accept(unsent.remove());
    }
  }

  /**
   * Returns true if all are overdue. Stops at the first that is not, because later operations wait
   * for its result.
   */
  private static boolean expire(
      Queue<OperationCall<?>> sent, long nowNanos, Consumer<OperationCall<?>> told) {
    for (OperationCall<?> each : sent) {
      if (!each.isOverdue(nowNanos)) {
        return false;
      }
      if (!each.isForsaken()) {
        told.accept(each);
      }
    }
    return true;
  }

  /** Registers an applied operation that waits for its delivery report. */
  void awaitReport(long number, OperationCall<?> applied) {
    unreported.put(number, applied);
  }

  /** Completes a delivery report, or ignores it if it has timed out. */
  void delivered(Delivered report) {
    OperationCall<?> applied = unreported.remove(report.getNumber());
    if (applied != null) {
      applied.delivered(report);
    }
  }

  /** Fails the pending delivery reports of the matching operations. */
  void giveUpReports(Predicate<OperationCall<?>> which, Supplier<MisoException> why) {
    for (Iterator<OperationCall<?>> each = unreported.values().iterator(); each.hasNext(); ) {
      OperationCall<?> applied = each.next();
      if (which.test(applied)) {
        each.remove();
        applied.notDelivered(why.get());
      }
    }
  }
}
