package io.miso.node.replication.antientropy;

import io.miso.crdt.Trie;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.EvictedDigests.Range;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The ranges of key hashes in which one peer has all evicted replicas. A range is settled if both
 * nodes had the same fingerprint for it, and no replica has been evicted into it since. Pure.
 */
final class SettledRanges {
  /** The ranges of each function as they were when they were last equal. */
  private final Map<String, Trie<Range>> functions = new HashMap<>();

  /** Notes that the peer has the same replicas from one key hash to another. */
  void settle(String function, EvictedDigests evicted, long first, long last) {
    Trie<Range> settled = functions.getOrDefault(function, Trie.empty());
    if (first == 0 && last == -1) {
      settled = evicted.ranges();
    } else {
      for (Iterator<Range> all = evicted.ranges().iterator(first, last); all.hasNext(); ) {
        Range range = all.next();
        if (range.isWithin(first, last) && !isSettled(settled, range)) {
          settled = settled.plus(range);
        }
      }
    }
    functions.put(function, settled);
  }

  /** Returns a test for the key hashes whose evicted replicas the peer may lack; empty if it has all of them. */
  Optional<LongPredicate> unsettled(String function, Trie<Range> ranges) {
    Trie<Range> settled = functions.getOrDefault(function, Trie.empty());
    LongPredicate mayLack = hash -> {
      Range range = ranges.get(EvictedDigests.rangeKey(hash));
      return range != null && !isSettled(settled, range);
    };
    for (Range range : ranges) {
      if (!isSettled(settled, range)) {
        return Optional.of(mayLack);
      }
    }
    return Optional.empty();
  }

  /** Returns true if a range was equal on both nodes in this state or a later one. */
  boolean wasEqualSince(String function, Range range) {
    Range equal = functions.getOrDefault(function, Trie.empty()).get(range.key());
    return equal != null && equal.lastEviction() >= range.lastEviction();
  }

  /** Forgets all other functions. */
  void retain(Set<String> these) {
    functions.keySet().retainAll(these);
  }

  private static boolean isSettled(Trie<Range> settled, Range range) {
    Range equal = settled.get(range.key());
    return equal != null && equal.lastEviction() == range.lastEviction();
  }
}
