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
 * What a session knows of one CRDT: the operations without an answer, in order. Their numbers follow from how many were answered before them, and stay when another
 * stream of the session takes them again.
 */
final class Lane {

  /** Of a group without its operations, at most: tags, a length, the reference, two numbers, and the length of what is packed. */
  static final int GROUP_BYTES = 48;

  /** Of a reference without the name: tags, lengths and the number. */
  private static final int REFERENCE_BYTES = 24;

  static final int UNBOUND = -1;

  private final CrdtRef crdt;
  private final CrdtName name;

  /** On this stream. */
  private final ArrayDeque<OperationCall<?>> underWay = new ArrayDeque<>(1);

  /** After those: taken by another stream of the session, and to be sent again. */
  private final ArrayDeque<OperationCall<?>> lost = new ArrayDeque<>(1);

  /** Last: never sent. */
  private final ArrayDeque<OperationCall<?>> unsent = new ArrayDeque<>(1);

  /** Those that were applied, and of which nobody has told yet who else has them. */
  private final Map<Long, OperationCall<?>> unreported = new HashMap<>(0);

  /** The number of the last one that was answered. */
  private long answered;

  /** Up to which number the node was told that its results have arrived. */
  private long confirmed;

  /** The number that stands for it on this stream. Of {@link Lanes}. */
  int reference = UNBOUND;

  /** Whether this stream was told what the reference stands for. Of {@link Lanes}. */
  boolean isIntroduced;

  /** @param earlier no operation on the CRDT had a higher number before */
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

  /** Whether somebody waits for something. */
  boolean isBusy() {
    return isUnderWay() || hasToSend();
  }

  /** Whether this stream may tell something by its reference. */
  boolean isUnderWay() {
    return !underWay.isEmpty() || !unreported.isEmpty();
  }

  boolean hasToSend() {
    return !lost.isEmpty() || !unsent.isEmpty();
  }

  /** Whether those to be sent next were never sent. */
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

  /** The node is told that its results have arrived; answers up to which number. */
  long confirm() {
    confirmed = answered;
    return confirmed;
  }

  /**
   * How many of the next operations fit a group, which is of those to be sent again or of others.
   *
   * @param most operations
   * @param bytes for the operations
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

  /** The next operations, without the reference; they are under way from now on. */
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

  /** Bytes of the next operation. */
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

  /** The first operation, which is answered next; a {@link ProtocolFault} where none is under way. */
  OperationCall<?> awaited() {
    OperationCall<?> first = underWay.peek();
    if (first == null) {
      throw new ProtocolFault(
          "received a result for operation " + (answered + 1) + ", which was not sent");
    }
    return first;
  }

  /** The first operation is answered. */
  OperationCall<?> answer() {
    OperationCall<?> first = awaited();
    underWay.remove();
    answered++;
    return first;
  }

  /** The stream is gone: nothing is under way. */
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
   * The session is gone: what was sent and may have changed something is told, and forgotten; the rest, reads among it, has yet to be sent.
   *
   * @return how many were sent and are now waiting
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

  /** Calls for each operation whose time is over; those that were sent stay, so that their numbers do. */
  void expire(long nowNanos, Consumer<OperationCall<?>> sent, Consumer<OperationCall<?>> dropped) {
    if (expire(underWay, nowNanos, sent)) {
      expire(lost, nowNanos, sent);
    }
    while (!unsent.isEmpty() && unsent.element().isOverdue(nowNanos)) {
      dropped.accept(unsent.remove());
    }
  }

  /** Whether the time of all is over: behind one that is still being answered, others wait. */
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

  /** Who has its change is told later. */
  void awaitReport(long number, OperationCall<?> applied) {
    unreported.put(number, applied);
  }

  /** A report whose time is over is nobody's. */
  void delivered(Delivered report) {
    OperationCall<?> applied = unreported.remove(report.getNumber());
    if (applied != null) {
      applied.delivered(report);
    }
  }

  /** Nobody waits any more for word of who has some of the changes. */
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
