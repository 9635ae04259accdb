package io.miso.node.session;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Result;
import io.miso.node.engine.read.DifferenceCursor;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Watched.Since;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.Tellings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Sends a large set or map to a watching client as differences, which are computed off the
 * stream's thread. Only a large map field is split into parts at write time. The map keeps its turn
 * until that field is sent completely, so at most one such value is retained for a slow client.
 */
final class Following {

  /** The maximum number of parts that wait for the stream. */
  private static final int MOST_MADE = 8;

  private final long watch;
  private final CrdtType type;
  private final Change of;
  private final Change nothing;
  private final Supplier<Since> since;

  /** Owned by the background task while one runs, and otherwise by the stream. */
  private final DifferenceCursor<?> differences;

  private DifferenceEncoder encoder = new DifferenceEncoder(FrameRoom.FULL_BYTES);

  private final Deque<Change> made = new ArrayDeque<>();
  private boolean isMaking;
  private boolean isToldOnce;

  /** True if the parts sent so far add up to a consistent snapshot. */
  private boolean isFinished;

  private boolean isOver;

  /**
   * Creates an instance that has sent nothing.
   *
   * @param watch the number of the watch
   * @param of a template for the changes, without a value
   */
  Following(long watch, CrdtType type, Change of, Supplier<Since> since) {
    this.watch = watch;
    this.type = type;
    this.of = of;
    this.nothing = of.toBuilder().setDifference(Difference.getDefaultInstance()).build();
    this.since = since;
    this.differences = DifferenceCursor.of(type);
  }

  /** Returns the type of the followed states. */
  CrdtType type() {
    return type;
  }

  long watch() {
    return watch;
  }

  /** Returns true once the initial contents have been sent. */
  boolean isToldOnce() {
    return isToldOnce;
  }

  boolean isMaking() {
    return isMaking;
  }

  /** Computes the next differences in the background. The previous ones must have been taken. */
  void make(Tellings tellings, Runnable then) {
    isMaking = true;
    Since now = since.get();
    tellings.beside(() -> some(now), why -> List.of(untold(why)), changes -> {
      isMaking = false;
      // The previous difference may already have included the change.
      if (!isOver && !(isFinished && changes.get(0).equals(nothing))) {
        made.addAll(changes);
      }
      then.run();
    });
  }

  /** Returns true if {@link #take} has a change to return. */
  boolean hasMore() {
    return !made.isEmpty() || (!isOver && !isMaking && encoder.isInsideField());
  }

  /** Removes and returns the next change to send. */
  Change take() {
    Change next = made.isEmpty() ? restOfField() : made.remove();
    isFinished = !next.getUnfinished();
    isToldOnce |= isFinished;
    return next;
  }

  /** Stops following, and discards the pending changes. */
  void end() {
    isOver = true;
    made.clear();
  }

  private Change untold(Refused why) {
    differences.reset();
    encoder = new DifferenceEncoder(FrameRoom.FULL_BYTES);
    return of.toBuilder()
        .setValue(Result.newBuilder().setRefusal(ResultCodec.refusal(why)))
        .build();
  }

  /** Computes several parts at once, because each handover costs a turn of the stream. */
  private List<Change> some(Since now) {
    List<Change> changes = new ArrayList<>(List.of(next(now)));
    while (differences.isUnfinished() && !encoder.isInsideField() && changes.size() < MOST_MADE) {
      changes.add(next(new Since(now.state(), now.state())));
    }
    return changes;
  }

  private Change next(Since now) {
    differences.next(now, encoder);
    return change(encoder.take());
  }

  private Change restOfField() {
    encoder.continueField();
    return change(encoder.take());
  }

  private Change change(Difference told) {
    return of.toBuilder()
        .setDifference(told)
        .setUnfinished(told.getFieldUnfinished() || differences.isUnfinished())
        .build();
  }
}
