package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PNCounter} to which only one replica has added, here or on a peer, as the fields of one
 * object. Writing, storing and replicating it then read one object instead of four, and the garbage
 * collector copies only that one.
 */
final class FlatCounter extends Published implements CounterRun {

  private static final long WEIGHT =
      PNCounter.ofOnlyAdder(new ReplicaId(0, 0, 1), 1, 1).weight();

  private final ReplicaId writer;
  private final long total;
  private final long writtenAtMs;

  FlatCounter(Published before, Succession next, ReplicaId writer, long total, long writtenAtMs) {
    super(before, PNCounter.empty(), next);
    this.writer = writer;
    this.total = total;
    this.writtenAtMs = writtenAtMs;
  }

  /** Returns the version with a state, or null if the state does not have this form. */
  static @Nullable FlatCounter of(Published before, Crdt<?> state, Succession next) {
    if (!(state instanceof PNCounter counter)) {
      return null;
    }
    ReplicaId writer = counter.onlyAdder();
    return writer == null
        ? null
        : new FlatCounter(
            before, next, writer, counter.value(), counter.writeTimes().get(writer));
  }

  /** Returns the version after a local addition, or null if the addition needs a second entry or may be refused. */
  @Nullable
  FlatCounter plus(long amount, long nowMs, long quietAtMs) {
    if (!isLocal() || amount <= 0 || amount > Additions.MAX_VALUE - total) {
      return null;
    }
    Succession next = new Succession(version() + 1, joinedVersion(), replica(), quietAtMs);
    return new FlatCounter(this, next, writer, total + amount, Math.max(writtenAtMs, nowMs));
  }

  /** Returns the version after joining a peer's state, or null unless that is a higher total of the same remote writer. */
  @Nullable
  FlatCounter joined(Crdt<?> theirs, long quietAtMs) {
    if (isLocal()
        || !(theirs instanceof PNCounter counter)
        || !writer.equals(counter.onlyAdder())
        || counter.value() <= total) {
      return null;
    }
    Succession next = new Succession(version() + 1, version() + 1, replica(), quietAtMs);
    long timeMs = Math.max(writtenAtMs, counter.writeTimes().get(writer));
    return new FlatCounter(this, next, writer, counter.value(), timeMs);
  }

  /** Returns true if this node's replica is the writer. */
  boolean isLocal() {
    return writer.equals(replica());
  }

  @Override
  public long value() {
    return total;
  }

  @Override
  public Crdt<?> delta() {
    return PNCounter.ofOnlyAdder(writer, total, writtenAtMs);
  }

  @Override
  Crdt<?> complete(Crdt<?> base) {
    return base.isLive() ? base : delta();
  }

  @Override
  public ReplicaId likelyWriter() {
    return writer;
  }

  @Override
  public long weight() {
    return WEIGHT;
  }

  /** The fields are smaller than the encoding, so packing only pays once a reader has built the state. */
  @Override
  public boolean isWorthPacking() {
    return !isIncomplete() && super.isWorthPacking();
  }
}
