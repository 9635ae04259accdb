package io.miso.node.session;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Result;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Watched.Since;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.Tellings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * A large set or map, as a client that watches it is told of it: by {@link Differences}, which are made beside the stream. Only what a large field of a map holds is
 * put into parts when they are written, and its turn lasts until all of it is told: so one such value at most is kept for a slow client.
 */
final class Following {

  /** Parts that wait for the stream. */
  private static final int MOST_MADE = 8;

  private final long watch;
  private final CrdtType type;
  private final Change of;
  private final Change nothing;
  private final Supplier<Since> since;

  /** Of who makes them; the stream has them while nobody does. */
  private final Differences<?> differences;

  private final Deque<Change> made = new ArrayDeque<>();
  private boolean isMaking;
  private boolean isToldOnce;

  /** Whether what was told last is the content of one moment. */
  private boolean isFinished;

  private boolean isOver;

  /**
   * Nothing is told yet.
   *
   * @param watch its number
   * @param of the change without a value
   */
  Following(long watch, CrdtType type, Change of, Supplier<Since> since) {
    this.watch = watch;
    this.type = type;
    this.of = of;
    this.nothing = of.toBuilder().setDifference(Difference.getDefaultInstance()).build();
    this.since = since;
    this.differences =
        TypeViews.listed(type) == CrdtType.OR_MAP ? new MapDifferences() : new SetDifferences();
  }

  /** Returns the type of the followed states. */
  CrdtType type() {
    return type;
  }

  long watch() {
    return watch;
  }

  /** Whether all that there was first is told. */
  boolean isToldOnce() {
    return isToldOnce;
  }

  boolean isMaking() {
    return isMaking;
  }

  /** Has the next differences made; those before are taken. */
  void make(Tellings tellings, Runnable then) {
    isMaking = true;
    Since now = since.get();
    tellings.beside(() -> some(now), why -> List.of(untold(why)), changes -> {
      isMaking = false;
      // What changed may have been in the difference before.
      if (!isOver && !(isFinished && changes.get(0).equals(nothing))) {
        made.addAll(changes);
      }
      then.run();
    });
  }

  /** Whether there is something to take. */
  boolean hasMore() {
    return !made.isEmpty() || (!isOver && !isMaking && differences.isInsideField());
  }

  /** What to tell next. */
  Change take() {
    Change next = made.isEmpty() ? change(differences.restOfField()) : made.remove();
    isFinished = !next.getUnfinished();
    isToldOnce |= isFinished;
    return next;
  }

  /** Nothing more is taken. */
  void end() {
    isOver = true;
    made.clear();
  }

  private Change untold(Refused why) {
    differences.reset();
    return of.toBuilder()
        .setValue(Result.newBuilder().setRefusal(ResultCodec.refusal(why)))
        .build();
  }

  /** Several at a time, as long as there are: each time costs a turn of the stream. */
  private List<Change> some(Since now) {
    List<Change> changes = new ArrayList<>(List.of(change(differences.next(now))));
    while (differences.isUnfinished()
        && !differences.isInsideField()
        && changes.size() < MOST_MADE) {
      changes.add(change(differences.next(new Since(now.state(), now.state()))));
    }
    return changes;
  }

  private Change change(Difference told) {
    return of.toBuilder()
        .setDifference(told)
        .setUnfinished(told.getFieldUnfinished() || differences.isUnfinished())
        .build();
  }
}
