package io.miso.node.replication.antientropy;

import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.EvictedDigests.Range;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.Known;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns true once a peer is known to have everything that this node had of a function when the instance was created. Later writes do not
 * delay that. Each call continues where the previous one stopped.
 */
final class Progress implements BooleanSupplier {

  private static final class Cursor<T> {
    private final Iterator<T> rest;
    private @Nullable T blocked;

    private Cursor(Iterable<T> all) {
      this.rest = all.iterator();
    }

    private boolean allMatch(Predicate<T> test) {
      while (blocked == null || test.test(blocked)) {
        blocked = rest.hasNext() ? rest.next() : null;
        if (blocked == null) {
          return true;
        }
      }
      return false;
    }
  }

  private final String function;
  private final Copies copies;
  private final Known known;
  private final Unsettled compared;
  private final SettledRanges settled;
  private final Cursor<DigestEntry> live;
  private final Cursor<DigestEntry> tombstones;
  private final Cursor<Range> evicted;

  Progress(String function, Copies copies, Known known, Unsettled compared, SettledRanges settled) {
    this.compared = compared;
    this.function = function;
    this.copies = copies;
    this.known = known;
    this.settled = settled;
    FunctionDigests now = copies.digests(function);
    this.live = new Cursor<>(now.live());
    this.tombstones = new Cursor<>(now.leftovers());
    this.evicted = new Cursor<>(now.evicted().ranges());
  }

  @Override
  public boolean getAsBoolean() {
    return live.allMatch(this::hasArrived)
        && tombstones.allMatch(this::hasArrived)
        && evicted.allMatch(range -> range.count() == 0 || settled.wasEqualSince(function, range));
  }

  private boolean hasArrived(DigestEntry entry) {
    for (CopyDigest replica : entry.copies()) {
      if (!hasArrived(replica)) {
        return false;
      }
    }
    return true;
  }

  private boolean hasArrived(CopyDigest replica) {
    // The first test is part of the second, but does not read the key from memory.
    if (compared.settledVersion(function, replica.key(), replica.hash()) >= replica.version()
        || known.has(replica.key(), replica.version())) {
      return true;
    }
    if (copies.isHere(replica.key())) {
      return false;
    }
    // It was dropped, or else evicted into its range.
    Range range = replica.live()
        ? copies.digests(function).evicted().ranges().get(EvictedDigests.rangeKey(replica.hash()))
        : null;
    return range == null || range.count() == 0 || settled.wasEqualSince(function, range);
  }
}
