package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Trie;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.table.StoredReplicas.RangeSum;
import io.miso.node.engine.table.StoredReplicas.Totals;
import io.miso.node.operation.KeyHash;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.EvictedDigests.Range;
import io.miso.node.site.Prefixes;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The totals of one function's evicted replicas: their number by type, and their digest sums by
 * range of key hashes. Nothing is kept per replica or per object. Thread-safe.
 *
 * <p>A replica moves between memory and disk while this object's monitor is held, so that a digest
 * snapshot counts it exactly once.
 */
final class EvictedReplicas {
  /** The era of replicas for which peers have not been asked since the node started. */
  private static final int NEVER_FETCHED = -1;

  private final Map<CrdtType, Integer> counts = new EnumMap<>(CrdtType.class);
  private volatile List<CrdtType> types = List.of();
  private volatile Trie<Range> ranges = Trie.empty();

  private final EvictedByPrefix byPrefix = new EvictedByPrefix();

  /** Adds the replicas that were on disk at startup. */
  synchronized void addAll(Totals totals) {
    totals.types().forEach(this::count);
    for (RangeSum each : totals.ranges()) {
      long key = (long) each.range() << (Long.SIZE - StoredReplicas.RANGE_BITS);
      ranges = ranges.plus(new Range(key, each.count(), each.sum(), 0, NEVER_FETCHED));
    }
  }

  /**
   * Adds a replica.
   *
   * @param eviction a number above 0 that never repeats while the node runs
   * @param fetchedInEra the {@link CrdtTable#era} of the replica's last initial fetch
   */
  synchronized void add(Digest replica, long eviction, int fetchedInEra) {
    change(
        replica,
        range -> new Range(
            range.key(),
            range.count() + 1,
            range.sum() + KeyHash.with(replica.hash(), replica.digest()),
            eviction,
            range.count() == 0 ? fetchedInEra : Math.min(range.fetchedInEra(), fetchedInEra)));
    count(replica.key().type(), 1);
  }

  synchronized void remove(Digest replica) {
    change(
        replica,
        range -> new Range(
            range.key(),
            range.count() - 1,
            range.sum() - KeyHash.with(replica.hash(), replica.digest()),
            range.lastEviction(),
            range.fetchedInEra()));
    count(replica.key().type(), -1);
  }

  private void change(Digest replica, UnaryOperator<Range> change) {
    Range before = rangeOf(ranges, replica.hash());
    ranges = ranges.plus(change.apply(before));
    byPrefix.change(replica, change);
  }

  /** Like {@link #remove}, for a replica that was replaced or dropped while the monitor was not held. */
  synchronized void forget(Digest replica) {
    byPrefix.invalidate(replica.key());
    remove(replica);
  }

  /** See {@link EvictedByPrefix#countNext}. */
  synchronized @Nullable Trie<Range> countNextWithin(Prefixes prefixes, FunctionReplicas function) {
    return byPrefix.countNext(prefixes, function, ranges);
  }

  synchronized void release(Prefixes prefixes) {
    byPrefix.release(prefixes);
  }

  private void count(CrdtType type, int delta) {
    counts.merge(type, delta, Integer::sum);
    if (counts.size() > types.size()) {
      types = List.copyOf(counts.keySet());
    }
  }

  static Range rangeOf(Trie<Range> ranges, long hash) {
    long key = EvictedDigests.rangeKey(hash);
    Range range = ranges.get(key);
    return range == null ? new Range(key, 0, 0, 0, NEVER_FETCHED) : range;
  }

  /** Returns true if all evicted replicas in the range of a key hash had their initial fetch in an era. */
  boolean wereFetched(long hash, int era) {
    return rangeOf(ranges, hash).fetchedInEra() == era;
  }

  int count() {
    return ranges.count();
  }

  /** Returns the types of which a replica has ever been evicted. A load does not change them, so readers need no second check. */
  List<CrdtType> types() {
    return types;
  }

  Trie<Range> ranges() {
    return ranges;
  }

  synchronized void addCountsTo(Map<CrdtType, Integer> all) {
    counts.forEach((type, count) -> {
      if (count > 0) {
        all.merge(type, count, Integer::sum);
      }
    });
  }
}
