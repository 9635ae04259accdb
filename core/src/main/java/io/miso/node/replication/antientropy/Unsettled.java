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
 * Tracks the replicas that still need work for one peer: those that changed since they were last
 * settled. Unchanged replicas are not visited. Pure.
 */
final class Unsettled {

  /** The last examined snapshot of one function's replicas, and the unsettled ones among them. */
  private static final class Copies {
    private Trie<DigestEntry> looked = Trie.empty();
    private Trie<DigestEntry> open = Trie.empty();

    /**
     * The approximate number of unsettled entries whose tree shares no structure with the snapshot.
     */
    private int apart;
  }

  /** The memory for this many replicas is negligible. */
  private static final int FEW = 20_000;

  /** Once one in this many replicas has changed, visiting all of them costs little more. */
  private static final int PART = 32;

  private final Map<String, Copies> functions = new HashMap<>();

  /**
   * Settles a function's replicas with hashes from first to last, inclusive.
   *
   * @param now all current replicas of the function
   * @param settled returns true if a replica needs no more work until it changes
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
   * Releases large outdated snapshots, which could take as much memory as the current ones. If very
   * many replicas changed and are unsettled, all become unsettled.
   *
   * @param now returns all current replicas of a function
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

  /** Returns the unsettled replicas of a function. */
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

  /** Marks a CRDT as unsettled. */
  void reopen(CrdtKey key) {
    Copies copies = functions.get(key.object().function());
    DigestEntry entry = copies == null ? null : copies.looked.get(KeyHash.of(key));
    if (copies != null && entry != null) {
      copies.open = copies.open.plus(entry);
    }
  }

  /** Forgets all other functions, so that none of their replicas is settled. */
  void retain(Set<String> these) {
    functions.keySet().retainAll(these);
  }

  @SuppressWarnings("ReferenceEquality") // the same instance if nothing changed
  private static void look(Copies copies, Trie<DigestEntry> now) {
    if (copies.looked.isEmpty()) {
      copies.open = now;
    } else if (copies.looked != now) {
      List<DigestEntry> changed = new ArrayList<>();
      now.forEachNew(copies.looked, changed::add);
      if (changed.size() > FEW && changed.size() == now.count()) {
        // The digests were rebuilt.
        copies.open = now;
        copies.apart = 0;
      } else {
        changed.forEach(entry -> copies.open = copies.open.plus(entry));
        copies.apart += changed.size();
      }
    }
    copies.looked = now;
  }

  /** Returns true if the entry is current. Its replica may have been dropped or changed. */
  @SuppressWarnings("ReferenceEquality") // a replica may return to an earlier state as a new entry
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
