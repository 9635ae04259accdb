package io.miso.node.replication.antientropy;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.exchange.Copies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Of which copies of some functions something has still to be done for one peer: of those that changed since they were settled. Pure. What did
 * not change is not looked at.
 */
final class Unsettled {

  /** One function: its copies when they were looked at last, and those of them that are not settled. */
  private static final class Copies {
    private Trie<DigestEntry> looked = Trie.empty();
    private Trie<DigestEntry> open = Trie.empty();

    /** About how many of those are in a tree of their own, which shares nothing with the other. */
    private int apart;
  }

  /** So many copies are not worth a thought. */
  private static final int FEW = 20_000;

  /** Of all copies: where so many changed, going through all does not cost much more. */
  private static final int PART = 32;

  private final Map<String, Copies> functions = new HashMap<>();

  /**
   * Settles copies of a function with hashes from first to last, both included.
   *
   * @param now all copies of the function
   * @param settled answers whether nothing has to be done any more until the copy changes
   */
  void settle(
      String function,
      Trie<DigestEntry> now,
      long first,
      long last,
      Predicate<DigestEntry> settled) {
    Copies copies = functions.computeIfAbsent(function, f -> new Copies());
    look(copies, now);
    List<DigestEntry> done = new ArrayList<>();
    for (Iterator<DigestEntry> open = copies.open.iterator(first, last); open.hasNext(); ) {
      DigestEntry entry = open.next();
      if (!isOf(now, entry) || settled.test(entry)) {
        done.add(entry);
      }
    }
    close(copies, done);
  }

  /**
   * Lets go of what copies were, where there are many: it would take as much memory as what they are. Where very much changed and was not settled, nothing is
   * settled any more.
   *
   * @param now all copies of a function
   */
  void letGo(Function<String, Trie<DigestEntry>> now) {
    functions.forEach((function, copies) -> {
      if (copies.looked.count() > FEW) {
        look(copies, now.apply(function));
        if (copies.apart > FEW + copies.looked.count() / PART) {
          copies.open = copies.looked;
          copies.apart = 0;
        }
      }
    });
  }

  /** What was not settled of a function. */
  Trie<DigestEntry> open(String function) {
    Copies copies = functions.get(function);
    return copies == null ? Trie.empty() : copies.open;
  }

  /** Returns the version in which a replica was settled, or 0 if it is not settled. It may have changed since. */
  long settledVersion(CrdtKey key) {
    String function = key.object().function();
    return functions.containsKey(function) ? settledVersion(function, key, KeyHash.of(key)) : 0;
  }

  /** Like {@link #settledVersion(CrdtKey)}, for a caller that has the key's function and hash. */
  long settledVersion(String function, CrdtKey key, long hash) {
    Copies copies = functions.get(function);
    DigestEntry entry = copies == null ? null : copies.looked.get(hash);
    if (copies != null && entry != null && copies.open.get(hash) == null) {
      for (CopyDigest copy : entry.copies()) {
        if (copy.key().equals(key)) {
          return copy.version();
        }
      }
    }
    return 0;
  }

  /** Returns true if exactly these replicas were looked at last, and all of them are settled. */
  @SuppressWarnings("ReferenceEquality") // the same instance if nothing changed
  boolean isSettled(String function, Trie<DigestEntry> now) {
    Copies copies = functions.get(function);
    return copies != null && copies.looked == now && copies.open.isEmpty();
  }

  long countSettled() {
    return functions.values().stream()
        .mapToLong(copies -> Math.max(0, copies.looked.count() - copies.open.count()))
        .sum();
  }

  /** Visits the settled replicas of a function. */
  void forEachSettled(String function, Consumer<CopyDigest> visitor) {
    Copies copies = functions.getOrDefault(function, new Copies());
    for (DigestEntry entry : copies.looked) {
      if (copies.open.get(entry.hash()) == null) {
        entry.copies().forEach(visitor);
      }
    }
  }

  /** Settled or not, something has to be done of a CRDT again. */
  void reopen(CrdtKey key) {
    Copies copies = functions.get(key.object().function());
    DigestEntry entry = copies == null ? null : copies.looked.get(KeyHash.of(key));
    if (copies != null && entry != null) {
      copies.open = copies.open.plus(entry);
    }
  }

  /** What is known of other functions is forgotten: nothing of them is settled. */
  void retain(Set<String> these) {
    functions.keySet().retainAll(these);
  }

  @SuppressWarnings("ReferenceEquality") // the very same: nothing changed
  private static void look(Copies copies, Trie<DigestEntry> now) {
    if (copies.looked.isEmpty()) {
      copies.open = now;
    } else if (copies.looked != now) {
      now.forEachNew(copies.looked, entry -> {
        copies.open = copies.open.plus(entry);
        copies.apart++;
      });
    }
    copies.looked = now;
  }

  /** Whether this is what the function has under the hash; it may have gone, or have another state. */
  @SuppressWarnings("ReferenceEquality") // a copy may come back to a state, as another one
  private static boolean isOf(Trie<DigestEntry> now, DigestEntry entry) {
    return now.get(entry.hash()) == entry;
  }

  private static void close(Copies copies, List<DigestEntry> done) {
    if (copies.open.count() == done.stream().mapToInt(DigestEntry::count).sum()) {
      copies.open = Trie.empty();
    } else {
      done.forEach(entry -> copies.open = copies.open.minus(entry.hash()));
    }
    copies.apart = Math.min(copies.apart, copies.open.count());
  }
}
