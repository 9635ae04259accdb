package io.miso.node.engine.table;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.table.StoredReplicas.Totals;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The totals of one function's evicted replicas. Nothing is kept per replica or per object. Thread-safe. */
final class EvictedReplicas {
  /** The era of replicas for which peers have not been asked since the node started. */
  private static final int NEVER_FETCHED = -1;

  /** The replicas with content in one range of key hashes. */
  private static final class Range {
    private int count;

    /** The oldest era in which one of them had its last initial fetch. */
    private int fetchedInEra = NEVER_FETCHED;
  }

  private final Map<CrdtType, Integer> live = new EnumMap<>(CrdtType.class);
  private final Map<Integer, Range> ranges = new HashMap<>();
  private volatile List<CrdtType> types = List.of();
  private volatile int count;
  private volatile int tombstones;

  /** Adds the replicas that were on disk at startup. */
  synchronized void addAll(Totals totals) {
    totals.types().forEach((type, replicas) -> count(type, false, replicas));
    totals.tombstones().forEach((type, replicas) -> count(type, true, replicas));
    totals.ranges().forEach((number, replicas) -> range(number).count = replicas);
  }

  /** @param fetchedInEra the {@link CrdtTable#era} of the replica's last initial fetch */
  synchronized void add(CrdtKey key, boolean isTombstone, int fetchedInEra) {
    if (!isTombstone) {
      Range range = range(StoredReplicas.rangeOf(KeyHash.of(key)));
      range.fetchedInEra =
          range.count++ == 0 ? fetchedInEra : Math.min(range.fetchedInEra, fetchedInEra);
    }
    count(key.type(), isTombstone, 1);
  }

  synchronized void remove(Digest replica) {
    if (!replica.isTombstone()) {
      range(StoredReplicas.rangeOf(replica.hash())).count--;
    }
    count(replica.key().type(), replica.isTombstone(), -1);
  }

  private Range range(int number) {
    return ranges.computeIfAbsent(number, same -> new Range());
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // the caller holds the lock
  private void count(CrdtType type, boolean areTombstones, int delta) {
    live.merge(type, areTombstones ? 0 : delta, Integer::sum);
    if (live.size() > types.size()) {
      types = List.copyOf(live.keySet());
    }
    count += delta;
    tombstones += areTombstones ? delta : 0;
  }

  /** Returns true if a replica had its initial fetch in an era. It may return false although it had. */
  synchronized boolean wasFetched(Digest replica, int era) {
    Range range = ranges.get(StoredReplicas.rangeOf(replica.hash()));
    return !replica.isTombstone() && range != null && range.fetchedInEra == era;
  }

  /** Includes the tombstones. */
  int count() {
    return count;
  }

  int tombstones() {
    return tombstones;
  }

  /** Returns the types of which a replica has ever been evicted. A load does not change them, so readers need no second check. */
  List<CrdtType> types() {
    return types;
  }

  /** Adds the numbers of the replicas with content. */
  synchronized void addCountsTo(Map<CrdtType, Integer> all) {
    live.forEach((type, replicas) -> {
      if (replicas > 0) {
        all.merge(type, replicas, Integer::sum);
      }
    });
  }
}
