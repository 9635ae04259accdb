package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the digests of one function's written replicas, by key hash. Successive
 * snapshots share their unchanged entries.
 *
 * @param live the replicas in memory that have content
 * @param leftovers the tombstones
 */
public record FunctionDigests(
    Trie<DigestEntry> live, Trie<DigestEntry> leftovers, EvictedDigests evicted) {

  /** For a function without evicted replicas. */
  public FunctionDigests(Trie<DigestEntry> live, Trie<DigestEntry> leftovers) {
    this(live, leftovers, EvictedDigests.NONE);
  }

  /** Returns a snapshot without replicas. */
  public static FunctionDigests empty() {
    return new FunctionDigests(Trie.empty(), Trie.empty());
  }

  /** Builds a snapshot in one step, which is cheaper than adding the replicas one by one. */
  public static FunctionDigests of(Collection<CopyDigest> copies) {
    List<CopyDigest> live = new ArrayList<>(copies.size());
    List<CopyDigest> leftovers = new ArrayList<>();
    for (CopyDigest copy : copies) {
      (copy.live() ? live : leftovers).add(copy);
    }
    return new FunctionDigests(trie(live), trie(leftovers));
  }

  private static Trie<DigestEntry> trie(List<CopyDigest> unsorted) {
    List<CopyDigest> copies = sortedByHash(unsorted);
    List<DigestEntry> entries = new ArrayList<>(copies.size());
    for (int from = 0, to = 0; from < copies.size(); from = to) {
      long hash = copies.get(from).hash();
      while (to < copies.size() && copies.get(to).hash() == hash) {
        to++;
      }
      entries.add(
          DigestEntry.of(to - from == 1 ? List.of(copies.get(from)) : copies.subList(from, to)));
    }
    return Trie.ofAscending(entries);
  }

  /** Sorts by the high bits in an array of numbers first, because each comparison of two objects misses the CPU's cache. */
  private static List<CopyDigest> sortedByHash(List<CopyDigest> copies) {
    long indexMask = 2L * Integer.highestOneBit(copies.size() + 1) - 1;
    long[] order = new long[copies.size()];
    for (int i = 0; i < order.length; i++) {
      order[i] = ((copies.get(i).hash() ^ Long.MIN_VALUE) & ~indexMask) | i;
    }
    Arrays.sort(order);
    List<CopyDigest> sorted = new ArrayList<>(order.length);
    for (int from = 0, to = 0; from < order.length; from = to) {
      while (to < order.length && (order[to] & ~indexMask) == (order[from] & ~indexMask)) {
        sorted.add(copies.get((int) (order[to++] & indexMask)));
      }
      if (to - from > 1) {
        sorted
            .subList(from, to)
            .sort((one, other) -> Long.compareUnsigned(one.hash(), other.hash()));
      }
    }
    return sorted;
  }

  int count() {
    return live.count() + leftovers.count();
  }

  /** Returns true if the replica is among those in memory. */
  boolean contains(long hash, CrdtKey key) {
    return contains(live.get(hash), key) || contains(leftovers.get(hash), key);
  }

  private static boolean contains(@Nullable DigestEntry entry, CrdtKey key) {
    return entry != null && entry.copies().stream().anyMatch(copy -> copy.key().equals(key));
  }

  /**
   * Returns a snapshot with one replica's current digest.
   *
   * @param now null if the replica does not exist or nothing was written
   */
  public FunctionDigests with(long hash, CrdtKey key, @Nullable CopyDigest now) {
    boolean isLive = now != null && now.live();
    return new FunctionDigests(
        DigestEntry.replace(live, hash, key, isLive ? now : null),
        DigestEntry.replace(leftovers, hash, key, isLive ? null : now),
        evicted);
  }
}
