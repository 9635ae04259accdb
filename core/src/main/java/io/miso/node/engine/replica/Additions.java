package io.miso.node.engine.replica;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.GCounter;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.node.engine.table.Unsaved;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A counter after a run of local additions: the state before the run, and the value after it. The
 * first reader builds the resulting state. An addition therefore allocates one object instead of a
 * state and a delta, and those are built once per commit or replication interval.
 *
 * <p>A run continues a live counter without deadlines to which its writer has added before. It
 * changes neither the counter's size nor its writer, and stays far from an overflow.
 */
final class Additions extends Published implements CounterRun {
  /** The bound of the value and of the writer's total before a run. No sum can overflow then. */
  static final long MAX_VALUE = 1L << 60;

  /** Storage writes the whole state after a run, which must be about as cheap as writing a delta. */
  static final long MAX_WEIGHT = Unsaved.MAX_SMALL_WEIGHT;

  private final long value;
  private final long writtenAtMs;

  private Additions(Published before, long value, long writtenAtMs, long quietAtMs) {
    super(before, null, quietAtMs);
    this.value = value;
    this.writtenAtMs = writtenAtMs;
  }

  /** Returns the state after an addition by the last writer, or null if the addition cannot be part of a run. */
  static @Nullable Additions after(Published before, long amount, long nowMs, long quietAtMs) {
    if (amount <= 0) {
      return null;
    }
    if (before instanceof Additions run) {
      return amount > MAX_VALUE - run.value
          ? null
          : new Additions(run, run.value + amount, Math.max(run.writtenAtMs, nowMs), quietAtMs);
    }
    if (!mayBeginRun(before)) {
      return null;
    }
    long value;
    try {
      value = valueOf(before.state());
    } catch (ArithmeticException outOfRange) {
      return null;
    }
    return value < -MAX_VALUE || amount > MAX_VALUE - value
        ? null
        : new Additions(before, value + amount, nowMs, quietAtMs);
  }

  private static boolean mayBeginRun(Published before) {
    if (!before.isLive() || before.expires() || before.weight() > MAX_WEIGHT) {
      return false;
    }
    for (CounterEntry entry : additionsOf(before.state())) {
      if (entry.replica().equals(before.replica())) {
        return entry.total() <= MAX_VALUE;
      }
    }
    return false;
  }

  @Override
  public long value() {
    return value;
  }

  @Override
  public Crdt<?> delta() {
    Crdt<?> state = transientState();
    ReplicaId writer = requireNonNull(replica());
    return state instanceof PNCounter counter
        ? counter.additionsOf(writer)
        : ((GCounter) state).additionsOf(writer);
  }

  /** Applies the additions that the base lacks. */
  @Override
  Crdt<?> complete(Crdt<?> base) {
    long amount = value - valueOf(base);
    if (amount == 0) {
      return base;
    }
    ReplicaId writer = requireNonNull(replica());
    TimedChange<?> change = TimedChange.of(base, base, TimedChange.Context.at(writtenAtMs));
    change.write(
        base instanceof PNCounter counter
            ? counter.add(writer, amount)
            : ((GCounter) base).add(writer, amount),
        writer);
    return change.state();
  }

  private static long valueOf(Crdt<?> state) {
    return state instanceof PNCounter counter ? counter.value() : ((GCounter) state).value();
  }

  private static List<CounterEntry> additionsOf(Crdt<?> state) {
    if (state instanceof PNCounter counter) {
      return counter.additions();
    }
    return state instanceof GCounter counter ? counter.entries() : List.of();
  }
}
