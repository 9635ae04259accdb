package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import java.util.Iterator;
import java.util.function.Predicate;

/**
 * The evicted replicas of one function, as anti-entropy sees them. The sums of whole ranges of key
 * hashes are an immutable snapshot in memory. Anything finer is read from disk, and may be newer
 * than the snapshot; a difference that this causes costs only a needless comparison.
 */
public record EvictedDigests(Trie<Range> ranges, Scanner disk) {
  /** The hashes of a range share this many leading bits. Reconciliation splits by four bits, so its first three levels need no disk. */
  public static final int RANGE_BITS = 12;

  public static final EvictedDigests NONE =
      new EvictedDigests(Trie.empty(), (first, last, visitor) -> {});

  private static final long WITHIN_RANGE = -1L >>> RANGE_BITS;

  /** Reads the disk. */
  @FunctionalInterface
  public interface Scanner {
    /** Visits the evicted replicas from one key hash to another, in order, until the visitor returns false. */
    void scan(long first, long last, Predicate<DigestEntry> visitor);
  }

  /**
   * The evicted replicas in one range of key hashes. A range stays when its last replica is loaded.
   *
   * @param key the first hash of the range
   * @param lastEviction grows with each eviction into the range
   * @param fetchedInEra the oldest era in which one of the replicas had its last initial fetch
   */
  public record Range(long key, int count, long sum, long lastEviction, int fetchedInEra)
      implements Trie.Entry {

    public long lastHash() {
      return key | WITHIN_RANGE;
    }

    public boolean isWithin(long first, long last) {
      return Long.compareUnsigned(first, key) <= 0 && Long.compareUnsigned(lastHash(), last) <= 0;
    }
  }

  /** Receives the count and sum of some replicas. */
  @FunctionalInterface
  public interface Sums {
    void add(int count, long sum);
  }

  /** Returns the first hash of the range that contains a hash. */
  public static long rangeKey(long hash) {
    return hash & ~WITHIN_RANGE;
  }

  public int count() {
    return ranges.count();
  }

  /**
   * Sums the replicas from one key hash to another. Reads the disk for at most two ranges.
   *
   * @return the number of entries that were read from disk
   */
  public int sum(long first, long last, Sums sums) {
    if (count() == 0 || Long.compareUnsigned(first, last) > 0) {
      return 0;
    }
    long firstKey = rangeKey(first);
    long lastKey = rangeKey(last);
    int read = sumOfRange(firstKey, first, last, sums);
    if (firstKey != lastKey) {
      sums.add(ranges.count(firstKey + 1, lastKey - 1), ranges.sum(firstKey + 1, lastKey - 1));
      read += sumOfRange(lastKey, first, last, sums);
    }
    return read;
  }

  private int sumOfRange(long key, long first, long last, Sums sums) {
    Range range = ranges.get(key);
    int[] read = {0};
    if (range != null && range.isWithin(first, last)) {
      sums.add(range.count(), range.sum());
    } else if (range != null) {
      scan(range, first, last, entry -> {
        sums.add(1, entry.sum());
        read[0]++;
        return true;
      });
    }
    return read[0];
  }

  /** Visits the replicas from one key hash to another, in order, until the visitor returns false. */
  public void scan(long first, long last, Predicate<DigestEntry> visitor) {
    if (count() == 0 || Long.compareUnsigned(first, last) > 0) {
      return;
    }
    boolean[] continues = {true};
    for (Iterator<Range> all = ranges.iterator(rangeKey(first), last);
        continues[0] && all.hasNext(); ) {
      scan(all.next(), first, last, entry -> continues[0] = visitor.test(entry));
    }
  }

  private void scan(Range range, long first, long last, Predicate<DigestEntry> visitor) {
    if (range.count() > 0) {
      disk.scan(
          Long.compareUnsigned(first, range.key()) > 0 ? first : range.key(),
          Long.compareUnsigned(last, range.lastHash()) < 0 ? last : range.lastHash(),
          visitor);
    }
  }
}
