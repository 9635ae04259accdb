package io.miso.node.replication.digest;

import io.miso.crdt.Trie;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The written copies of one function as they are at one moment, by the hashes of their keys: immutable. What did not change from one moment
 * to the next is the very same in both.
 *
 * @param live copies that carry content
 * @param leftovers copies that are no more than what a deletion left
 */
public record FunctionDigests(Trie<DigestEntry> live, Trie<DigestEntry> leftovers) {
  /** Of no copies. */
  public static FunctionDigests empty() {
    return new FunctionDigests(Trie.empty(), Trie.empty());
  }

  /** Built at once, which is cheaper than one copy after the other. */
  public static FunctionDigests of(Collection<CopyDigest> copies) {
    return of(copies, List.of());
  }

  static FunctionDigests of(Collection<CopyDigest> copies, List<DigestEntry> aside) {
    List<CopyDigest> live = new ArrayList<>(copies.size());
    List<CopyDigest> leftovers = new ArrayList<>();
    for (CopyDigest copy : copies) {
      (copy.live() ? live : leftovers).add(copy);
    }
    return new FunctionDigests(trie(live, aside), trie(leftovers, List.of()));
  }

  private static Trie<DigestEntry> trie(List<CopyDigest> copies, List<DigestEntry> aside) {
    copies.sort((one, other) -> Long.compareUnsigned(one.hash(), other.hash()));
    List<DigestEntry> entries = new ArrayList<>(copies.size());
    for (int from = 0, to = 0; from < copies.size(); from = to) {
      long hash = copies.get(from).hash();
      while (to < copies.size() && copies.get(to).hash() == hash) {
        to++;
      }
      entries.add(DigestEntry.of(copies.subList(from, to)));
    }
    if (!aside.isEmpty()) {
      // Of two with one hash, the one in memory.
      entries.addAll(aside);
      sort(entries);
      long[] last = {entries.get(0).hash() - 1};
      entries.removeIf(entry -> {
        boolean again = entry.hash() == last[0];
        last[0] = entry.hash();
        return again;
      });
    }
    return Trie.ofAscending(entries);
  }

  /** Keeps the order of those with one hash. First by the highest bits, in two passes: each look at one of a million entries waits for memory, and a peer waits for all. */
  private static void sort(List<DigestEntry> entries) {
    int shift = Long.SIZE - Math.max(1, 28 - Integer.numberOfLeadingZeros(entries.size()));
    int[] ends = new int[(1 << (Long.SIZE - shift)) + 1];
    entries.forEach(entry -> ends[(int) (entry.hash() >>> shift) + 1]++);
    for (int part = 1; part < ends.length; part++) {
      ends[part] += ends[part - 1];
    }
    for (DigestEntry entry : entries.toArray(new DigestEntry[0])) {
      entries.set(ends[(int) (entry.hash() >>> shift)]++, entry);
    }
    for (int part = 0; part < ends.length - 1; part++) {
      entries
          .subList(part == 0 ? 0 : ends[part - 1], ends[part])
          .sort((one, other) -> Long.compareUnsigned(one.hash(), other.hash()));
    }
  }

  int count() {
    return live.count() + leftovers.count();
  }

  /** With a copy that is on disk alone, in place of what has its hash. */
  FunctionDigests with(DigestEntry aside) {
    return new FunctionDigests(live.plus(aside), leftovers);
  }

  /**
   * With a copy as it is now.
   *
   * @param now null where there is no such copy, or nothing was written
   */
  public FunctionDigests with(long hash, CrdtKey key, @Nullable CopyDigest now) {
    boolean isLive = now != null && now.live();
    return new FunctionDigests(
        DigestEntry.replace(live, hash, key, isLive ? now : null),
        DigestEntry.replace(leftovers, hash, key, isLive ? null : now));
  }
}
