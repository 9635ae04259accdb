package io.miso.node.replication.audit;

import io.miso.crdt.Crdt;
import io.miso.crdt.VisibleWrites;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.LastNumbers;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.UnavailableException;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas with content of some functions, by unsigned key hash. The fingerprint of a range is the number of its replicas and the sum of a hash of each key and
 * digest. The replicas in memory are a snapshot. For the evicted ones, it has the sum of each stored range, and reads the digests of a partial range from disk. An
 * evicted replica can therefore change or vanish between two calls. Tombstones have no entry. Not thread-safe.
 */
public final class DigestTable {
  /** The digests that one frame may read from disk, which takes about a tenth of a second. */
  static final long MAX_DISK_COST = 200_000;

  /** Decoding this much of a state's weight costs about as much as reading one entry. */
  private static final int WEIGHT_PER_COST = 64;

  /** Positioning a scan costs about as much as reading this many entries. */
  private static final int SEEK_COST = 16;

  private static final int RANGES = 1 << StoredReplicas.RANGE_BITS;
  private static final long WITHIN_RANGE = -1L >>> StoredReplicas.RANGE_BITS;
  private static final Comparator<Entry> BY_HASH =
      (one, other) -> Long.compareUnsigned(one.hash(), other.hash());

  /**
   * One replica.
   *
   * @param digest never 0, which means that a node lacks the replica
   */
  public record Entry(CrdtKey key, long hash, long digest) {
    private long sum() {
      return KeyHash.with(hash, digest);
    }
  }

  private final CrdtTable table;
  private final Predicate<CrdtKey> isCompared;
  private final List<String> withEvicted;
  private final List<Entry> inMemory = new ArrayList<>();

  /** For each index of {@link #inMemory}, the sum of the entries before it. */
  private final long[] sumsBefore;

  private final int[] evictedCounts;
  private final long[] evictedSums;
  private long diskCost;

  /** The cost of the states that were examined. Beyond {@link #MAX_DISK_COST}, a replica counts as different unexamined, so it is still repaired. */
  private long stateCost;

  /** Reads all replicas of the functions whose objects or keys have one of the prefixes. That takes long, and reads the disk. */
  public DigestTable(CrdtTable table, Collection<String> functions, Prefixes prefixes) {
    this(table, functions, (Predicate<CrdtKey>) prefixes::matches);
  }

  /** Like the other constructor, for any selection of keys. */
  public DigestTable(CrdtTable table, Collection<String> functions, Predicate<CrdtKey> isCompared) {
    this.table = table;
    this.isCompared = isCompared;
    functions.forEach(function ->
        table.forEachHere(function, replica -> entry(replica).ifPresent(inMemory::add)));
    inMemory.sort(BY_HASH);
    this.sumsBefore = new long[inMemory.size() + 1];
    for (int i = 0; i < inMemory.size(); i++) {
      sumsBefore[i + 1] = sumsBefore[i] + inMemory.get(i).sum();
    }
    this.withEvicted = functions.stream()
        .filter(function -> !table.evictedTypes(function).isEmpty())
        .toList();
    this.evictedCounts = new int[withEvicted.isEmpty() ? 0 : RANGES];
    this.evictedSums = new long[evictedCounts.length];
    scanEvicted(0, -1, entry -> {
      evictedCounts[StoredReplicas.rangeOf(entry.hash())]++;
      evictedSums[StoredReplicas.rangeOf(entry.hash())] += entry.sum();
      return true;
    });
  }

  private Optional<Entry> entry(CrdtHandle replica) {
    Published saved = replica.durable();
    if (!saved.isLive() || !isCompared.test(replica.key())) {
      return Optional.empty();
    }
    long digest = StoredReplicas.digestOf(saved.transientState());
    return Optional.of(new Entry(replica.key(), KeyHash.of(replica.key()), digest));
  }

  /** Visits each function's evicted replicas in a range, until the visitor returns false. */
  private void scanEvicted(long first, long last, Predicate<Entry> visitor) {
    for (String function : withEvicted) {
      diskCost += SEEK_COST;
      table.stored().scanDigests(function, first, last, each -> {
        diskCost++;
        if (each.isTombstone() || isInMemory(each.hash())) {
          return true;
        }
        CrdtHandle loaded = table.here(each.key());
        if (loaded != null) {
          return entry(loaded).map(visitor::test).orElse(true);
        }
        return !isCompared.test(each.key())
            || visitor.test(new Entry(each.key(), each.hash(), each.digest()));
      });
    }
  }

  private boolean isInMemory(long hash) {
    return indexAfter(hash) > indexOf(hash);
  }

  /** Returns true if a replica has changed after a number or was dropped, as of now. Decodes no state. */
  boolean hasChanged(CrdtKey key, long number) {
    CrdtHandle replica = table.here(key);
    if (replica != null) {
      return !replica.isSaved()
          || replica.number() > number
          || replica.published().version() == 0;
    }
    LastNumbers last = table.lastNumbers(key.object().function());
    if (table.has(key.object().function())
        && Math.max(last.ofEvicted(), last.ofTombstones()) <= number) {
      return false;
    }
    diskCost += SEEK_COST;
    return table.stored().numbers(key.object(), key.name(), 1).stream()
        .noneMatch(each -> each.key().equals(key) && each.number() <= number);
  }

