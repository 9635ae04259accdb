package io.miso.node.engine.replica;

import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import org.jspecify.annotations.Nullable;

/**
 * A counter after a run of deltas from one remote writer: the state before the run, and the writer's
 * latest total. Like {@link Additions}, it leaves the join to the first reader, so that the garbage
 * collector copies one object per replica instead of four.
 *
 * <p>A run continues a small live counter without deadlines to which the writer has added before.
 */
final class PeerAdditions extends Published {
  private final ReplicaId writer;
  private final long total;
  private final long writtenAtMs;

  private PeerAdditions(
      Published before, ReplicaId writer, long total, long writtenAtMs, long quietAtMs) {
    super(before, null, before.version() + 1, quietAtMs);
    this.writer = writer;
    this.total = total;
    this.writtenAtMs = writtenAtMs;
  }

  /** Returns the version after joining a peer's state, or null if that state cannot be part of a run. */
  static @Nullable PeerAdditions after(Published before, Crdt<?> theirs, long quietAtMs) {
    if (!(theirs instanceof PNCounter counter) || !before.isLive() || before.expires()) {
      return null;
    }
    ReplicaId adder = counter.onlyAdder();
    if (adder == null || adder.equals(before.replica())) {
      return null;
    }
    CounterEntry entry = new CounterEntry(adder, counter.value(), 0);
    long timeMs = counter.writeTimes().get(adder);
    ReplicaId writer = knownWriter(before, entry, timeMs);
    return writer != null
        ? new PeerAdditions(before, writer, entry.total(), timeMs, quietAtMs)
        : null;
  }

  /** Returns the instance of the writer's id that the replica already holds, or null unless the entry is newer than the replica's. */
  private static @Nullable ReplicaId knownWriter(
      Published before, CounterEntry entry, long timeMs) {
    if (before instanceof PeerAdditions run && run.writer.equals(entry.replica())) {
      return entry.total() > run.total && timeMs >= run.writtenAtMs ? run.writer : null;
    }
    if (before.weight() <= Additions.MAX_WEIGHT && before.state() instanceof PNCounter counter) {
      for (CounterEntry known : counter.additions()) {
        if (known.replica().equals(entry.replica()) && known.total() < entry.total()) {
          return known.replica();
        }
      }
    }
    return null;
  }

  @Override
  public ReplicaId likelyWriter() {
    return writer;
  }

  @Override
  Crdt<?> complete(Crdt<?> base) {
    return Crdt.join(base, PNCounter.ofOnlyAdder(writer, total, writtenAtMs));
  }
}
