package io.miso.node.engine.replica;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.Dot;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * An LWWRegister after a run of local assignments: the state before the run without its value, and the last assignment. As with {@link
 * Additions}, the first reader builds the resulting state. An assignment therefore leaves one object for the garbage collector to copy, instead
 * of nine.
 */
public final class Assignments extends Published {
  /** The bound of the timestamp and of the writer's sequence number before a run. Neither can overflow then. */
  private static final long MAX_NUMBER = 1L << 62;

  private final long sequence;
  private final long stamp;
  private final long writtenAtMs;

  /** Null once the state was packed, because the encoding has its own copy. */
  private @Nullable Value value;

  private Assignments(
      Published before,
      @Nullable Crdt<?> base,
      long sequence,
      Stamped write,
      long writtenAtMs,
      long quietAtMs) {
    super(before, base, quietAtMs);
    this.sequence = sequence;
    this.stamp = write.stamp();
    this.value = write.value();
    this.writtenAtMs = writtenAtMs;
  }

  /**
   * Returns the state after an assignment by the last writer, or null if the assignment cannot be part of a run.
   *
   * @param before a version of an LWWRegister
   */
  static @Nullable Assignments after(
      Published before, Value value, UpdateRules rules, long nowMs, long quietAtMs)
      throws UpdateRules.RefusedException {
    if (!before.isLive() || before.expires() || !rules.hasHeadroom()) {
      return null;
    }
    if (before instanceof Assignments run && run.isIncomplete()) {
      Stamped write = rules.stamp(value, run.stamp);
      return new Assignments(
          run, null, run.sequence + 1, write, Math.max(run.writtenAtMs, nowMs), quietAtMs);
    }
    LWWRegister state = (LWWRegister) before.state();
    long stamp = state.latest().orElseThrow().stamp();
    long sequence = state.context().max(requireNonNull(before.replica()));
    return Math.max(stamp, sequence) > MAX_NUMBER
        ? null
        : new Assignments(
            before,
            state.delete().state(),
            sequence + 1,
            rules.stamp(value, stamp),
            nowMs,
            quietAtMs);
  }

  /** Applies the assignments that the base lacks. */
  @Override
  Crdt<?> complete(Crdt<?> base) {
    ReplicaId writer = requireNonNull(replica());
    if (base.context().max(writer) == sequence) {
      return base;
    }
    Value assigned = value;
    if (assigned == null) {
      // Another thread completed and packed the state after this one read the base.
      VarHandle.acquireFence();
      return transientState();
    }
    return ((LWWRegister) base)
        .afterAssignments(new Dot(writer, sequence), new Stamped(stamp, assigned), writtenAtMs);
  }

  @Override
  public long weight() {
    Value assigned = value;
    return super.weight() + (assigned != null && isIncomplete() ? assigned.weight() : 0);
  }

  @Override
  public void pack() {
    super.pack();
    VarHandle.releaseFence();
    value = null;
  }
}
