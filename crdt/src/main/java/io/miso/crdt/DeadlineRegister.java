package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The multi-value register that holds a lifetime's deadline. Immutable.
 *
 * <p>A sliding TTL assigns it with every write, and nearly always from one replica. That case is
 * stored in this object's own fields, instead of the eight objects of an {@link MVRegister}.
 * Invariant: a register that has this form is never stored as an {@link MVRegister}.
 *
 * @param setter the only replica that has assigned the register; null if {@code general} is used
 * @param assignments the number of its assignments, of which the last is the only live one
 */
record DeadlineRegister(
    @Nullable ReplicaId setter,
    long assignments,
    long latestMs,
    @Nullable MVRegister general) {

  static final DeadlineRegister EMPTY = of(MVRegister.empty());

  private static final long ONE_SETTER_WEIGHT =
      new DeadlineRegister(new ReplicaId(0, 0, 1), 1, 1, null).toRegister().weight();

  static DeadlineRegister of(MVRegister register) {
    long latestMs = Long.MIN_VALUE;
    Dot last = null;
    for (Live<Value> live : register.store().dots()) {
      last = live.dot();
      latestMs = Math.max(
          latestMs, live.write() instanceof Value.Whole whole ? whole.value() : Deadlines.NEVER);
    }
    if (last != null && register.context().rangeCount() == 1) {
      DeadlineRegister compact =
          new DeadlineRegister(last.replica(), last.sequence(), latestMs, null);
      if (compact.toRegister().equals(register)) {
        return compact;
      }
    }
    return new DeadlineRegister(null, 0, latestMs, register);
  }

  MVRegister toRegister() {
    if (general != null) {
      return general;
    }
    ReplicaId only = requireNonNull(setter);
    return MVRegister.of(
        Map.of(new Dot(only, assignments), Value.of(latestMs)),
        CausalContext.of(new DotRange(only, 1, assignments)));
  }

  /** Returns the latest of the concurrent deadlines. */
  long deadlineMs() {
    return latestMs == Long.MIN_VALUE ? Deadlines.NEVER : latestMs;
  }

  DeadlineRegister assign(ReplicaId replica, long deadlineMs) {
    return replica.equals(setter) || equals(EMPTY)
        ? new DeadlineRegister(replica, Math.addExact(assignments, 1), deadlineMs, null)
        : of(toRegister().overwritten(replica, Value.of(deadlineMs)));
  }

  DeadlineRegister join(DeadlineRegister other) {
    if (setter != null && setter.equals(other.setter) && assignments != other.assignments) {
      return assignments > other.assignments ? this : other;
    }
    return equals(other) ? this : of(toRegister().join(other.toRegister()));
  }

  /** Returns the digest of {@link #toRegister}. */
  long digest() {
    if (general != null) {
      return general.digest();
    }
    ReplicaId only = requireNonNull(setter);
    Value latest = Value.of(latestMs);
    return Hash.of(
        CrdtType.MV_REGISTER.number(),
        Live.of(new Dot(only, assignments), latest).sum()
            + CausalContext.of(new DotRange(only, 1, assignments)).digest());
  }

  long weight() {
    return general == null ? ONE_SETTER_WEIGHT : general.weight();
  }

  /** Written out, because a record's generated method is slow until it is compiled. */
  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof DeadlineRegister that
            && assignments == that.assignments
            && latestMs == that.latestMs
            && Objects.equals(setter, that.setter)
            && Objects.equals(general, that.general));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(31 * assignments + latestMs);
  }
}
