package io.miso.crdt;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A register that keeps the value with the highest timestamp (the last-writer-wins register of
 * Shapiro et al. 2011, section 3.2.1). The higher replica id breaks ties; a replica never reuses a
 * timestamp.
 *
 * <p>Timestamps come from a hybrid logical clock (Kulkarni et al. 2014): the node's clock, or just
 * above the highest observed timestamp if that is later. An assignment therefore always wins over
 * what its replica has seen, regardless of clock skew. The clocks decide between concurrent
 * assignments.
 *
 * <p>An assignment replaces all observed values. Concurrent values are retained until the next
 * assignment, so that a deletion removes only what it has observed. The state grows with the number
 * of concurrent assignments.
 */
public final class LWWRegister extends WritesCrdt<LWWRegister, Stamped> {

  private static final LWWRegister EMPTY =
      new LWWRegister(Writes.empty(), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private LWWRegister(
      Writes<Stamped> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static LWWRegister empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state or delta from {@link #liveDots()} and {@link #context()}.
   *
   * @throws IllegalArgumentException if a live dot is not in the context, or a value is null
   */
  public static LWWRegister of(Map<Dot, Stamped> liveDots, CausalContext context) {
    return EMPTY.rebuilt(liveDots, context);
  }

  /**
   * Returns the state or delta of a run of assignments, of which the last is live.
   *
   * @throws IllegalArgumentException if the value is null
   */
  public static LWWRegister ofLast(DotRange dots, Stamped write) {
    requireNotNull(write.value());
    return EMPTY.create(
        Writes.of(new Dot(dots.replica(), dots.last()), write), CausalContext.of(dots));
  }

  /**
   * Returns null unless exactly one dot is live.
   *
   * @deprecated use {@link #liveDots}
   */
  @Deprecated
  public @Nullable Dot onlyDot() {
    Live<Stamped> only = store().dots().only();
    return only == null ? null : only.dot();
  }

  /**
   * Assigns a value.
   *
   * @param clock the node's clock, in the unit of the timestamps; at least 0
   * @throws IllegalArgumentException if the value is null or the clock is negative
   * @throws ArithmeticException if the register already has the maximum timestamp
   */
  public Mutation<LWWRegister> assign(ReplicaId replica, long clock, Value value) {
    Optional<Stamped> latest = latest();
    long stamp = latest.isPresent() && latest.get().stamp() >= clock
        ? Math.addExact(latest.get().stamp(), 1)
        : clock;
    return overwrite(replica, new Stamped(stamp, value));
  }

  /**
   * Returns the state after a series of assignments by one replica, without building the states in between. The register must have no deadlines.
   *
   * @param last the dot of the last assignment; the others have the replica's unused dots before it
   * @param timeMs the write time of the last assignment
   * @deprecated call {@link #assign} for each assignment
   */
  @Deprecated
  public LWWRegister afterAssignments(Dot last, Stamped write, long timeMs) {
    ReplicaId writer = last.replica();
    DotRange dots = new DotRange(writer, context().next(writer).sequence(), last.sequence());
    return create(
        Writes.of(last, write),
        context().join(CausalContext.of(dots)),
        deadlines(),
        writeTimes().with(writer, timeMs));
  }

  /** Returns the value with the highest timestamp; empty if never assigned or deleted. */
  public Optional<Value> value() {
    return latest().map(Stamped::value);
  }

  /** Returns the highest timestamp and its value. */
  public Optional<Stamped> latest() {
    Live<Stamped> only = store().dots().only();
    if (only != null) {
      return Optional.of(only.write());
    }
    Stamped latest = null;
    for (Live<Stamped> live : store().dots()) { // ascending by replica: the last of equals wins
      if (latest == null || live.write().stamp() >= latest.stamp()) {
        latest = live.write();
      }
    }
    return Optional.ofNullable(latest);
  }

  @Override
  public CrdtType type() {
    return CrdtType.LWW_REGISTER;
  }

  @Override
  LWWRegister self() {
    return this;
  }

  @Override
  LWWRegister create(
      Writes<Stamped> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new LWWRegister(store, context, deadlines, times);
  }
}
