package io.miso.node.engine.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miso.crdt.Cell;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.DotRange;
import io.miso.crdt.Lifetime;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.table.Unsaved;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CountingRegister} that only this replica has written and that has no TTL, as the fields of one object. A reader that needs the state only briefly builds it
 * again. A write therefore leaves one or two objects for the garbage collector to copy, instead of twelve.
 */
final class FlatRegister extends Published {

  private static final Object NUMBER = new Object();

  private final long sequence;
  private final long stamp;
  private final long writtenAtMs;
  private final boolean isAssignment;
  private final short weight;

  // The lifetime in which SET has recorded that there is no TTL; all 0 if there is none.
  private final long deadlineAssignments;
  private final long lifetimeStartMs;
  private final long deletions;

  /** The value if it is an integer. */
  private final long number;

  /** The value: {@link #NUMBER}, the UTF-8 bytes of a string, or a {@link Value}. Null once the state was packed, because the encoding has its own copy. */
  private @Nullable Object value;

  private FlatRegister(Published before, Crdt<?> state, Cell cell, Succession next) {
    super(before, CountingRegister.empty(), next);
    ReplicaId writer = requireNonNull(next.replica());
    this.sequence = state.context().max(writer);
    this.stamp = cell.stamp();
    this.writtenAtMs = state.writeTimes().get(writer);
    this.isAssignment = cell.kind() == Cell.Kind.ASSIGNMENT;
    this.weight = (short) state.weight();
    this.number = cell.value() instanceof Value.Whole whole ? whole.value() : 0;
    this.value = flatten(cell.value());
    Lifetime lifetime =
        state.deadlines().isEmpty() ? null : state.deadlines().lifetimes().get(0);
    this.deadlineAssignments = lifetime == null ? 0 : lifetime.assignmentsIfOnlyOf(writer);
    this.lifetimeStartMs = lifetime == null ? 0 : lifetime.startMs();
    this.deletions = lifetime == null ? 0 : lifetime.deletions();
  }

  private static Object flatten(Value value) {
    if (value instanceof Value.Text text) {
      return text.value().getBytes(UTF_8);
    }
    return value instanceof Value.Whole ? NUMBER : value;
  }

  private Value expand(Object flat) {
    if (flat instanceof byte[] bytes) {
      return Value.of(new String(bytes, UTF_8));
    }
    return flat instanceof Value other ? other : Value.of(number);
  }

  /** Returns the version with a state, or null if the state does not have this form. */
  static @Nullable FlatRegister of(Published before, CountingRegister state, Succession next) {
    ReplicaId writer = next.replica();
    if (writer == null || !fits(state.deadlines(), writer)) {
      return null;
    }
    Cell cell = state
        .withMetadata(CountingRegister.empty().deadlines(), state.writeTimes())
        .onlyCellOf(writer);
    return cell == null || state.weight() > Unsaved.MAX_SMALL_WEIGHT
        ? null
        : new FlatRegister(before, state, cell, next);
  }

  private static boolean fits(Deadlines deadlines, ReplicaId writer) {
    if (deadlines.lifetimes().size() != 1) {
      return deadlines.isEmpty();
    }
    Lifetime only = deadlines.lifetimes().get(0);
    return only.deadlineMs() == Deadlines.NEVER
        && only.keepUntilMs() == Deadlines.NEVER
        && only.assignmentsIfOnlyOf(writer) > 0
        && deadlines.observed().isEmpty();
  }

  @Override
  Crdt<?> complete(Crdt<?> base) {
    if (base.isLive()) {
      return base;
    }
    Object known = value;
    if (known == null) {
      // The state was built and packed after the caller read the base.
      VarHandle.acquireFence();
      return transientState();
    }
    ReplicaId writer = requireNonNull(replica());
    CountingRegister content = CountingRegister.ofOnlyCell(
        new DotRange(writer, 1, sequence),
        isAssignment ? Cell.Kind.ASSIGNMENT : Cell.Kind.CONTRIBUTION,
        stamp,
        expand(known),
        writtenAtMs);
    if (deadlineAssignments == 0) {
      return content;
    }
    Lifetime lifetime = Lifetime.ofOneReplica(
        writer, deadlineAssignments, Deadlines.NEVER, Deadlines.NEVER, lifetimeStartMs, deletions);
    return content.withMetadata(Deadlines.of(lifetime), content.writeTimes());
  }

  @Override
  public Crdt<?> peek(long timeMs) {
    markUsed();
    return unretainedState();
  }

  @Override
  public long prefetchValue() {
    return value instanceof byte[] bytes ? bytes.length : 0;
  }

  @Override
  public long weight() {
    return isIncomplete() ? weight : super.weight();
  }

  @Override
  public void pack() {
    super.pack();
    VarHandle.releaseFence();
    value = null;
  }
}