  /** Returns true if the current state of a replica has no content at a time. It is false if the state is damaged, or on disk and beyond the budget. */
  boolean mayBeEmptyAt(CrdtKey key, long timeMs) {
    boolean isEvicted = table.here(key) == null;
    if (isEvicted) {
      diskCost += SEEK_COST;
      if (stateCost >= MAX_DISK_COST
          || table.stored().liveKey(key.object(), key.name(), timeMs).equals(Optional.of(key))) {
        return false;
      }
    }
    try {
      CrdtHandle replica = table.get(key);
      if (replica == null) {
        return true;
      }
      Published latest = replica.published();
      stateCost += isEvicted ? costOf(latest) : 0;
      return !latest.isLive()
          || (latest.expires() && !latest.transientState().at(timeMs).isLive());
    } catch (UnavailableException damage) {
      return false;
    }
  }

  /**
   * Returns a digest of the writes that a reader sees at a time, and of their expiry time. It is empty if the replica has changed since its entry was read. If the
   * state is damaged or beyond the budget, the entry's digest stands in, which differs from the peer's.
   */
  OptionalLong contentOf(Entry entry, long timeMs) {
    if (stateCost >= MAX_DISK_COST) {
      return OptionalLong.of(entry.digest());
    }
    try {
      CrdtHandle replica = table.get(entry.key());
      if (replica == null) {
        return OptionalLong.empty();
      }
      Published latest = replica.published();
      // A replica in memory counts too, because its pages may be on disk.
      stateCost += costOf(latest);
      Crdt<?> state = latest.transientState();
      if (StoredReplicas.digestOf(state) != entry.digest()) {
        return OptionalLong.empty();
      }
      Crdt<?> visible = state.at(timeMs);
      return OptionalLong.of(
          visible.isLive() ? KeyHash.with(VisibleWrites.of(visible).digest(), visible.endMs()) : 0);
    } catch (UnavailableException damage) {
      return OptionalLong.of(entry.digest());
    }
  }

  private static long costOf(Published replica) {
    return SEEK_COST + replica.weight() / WEIGHT_PER_COST;
  }

  /** Returns the work on disk since the previous call, in entries read, and renews the budget for states. */
  long takeDiskCost() {
    long cost = diskCost + stateCost;
    diskCost = 0;
    stateCost = 0;
    return cost;
  }

  Fingerprint fingerprint(long first, long last) {
    Fingerprint.Builder total = Fingerprint.newBuilder();
    if (Long.compareUnsigned(first, last) > 0) {
      return total.build();
    }
    int from = indexOf(first);
    int to = indexAfter(last);
    total.setCount(to - from).setSum(sumsBefore[to] - sumsBefore[from]);
    for (int range = StoredReplicas.rangeOf(first);
        range <= StoredReplicas.rangeOf(last) && range < evictedCounts.length;
        range++) {
      if (evictedCounts[range] > 0) {
        addEvicted(range, first, last, total);
      }
    }
    return total.build();
  }

  private void addEvicted(int range, long first, long last, Fingerprint.Builder total) {
    long start = (long) range << (Long.SIZE - StoredReplicas.RANGE_BITS);
    long from = Long.compareUnsigned(first, start) > 0 ? first : start;
    long to = Long.compareUnsigned(last, start | WITHIN_RANGE) < 0 ? last : start | WITHIN_RANGE;
    if (to - from == WITHIN_RANGE) {
      total
          .setCount(total.getCount() + evictedCounts[range])
          .setSum(total.getSum() + evictedSums[range]);
    } else {
      scanEvicted(from, to, entry -> {
        total.setCount(total.getCount() + 1).setSum(total.getSum() + entry.sum());
        return true;
      });
    }
  }

  /** Returns entries of a range by ascending hash: all of them, or about as many as the limit. */
  List<Entry> within(long first, long last, int limit) {
    if (Long.compareUnsigned(first, last) > 0) {
      return List.of();
    }
    int from = indexOf(first);
    List<Entry> found =
        new ArrayList<>(inMemory.subList(from, from + Math.min(limit, indexAfter(last) - from)));
    scanEvicted(first, last, entry -> found.add(entry) && found.size() < limit);
    found.sort(BY_HASH);
    return found;
  }

  @Nullable
  Entry get(long hash) {
    List<Entry> found = within(hash, hash, 1);
    return found.isEmpty() ? null : found.get(0);
  }

  /** Returns the index of the first entry in memory with this or a higher hash. */
  private int indexOf(long hash) {
    int low = 0;
    for (int high = inMemory.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(inMemory.get(middle).hash(), hash) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int indexAfter(long hash) {
    return hash == -1 ? inMemory.size() : indexOf(hash + 1);
  }
}
